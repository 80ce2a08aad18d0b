// Evidence that the system ran: no etcd exited with an error, the cluster formed and was still
// running at the end, and every workload finished. A scenario may also expect an exit or an outage;
// asserted-failures.ts decides whether it does.

import { formatDuration } from '../../../base/text/duration.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { hasProperty, isDisruptive } from '../../../world/actions/action-properties.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { MachineView } from '../../../world/view.ts'
import { formatTimeMs } from '../assertions/actual.ts'
import { findEtcdError, formatEtcdErrors } from '../etcd-errors.ts'
import { endSentence, type FailureFacts } from '../failure.ts'
import { isRecoveryAssertion } from '../known-bugs/explain.ts'
import type { Simulation } from '../simulation.ts'
import {
  assertsExit,
  assertsOutage,
  assertsProgress,
  assertsRecovery,
  type EtcdExit,
} from './asserted-failures.ts'
import type { EvidenceInput, Finding } from './finding.ts'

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

const ALLOW = 'or add `allow-etcd-failure: true` to the scenario.'

interface SystemFinding extends Finding<SystemEvidence> {
  /** The failure of a cluster that never formed or was down at the end. */
  readonly outage: readonly FailureFacts[]
}

export function examineSystem(input: EvidenceInput): SystemFinding {
  const { simulation, hasGeneratedFaults } = input
  const { workloads, scenario } = simulation
  const records = [...simulation.eventsOfKind(new Set(['raft.became-leader', 'process.exited']))]
  const ofCluster = records.filter(({ machine }) => !isDiscoveryHost(machine))
  const elections = ofCluster.filter(({ event }) => event.kind === 'raft.became-leader')
  const exits = ofCluster.flatMap((record) => toExit(simulation, record))
  const isStopping = ({ name }: MachineView): boolean =>
    simulation.activeFaults.some(({ action }) => action.kind === 'stop' && action.machine === name)
  const counts = {
    elections: elections.length,
    running: listMachines(simulation).filter((one) => isRunning(one) && !isStopping(one)).length,
    exits: exits.length,
    workloads: workloads.filter(({ isFinished }) => isFinished).length,
    operations: workloads.reduce((sum, { completed }) => sum + completed, 0),
  }
  // A generated fault, such as a full disk, can stop a correct etcd, but must not make it panic.
  const suspects = exits.filter(({ code }) => !hasGeneratedFaults || code === PANIC_CODE)
  const unexpected = scenario.allowsEtcdFailure ? [] : listUnexpectedExits(input, suspects)
  const electedAt = elections.at(-1)?.t
  // An exit since the last election explains the outage, and is itself either reported or allowed.
  const isExplained = scenario.allowsEtcdFailure || exits.some(({ at }) => at >= (electedAt ?? 0))
  return {
    counts,
    failures: [
      ...describeExits(unexpected, simulation),
      ...(hasGeneratedFaults ? [] : checkWorkloads(input)),
    ],
    outage: hasGeneratedFaults || isExplained ? [] : checkCluster(input, counts, electedAt),
  }
}

const listMachines = (simulation: Simulation): readonly MachineView[] =>
  simulation.machines().filter(({ name }) => !isDiscoveryHost(name))

const isRunning = ({ programs, paused }: MachineView): boolean => !paused && programs.some(isEtcd)

/**
 * Returns the exit if it is etcd's and reports an error. An etcd that is killed has no exit code,
 * and one that was removed from its cluster exits with 0.
 */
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
 * Returns the exits that the scenario neither asserts nor allows. An asserted exit also covers the
 * machine's other exits with the same code, as in a restart loop.
 */
function listUnexpectedExits(input: EvidenceInput, exits: readonly EtcdExit[]) {
  const allowedToFail = input.simulation.steps
    .filter(({ check, isGenerated }) => check === undefined && isGenerated !== true)
    .flatMap(({ actions }) => actions.map(withoutTrigger))
    .flatMap((action) =>
      action.kind === 'start' || action.kind === 'respawn' || action.kind === 'join'
        ? action.machine
        : [],
    )
  const keyOf = ({ machine, code }: EtcdExit): string => `${machine} ${code}`
  const asserted = new Set<string>()
  for (const exit of exits) {
    if (!asserted.has(keyOf(exit)) && assertsExit(input, exit)) asserted.add(keyOf(exit))
  }
  return exits
    .filter((exit) => !asserted.has(keyOf(exit)) && !allowedToFail.includes(exit.machine))
    .filter((exit) => exit.code === PANIC_CODE || !assertsRecovery(input, exit))
}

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

/** @param electedAt The time of the last election, if there was one. */
function checkCluster(
  input: EvidenceInput,
  { running }: SystemEvidence,
  electedAt: number | undefined,
): readonly FailureFacts[] {
  const { simulation } = input
  const machines = listMachines(simulation)
  const hasCustomPrograms = (simulation.options.programs ?? []).length > 0
  if (machines.length === 0 || hasCustomPrograms || assertsOutage(input, electedAt ?? 0)) return []
  const hasFormed = electedAt !== undefined || !simulation.isTraceComplete
  const isStopped = machines.some(
    ({ power, paused, boot }) => paused || (power === 'off' && boot > 0),
  )
  const isDown = running === 0 && (hasFormed || isStopped || machines.some(hasRunEtcd))
  // A scenario about provisioning or discovery may end before the first election.
  if (isDown ? isTestingOutage(input) : assertsProgress(input)) return []
  if (!isDown && hasFormed) return checkSeparateClusters(input)
  const remedy = input.hasTestBody
    ? "check `world.leader` or send a request after the fault, or add `'allow-etcd-failure': true` to the scenario."
    : `assert \`healthy: false\` at the end, ${ALLOW}`
  return [
    {
      kind: 'system',
      name: isDown ? 'down' : 'no-cluster',
      message: isDown
        ? 'No etcd was running when the run ended.'
        : 'The cluster never formed: no member was elected leader.',
      expected: isDown ? 'a running member' : 'a leader',
      received: describeMachines(machines),
      hint: `If that is intended, ${remedy}`,
      at: simulation.now,
      location: null,
    },
  ]
}

/**
 * Reports members that formed separate clusters by mistake. Expectations such as `never` would pass
 * without noticing that.
 */
function checkSeparateClusters(input: EvidenceInput): readonly FailureFacts[] {
  const { simulation, expectations, hasTestBody } = input
  const leaders = simulation.members().filter(({ view }) => view.role === 'leader')
  const alone = leaders.filter(({ view }) => view.members.length === 1)
  if (hasTestBody || expectations.length === 0 || leaders.length < 2 || alone.length === 0)
    return []
  return [
    {
      kind: 'system',
      name: 'separate-clusters',
      message: 'The members formed separate clusters, and no expectation says so.',
      expected: 'one cluster',
      received: `${formatNameList(leaders.map(({ machine }) => machine))} each lead a cluster`,
      hint: `If that is intended, assert \`leaders\` or \`healthy: false\` at the end, ${ALLOW}`,
      at: simulation.now,
      location: null,
    },
  ]
}

const hasRunEtcd = ({ programs, exits }: MachineView): boolean =>
  programs.some(isEtcd) || exits.some(({ program }) => isEtcd(program))

/**
 * Returns true if a test applied a fault, and called the cluster or read its roles afterwards. The
 * test then asserts the outcome in its own code.
 */
function isTestingOutage({ simulation, unattendedSince, rolesReadAt }: EvidenceInput): boolean {
  const { actions } = simulation
  const faultAt = actions.findLast(({ action }) => isDisruptive(action))?.at
  if (faultAt === undefined) return false
  if (rolesReadAt !== undefined && rolesReadAt >= faultAt) return true
  if (unattendedSince !== undefined && faultAt > unattendedSince) return false
  return actions.some(({ at, action }) => at >= faultAt && hasProperty(action, 'traffic'))
}

function describeMachines(machines: readonly MachineView[]): string {
  const stateOf = (machine: MachineView): string => {
    if (machine.power !== 'on') return machine.power === 'off' ? 'powered off' : 'booting'
    if (machine.paused) return 'paused'
    if (isRunning(machine)) return 'etcd is running'
    return hasRunEtcd(machine) ? 'etcd has stopped' : 'nothing started etcd'
  }
  const namesIn = (state: string) =>
    machines.flatMap((machine) => (stateOf(machine) === state ? machine.name : []))
  const states = [...new Set(machines.map(stateOf))]
  return states.map((state) => `${formatNameList(namesIn(state))}: ${state}`).join('; ')
}

/** Reports each workload that must succeed, and is unfinished or completed no request. */
function checkWorkloads({ simulation, expectations }: EvidenceInput): readonly FailureFacts[] {
  const isEndAsserted = expectations.some(({ expectation }) =>
    expectation.assertions.some(isRecoveryAssertion),
  )
  return simulation.workloads.flatMap(({ config, endsAt, completed, isFinished }) => {
    const step = simulation.steps.find(({ actions }) =>
      actions.map(withoutTrigger).some((one) => one.kind === 'workload' && one.id === config.id),
    )
    const isIdle = completed === 0 && config.clients > 0
    if (step?.check === undefined || (isFinished ? !isIdle : isEndAsserted)) return []
    const unfinished =
      simulation.now <= endsAt
        ? 'its clients were still running'
        : 'its audit had not yet written and read through every member'
    const received = isFinished ? 'none of its requests succeeded' : unfinished
    const remedy = isFinished
      ? 'Run it while the cluster is available'
      : 'Heal the faults and leave a few seconds after it'
    return {
      kind: 'step',
      name: 'workload',
      signature: `step workload ${isFinished ? 'idle' : 'unfinished'}`,
      message: `The workload at ${formatDuration(endsAt - config.lengthUs)} ${isFinished ? 'tested nothing' : 'had not finished when the run ended'}: ${received}.`,
      expected: 'the workload to complete requests and finish',
      received,
      hint: `${remedy}, or add \`allow-failure: true\` to the step.`,
      at: simulation.now,
      location: step.check.location,
    }
  })
}
