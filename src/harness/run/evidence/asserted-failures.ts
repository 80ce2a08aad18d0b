// Decides whether a scenario's expectations assert an exit or outage of etcd, which then does not
// fail the run.

import { hasFailed, isSuccessStatus } from '../../../analysis/requests/outcome.ts'
import type { SimTime } from '../../../base/time.ts'
import { hasProperty, isDisruptive, isFault } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { holdsInitially } from '../../scenario/resolve/soundness.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import { deadlineOf } from '../../scenario/timing.ts'
import { bindAlias } from '../assertions/bind-machines.ts'
import { matchesEvent } from '../assertions/history.ts'
import type { ExpectationResult } from '../expectation-monitor.ts'
import type { Aliases } from '../run-view.ts'
import type { EvidenceInput } from './finding.ts'

/** An exit of etcd with an error. */
export interface EtcdExit {
  readonly machine: string
  readonly at: SimTime
  /** The sequence number of the `process.exited` event. */
  readonly seq: number
  readonly code: number
  /** Returns the machine's events in the microsecond of the exit. They include etcd's last lines. */
  readonly listRecords: () => readonly TraceRecord[]
}

/** The kinds of event that report that a program or a machine does not work. */
const FAILURE_KIND = /(exited|failed|refused|rejected|crashed|paused|powered-off)$/

/** Returns the assertions under `never` if `isNever` is true, and all other assertions if not. */
const listAssertions = (results: readonly ExpectationResult[], isNever = false): Assertion[] =>
  results
    .filter(({ expectation }) => (expectation.timing.kind === 'never') === isNever)
    .flatMap(({ expectation }) => expectation.assertions)
    .filter((assertion) => assertion.kind !== 'event' || assertion.count !== 0)

/**
 * Returns true if an expectation matches an exit or the error that etcd reported with it, or
 * expects a diagnosis or an unhealthy cluster afterwards.
 */
export function assertsExit(input: EvidenceInput, exit: EtcdExit): boolean {
  const aliases = listAliases(input)
  const records = exit.listRecords().filter(reportsError)
  // A `by` expectation is decided at its first match, but covers every exit up to its deadline.
  const open = input.expectations.filter(
    ({ expectation }) => deadlineOf(expectation.timing) >= exit.at,
  )
  return listAssertions(open).some((assertion) => {
    switch (assertion.kind) {
      case 'exit':
      case 'journal':
      case 'event':
        return records.some((record) => {
          const bound = bindAlias(assertion, aliases, record)
          return !('id' in bound) && matchesEvent(bound, record)
        })
      case 'diagnosed':
        return (
          assertion.on === null ||
          (aliases.get(assertion.on) ?? [assertion.on]).includes(exit.machine)
        )
      default:
        return assertion.kind === 'healthy' && !assertion.expected
    }
  })
}

/** The level of a routine line in the log of etcd 3.5 and later, 3.4 and 0.4. */
const INFO_LEVEL = /^\{"level":"info"|^[\d :.-]+ I \| |^\[etcd\][^|]+ INFO +\| /

const reportsError = ({ event }: TraceRecord): boolean =>
  event.kind === 'journal.line' ? !INFO_LEVEL.test(event.text) : FAILURE_KIND.test(event.kind)

/**
 * Returns true if etcd exited during a fault, and an expectation requires a healthy cluster after
 * the exit. etcd 0.4 relies on such restarts to wait for the discovery service.
 */
export function assertsRecovery(
  { simulation, expectations }: EvidenceInput,
  exit: EtcdExit,
): boolean {
  const isDuringFault = simulation.effects.all.some(
    ({ action, at }) =>
      isFault(action) &&
      isDisruptive(action) &&
      !hasProperty(action, 'outage') &&
      at <= exit.at &&
      exit.at <= at + (action.durationUs ?? Number.POSITIVE_INFINITY),
  )
  const later = expectations.filter(({ holds, at }) => holds && at !== null && at > exit.at)
  return (
    isDuringFault && listAssertions(later).some((one) => one.kind === 'healthy' && one.expected)
  )
}

export function listAliases({ simulation }: EvidenceInput): Aliases {
  const actions = simulation.steps.flatMap((step) => step.actions.map(withoutTrigger))
  const names = actions.flatMap((action) => (action.kind === 'select' ? action.name : []))
  return new Map(names.map((name) => [name, simulation.machinesOf(name) ?? []]))
}

/** Returns true if an expectation says that the cluster does not work, at `since` or later. */
export function assertsOutage(input: EvidenceInput, since: SimTime): boolean {
  const later = input.expectations.filter(({ at }) => at === null || at >= since)
  const isAboutFailedRequest = (assertion: Assertion): boolean => {
    const outcome = 'id' in assertion ? input.simulation.outcomeOf(assertion.id) : undefined
    return outcome != null && hasFailed(outcome)
  }
  return (
    later.some(({ expectation }) => expectation.assertions.some(isAboutFailedRequest)) ||
    listAssertions(later).some(describesOutage) ||
    listAssertions(later, true).some(describesService)
  )
}

function describesOutage(assertion: Assertion): boolean {
  switch (assertion.kind) {
    case 'healthy':
    case 'leader':
    case 'leaders':
      return holdsInitially(assertion)
    case 'command':
      return (assertion.exit ?? 0) !== 0
    case 'response':
      return assertion.failure !== null || !isSuccessStatus(assertion.status ?? 200)
    case 'event':
      return FAILURE_KIND.test(assertion.pattern.kind)
    default:
      return assertion.kind === 'exit' || assertion.kind === 'diagnosed'
  }
}

const describesService = (assertion: Assertion): boolean =>
  (assertion.kind === 'healthy' && assertion.expected) ||
  (assertion.kind === 'leader' && assertion.machine === 'any')

/** Returns true if an expectation requires something to happen, unlike `never` or `linearizable`. */
export const assertsProgress = (input: EvidenceInput): boolean =>
  listAssertions(input.expectations).some((assertion) => {
    const isSafety = assertion.kind === 'linearizable' || assertion.kind === 'holds'
    return !isSafety && !holdsInitially(assertion)
  })
