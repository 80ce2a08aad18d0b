// The scenarios that the sabotage property damages.

import { readFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import fc from 'fast-check'
import { parse } from 'yaml'
import { EXAMPLES } from '../../../scripts/docs/reference.ts'
import { formatDuration } from '../../../src/base/text/duration.ts'
import { minutes, seconds } from '../../../src/base/time.ts'
import { builtinPath, builtinScenarios } from '../../../src/harness/files/package.ts'
import type { ASSERTION_KEYS } from '../../../src/harness/scenario/resolve/assertions.ts'
import { listDocumentedScenarios } from '../../support/documented-scenarios.ts'
import { type Document, type Fields, resolveDocument, type Subject, toUs } from './subject.ts'

/** Without narration, which would notice most damage before any rule had to. */
function parseWithoutNarration(text: string): Document {
  const { narration: _, ...scenario } = parse(text)
  return scenario
}

function readBuiltin(name: string): Subject {
  const text = readFileSync(builtinPath(name), 'utf8')
  const folder = relative('.', dirname(builtinPath(name)))
  const scenario = parseWithoutNarration(text.replaceAll(' user-data/', ` ${folder}/user-data/`))
  return { origin: 'built-in', name, scenario }
}

/** A week of restarts, or a run of thirty machines, costs as much as hundreds of other cases. */
function isCheap({ scenario }: Subject): boolean {
  const { endsAt, machines } = resolveDocument(scenario)
  return endsAt <= minutes(10) && machines.length <= 10
}

export const BUILT_IN = fc.constantFrom(...builtinScenarios().map(readBuiltin).filter(isCheap))

export const DOCUMENTED = fc.constantFrom(
  ...listDocumentedScenarios().map(
    ({ name, text }): Subject => ({
      origin: 'documented',
      name,
      scenario: parseWithoutNarration(text),
    }),
  ),
)

/**
 * Expectations for each assertion, without their window. Most of them would also hold in a cluster
 * that does nothing, which leaves it to the rules of the verdict to notice the damage.
 */
const EXPECTATIONS: Record<(typeof ASSERTION_KEYS)[number], readonly Fields[]> = {
  healthy: [{ healthy: true }, { never: { healthy: false } }],
  quorum: [{ quorum: true }, { always: { quorum: true } }],
  leader: [{ leader: 'any' }, { always: { leader: 'any' } }, { never: { leader: 'none' } }],
  leaders: [{ never: { leaders: ['m1', 'm2'] } }],
  followers: [{ followers: ['m2'] }, { never: { followers: ['m1'] } }],
  members: [{ members: ['m1', 'm2', 'm3'] }, { never: { members: ['m2'], on: 'm1' } }],
  registry: [{ registry: ['m1'] }],
  'discovery-state': [{ 'discovery-state': 'started' }],
  journal: [
    { never: { journal: { contains: 'panic' } } },
    { journal: { matches: 'etcd [Vv]ersion|starting' }, on: 'm1' },
  ],
  'exit-code': [{ never: { 'exit-code': 2 } }, { never: { 'exit-code': 1, on: 'm1' } }],
  response: [{ never: { response: 'r', output: { contains: 'corrupt' } } }],
  store: [{ store: { '/a': '1' }, on: 'm1' }, { never: { store: { '/a': null }, on: 'm1' } }],
  violated: [{ never: { violated: 'election-safety' } }],
  holds: [{ holds: 'election-safety' }, { always: 'log-matching' }],
  diagnosis: [{ never: { diagnosis: 'stale-token' } }],
  linearizable: [{ linearizable: true }],
  event: [
    { never: { event: { kind: 'raft.became-candidate' } } },
    { never: { event: { kind: 'member.removed', peerName: 'm1' } } },
    { always: { event: { kind: 'raft.truncated', machine: 'm1' }, count: 0 } },
    { event: { kind: 'machine.powered-on', machine: 'm1' } },
  ],
}

/** Checks an expectation at the end of a scenario, or during its last two seconds. */
function addWindow(expectation: Fields, { duration }: Document): Fields {
  if (!('never' in expectation || 'always' in expectation)) return { at: duration, ...expectation }
  if (JSON.stringify(expectation).includes('diagnosis')) return expectation
  return { ...expectation, since: formatDuration(toUs(duration) - seconds(2)) }
}

/** The reference has an example of every step type and every assertion in the schema. */
const REFERENCE = Object.entries({ ...EXAMPLES.steps, ...EXAMPLES.assertions }).map(
  ([name, text]): readonly [string, Document] => [name, parse(text)],
)

/** Without these expectations, the failures that an example provokes would fail it. */
const acceptsFailure = (expectation: Fields): boolean =>
  /"(failure|exit-code|violated|diagnosis)"|failed|no space/.test(JSON.stringify(expectation))

/**
 * Combines the steps of an example in the reference, sometimes with those of a second one, with
 * expectations that were not written for them. Many combinations do not pass, and are discarded.
 */
export const GENERATED: fc.Arbitrary<Subject> = fc
  .tuple(
    fc.constantFrom(...REFERENCE),
    fc.option(fc.constantFrom(...REFERENCE), { freq: 2 }),
    fc.array(fc.constantFrom(...Object.values(EXPECTATIONS).flat()), {
      minLength: 1,
      maxLength: 2,
    }),
  )
  .map(([[name, first], other, expectations]) => {
    const isCompatible = other !== null && other[1] !== first && other[1].cluster === first.cluster
    const parts = isCompatible ? [first, other[1]] : [first]
    const steps = parts.flatMap(({ steps = [] }) => steps).sort((a, b) => toUs(a.at) - toUs(b.at))
    const expect = [
      ...parts.flatMap(({ expect = [] }) => expect).filter(acceptsFailure),
      ...expectations.map((expectation) => addWindow(expectation, first)),
    ]
    return { origin: 'generated', name, scenario: { ...first, steps, expect } }
  })
