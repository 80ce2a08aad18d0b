// The one rule for which page a run gets. docs/reference/playground.md has it as a table.

import { isSameJson } from '../../base/json.ts'
import { createSourceText } from '../../base/text/source.ts'
import { parseYaml, toPlainValue } from '../../base/text/yaml.ts'
import { isNotSimulated } from '../../harness/engine/failure.ts'
import type { Run } from '../../harness/run/run.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { toVerdict } from '../../harness/verdict/verdict.ts'
import { SCENARIO_FILE } from './documents.ts'
import type { Execution } from './execute.ts'
import type { RunResult } from './report/result.ts'
import { builtInNameOf, hasOptions, type RunSpec, type ScenarioLibrary } from './run-spec.ts'
import { sandboxOf } from './sandbox.ts'

/**
 * - `lesson`: captions without a verdict. Readers break a lesson's assertions on purpose, so its
 *   failures are listed but not highlighted.
 * - `captions`: captions from the start, with questions and a verdict.
 * - `failure`: captions and a verdict. The page opens at the first failure, and asks no questions.
 * - `report`: the rows of the report in place of captions.
 */
export type PageKind = 'lesson' | 'captions' | 'failure' | 'report'

export interface PageFacts {
  readonly spec: RunSpec
  readonly execution: Execution
  readonly result: RunResult
  /** The page of the run without the reader's steps, if that is known. */
  readonly originalPage: PageKind | undefined
}

export function choosePage(facts: PageFacts, library: ScenarioLibrary): PageKind {
  const { spec, execution, result, originalPage } = facts
  const { run, simulation } = execution
  if (isApplicationTest(execution)) return 'report'
  if (isBuiltInLesson(spec, library)) return 'lesson'
  const isNarrated = (simulation ?? run).scenario.narration.steps.length > 0
  const hasSteps = spec.steps.length > 0
  if (isNarrated && hasSteps && originalPage === 'captions' && !spec.bugs?.length) return 'lesson'
  if (result.failures.every(isNotSimulated)) return 'captions'
  if (isNarrated) return isBroken(run) || hasSteps ? 'failure' : 'captions'
  return hasSteps || sandboxOf(spec) !== undefined ? 'failure' : 'report'
}

export const isApplicationTest = ({ run, saved }: Execution): boolean =>
  (saved?.applicationLog.length ?? 0) > 0 || run.failures.some(({ kind }) => kind === 'test')

/** Whether a run fails in another way than its scenario says. What is not simulated changes no event. */
export const isBroken = ({ scenario, failures, verdict }: Run): boolean =>
  verdict.kind === 'failed' &&
  toVerdict(
    scenario,
    failures.filter((one) => !isNotSimulated(one)),
  ).kind === 'failed'

/** Whether this is a built-in scenario that has no options, and its own expectations and narration. */
function isBuiltInLesson(spec: RunSpec, library: ScenarioLibrary): boolean {
  const builtIn = library.scenarios[builtInNameOf(spec)]
  if (builtIn === undefined || spec.trace !== undefined || hasOptions(spec)) return false
  const text = spec.edits[SCENARIO_FILE] ?? builtIn
  return (
    text === builtIn ||
    (hasEditedBuiltIn(spec, library) && isSameJson(readKeys(text).expect, readKeys(builtIn).expect))
  )
}

/** Whether a built-in file was edited under narration that was not rewritten with it. */
export function hasEditedBuiltIn(spec: RunSpec, library: ScenarioLibrary): boolean {
  const builtIn = library.scenarios[builtInNameOf(spec)]
  const edited = spec.edits[SCENARIO_FILE]
  if (edited === undefined)
    return Object.entries(spec.edits).some(([name, text]) => text !== library.files[name])
  if (builtIn === undefined || edited === builtIn) return false
  return isSameJson(narrationOf(edited), narrationOf(builtIn))
}

const readKeys = (text: string): ScenarioInput =>
  Object(toPlainValue(parseYaml(createSourceText('', text)).document))

/** Returns the sentences of a scenario's narration, without the events to which they are bound. */
function narrationOf(text: string): unknown {
  const { narration = [], takeaway } = readKeys(text)
  return [narration.map(({ ask, text }) => [ask, text]), takeaway]
}
