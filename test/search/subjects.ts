import fc from 'fast-check'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import type { Step } from '../../src/harness/scenario/schema.ts'
import { type Exemption, selectCounted } from '../../src/harness/verdict/exemption.ts'
import { runScenario } from '../../src/index.ts'
import { documentFromText, type ScenarioDocument } from '../../src/search/document.ts'
import {
  type CaseOptions,
  type CaseResult,
  createCases,
  runBaseline,
} from '../../src/search/scenario-cases.ts'
import { type ScenarioShrinkOptions, shrinkScenario } from '../../src/search/shrink/scenario.ts'

const toDocument = (text: string) =>
  documentFromText(text, { file: 'c.yaml', read: () => undefined })

export const listSeeds = (count: number) =>
  Array.from({ length: count }, (_, index) => `${index + 1}`)

export const parseText = (text: string, files?: ReadonlyMap<string, string>) =>
  parseScenario(text, { file: 'c.yaml', read: (path) => files?.get(path) })

export const runText = (text: string) => runScenario(parseText(text))

export const shrinkText = (text: string, options?: ScenarioShrinkOptions) =>
  shrinkScenario({ document: toDocument(text) }, options)

export const openDocument = (document: ScenarioDocument, seed: string, options: CaseOptions = {}) =>
  createCases(runBaseline(document, seed, options.extensions), seed, options)

export const createSubject = (text: string, options: CaseOptions = {}, seed = '1') =>
  openDocument(toDocument(text), seed, options)

const MAX_SEEDS = 100

/** Searches until a case satisfies `isSought`, so that no test depends on what one seed generates. */
export function findCase(
  text: string,
  options: CaseOptions,
  isSought: (result: CaseResult) => boolean,
): CaseResult {
  for (const seed of listSeeds(MAX_SEEDS)) {
    const result = createSubject(text, options, seed).run()
    if (isSought(result)) return result
  }
  throw new Error(`None of ${MAX_SEEDS} seeds gave the case.`)
}

export const hasFailed = ({ run }: CaseResult): boolean => run.verdict.kind === 'failed'

/** Returns the known bug that has set a run aside, or the states of its waivers, or ''. */
export const nameExemptions = ({ exemptions }: { readonly exemptions: readonly Exemption[] }) =>
  [
    ...new Set(
      selectCounted(exemptions).map((one) => (one.kind === 'waiver' ? one.state : one.bug)),
    ),
  ].join(' ')

/** Gives a search these faults in its first run, and then a harmless one, so that not all its runs are set aside. */
export function inFirstRun(faults: readonly Step[]): fc.Arbitrary<readonly Step[]> {
  const lists = [faults]
  return fc
    .constant(null)
    .map(() => lists.shift() ?? [{ at: '5s', pause: 'm1', duration: '100ms' }])
}
