// Finds the expectations that held only because they could not have failed, for reasons that are
// known only after the run. `scenario/resolve/soundness.ts` rejects the others before it.

import {
  findReadKey,
  getLifetime,
  type RequestOutcome,
  readOutput,
} from '../../../analysis/requests/outcome.ts'
import type { SimTime } from '../../../base/time.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { type EventPattern, listMachines } from '../../../world/pattern.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import { eventNeedsOf, type Feature } from '../../../world/trace/event-schema.ts'
import type { Assertion, TextMatcher, Timing } from '../../scenario/scenario.ts'
import { deadlineOf, isNegative } from '../../scenario/timing.ts'
import { type Impossibility, Vocabulary } from '../../scenario/vocabulary.ts'
import { type Aliases, type RunView, recordsOf } from '../run-view.ts'
import { formatTimeMs } from './actual.ts'
import type { History } from './history.ts'
import { checkExpiry, checkNeverWritten } from './key-history.ts'
import { findIntendedText } from './misspelt.ts'
import { membersOf } from './state.ts'

/** An assertion of an expectation that has held. */
interface Subject {
  readonly assertion: Assertion
  readonly timing: Timing
  readonly history: History
  /** See `ExpectationResult.operations`. */
  readonly operations: number | undefined
  /** Under `never`, true if the inspected members were running at some time in the window. */
  readonly wasObservable: boolean
  /** True if a search has added faults, which may leave an assertion with nothing to check. */
  readonly hasGeneratedFaults: boolean
}

/** Explains why an assertion could not have failed. Returns undefined if it could have. */
export function findVacuity(
  subject: Subject,
  view: RunView,
  aliases: Aliases,
): Impossibility | undefined {
  // A fuzz run generates its expectations along with its faults.
  if (view.scenario.fuzz !== undefined) return undefined
  const idle = subject.hasGeneratedFaults ? undefined : checkWindow(subject, view, aliases)
  return (view.isTraceComplete ? checkNames(subject, view) : undefined) ?? idle
}

/** Explains why the run gave the assertion nothing to check. */
function checkWindow(subject: Subject, view: RunView, aliases: Aliases): Impossibility | undefined {
  const { assertion, timing, history, operations, wasObservable } = subject
  if ((timing.from ?? 0) > view.now) {
    const reason = `the run ended at ${formatTimeMs(view.now)}, before the window`
    return { reason, hint: 'Make "since" earlier, or the run longer.' }
  }
  if (timing.kind === 'never' && !wasObservable) {
    const hint = 'Check a machine that runs etcd and is not paused, or change the window.'
    return { reason: 'the member was not running at any time in the window', hint }
  }
  const endedAt = history.request?.endedAt ?? null
  if (timing.kind === 'never' && endedAt !== null && endedAt < timing.from) {
    const reason = `"${history.request?.action.id}" had ended at ${formatTimeMs(endedAt)}, before the window`
    return { reason, hint: 'Remove "since", or make it earlier.' }
  }
  if (assertion.kind === 'linearizable' && operations === 0) {
    const hint = 'Add a `workload` step, or requests that succeed before this time.'
    return { reason: 'no client operation had completed', hint }
  }
  if (assertion.kind === 'holds' || (assertion.kind === 'violated' && timing.kind === 'never')) {
    const { invariant } = assertion
    if (view.checks.results.find(({ name }) => name === invariant)?.checked !== 0) return undefined
    const hint = 'Add steps that exercise the invariant, or remove the expectation.'
    return { reason: `the invariant ${invariant} had nothing to check`, hint }
  }
  if (view.isTraceComplete && assertion.kind === 'store' && assertion.value === null) {
    return timing.kind === 'never'
      ? undefined
      : checkNeverWritten(assertion.key, deadlineOf(timing), view)
  }
  const isAboutAbsence = view.isTraceComplete && isNegative(assertion, timing)
  return isAboutAbsence ? checkAbsence(subject, view, aliases) : undefined
}

/** Explains why something whose absence is asserted, such as a misspelt key, cannot exist at all. */
function checkNames(
  { assertion, timing, history }: Subject,
  view: RunView,
): Impossibility | undefined {
  const checkValue = (value: TextMatcher | null = null) =>
    value === null ? undefined : createVocabulary(view).checkValue(value)
  if (assertion.kind === 'store') {
    const { key, value } = assertion
    const wasSeen = (value === null) === (timing.kind === 'never')
    return wasSeen ? undefined : (createVocabulary(view).checkKey(key) ?? checkValue(value))
  }
  if (!isNegative(assertion, timing)) return checkEmptyRead(assertion, history, view)
  if (assertion.kind === 'members') return checkShorterList(assertion.machines, view)
  if (assertion.kind === 'event') {
    const { pattern } = assertion
    return createVocabulary(view).checkPattern(pattern)[0] ?? checkMemberName(pattern, view)
  }
  if (assertion.kind === 'journal') {
    const lines = recordsOf(view, 'journal.line').map(({ event }) => event.text)
    return checkSpelling(assertion.matcher, lines, view)
  }
  const { request } = history
  if (!('id' in assertion) || request === null) return undefined
  const text = assertion.kind === 'command' ? assertion.output : assertion.body
  const read = (text ?? assertion.value) === undefined ? undefined : findReadKey(request.action)
  return (
    checkValue(assertion.value) ??
    checkSpelling(text, [readOutput(request)], view) ??
    (read && createVocabulary(view).checkRead(read))
  )
}

/** Explains why a request that is asserted to find nothing could not have found anything. */
function checkEmptyRead(
  assertion: Assertion,
  { request }: History,
  view: RunView,
): Impossibility | undefined {
  if (!('id' in assertion) || request === null) return undefined
  const isEmpty = assertion.kind === 'command' ? assertion.output === '' : assertion.status === 404
  const read = isEmpty || assertion.value === null ? findReadKey(request.action) : undefined
  // A watch that sees nothing may be meant to show that it never connected. Its key is therefore
  // checked only for spelling, like that of a read.
  return read && createVocabulary(view).checkRead({ ...read, isWatch: false })
}

/**
 * Explains why the member list cannot shrink to `machines`, if no step removes a member. A list of
 * one machine is always possible, because a member can start a cluster of its own.
 */
function checkShorterList(machines: readonly string[], view: RunView): Impossibility | undefined {
  const members = membersOf(view, null) ?? []
  const isPart = machines.length < members.length && machines.every((one) => members.includes(one))
  if (!isPart || machines.length < 2) return undefined
  if (createVocabulary(view).checkKind('member.removed') === undefined) return undefined
  const hint = `Assert the list that you expect: \`members: [${members.toSorted().join(', ')}]\`.`
  return { reason: 'no step removes a member', hint }
}

function checkSpelling(
  matcher: TextMatcher | null,
  texts: readonly string[],
  { scenario }: RunView,
): Impossibility | undefined {
  if (matcher === null || typeof matcher === 'string' || !('contains' in matcher)) return undefined
  const steps = JSON.stringify(scenario.steps.map(({ actions }) => actions))
  const intended = findIntendedText(matcher.contains, texts, steps)
  if (intended === undefined) return undefined
  return {
    reason: `"${matcher.contains}" looks misspelt, because the run printed "${intended}"`,
    hint: 'Correct the text. If it is right, write it with "matches".',
  }
}

/** Reports a pattern whose `name` belongs to another machine than its `machine`. */
function checkMemberName(
  { machine, name }: EventPattern,
  view: RunView,
): Impossibility | undefined {
  if (typeof machine !== 'string' || typeof name !== 'string') return undefined
  const names = recordsOf(view, 'etcd.configured', machine).map(({ event }) => event.name)
  if (names.length === 0 || names.includes(name)) return undefined
  const reason = `the member on ${machine} is named "${names[0]}", not "${name}"`
  return { reason, hint: 'Remove "name" or "machine".' }
}

/** Returns the vocabulary of the scenario's own steps and of those that were applied to the run. */
function createVocabulary(view: RunView): Vocabulary {
  const actions = recordsOf(view, 'action.applied').map(({ event }) => event.action)
  const steps = [...view.scenario.steps, { at: 0, actions }]
  return new Vocabulary({ ...view.scenario, steps }, (kinds) => view.eventsOfKind(kinds))
}

/** Explains why the event whose absence is asserted could not have occurred in the window. */
function checkAbsence(
  { assertion, timing, history }: Subject,
  view: RunView,
  aliases: Aliases,
): Impossibility | undefined {
  const requireRunning = (program: string, names: readonly string[]): Impossibility | undefined => {
    const machines = names.flatMap((name) => aliases.get(name) ?? name)
    if (wasRunning(view, timing, program, machines)) return undefined
    const where = machines.length === 0 ? '' : ` on ${machines.join(' or ')}`
    return {
      reason: `no ${program} was running${where} in the window, or only while paused`,
      hint: 'Change the machine or the window. To assert that etcd does not start, forbid the event process.started.',
    }
  }
  const on = 'on' in assertion && assertion.on !== null ? [assertion.on] : []
  switch (assertion.kind) {
    case 'event': {
      const { pattern } = assertion
      const program = findEmitter(pattern)
      if (program === undefined) return undefined
      return requireRunning(program, listMachines(pattern)) ?? checkExpiry(pattern.kind, view)
    }
    case 'exit':
      return requireRunning(assertion.program, on)
    case 'journal':
      return requireRunning(assertion.source === 'etcd' ? 'etcd' : ANY_PROGRAM, on)
    case 'command':
    case 'response': {
      const { request } = history
      const hint = 'Send the request while the cluster is reachable, and before the window ends.'
      if (request === null) return { reason: `"${assertion.id}" was not sent`, hint }
      // An assertion about only the status or the exit code is meaningful even if the client never
      // connected.
      const content =
        assertion.value ?? (assertion.kind === 'command' ? assertion.output : assertion.body)
      if (content === null) return undefined
      if (!hasConnected(request, deadlineOf(timing), view))
        return { reason: `"${assertion.id}" never connected`, hint }
      return getLifetime(request.action) === 'listening' ? requireRunning('etcd', []) : undefined
    }
    default:
      return undefined
  }
}

const ANY_PROGRAM = 'process'
/** An event that needs one of these features is emitted by etcd itself. */
const ETCD_FEATURES: readonly Feature[] = ['etcd', 'etcd-0.4', 'etcd-3', 'v2-api']

/** Returns the program that must run for an event to match the pattern, if there is one. */
function findEmitter({ kind, program }: EventPattern): string | undefined {
  if (kind === 'process.exited' && typeof program === 'string') return program
  if (['process.exited', 'unit.exited', 'journal.line'].includes(kind)) return ANY_PROGRAM
  const isFromEtcd = eventNeedsOf(kind).some((feature) => ETCD_FEATURES.includes(feature))
  return isFromEtcd ? 'etcd' : undefined
}

const LIFECYCLE_KINDS = new Set([
  'process.started',
  'process.exited',
  'machine.paused',
  'machine.resumed',
  'machine.crashed',
  'machine.powered-off',
])

/**
 * Returns true if a process of the program ran at some time in the window, and was not paused.
 * @param machines Empty for any machine outside the discovery service.
 */
function wasRunning(
  view: RunView,
  timing: Timing,
  program: string,
  machines: readonly string[],
): boolean {
  const isProgram = (name: string): boolean =>
    program === 'etcd' ? isEtcd(name) : program === ANY_PROGRAM || program === name
  const from: SimTime = timing.from ?? 0
  const running = new Map<number, string>()
  const paused = new Set<string>()
  const isActive = (): boolean => [...running.values()].some((machine) => !paused.has(machine))
  for (const { t, machine, event } of view.eventsOfKind(LIFECYCLE_KINDS)) {
    if (t > deadlineOf(timing)) break
    if (machine === null) continue
    if (machines.length === 0 ? isDiscoveryHost(machine) : !machines.includes(machine)) continue
    // The state before this event has lasted until now. An exit at `from` is itself in the window.
    if ((t > from || (t === from && event.kind === 'process.exited')) && isActive()) return true
    if (event.kind === 'process.started') {
      if (isProgram(event.program)) running.set(event.process, machine)
    } else if (event.kind === 'process.exited') running.delete(event.process)
    else if (event.kind === 'machine.paused') paused.add(machine)
    else {
      paused.delete(machine)
      if (event.kind === 'machine.resumed') continue
      for (const [process, host] of running) if (host === machine) running.delete(process)
    }
  }
  return isActive()
}

const CONNECTION_KINDS = new Set([
  'etcdctl.started',
  'client.requested',
  'http.requested',
  'http.failed',
  'machine.powered-on',
  'machine.powered-off',
  'machine.crashed',
])

/**
 * Returns false if the client's machine was off, or if every dial of the request failed. The dials
 * are found by following the `cause` of each event.
 */
export function hasConnected({ action }: RequestOutcome, until: SimTime, view: RunView): boolean {
  const caused = new Set<number>()
  let hasFailed = false
  let wasOff = false
  for (const { seq, t, cause, machine, event } of view.eventsOfKind(CONNECTION_KINDS)) {
    if (t > until) break
    if (event.kind.startsWith('machine.')) {
      if (machine !== action.from) continue
      wasOff = event.kind !== 'machine.powered-on' && (wasOff || caused.size === 0)
      continue
    }
    if (!('id' in event ? event.id === action.id : caused.has(cause))) continue
    if (event.kind === 'http.requested') return true
    hasFailed ||= event.kind === 'http.failed'
    caused.add(seq)
  }
  // A call to the member on the client's own machine is not recorded.
  return !hasFailed && !wasOff
}
