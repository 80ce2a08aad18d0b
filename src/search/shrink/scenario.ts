// Shrinks a failing scenario, given or generated, to a file that fails in the same way under `run`.

import { SimError, throwIssue } from '../../base/errors.ts'
import { InterruptedError } from '../../base/interruption.ts'
import { partitionPoint } from '../../base/sorted.ts'
import { formatCount } from '../../base/text/format-count.ts'
import {
  type FailureFacts,
  failedUntil,
  isViolation,
  signatureOf,
} from '../../harness/engine/failure.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'
import { type Extensions, extensionsOf, findMainFailure } from '../attempt.ts'
import { generateScenario } from '../clusters/generate.ts'
import {
  addBugs,
  type Edit,
  edit,
  endAt,
  formatDocument,
  remove,
  type ScenarioDocument,
  set,
} from '../document.ts'
import { type CaseResult, stateFailures } from '../scenario-cases.ts'
import { isWorkloadStep } from '../strategies/generated-clients.ts'
import { type Candidate, type CandidateRun, runCandidate } from './candidate.ts'
import { dropPredictions, REDUCING_PASSES, TIDYING_PASSES, TRIMMING_PASSES } from './passes.ts'
import { isSameClaim, listRetries, OTHER_SEEDS } from './retries.ts'
import {
  DEFAULT_SHRINK_TIME_US,
  type KeyedFailure,
  listChunks,
  type Shrinkable,
  type ShrinkLimits,
  type Shrunk,
  shrink,
} from './shrink.ts'

export interface ScenarioShrinkOptions extends Pick<ShrinkLimits<unknown>, 'maxTimeUs' | 'signal'> {
  /** The seed of a document that is not the case of a search. Default: its own. */
  readonly seed?: string | undefined
  readonly extensions?: Extensions | undefined
  readonly onProgress?: ((text: string) => void) | undefined
}

export interface ShrunkScenario extends SerializedScenario, Omit<Shrunk<unknown>, 'smallest'> {
  /** A phrase such as "2 of 14 steps". */
  readonly size: string
  /** The failure of the original that it keeps. */
  readonly failure: FailureFacts
  /** True if it still has the workload that a search has added. */
  readonly hasGeneratedClients: boolean
}

/** The share of the time that is kept for the tidying passes. */
const TIDYING_SHARE = 0.2

/** The share of the time for leaving out the commands of a generated operator, if no single step can go. */
const TURNS_SHARE = 0.6

/**
 * Removes everything that the main failure does not need. If the original fails in that way only
 * with its faults or its injected bugs, so does the result. If it meets a failed expectation with
 * another seed or a later deadline, so does the result.
 *
 * @param failing With a `baseline`, the case of a search, which may also get another seed.
 * @throws {SimError} SHRINK_NO_FAILURE.
 */
export async function shrinkScenario(
  failing: Pick<CaseResult, 'document'> & Partial<Pick<CaseResult, 'baseline' | 'faults'>>,
  options: ScenarioShrinkOptions = {},
): Promise<ShrunkScenario> {
  const { baseline, faults = [] } = failing
  const { signal, maxTimeUs = DEFAULT_SHRINK_TIME_US } = options
  const extensions = extensionsOf(options.extensions ?? {})
  const original = includeOverrides(failing.document, baseline !== undefined, options)
  // The result is not run again for its expectations, because a signal leaves no time for that.
  const statements = new WeakMap<Candidate, Edit>()
  const hasModel = original.identity.fuzz !== undefined && original.input.expect !== undefined
  const first = runCandidate(original, extensions, baseline, hasModel)
  const main = chooseFailure(first, extensions, hasModel)
  const stateMainFailure = ({ found, simulation }: CandidateRun): Edit =>
    stateFailures(
      found.filter((one) => signatureOf(one) === signatureOf(main)),
      simulation,
    )
  const subject: Omit<Shrinkable<Candidate>, 'passes'> = {
    identify: ({ input }) => JSON.stringify(input),
    async run(candidate) {
      // A signal is handled only between two turns of the event loop.
      if (signal !== undefined) await new Promise((resolve) => setTimeout(resolve))
      try {
        const result = runCandidate(candidate, extensions, baseline, hasModel)
        statements.set(candidate, stateMainFailure(result))
        return listKeyedFailures(candidate, result, { main, target, hasModel })
      } catch (thrown) {
        // An unknown failure rejects the candidate, also if this run is its control.
        if (thrown instanceof InterruptedError) return [{ key: 'interrupted', at: 0 }]
        // A custom bug that makes the simulator throw is a different failure.
        if (thrown instanceof SimError || extensions.bugs?.length) return []
        throw thrown
      }
    },
  }
  const target = first.toKeyed(main)
  const failures = [target, ...first.failures.map(first.toKeyed)] as const
  // Shrinking splits a step that has several targets, which can add steps.
  const describe = ({ input: { steps = [] } }: ScenarioDocument) =>
    `${steps.length} of ${formatCount(Math.max(steps.length, original.input.steps?.length ?? 0), 'step')}`
  // With an injected bug, the run without it shows whether a candidate still means the same.
  const hasBugs = first.simulation.scenario.bugs.length + (extensions.bugs?.length ?? 0) > 0
  const startedAt = Date.now()
  // A search and an injected bug can be compared with a run that lacks the cause. A user's expectation cannot.
  const isOwnExpectation =
    main.expectation !== undefined && !target.isSymptom && !baseline && !hasModel && !hasBugs
  const retries =
    isOwnExpectation && maxTimeUs > 0
      ? await listRetries(first.simulation, main, (retry) =>
          subject.run({ ...original, retry }, signal ?? new AbortController().signal),
        )
      : []
  const controls = [
    ...listOmissions(main, baseline !== undefined && original.identity.fuzz === undefined),
    ...retries.map((retry) => ({ retry })),
  ].map((change) => (candidate: Candidate) => ({ ...candidate, ...change }))
  const stages = listStages(target, { hasModel, hasBugs, canReseed: baseline !== undefined })
  const { smallest, ...outcome } = await shrinkInStages(original, failures, {
    stages: stages.map((stage) => ({ ...subject, controls, ...stage })),
    timeLeftAt: (share) => share * maxTimeUs - 1000 * (Date.now() - startedAt),
    signal,
    onProgress: (candidate, attempts) =>
      options.onProgress?.(`${describe(candidate)} after ${formatCount(attempts, 'attempt')}`),
  })
  return {
    ...formatDocument(edit(smallest, [statements.get(smallest) ?? stateMainFailure(first)])),
    size: describe(smallest),
    failure: main,
    // A search adds a workload only to a scenario without one.
    hasGeneratedClients:
      faults.some(isWorkloadStep) && (smallest.input.steps ?? []).some(isWorkloadStep),
    ...outcome,
  }
}

interface Schedule extends Pick<ShrinkLimits<Candidate>, 'signal' | 'onProgress'> {
  readonly stages: readonly (Shrinkable<Candidate> & { readonly until: number })[]
  /** Returns the microseconds until that share of the whole time is used up. */
  readonly timeLeftAt: (share: number) => number
}

/** Runs the stages of shrinking in order. Each starts from the smallest failing scenario so far. */
async function shrinkInStages(
  original: Candidate,
  failures: readonly [KeyedFailure, ...KeyedFailure[]],
  { stages, timeLeftAt, signal, onProgress }: Schedule,
): Promise<Shrunk<Candidate>> {
  let result: Shrunk<Candidate> = { smallest: original, attempts: 0, isMinimal: true }
  for (const { until, ...stage } of stages) {
    const { attempts, isMinimal } = result
    const next = await shrink(result.smallest, failures, stage, {
      signal,
      maxTimeUs: timeLeftAt(until),
      onProgress: (smallest, more) => onProgress?.(smallest, attempts + more),
    })
    result = {
      ...next,
      attempts: attempts + next.attempts,
      isMinimal: isMinimal && (next.isMinimal || until === 1),
    }
  }
  return result
}

/** @throws {SimError} SHRINK_NO_FAILURE. */
function chooseFailure(
  first: CandidateRun,
  extensions: Extensions,
  hasModel: boolean,
): FailureFacts {
  // Prefer the violation of a custom invariant, since the user is searching for it.
  const properties = [
    ...(extensions.properties ?? []),
    ...(first.simulation.scenario.properties ?? []),
  ]
  // A violation or an unexplained exit is wrong whatever a model predicts, so any step can go.
  const symptoms = first.failures.filter((one) => first.toKeyed(one).isSymptom && !one.knownBug)
  const main =
    first.failures.find(({ name }) => properties.some((own) => own.name === name)) ??
    findMainFailure(hasModel && symptoms.length > 0 ? symptoms : first.failures)
  if (main !== undefined) return main
  return throwIssue({
    code: 'SHRINK_NO_FAILURE',
    message: `Nothing fails with seed ${first.simulation.seed}, so there is nothing to shrink.`,
    hint: 'Choose a seed that fails, or add an expectation that fails.',
  })
}

/** Returns what the control runs leave out. A property can also be false in a smaller cluster for a trivial reason. */
const listOmissions = (main: FailureFacts, isCaseOfUser: boolean) =>
  [
    'bugs' as const,
    ...(isViolation(main) && !main.isOfProperty ? [] : ['faults' as const]),
    ...(isCaseOfUser ? ['generated faults' as const] : []),
  ].map((without) => ({ without }))

/** Returns the failures of a candidate that count in the comparison with the original. */
function listKeyedFailures(
  candidate: Candidate,
  result: CandidateRun,
  { main, target, hasModel }: { main: FailureFacts; target: KeyedFailure; hasModel: boolean },
): readonly KeyedFailure[] {
  if (candidate.retry !== undefined)
    return result.failures.some((one) => isSameClaim(one, main)) ? [target] : []
  // A prediction says nothing once an earlier one has failed.
  const leftModelAt = hasModel ? Math.min(...result.failures.map(failedUntil)) : Infinity
  const keyed = result.failures
    .map(result.toKeyed)
    .map((one) => (one.at > leftModelAt ? { ...one, isSymptom: true } : one))
  // Without its faults, a scenario's other steps and expectations may fail for lack of them.
  return candidate.without !== undefined && candidate.without !== 'bugs'
    ? keyed.filter(({ key }) => key === target.key)
    : keyed
}

/** Each stage ends when the share `until` of the whole time is used up. */
function listStages(
  target: KeyedFailure,
  { hasModel, hasBugs, canReseed }: Record<'hasModel' | 'hasBugs' | 'canReseed', boolean>,
) {
  const reseed = (candidate: Candidate) =>
    canReseed ? OTHER_SEEDS.map((seed) => edit(candidate, [set(['seed'], seed)])) : []
  const canReduce = hasBugs || !hasModel || target.isSymptom === true
  const trimming = target.isSymptom ? [dropPredictions] : TRIMMING_PASSES
  const passes = [...(hasModel ? trimming : []), ...(canReduce ? REDUCING_PASSES : [])]
  const stages = [
    // A regenerated lifecycle has valid predictions, so it needs no run without its faults or bugs.
    {
      passes: hasModel ? [omitTurns] : [],
      controls: [],
      until: canReduce ? TURNS_SHARE / 2 : TURNS_SHARE,
    },
    { passes, ...(canReduce && { reseed }), until: canReduce ? 1 - TIDYING_SHARE : 1 },
    // Rounding a time changes the run, which may then fail without a step that it has needed so far.
    { passes: canReduce ? [...TIDYING_PASSES, ...REDUCING_PASSES] : [], until: 1 },
  ]
  return stages.filter((one) => one.passes.length > 0)
}

/** Generates a lifecycle again without some of its commands, so that the model's predictions fit the rest. */
function* omitTurns(candidate: Candidate, { at }: KeyedFailure): Iterable<Candidate> {
  const { identity, input } = candidate
  const life = identity.fuzz && generateScenario(identity.fuzz, String(input.seed)).life
  if (life === undefined) return
  // The turns that begin after the failure are left out of every candidate.
  const { turns: given = life.turns } = candidate
  const endOf = (turns: readonly number[]) => life.rewrite(turns).turnsEndAt
  const last = partitionPoint([...given.keys()], (index) => endOf(given.slice(0, index + 1)) < at)
  const all = given.slice(0, last + 1)
  // The turn in which the failure occurs stays, and the run ends with it.
  for (const [from, count] of listChunks(Math.min(last, all.length))) {
    const turns = all.toSpliced(from, count)
    const { input: written, turnsEndAt } = life.rewrite(turns)
    const { cluster, ...rest } = written
    const cut = last < given.length ? endAt(written, turnsEndAt, turnsEndAt - 1) : []
    const { spares, 'boot-at': bootAt } = Object(cluster)
    const machines = [set(['cluster', 'spares'], spares), set(['cluster', 'boot-at'], bootAt)]
    yield { ...edit({ ...candidate, input: { ...input, ...rest } }, [...machines, ...cut]), turns }
  }
}

/** Writes the seed and the built-in bugs into a document, so that it alone reproduces the run. */
function includeOverrides(
  document: ScenarioDocument,
  isCase: boolean,
  { seed, extensions }: ScenarioShrinkOptions,
): ScenarioDocument {
  const { seed: ownSeed = '1', expect = [] } = document.input
  // The search finds these failures by itself, at whatever time they occur in a candidate.
  const removals = expect.flatMap((one, index) =>
    isCase && ('linearizable' in one || 'exit-code' in Object(one.never))
      ? remove(['expect', index])
      : [],
  )
  return edit(document, [
    remove(['expected-failure']),
    ...(removals.length > 0 && removals.length === expect.length
      ? [remove(['expect'])]
      : removals.reverse()),
    ...(isCase || seed === undefined || seed === String(ownSeed) ? [] : [set(['seed'], seed)]),
    ...addBugs(document, extensions?.bugs),
  ])
}
