// The rules of the verdict about etcd itself: it must not break without a fault, and the cluster
// must come up. `findHealthProblems` is the only definition of a working cluster.

import { findEtcdError } from '../../../analysis/health/etcd-error.ts'
import { isRoutineLogLine } from '../../../base/text/log-line.ts'
import type { SimTime } from '../../../base/time.ts'
import { STOPPED_BEFORE_READY } from '../../../etcd/server/boot/exit.ts'
import { changesDisk, isHarmful } from '../../../world/actions/action-properties.ts'
import { isEffective } from '../../../world/actions/effects.ts'
import { listHosts } from '../../../world/actions/role-aliases.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { MachineView } from '../../../world/view.ts'
import { formatTimeMs } from '../../engine/assertions/actual.ts'
import { bindAlias } from '../../engine/assertions/bind-machines.ts'
import { matchesEvent } from '../../engine/assertions/history.ts'
import { describeHealth, isHealthy } from '../../engine/assertions/state.ts'
import { listDisturbances } from '../../engine/disturbances.ts'
import { formatEtcdErrors } from '../../engine/etcd-errors.ts'
import { endSentence, type FailureFacts, type RunWarning } from '../../engine/failure.ts'
import { recordsOf } from '../../engine/run-view.ts'
import type { Simulation } from '../../engine/simulation.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import { deadlineOf, isNegative } from '../../scenario/timing.ts'
import { explainStuckCluster } from '../known-bugs/explain.ts'
import type { EvidenceInput } from './finding.ts'

/** Evidence that the system ran. The discovery service's own etcd does not count. */
export interface SystemEvidence {
  /** The number of times that a member became leader. */
  readonly elections: number
  /** The number of machines on which etcd was running, and not paused or shutting down, at the end. */
  readonly running: number
  /** The number of times that etcd exited with an error, including those that the scenario allows. */
  readonly exits: number
  /** The number of workloads that finished their audit. */
  readonly workloads: number
  /** The number of requests of the workloads' clients that succeeded. */
  readonly operations: number
}

/** Go exits with this code after a panic or an unknown flag. */
const PANIC_CODE = 2
/** The errors of Go's flag package. */
const FLAG_ERROR = /^(flag (provided|needs)|bad flag syntax|invalid (boolean )?value)/

const ALLOW = 'or add `allow-etcd-failure: true` to the scenario.'

/** An exit of etcd with an error. */
interface EtcdExit {
  readonly machine: string
  readonly at: SimTime
  /** The sequence number of the `process.exited` event. */
  readonly seq: number
  readonly code: number
  /** Returns the machine's events in the microsecond of the exit. They include etcd's last lines. */
  readonly listRecords: () => readonly TraceRecord[]
}

interface SystemFinding {
  readonly counts: SystemEvidence
  /** The panics, and the error exits that no fault can account for, unless an expectation matches them. */
  readonly exits: readonly FailureFacts[]
  /** The failure of a cluster that was never healthy in a run without faults. */
  readonly neverUp: readonly FailureFacts[]
  /** The warning about a cluster that ends unhealthy. */
  readonly warnings: readonly RunWarning[]
}

export function examineSystem(input: EvidenceInput): SystemFinding {
  const { simulation } = input
  const { scenario } = simulation
  const workloads = simulation.world.startedWorkloads
  const records = [...simulation.eventsOfKind(new Set(['raft.became-leader', 'process.exited']))]
  const ofCluster = records.filter(({ machine }) => !isDiscoveryHost(machine))
  const elections = ofCluster.filter(({ event }) => event.kind === 'raft.became-leader')
  // A skipped exit repeats an earlier one, and reading the events around it is slow.
  const executed = new Set(listExecutedExits(simulation).map(({ seq }) => seq))
  const exits = listExits(simulation, ofCluster, executed)
  const isStopping = ({ name }: MachineView): boolean =>
    simulation.world.activeFaults.some(
      ({ action }) => action.kind === 'stop' && action.machine === name,
    )
  const counts = {
    elections: elections.length,
    running: listMachines(simulation).filter((one) => isRunning(one) && !isStopping(one)).length,
    exits: exits.length,
    workloads: workloads.filter(({ isFinished }) => isFinished).length,
    operations: workloads.reduce((sum, { completed }) => sum + completed, 0),
  }
  if (scenario.allowsEtcdFailure) return { counts, exits: [], neverUp: [], warnings: [] }
  const firstFault = simulation.world.effects.all.find(
    (effect) => isHarmful(effect.action) && (!effect.isFinal || isEffective(effect)),
  )
  const unintended = listUnintendedExits(input, exits, executed)
  const panicking = new Set<string>()
  const repeatsOrIsPanic = (exit: EtcdExit): boolean => {
    if (!executed.has(exit.seq)) return exit.code === PANIC_CODE && panicking.has(exit.machine)
    if (isPanic(exit)) panicking.add(exit.machine)
    else panicking.delete(exit.machine)
    return panicking.has(exit.machine)
  }
  const broken = unintended.filter(
    (exit) =>
      firstFault === undefined ||
      exit.at < firstFault.at ||
      repeatsOrIsPanic(exit) ||
      (!input.hasGeneratedFaults && executed.has(exit.seq) && wasUndisturbed(simulation, exit)),
  )
  return {
    counts,
    exits: describeExits(broken, simulation),
    ...examineHealth(input, {
      hasFault: firstFault !== undefined,
      hasIntendedExit: unintended.length < exits.length,
    }),
  }
}

/** Returns true if the process has served, and its machine has recovered from each fault that touched it. */
function wasUndisturbed(run: Simulation, { machine, at, seq }: EtcdExit): boolean {
  const last = (kind: 'etcd.started' | 'server.listening') =>
    recordsOf(run, kind, machine).findLast((one) => one.seq < seq)?.seq ?? 0
  return (
    last('server.listening') > last('etcd.started') &&
    !listDisturbances(run).some(
      ({ action, from, recoveredAt }) =>
        from <= at &&
        (recoveredAt >= at || changesDisk(action)) &&
        listHosts(action).some((host) => host === machine || host === '*'),
    )
  )
}

const listExecutedExits = (simulation: Simulation): readonly TraceRecord[] => [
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

const isPanic = (exit: EtcdExit): boolean =>
  exit.code === PANIC_CODE && !FLAG_ERROR.test(findReason(exit))

const listMachines = (simulation: Simulation): readonly MachineView[] =>
  simulation.machines().filter(({ name }) => !isDiscoveryHost(name))

const isRunning = ({ programs, paused }: MachineView): boolean => !paused && programs.some(isEtcd)

/**
 * Returns the exits of the cluster's etcd that report an error. That of a removed member is none,
 * although its code can be 1.
 *
 * @param executed The exits that fast-forwarding has not skipped. Default: all.
 */
function listExits(
  simulation: Simulation,
  records: readonly TraceRecord[],
  executed?: ReadonlySet<number>,
): readonly EtcdExit[] {
  const isRemoved = new Map<string, boolean>()
  return records
    .flatMap((record) => (isDiscoveryHost(record.machine) ? [] : toExit(simulation, record)))
    .filter((exit) => {
      if (executed?.has(exit.seq) ?? true)
        isRemoved.set(exit.machine, exit.listRecords().some(reportsRemoval))
      return !isRemoved.get(exit.machine)
    })
}

const reportsRemoval = ({ event }: TraceRecord): boolean =>
  event.kind === 'journal.line' && event.text.includes(`"error":"${STOPPED_BEFORE_READY}"`)

/** Returns the exit if it is etcd's and its code is not 0. An etcd that is killed has no exit code. */
function toExit({ trace }: Simulation, record: TraceRecord): readonly EtcdExit[] {
  const { event, machine, seq, t: at } = record
  if (event.kind !== 'process.exited' || !isEtcd(event.program) || machine === null) return []
  if (event.code === null || event.code === 0) return []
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
function listUnintendedExits(
  input: EvidenceInput,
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
function assertsExit(
  { simulation, expectations }: Omit<EvidenceInput, 'hasGeneratedFaults'>,
  exit: EtcdExit,
): boolean {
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

/** Returns one failure for each exit code. */
function describeExits(
  exits: readonly EtcdExit[],
  simulation: Simulation,
): readonly FailureFacts[] {
  return [...new Set(exits.map(({ code }) => code))].flatMap((code): FailureFacts[] => {
    const same = exits.filter((exit) => exit.code === code)
    const [first] = same
    if (first === undefined) return []
    const errors = new Map<string, string>()
    for (const exit of same)
      if (!errors.has(exit.machine)) errors.set(exit.machine, findReason(exit))
    const hasRestarted = simulation.members().some(({ machine }) => errors.has(machine))
    const time = formatTimeMs(first.at)
    const when = same.length === 1 ? `at ${time}` : `${same.length} times, first at ${time}`
    return [
      {
        kind: 'system',
        name: 'exit',
        signature: `system exit ${code}`,
        message: endSentence(formatEtcdErrors(errors, hasRestarted ? 'exited' : 'is not running')),
        expected: 'etcd to keep running',
        received: `exit code ${code}, ${when}`,
        hint: `If that is intended, assert \`exit-code: ${code}\`, ${ALLOW}`,
        at: first.at,
        location: null,
      },
    ]
  })
}

function findReason({ listRecords, seq, code }: EtcdExit): string {
  const events = listRecords().flatMap((record) => (record.seq < seq ? record.event : []))
  return findEtcdError(events, code)
}

function examineHealth(
  input: EvidenceInput,
  { hasFault, hasIntendedExit }: { readonly hasFault: boolean; readonly hasIntendedExit: boolean },
): Pick<SystemFinding, 'neverUp' | 'warnings'> {
  const { simulation, hasGeneratedFaults } = input
  const none = { neverUp: [], warnings: [] }
  const mayLackEtcd = (simulation.options.programs ?? []).length > 0
  if (isHealthy(simulation) || (mayLackEtcd && simulation.healthProblems() === null)) return none
  const asserted = listAssertedOutages(input)
  // A generated fault may still be active at the end.
  if (asserted.includes('diagnosis') || (hasGeneratedFaults && hasFault)) return none
  const bug = explainStuckCluster(simulation)
  const cause = bug === undefined ? '' : `, because of the known upstream bug ${bug.name}`
  const reason = describeHealth(simulation) + cause
  const warn = (subject: string) => {
    const message = `The cluster ${subject}: ${reason}.`
    return { ...none, warnings: [{ kind: 'unhealthy', subject, message, location: null } as const] }
  }
  if (!simulation.parts.intended.wasHealthy && !hasIntendedExit) {
    if (hasFault) return warn('was never healthy, and ends unhealthy')
    if (asserted.length === 0)
      return { ...none, neverUp: [describeNeverUp(reason, simulation.now)] }
  }
  return asserted.includes('unhealthy') ? none : warn('ends unhealthy')
}

/** Lists the ways in which the expectations say that the cluster does not work. */
function listAssertedOutages({
  expectations,
}: EvidenceInput): readonly ('unhealthy' | 'no-leader' | 'diagnosis')[] {
  return expectations.flatMap(({ expectation: { timing, assertions } }) => {
    const isNever = timing.kind === 'never'
    return assertions.flatMap((one) => {
      if (one.kind === 'healthy' && one.expected === isNever) return 'unhealthy'
      if (one.kind === 'leader' && one.machine === (isNever ? 'any' : null)) return 'no-leader'
      return one.kind === 'diagnosed' && !isNever ? 'diagnosis' : []
    })
  })
}

const describeNeverUp = (reason: string, at: SimTime): FailureFacts => ({
  kind: 'system',
  name: 'no-cluster',
  message: 'The cluster was never healthy, although the run had no fault.',
  expected: 'a healthy cluster',
  received: reason,
  hint: `If that is intended, assert \`healthy: false\` at the end, ${ALLOW}`,
  at,
  location: null,
})
