import { formatAction } from '../../analysis/render/format-action.ts'
import {
  advanceOutcome,
  getLifetime,
  hasFailed,
  hasSucceeded,
  isSuccessStatus,
  type RequestOutcome,
  requestIdOf,
} from '../../analysis/requests/outcome.ts'
import { toRequestResult } from '../../analysis/requests/result.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { Action } from '../../world/runtime/action.ts'
import { hasProperty, isFault, isRequestAction } from '../../world/runtime/action-properties.ts'
import { isPermanentFault } from '../../world/runtime/actions/active-faults.ts'
import { isJoinAction } from '../../world/runtime/joins.ts'
import type { TraceRecord, WorldSink } from '../../world/runtime/trace-record.ts'
import { withoutTrigger } from '../../world/runtime/triggers.ts'
import type { MachineView } from '../../world/runtime/view.ts'
import type { MissingCounts } from '../../world/runtime/world.ts'
import { responseNameOf } from '../scenario/parse-steps.ts'
import type { Assertion, Scenario, ScenarioStep } from '../scenario/scenario.ts'
import { describeRequest, formatRequestResult } from './assertions/actual.ts'
import type { ExpectationResult } from './expectation-monitor.ts'
import type { FailureFacts } from './failure.ts'
import type { RunView } from './run-view.ts'

interface CheckedRequest {
  readonly step: ScenarioStep
  readonly outcome: RequestOutcome | null
}

interface AppliedAction {
  readonly action: Action
  readonly at: SimTime
}

/**
 * Returns true if an action affects the applications of a test, which a simulation cannot see. It is
 * called just before the action takes effect, but for `tamper-response` at the end of the run.
 */
export type AffectsApps = (action: Action) => boolean

/**
 * Finds the steps that failed: requests that returned an error or never finished, and actions that
 * had no effect. Only steps with a `check` are examined.
 */
export class StepMonitor implements WorldSink {
  affectsApps: AffectsApps = () => false
  private readonly scenario: Scenario
  private readonly view: RunView
  private readonly requests: Map<string, CheckedRequest>
  /** The steps that were added during the run, in the order of the calls. */
  readonly added: ScenarioStep[]
  /** The steps that have had no effect so far. */
  readonly ineffective: FailureFacts[]
  /**
   * The `tamper-response` and `drop-message` actions so far. Each waits for the nth matching
   * message, so only the end of the run shows whether it had an effect.
   */
  private readonly countingActions: AppliedAction[]
  /** The `join` and `replace-member` actions that have not ended. */
  private readonly joins: AppliedAction[]
  /**
   * The IDs of the faults injected so far, which a `heal` can name. After the first fault the set
   * also contains undefined, which stands for a `heal` without an ID.
   */
  private readonly healable: Set<string | undefined>
  /** The failures that a test has received as errors: request names, or else messages. */
  readonly reported: Set<string>
  /** The program of each machine's last `start` action. */
  private readonly startedPrograms: Map<string, string>

  constructor(scenario: Scenario, view: RunView, from?: StepMonitor) {
    this.scenario = scenario
    this.view = view
    this.requests = new Map(from?.requests ?? listCheckedRequests(scenario))
    this.added = [...(from?.added ?? [])]
    this.ineffective = [...(from?.ineffective ?? [])]
    this.countingActions = [...(from?.countingActions ?? [])]
    this.joins = [...(from?.joins ?? [])]
    this.reported = new Set(from?.reported)
    this.healable = new Set(from?.healable)
    this.startedPrograms = new Map(from?.startedPrograms)
  }

  /** Monitors a step that is not in the scenario. Its response is kept even without a `check`. */
  add(step: ScenarioStep): void {
    this.added.push(step)
    const name = responseNameOf(step)
    if (name !== undefined) this.requests.set(name, { step, outcome: null })
  }

  /** Returns null if the request has not been sent, and undefined if it is not monitored. */
  outcomeOf(name: string): RequestOutcome | null | undefined {
    return this.requests.get(name)?.outcome
  }

  emit(event: TraceRecord<DomainEvent>): void {
    // Sinks are typed with the base event type, but the world only emits TraceEvents.
    const recorded = event as TraceRecord
    if (recorded.event.kind === 'action.applied') this.checkEffect(recorded.event.action, event.t)
    if (this.joins.length > 0) this.checkJoin(recorded)
    const id = this.requests.size === 0 ? undefined : requestIdOf(recorded)
    const request = id === undefined ? undefined : this.requests.get(id)
    if (id === undefined || request === undefined) return
    this.requests.set(id, { ...request, outcome: advanceOutcome(request.outcome, recorded) })
  }

  /** No request starts or ends during a fast-forward. */
  repeat(): void {}

  emitTransient(): void {}

  packet(): void {}

  /**
   * Returns the failed steps that no expectation covers, as if the run ended at `now`.
   * @param missingCounts See `World.missingCounts`.
   */
  failures(
    expectations: readonly ExpectationResult[],
    now: SimTime,
    missingCounts: MissingCounts,
  ): readonly FailureFacts[] {
    const unmatched = Object.entries(missingCounts).flatMap(([kind, counts]) =>
      this.countingActions
        .filter(({ action }) => action.kind === kind)
        .flatMap((applied, index) => {
          const missing = counts[index] ?? 0
          if (missing === 0 || !('nth' in applied.action)) return []
          if (this.affectsApps(applied.action)) return []
          const { nth } = applied.action
          const noun = kind === 'drop-message' ? 'message' : 'request'
          const count = missing === nth ? `no ${noun}` : `only ${nth - missing} of ${nth} ${noun}s`
          return this.describeNoEffect(applied, `${count} matched`)
        }),
    )
    const requests = [...this.requests.values()].flatMap(({ step, outcome }) => {
      if (step.check === undefined || outcome === null || !isFailedOrStuck(outcome)) return []
      if (expectations.some((result) => coversFailure(result, outcome))) return []
      return [describeRequestFailure(step, outcome, this.view, now)]
    })
    const joins = this.view.pendingJoins.flatMap(({ machine, reason }) => {
      const applied = this.joins.find(({ action }) => isOn(action, machine))
      const outcome = 'had not finished when the run ended'
      return applied === undefined ? [] : this.describeJoinFailure(applied, outcome, reason, now)
    })
    return [...this.ineffective, ...unmatched, ...requests, ...joins]
      .filter(({ name, message }) => !this.reported.has(name) && !this.reported.has(message))
      .sort((a, b) => a.at - b.at)
  }

  /**
   * Handles the end of a join. If two joins of one machine are pending, the later one is rejected
   * as a duplicate before the earlier one ends.
   */
  private checkJoin({ event, machine, t }: TraceRecord): void {
    if (event.kind !== 'join.finished' && event.kind !== 'join.failed') return
    const index = this.joins.findLastIndex(({ action }) => isOn(action, machine))
    const [applied] = this.joins.splice(index, 1)
    if (applied === undefined || event.kind === 'join.finished') return
    this.ineffective.push(...this.describeJoinFailure(applied, 'failed', event.reason, t))
  }

  private describeJoinFailure(
    applied: AppliedAction,
    outcome: string,
    reason: string,
    at: SimTime,
  ): readonly FailureFacts[] {
    const step = `The step at ${formatDuration(applied.at)} (${formatAction(applied.action)})`
    return this.describeNoEffect(applied, reason).map((failure) => ({
      ...failure,
      message: `${step} ${outcome}, because ${reason}.`,
      expected: 'the machine to join',
      at,
    }))
  }

  /**
   * Checks whether an action will have an effect. An action is recorded before it takes effect, so
   * the view still shows the previous state.
   */
  private checkEffect(action: Action, at: SimTime): void {
    if (isFault(action)) this.healable.add(action.id).add(undefined)
    if (action.kind === 'start') this.startedPrograms.set(action.machine, action.program)
    if (!hasProperty(action, 'conditional')) return
    if (action.kind === 'tamper-response' || action.kind === 'drop-message') {
      this.countingActions.push({ action, at })
    }
    if (isJoinAction(action)) this.joins.push({ action, at })
    const reason = this.explainNoEffect(action)
    if (reason !== undefined && !this.affectsApps(action))
      this.ineffective.push(...this.describeNoEffect({ action, at }, reason))
  }

  /**
   * Returns the failure for an action that had no effect. Returns an empty list if the action is
   * not from a step, or its step is allowed to fail.
   */
  private describeNoEffect({ action, at }: AppliedAction, reason: string): readonly FailureFacts[] {
    const check = this.findStep(action, at)?.check
    if (check === undefined) return []
    const time = formatDuration(at)
    const message =
      action.kind === 'select'
        ? `A step at ${time} was skipped because ${reason}.`
        : `The step at ${time} (${formatAction(action)}) had no effect, because ${reason}.`
    return [
      {
        kind: 'step',
        name: action.kind === 'respawn' ? 'start' : action.kind,
        message,
        expected: 'the step to take effect',
        received: reason,
        hint: 'Change the step, or add `allow-failure: true` to it.',
        at,
        location: check.location,
      },
    ]
  }

  private explainNoEffect(action: Action): string | undefined {
    if (action.kind === 'select') {
      return action.machines?.length === 0
        ? `there was no ${action.role.replace(/s$/, '')}`
        : undefined
    }
    if (action.kind === 'heal') {
      if (this.healable.has(action.id)) return undefined
      return action.id === undefined
        ? 'no fault had been injected'
        : `"${action.id}" had not been injected`
    }
    const name = 'machine' in action ? action.machine : undefined
    if (name === undefined) return undefined
    const machine = this.view.machine(name)
    const isBare = this.scenario.machines.some((config) => config.name === name && config.bare)
    if (machine === undefined) return undefined
    return action.kind === 'respawn'
      ? explainNoRestart(machine, this.startedPrograms.get(name))
      : explainNoEffectOn(machine, action, isBare)
  }

  /**
   * Finds the step that an applied action came from. The step may name a role or an alias where the
   * applied action names a machine.
   */
  private findStep(action: Action, at: SimTime): ScenarioStep | undefined {
    const { steps, machines } = this.scenario
    const machineOf = (other: Action) => {
      if (other.kind === 'tamper-response' || other.kind === 'drop-message') return other.from
      return 'machine' in other ? other.machine : undefined
    }
    const requestOf = (other: Action) =>
      other.kind === 'tamper-response' ? `${other.nth} ${other.method} ${other.path}` : undefined
    const isSource = (planned: Action): boolean =>
      planned.kind === action.kind &&
      requestOf(planned) === requestOf(action) &&
      (machineOf(planned) === machineOf(action) ||
        !machines.some(({ name }) => name === machineOf(planned)))
    return [...steps, ...this.added].findLast((step) =>
      step.actions.some((planned) =>
        planned.kind === 'trigger'
          ? step.at < at && isSource(planned.action)
          : step.at === at && isSource(planned),
      ),
    )
  }
}

const isOn = (action: Action, machine: string | null): boolean =>
  'machine' in action && action.machine === machine

const listCheckedRequests = ({ steps }: Scenario): readonly [string, CheckedRequest][] =>
  steps
    .filter(({ check }) => check !== undefined)
    .flatMap((step) =>
      step.actions
        .map(withoutTrigger)
        .filter(isRequestAction)
        .map(({ id }): [string, CheckedRequest] => [id, { step, outcome: null }]),
    )

function explainNoEffectOn(
  { name, power, paused, programs }: MachineView,
  action: Action,
  isBare: boolean,
): string | undefined {
  switch (action.kind) {
    case 'boot':
      return power === 'off' ? undefined : `${name} was already powered on`
    case 'crash':
    case 'stop': {
      // On a machine that is off, a crash or stop can still wipe the disk or prolong an outage.
      const isWipe = action.kind === 'crash' && action.disk === 'wiped'
      const isRedundant = power === 'off' && isPermanentFault(action) && !isWipe
      return isRedundant ? `${name} was already powered off` : undefined
    }
    case 'pause':
      return power === 'off' ? `${name} was powered off` : undefined
    case 'pause-program':
      return `${action.program} was not running on ${name}`
    case 'resume':
      return paused ? undefined : `${name} was not paused`
    case 'start':
      return power === 'on' || isBare ? undefined : `${name} had not finished booting`
    case 'kill':
      if (programs.includes(action.program)) return undefined
      return `${action.program} was not running on ${name}`
    default:
      return undefined
  }
}

/** Explains why `start: NAME` cannot repeat the machine's last start, which ran `program`. */
function explainNoRestart(
  { name, power, programs }: MachineView,
  program: string | undefined,
): string | undefined {
  if (power === 'off') return `${name} was powered off, which only a "boot" step changes`
  if (power !== 'on') return `${name} had not finished booting`
  if (program === undefined) return `no earlier "start" step gave the flags for ${name}`
  return programs.includes(program) ? `${program} was already running on ${name}` : undefined
}

function isFailedOrStuck(outcome: RequestOutcome): boolean {
  if (outcome.isDisconnected || hasSucceeded(outcome)) return false
  return hasFailed(outcome) || getLifetime(outcome.action) !== 'listening'
}

/**
 * Returns true if an expectation allows for a request's failure, or has itself failed and so
 * reports it. An expectation that was satisfied before the request failed does not cover the
 * failure.
 */
function coversFailure(
  { expectation, holds, at }: ExpectationResult,
  outcome: RequestOutcome,
): boolean {
  const { action, endedAt } = outcome
  const assertion = expectation.assertions.find((one) => 'id' in one && one.id === action.id)
  if (assertion === undefined) return false
  if (!holds) return true
  // A scenario may intend a `lock` or `elect` to be still waiting when the run ends.
  if (!hasFailed(outcome)) return getLifetime(action) === 'holding'
  if (at !== null && endedAt !== null && at < endedAt) return false
  return expectation.timing.kind !== 'never' || describesSuccess(assertion)
}

/** Returns true if the assertion expects a successful result and checks nothing else. */
function describesSuccess(assertion: Assertion): boolean {
  if ('id' in assertion && assertion.value !== undefined) return false
  if (assertion.kind === 'command') return (assertion.exit ?? 0) === 0 && assertion.output === null
  if (assertion.kind !== 'response') return false
  const { status, body, failure } = assertion
  return body === null && failure === null && (status === null || isSuccessStatus(status))
}

function describeRequestFailure(
  step: ScenarioStep,
  outcome: RequestOutcome,
  view: RunView,
  now: SimTime,
): FailureFacts {
  const { action, endedAt } = outcome
  const isPending = !hasFailed(outcome)
  const { status, exitCode } = toRequestResult(outcome)
  const summary = isPending ? 'A step was still pending when the run ended' : 'A step failed'
  const remedy = isPending
    ? 'Give it more time'
    : `If that is intended, assert its result with \`response: ${action.id}\``
  return {
    kind: 'step',
    name: action.id,
    signature: `step ${action.id} ${isPending ? 'pending' : (status ?? exitCode)}`,
    message: `${summary}: ${describeRequest(outcome, view)}`.replace(/\.?$/, '.'),
    expected: action.kind === 'etcdctl' ? 'exit-code: 0' : 'a 2xx status',
    received: formatRequestResult(outcome),
    hint: `${remedy}, or add \`allow-failure: true\` to the step.`,
    at: endedAt ?? now,
    location: step.check?.location ?? null,
    data: { requests: [action.id], machines: [action.from] },
  }
}
