import { type Duration, formatDuration } from '../base/text/duration.ts'
import type { FuzzOptions } from '../harness/scenario/fuzz-options.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'
import type { ScenarioInput } from '../harness/scenario/schema.ts'
import type { Extensions } from './attempt.ts'
import { generateScenario } from './clusters/generate.ts'
import { formatFuzzName } from './clusters/names.ts'
import { resolveDocument, type ScenarioDocument } from './document.ts'
import { readTimes, validateFaultOptions } from './faults/space.ts'
import { type CaseOptions, ScenarioSubject } from './scenario-subject.ts'

/** Generates the scenario of a seed, and runs its baseline. @throws {SimError} FUZZ_KIND_UNAVAILABLE. */
export function createGeneratedSubject(
  fuzz: FuzzOptions,
  seed: string,
  options: CaseOptions = {},
): ScenarioSubject {
  const { faults = {}, strategy = 'random' } = options
  validateFaultOptions(faults)
  const { input, faultsFrom, underFaults, isForBranches } = generateScenario(
    { ...fuzz, branches: fuzz.branches || strategy === 'branches' },
    seed,
  )
  const after = formatDuration(Math.min(faultsFrom ?? 0, readTimes(faults).withinUs)) as Duration
  return new ScenarioSubject(toDocument(fuzz, input), seed, {
    // Warnings are for the author of a scenario.
    extensions: { ...options.extensions, strict: false },
    faults: { ...faults, after: faults.after ?? after },
    underFaults: strategy === 'random' && !isForBranches ? underFaults : undefined,
    isComplete: faultsFrom === undefined,
    strategy: isForBranches && strategy === 'random' ? 'branches' : strategy,
  })
}

/**
 * Returns the scenario of one fuzz run, with its faults. Their places depend on the baseline, so this
 * runs the case, with the bugs and invariants in `extensions`.
 */
export const generateFuzzScenario = (
  fuzz: FuzzOptions,
  seed: string,
  extensions: Extensions = {},
): Scenario => createGeneratedSubject(fuzz, seed, { extensions }).run().run.scenario

/** Returns a scenario that stands for all seeds of a name such as `fuzz:3.6`. Runs nothing. */
export const describeGenerated = (fuzz: FuzzOptions): Scenario =>
  resolveDocument(toDocument(fuzz, generateScenario(fuzz, '1').input))

function toDocument(fuzz: FuzzOptions, input: ScenarioInput): ScenarioDocument {
  const file = formatFuzzName(fuzz)
  return {
    input: { title: 'Fuzz run', ...input },
    identity: { name: file.replaceAll(':', '-'), file, fuzz },
    edits: [],
    files: new Map(),
  }
}
