// An etcd that stays down after an exit fails a written scenario, whatever has caused that exit. It may
// stay down only if its machine is off, if the scenario says so, or if it was removed and then left alone.

import { memoize } from '../../../base/memoize.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Action } from '../../../world/actions/action.ts'
import { changesDisk } from '../../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { isHealthy, leaderOf } from '../../engine/assertions/state.ts'
import { type Diagnosis, findDiagnoses } from '../../engine/diagnoses/diagnoses.ts'
import { SETTLE_US } from '../../engine/disturbances.ts'
import type { ExpectationResult } from '../../engine/expectation-result.ts'
import { rewind } from '../../engine/rewind.ts'
import { recordsOf } from '../../engine/run-view.ts'
import type { Simulation } from '../../engine/simulation.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import { awaitRecovery, forkWithoutFaults } from '../recovery.ts'
import { listAssertedOutages } from './assertions.ts'
import {
  assertsExit,
  type EtcdExit,
  listExecutedExits,
  listExitsWithRemovals,
} from './error-exits.ts'
import type { EvidenceInput } from './finding.ts'

const SERVING_KINDS = new Set(['server.listening', 'proxy.started'])

/**
 * Returns the unintended exits after which etcd does not serve again, although all faults end and it
 * gets the time to recover. Only a machine's first exit code is reported, since a loop can have several.
 * @param reported The exits that have already failed the run. Their machines are left out.
 * @param skipped The exits that a fast-forward has skipped. They repeat executed ones, and are only counted.
 */
export function listLastingExits(
  input: EvidenceInput,
  reported: readonly EtcdExit[],
  skipped: readonly EtcdExit[],
): readonly EtcdExit[] {
  const { simulation } = input
  const exited = listExecutedExits(simulation).flatMap(({ machine, event }) =>
    event.kind === 'process.exited' && isEtcd(event.program) && event.code !== null
      ? (machine ?? [])
      : [],
  )
  const outages = [...new Set(exited)]
    .filter(
      (name) => mustRun(simulation, name) && !reported.some(({ machine }) => machine === name),
    )
    .map((machine) => ({ machine, exits: listExitsOfOutage(simulation, machine) }))
    .filter(({ exits }) => exits.length > 0 && !isIntended(input, exits))
  if (outages.length === 0) return []
  const healed = forkWithoutFaults(simulation)
  const listLasting = () =>
    outages.filter(({ machine }) => listExitsOfOutage(healed, machine).length > 0)
  awaitRecovery(healed, () => listLasting().length === 0)
  return listLasting()
    .flatMap(({ machine, exits }) => {
      const { code, seq = 0 } = exits[0] ?? {}
      const repeated = skipped.filter((exit) => exit.machine === machine && exit.seq > seq)
      return [...exits, ...repeated].filter((exit) => exit.code === code)
    })
    .sort((a, b) => a.seq - b.seq)
}

/**
 * Returns true if etcd has to serve on a machine. A removed one need not, until etcd starts on it with
 * another disk or other settings:
 *
 *     removed, rebooted          may stay down
 *     wiped, booted, removed     may stay down
 *     wiped, removed, booted     must run
 *     removed, wiped             must run
 */
function mustRun(run: Simulation, machine: string): boolean {
  if (isDiscoveryHost(machine) || run.machine(machine)?.power === 'off') return false
  const { history } = run.world.membership
  const removal = history[history.findLastIndex(({ removed }) => !(machine in removed)) + 1]
  if (removal === undefined) return true
  // A disk that was lost before the removal counts too, if etcd first starts on it afterwards.
  const changedAt = findLastChange(run, machine)
  const start = recordsOf(run, 'etcd.started', machine).find(({ t }) => t >= changedAt)
  return changedAt > 0 && (start?.t ?? changedAt) >= removal.since
}

const changesSetUp = (action: Action): boolean =>
  (changesDisk(action) && action.kind !== 'copy-dir') ||
  ('change' in action && action.change !== undefined) ||
  (action.kind === 'start' && isEtcd(action.program))

/** Returns the time of the last step that has changed a machine's disk or etcd's settings, or else 0. */
const findLastChange = (run: Simulation, machine: string): SimTime =>
  recordsOf(run, 'action.applied').findLast(
    ({ event: { action } }) =>
      'machine' in action && action.machine === machine && changesSetUp(action),
  )?.t ?? 0

/**
 * Returns the exits since etcd last served on a machine, which it must do for some seconds: it can also
 * exit just after it has opened its ports. An exit after a change of the machine begins a new outage.
 */
function listExitsOfOutage(run: Simulation, machine: string): readonly EtcdExit[] {
  const all = listExitsWithRemovals(run, machine)
  const starts = [...run.eventsOfKind(SERVING_KINDS, 'unrepeated')]
  const served = starts.findLast(
    (start) =>
      start.machine === machine &&
      start.t + SETTLE_US <= (all.find((exit) => exit.seq > start.seq)?.at ?? run.now) &&
      !failsSoonAfter(run, start),
  )
  const exits = all.filter(({ seq }) => seq > (served?.seq ?? 0))
  const changedAt = findLastChange(run, machine)
  const sinceChange = exits.filter(({ at }) => at >= changedAt)
  return sinceChange.length > 0 ? sinceChange : exits
}

/** Returns true if etcd exits with an error within seconds of a start, also if a fast-forward has skipped that exit. */
function failsSoonAfter({ trace }: Simulation, start: TraceRecord): boolean {
  for (const { t, machine, event } of trace.from(start.seq)) {
    if (t >= start.t + SETTLE_US) break
    if (machine !== start.machine || event.kind !== 'process.exited') continue
    if (isEtcd(event.program) && event.code !== null && event.code !== 0) return true
  }
  return false
}

/** Returns true if a machine's etcd is down after an exit that the scenario asserts, and for no later reason. */
export function isDownAsAsserted(input: EvidenceInput, machine: string): boolean {
  const { power, paused } = input.simulation.machine(machine) ?? {}
  if (power === 'off' || paused) return false
  const changedAt = findLastChange(input.simulation, machine)
  return listExitsOfOutage(input.simulation, machine).some(
    (exit) => exit.at >= changedAt && assertsExit(input, exit),
  )
}

const hasLeader = (run: Simulation): boolean => leaderOf(run) !== null

/**
 * Returns true if the cluster has worked at some time since an outage. A later outage begins with a
 * step, so it is enough to look just before each step, and at the end.
 *
 *     25s crash m2    26s healthy: false    28s m2 is back    38s crash m1    40s unhealthy, but ended
 */
function hasEnded(run: Simulation, since: SimTime, works: (run: Simulation) => boolean): boolean {
  if (works(run)) return true
  const times = recordsOf(run, 'action.applied').flatMap(({ t }) => (t > since ? t - 1 : []))
  const past = rewind(run, times[0] ?? run.now)
  if (past === run) return false
  return times.some((time) => {
    past.runUntil(time)
    return works(past)
  })
}

/** Returns true if the scenario asserts one of these exits, or an outage after it that has not ended. */
function isIntended(
  { simulation, expectations }: EvidenceInput,
  exits: readonly EtcdExit[],
): boolean {
  let diagnoses: readonly Diagnosis[] | undefined
  const hasEndedSince = memoize((at: SimTime) => hasEnded(simulation, at, isHealthy), {
    maxEntries: 64,
  })
  // A `diagnosis` holds for any earlier occurrence, so its own time says nothing about the exit.
  const concerns = (exit: EtcdExit) => (assertion: Assertion) => {
    if (assertion.kind !== 'diagnosed') return true
    diagnoses ??= findDiagnoses(simulation)
    return diagnoses.some(({ name, machines, at, until }) => {
      if (name !== assertion.name || until !== undefined) return false
      const isOwn = machines.includes(exit.machine)
      if (isOwn && at >= findLastChange(simulation, exit.machine)) return true
      return (isOwn || at >= exit.at) && !hasEndedSince(at)
    })
  }
  const assertsLastingOutage = (result: ExpectationResult) =>
    listAssertedOutages({ expectations: [result] }).some(
      (outage) =>
        outage === 'diagnosis' ||
        !hasEnded(
          simulation,
          result.at ?? simulation.now,
          outage === 'unhealthy' ? isHealthy : hasLeader,
        ),
    )
  // A restart loop has many exits, and each replay would repeat the last.
  const lasting = expectations.map(assertsLastingOutage)
  return exits.some((exit) => {
    const relevant = expectations.map(({ expectation, ...result }) => ({
      ...result,
      expectation: { ...expectation, assertions: expectation.assertions.filter(concerns(exit)) },
    }))
    const later = relevant.filter(
      ({ at }, index) => lasting[index] && (at === null || at >= exit.at),
    )
    return (
      assertsExit({ simulation, expectations: relevant }, exit) ||
      listAssertedOutages({ expectations: later }).length > 0
    )
  })
}
