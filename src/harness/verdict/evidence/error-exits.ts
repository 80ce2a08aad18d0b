// Lists the exits of the cluster's etcd with an error, and finds those that an expectation intends.

import { findEtcdError } from '../../../analysis/health/etcd-error.ts'
import { isRoutineLogLine, REMOVED_ERROR } from '../../../base/text/log-line.ts'
import type { SimTime } from '../../../base/time.ts'
import { STOPPED_BEFORE_READY } from '../../../etcd/server/boot/exit.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd, PANIC_CODE } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { bindAlias } from '../../engine/assertions/bind-machines.ts'
import { matchesEvent } from '../../engine/assertions/history.ts'
import { recordsOf } from '../../engine/run-view.ts'
import type { Simulation } from '../../engine/simulation.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import { deadlineOf, isNegative } from '../../scenario/timing.ts'
import type { EvidenceInput } from './finding.ts'

/** The errors of Go's flag package. */
const FLAG_ERROR = /^(flag (provided|needs)|bad flag syntax|invalid (boolean )?value)/

/** An exit of etcd that no signal has caused. */
export interface EtcdExit {
  readonly machine: string
  readonly at: SimTime
  /** The sequence number of the `process.exited` event. */
  readonly seq: number
  readonly code: number
  /** Returns the machine's events in the microsecond of the exit. They include etcd's last lines. */
  readonly listRecords: () => readonly TraceRecord[]
}

type AssertingRun = Pick<EvidenceInput, 'simulation' | 'expectations'>

export const listExecutedExits = (simulation: Simulation): readonly TraceRecord[] => [
  ...simulation.eventsOfKind(new Set(['process.exited']), 'unrepeated'),
]

/** Returns the cluster's exits of etcd with an error, each with the error that etcd reported. */
export const listErrorExits = (simulation: Simulation, which?: 'asserted') =>
  listExits(simulation, listExecutedExits(simulation))
    .filter(
      (exit) =>
        !which || assertsExit({ simulation, expectations: simulation.expectations() }, exit),
    )
    .map((exit) => ({
      machine: exit.machine,
      at: exit.at,
      code: exit.code,
      reason: findReason(exit),
    }))

export const isPanic = (exit: EtcdExit): boolean =>
  exit.code === PANIC_CODE && !FLAG_ERROR.test(findReason(exit))

/**
 * Returns the exits of the cluster's etcd that report an error. That of a removed member is none,
 * although its code can be 1.
 *
 * @param executed The exits that fast-forwarding has not skipped. Default: all.
 */
export function listExits(
  simulation: Simulation,
  records: readonly TraceRecord[],
  executed?: ReadonlySet<number>,
): readonly EtcdExit[] {
  const isRemoved = new Map<string, boolean>()
  return records
    .flatMap((record) => (isDiscoveryHost(record.machine) ? [] : toExit(simulation, record)))
    .filter((exit) => {
      if (exit.code === 0) return false
      if (executed?.has(exit.seq) ?? true)
        isRemoved.set(exit.machine, exit.listRecords().some(reportsRemoval))
      return !isRemoved.get(exit.machine)
    })
}

const reportsRemoval = ({ event }: TraceRecord): boolean =>
  event.kind === 'journal.line' && event.text.includes(`"error":"${STOPPED_BEFORE_READY}"`)

/** Returns the exits of a machine's etcd with an error, and those for its removal, whatever their code. */
export function listExitsWithRemovals(
  simulation: Simulation,
  machine: string,
): readonly EtcdExit[] {
  const records = listExecutedExits(simulation).filter((record) => record.machine === machine)
  const exits = records.flatMap((record) => toExit(simulation, record))
  const notices = recordsOf(simulation, 'journal.line', machine).filter(({ event }) =>
    event.text.includes(REMOVED_ERROR),
  )
  return exits.flatMap((exit, index) => {
    if (exit.code !== 0 && !exit.listRecords().some(reportsRemoval)) return exit
    // etcd logs its removal some time before it exits.
    const own = notices.filter(({ seq }) => seq > (exits[index - 1]?.seq ?? 0) && seq < exit.seq)
    return own.length > 0 ? { ...exit, listRecords: () => [...own, ...exit.listRecords()] } : []
  })
}

/** Returns the exit if it is etcd's. An etcd that is killed has no exit code. */
function toExit({ trace }: Simulation, record: TraceRecord): readonly EtcdExit[] {
  const { event, machine, seq, t: at } = record
  if (event.kind !== 'process.exited' || !isEtcd(event.program) || machine === null) return []
  if (event.code === null) return []
  const listRecords = (): readonly TraceRecord[] => {
    let first = seq
    while (first > trace.first && trace.at(first - 1)?.t === at) first -= 1
    const records: TraceRecord[] = []
    for (const other of trace.from(first)) {
      if (other.t > at) break
      if (other.machine === machine) records.push(other)
    }
    return records
  }
  return [{ machine, at, seq, code: event.code, listRecords }]
}

/**
 * Returns the exits that no expectation matches. An asserted exit also covers the
 * machine's other exits with the same code, as in a restart loop.
 */
export function listUnintendedExits(
  input: AssertingRun,
  exits: readonly EtcdExit[],
  executed: ReadonlySet<number>,
) {
  const keyOf = ({ machine, code }: EtcdExit): string => `${machine} ${code}`
  const asserted = new Set<string>()
  for (const exit of exits.filter(({ seq }) => executed.has(seq))) {
    if (!asserted.has(keyOf(exit)) && assertsExit(input, exit)) asserted.add(keyOf(exit))
  }
  return exits.filter((exit) => !asserted.has(keyOf(exit)))
}

/** Returns true if an expectation matches an exit, the error that etcd reported with it, or its machine's diagnosis. */
export function assertsExit({ simulation, expectations }: AssertingRun, exit: EtcdExit): boolean {
  const { aliases } = simulation
  const matches = (assertion: Assertion): boolean => {
    switch (assertion.kind) {
      case 'exit':
      case 'journal':
      case 'event':
        return exit
          .listRecords()
          .filter(reportsError)
          .some((record) => {
            const bound = bindAlias(assertion, aliases, record)
            return !('id' in bound) && matchesEvent(bound, record)
          })
      case 'diagnosed':
        return (
          assertion.on === null ||
          (aliases.get(assertion.on) ?? [assertion.on]).includes(exit.machine)
        )
      default:
        return false
    }
  }
  return expectations.some(
    ({ expectation: { timing, assertions } }) =>
      deadlineOf(timing) >= exit.at &&
      assertions.some((one) => !isNegative(one, timing) && matches(one)),
  )
}

const FAILURE_KIND = /(exited|failed|refused|rejected)$/

const reportsError = ({ event }: TraceRecord): boolean =>
  event.kind === 'journal.line' ? !isRoutineLogLine(event.text) : FAILURE_KIND.test(event.kind)

export function findReason({ listRecords, seq, code }: EtcdExit): string {
  const events = listRecords().flatMap((record) => (record.seq < seq ? record.event : []))
  return findEtcdError(events, code)
}
