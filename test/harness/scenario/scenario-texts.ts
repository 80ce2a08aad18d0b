import { SimError } from '../../../src/base/errors.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'

const read = (path: string): string | undefined =>
  path === 'm.yaml' ? '#cloud-config\n' : undefined

/** Parses a scenario that may refer to one file, the empty user-data `m.yaml`. */
export const parse = (text: string): Scenario => parseScenario(text, { file: 'a.yaml', read })

/** Returns the parse errors of a scenario, one per line. */
export function formatParseErrors(text: string): string {
  try {
    parse(text)
    return 'no issues'
  } catch (error) {
    if (error instanceof SimError) return error.message
    throw error
  }
}

/** Returns a valid scenario with extra lines appended. */
export const withLines = (...lines: readonly string[]): string =>
  [
    'title: A',
    'etcd-version: "0.4"',
    'seed: "1"',
    'machines:',
    '  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: m.yaml }',
    '  - { name: m2, private-ipv4: 10.10.10.2, bare: true }',
    'discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }',
    'duration: 60s',
    ...lines,
  ].join('\n')

export const withStep = (step: string): string => withLines('steps:', `  - ${step}`)

export const withExpectation = (line: string): string => withLines('expect:', `  - ${line}`)

/** Masks each list of ten or more names, so that a new step or invariant changes no snapshot. */
export const maskNameLists = (text: string): string =>
  text.replace(/(?<=one of )(?:[\w-]+, ){9,}(?:[\w-]+|\.\.\.)/g, 'NAMES')
