// The experiment: repeats a run with the same seed, leaving out one step at a time, and names the
// steps without which its problem disappears. Unlike a diagnosis rule, it needs no theory of the cause.

import { detectSymptoms, symptomsOfKind } from '../../../analysis/diagnosis/symptom.ts'
import { selectEvents } from '../../../analysis/render/violation-timeline.ts'
import { unlessInvalid } from '../../../base/errors.ts'
import { InterruptedError } from '../../../base/interruption.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { formatTime } from '../../../base/text/format-time.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { truncate } from '../../../base/text/truncate.ts'
import type { SimTime } from '../../../base/time.ts'
import { findIdVariables } from '../../../etcd/etcdctl/id-variables.ts'
import { isDisruptive, isRequestAction } from '../../../world/actions/action-properties.ts'
import { renameHosts } from '../../../world/actions/role-aliases.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { Scenario, ScenarioStep } from '../../scenario/scenario.ts'
import { formatTimeMs } from '../assertions/actual.ts'
import { isHealthy } from '../assertions/state.ts'
import { listIdleSteps } from '../evidence/faults.ts'
import { type FailureFacts, failureNameOf } from '../failure.ts'
import { changesCluster } from '../failure-events.ts'
import type { Run } from '../run.ts'
import { Simulation } from '../simulation.ts'
import { decideVerdict } from '../verdict.ts'
import { collectFacts } from './facts.ts'
import { assessHealth } from './health.ts'
import { describeDifference, type RunOutcome, readOutcome } from './outcome.ts'
import { listEndedOutages } from './summary.ts'

/** The budget of all runs together. It counts executed events, so the result is the same everywhere. */
const MAX_EVENTS = 200_000
const MAX_RUNS = 20
/** Further deciding steps are only numbered. */
const MAX_DESCRIBED = 3
const MAX_DIFFERENCES = 2
const MAX_STEP_LENGTH = 100

export interface Experiment {
  /** The steps without which the problem disappears, numbered from 1 in order of time. */
  readonly deciding: readonly number[]
  /** The results, in sentences. Empty if the run has no problem, or no step to leave out. */
  readonly lines: readonly string[]
}

/** A failure, an unhealthy end, or an outage. */
interface Problem {
  /** Later steps cannot have caused the problem. */
  readonly at: SimTime
  /** Says that the problem remains, as the start of a sentence. */
  readonly subject: string
  /** The failure, if the problem is one. */
  readonly failure?: FailureFacts
  /** Says how another run lacks the problem. Undefined if that run has it too. */
  describeAbsence(other: Simulation, outcome: RunOutcome): string | undefined
}

/**
 * Returns the scenario without a step, numbered from 1 in order of time. An alias that the step
 * defines stays. The narration goes, because it describes the original run.
 */
export const leaveOutStep = (scenario: Scenario, number: number): Scenario => ({
  ...scenario,
  narration: { ...scenario.narration, description: '', takeaway: '', steps: [] },
  steps: scenario.steps.map((step, index) =>
    index + 1 === number
      ? { at: step.at, actions: step.actions.filter(({ kind }) => kind === 'select') }
      : step,
  ),
})

export const NO_EXPERIMENT: Experiment = { deciding: [], lines: [] }

const results = new WeakMap<Simulation, Experiment>()

const isRepeatable = (simulation: Simulation | null): simulation is Simulation =>
  simulation?.isTraceComplete === true && !simulation.hasExternalActions

/**
 * Runs the experiment once for a run, and returns the same result from then on. A run that its
 * scenario does not reproduce, such as a saved one, has no experiment.
 */
export function runExperiment(run: Run, onProgress?: (text: string) => void): Experiment {
  const original = run.endState()
  if (!isRepeatable(original)) return NO_EXPERIMENT
  const result = results.get(original) ?? leaveOutEachStep(run, original, onProgress)
  results.set(original, result)
  return result
}

function leaveOutEachStep(
  { failures }: Run,
  original: Simulation,
  onProgress?: (text: string) => void,
): Experiment {
  const outcome = readOutcome(original)
  const problem = findProblem(original, outcome, failures)
  const candidates = problem === undefined ? [] : listCandidates(original.scenario, problem)
  if (problem === undefined || candidates.length === 0) return NO_EXPERIMENT
  const found: { readonly number: number; readonly text: string }[] = []
  const inconclusive: string[] = []
  let eventsLeft = MAX_EVENTS
  let untried = candidates.length
  let tried = 0
  for (const { number, step } of candidates.slice(0, MAX_RUNS)) {
    if (eventsLeft < original.executedEventCount) break
    onProgress?.(`Running without step ${number} (${tried + 1} of ${candidates.length})`)
    const rerun = runWithout(original, [number], eventsLeft)
    eventsLeft -= rerun?.other.executedEventCount ?? 0
    if (rerun?.hasEnded === false) continue
    untried -= 1
    // A step stays if the others are invalid without it, or use a name that it defines.
    if (rerun === undefined) continue
    const { other } = rerun
    const otherOutcome = readOutcome(other)
    if (countUnknownNames(otherOutcome, problem) > countUnknownNames(outcome, problem)) continue
    tried += 1
    const absence = problem.describeAbsence(other, otherOutcome)
    if (absence === undefined) continue
    const sentence = `Without step ${number} (${describeStep(step, original)}), ${absence}.`
    const disabled = listDisabledSteps(original, other, problem)
    if (disabled.length > 0) {
      const which = `${disabled.length === 1 ? 'step' : 'steps'} ${formatNameList(disabled)}`
      inconclusive.push(
        `${sentence} However, that also takes away the effect of ${which}, so it does not show which step matters.`,
      )
      continue
    }
    const exits = describeRemainingExits(original, other)
    const differences = describeDifference(outcome, otherOutcome).slice(0, MAX_DIFFERENCES)
    const text = [sentence, ...exits, ...differences].join(' ')
    // A step does not decide anything if it only changes whether a member that exits is counted.
    if (!problem.failure && exits.length > 0 && differences.length === 0) inconclusive.push(text)
    else found.push({ number, text })
  }
  const texts = [...found.map(({ text }) => text), ...inconclusive]
  const others = found.slice(MAX_DESCRIBED).map(({ number }) => number)
  const lines = [
    ...texts.slice(0, MAX_DESCRIBED),
    ...(others.length === 0
      ? []
      : [`The result also changes without step ${others.join(' or ')}.`]),
    ...(texts.length === 0 && tried > 0
      ? [`${problem.subject} with any one of ${formatCount(tried, 'step')} left out.`]
      : []),
    ...(untried === 0 ? [] : [`${formatCount(untried, 'step')} could not be tried in the budget.`]),
  ]
  return { deciding: found.map(({ number }) => number), lines }
}

/** Repeats a run without some steps. Returns undefined if the others are invalid without them. */
const runWithout = ({ scenario, options }: Simulation, numbers: number[], maxEvents: number) =>
  unlessInvalid(() => {
    const other = Simulation.start(numbers.reduce(leaveOutStep, scenario), options)
    return { other, hasEnded: other.runToEnd({ maxEvents }).kind !== 'max-events' }
  })

/** Counts the commands before a problem that got a `$name` for which no member had an ID. */
const countUnknownNames = ({ requests }: RunOutcome, { at }: Problem): number =>
  requests.filter(({ sentAt, result }) => sentAt <= at && result.includes('parsing "$')).length

/** Returns the numbers of the steps before a problem that have an effect only in the original. */
function listDisabledSteps(original: Simulation, other: Simulation, { at }: Problem): string[] {
  const [before, after] = [listIdleSteps(original), listIdleSteps(other)]
  const count = (idle: typeof before, step: ScenarioStep) =>
    idle.filter((one) => one === step).length
  return original.scenario.steps.flatMap((step, index) =>
    step.at <= at && count(after, step) > count(before, step) ? `${index + 1}` : [],
  )
}

/**
 * Repeats a failed run of a search without its faults, and says how the outcome differs.
 * @param faults With `all`, every disruptive step counts: a shrunk file does not mark the generated ones.
 */
export function compareWithoutFaults(run: Run, faults: 'generated' | 'all'): readonly string[] {
  const original = run.endState()
  if (!isRepeatable(original) || original.executedEventCount > MAX_EVENTS) return []
  const isFault = ({ isGenerated, actions }: ScenarioStep) =>
    faults === 'all' ? actions.map(withoutTrigger).some(isDisruptive) : isGenerated
  const numbers = original.scenario.steps.flatMap((step, index) => (isFault(step) ? index + 1 : []))
  try {
    const rerun = numbers.length === 0 ? undefined : runWithout(original, numbers, MAX_EVENTS)
    return rerun?.hasEnded ? describeWithoutFaults(original, rerun.other) : []
  } catch (thrown) {
    // A signal must not cost the search a failure that it has already found.
    if (thrown instanceof InterruptedError) return []
    throw thrown
  }
}

/** Returns the line of a search's report on the run without faults, unless the outcomes are equal. */
export function describeWithoutFaults(failed: Simulation, without: Simulation): readonly string[] {
  if (!failed.isTraceComplete || !without.isTraceComplete) return []
  const [before, after] = [readOutcome(failed), readOutcome(without)]
  // A test's body may send other requests under the same IDs.
  const sent = new Map(before.requests.map(({ id, request }) => [id, request]))
  const requests = after.requests.filter(({ id, request }) => sent.get(id) === request)
  const differences = describeDifference(before, { ...after, requests }).slice(0, MAX_DIFFERENCES)
  return differences.length === 0 ? [] : [`Without the faults: ${differences.join(' ')}`]
}

/** Names the machines on which both runs end after an unexpected exit of etcd. */
function describeRemainingExits(original: Simulation, other: Simulation): readonly string[] {
  const listExited = (simulation: Simulation) =>
    symptomsOfKind(detectSymptoms(collectFacts(simulation)), 'exited').map(({ machine }) => machine)
  const known = listExited(original)
  const machines = listExited(other).filter((machine) => known.includes(machine))
  return machines.length === 0 ? [] : [`However, etcd still exits on ${formatNameList(machines)}.`]
}

const CHECKED_KINDS: readonly FailureFacts['kind'][] = [
  'system',
  'invariant',
  'step',
  'expectation',
]

/** Returns the earliest failure, or else an unhealthy end, or else the last outage worth a mention. */
function findProblem(
  original: Simulation,
  outcome: RunOutcome,
  failures: readonly FailureFacts[],
): Problem | undefined {
  const [failure] = failures
    .filter(({ kind }) => CHECKED_KINDS.includes(kind))
    .sort((a, b) => a.at - b.at)
  if (failure !== undefined) {
    const { kind, name, at } = failure
    const describeAbsence = (other: Simulation, { requests }: RunOutcome) => {
      const remaining = decideVerdict(other).failures
      if (remaining.length === 0)
        return isHealthy(other)
          ? 'the run passes'
          : 'the run passes, but the cluster ends unhealthy'
      if (remaining.some((one) => one.kind === kind && one.name === name)) return undefined
      // A request that was never sent has not recovered.
      const isSent = ({ id }: { readonly id: string }) => id === name
      if (outcome.requests.some(isSent) && !requests.some(isSent)) return undefined
      const instead = truncate(remaining[0]?.message.replace(/\.$/, '') ?? '', MAX_STEP_LENGTH)
      return `the failure at ${formatTimeMs(at)} does not occur, but another does (${instead})`
    }
    return { at, subject: `The failure at ${formatTimeMs(at)} remains`, failure, describeAbsence }
  }
  // A cluster that is only starting or electing a leader at the end has no problem.
  if (!isHealthy(original) && !assessHealth(original).isHealthy) {
    return {
      at: original.now,
      subject: 'The cluster still ends unhealthy',
      // An idle cluster can look healthy although it cannot commit a write. Exits are reported separately.
      describeAbsence: (other, { clusters }) =>
        clusters.length === 1 &&
        isHealthy(other) &&
        assessHealth(other).problems.every(({ kind }) => kind === 'not-running')
          ? 'the cluster ends healthy'
          : undefined,
    }
  }
  const outage = listEndedOutages(outcome).at(-1)
  if (outage === undefined) return undefined
  const subject = `outage at ${formatTime(outage.from, original.now)}`
  return {
    at: outage.from,
    subject: 'An outage remains',
    describeAbsence: (other, { outages }) =>
      other.membership.current.clusterId !== null &&
      outages.every(
        ({ from, until }) => from > (outage.until ?? from) || (until ?? Infinity) < outage.from,
      )
        ? `there is no ${subject}`
        : undefined,
  }
}

/**
 * Returns the steps to leave out: faults and changes of the cluster before requests, and later steps
 * first. The step that fails stays, and so does a request whose name is used elsewhere.
 */
function listCandidates({ steps, expect }: Scenario, { at, failure }: Problem) {
  const actionsOf = ({ actions }: ScenarioStep) =>
    actions.map(withoutTrigger).filter(({ kind }) => kind !== 'select')
  const usedNames = new Set([
    ...expect.flatMap(({ assertions }) => assertions.flatMap((one) => ('id' in one ? one.id : []))),
    ...steps.flatMap(actionsOf).flatMap((action) => {
      if (action.kind === 'send' || action.kind === 'disconnect') return action.id
      return action.kind === 'etcdctl'
        ? [...action.args, action.input].flatMap(findIdVariables)
        : []
    }),
  ])
  const hasFailed = (step: ScenarioStep) =>
    failure?.kind === 'step' &&
    (failure.location === null || failure.location.line === step.check?.location?.line) &&
    step.actions.some((action) => failureNameOf(action) === failure.name)
  const rank = (step: ScenarioStep) =>
    actionsOf(step).some((action) => changesCluster(action, step.at)) ? 0 : 1
  return steps
    .map((step, index) => ({ step, number: index + 1 }))
    .filter(({ step }) => step.at <= at && actionsOf(step).length > 0 && !hasFailed(step))
    .filter(
      ({ step }) => !actionsOf(step).some((one) => isRequestAction(one) && usedNames.has(one.id)),
    )
    .sort((a, b) => rank(a.step) - rank(b.step) || b.number - a.number)
}

/** Describes a step with the machines that its aliases stood for. */
function describeStep({ at, actions }: ScenarioStep, original: Simulation): string {
  const lookup = (alias: string) => {
    const name = original.machinesOf(alias)?.join(', ')
    return name ? { name, ip: name } : undefined
  }
  const records = actions
    .filter((action) => withoutTrigger(action).kind !== 'select')
    .map((written, seq) => {
      const named = renameHosts(withoutTrigger(written), lookup)
      const action = written.kind === 'trigger' ? { ...written, action: named } : named
      const event = { kind: 'action.applied', action } as const
      return { seq, t: at, machine: null, cause: 0, event }
    })
  const texts = selectEvents(records, []).map(({ text }) => text)
  return `at ${formatTimeMs(at)}: ${truncate(texts.join('; '), MAX_STEP_LENGTH)}`
}

/** Turns a command of `etcdsim run` into one that walks through the same run without a step. */
export const formatWithoutCommand = (command: string, step: number | string): string =>
  `${command.replace('run', 'walk')} --without ${step}`

/** Returns the command that repeats the first deciding run, given the one that repeats the original. */
export const listRepeatCommand = ({ deciding: [number] }: Experiment, reproCommand: string) =>
  number === undefined || !reproCommand.startsWith('etcdsim run ')
    ? []
    : [formatWithoutCommand(reproCommand, number)]
