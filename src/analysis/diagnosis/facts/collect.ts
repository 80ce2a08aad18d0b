import { isIpAddress } from '../../../base/address.ts'
import { REMOVED_ERROR, summarizeLogLine } from '../../../base/text/log-line.ts'
import { seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { Action } from '../../../world/actions/action.ts'
import { hasProperty, isFault } from '../../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { TraceEvent, TraceRecord } from '../../../world/trace-record.ts'
import { type RequestOutcome, updateOutcomes } from '../../requests/outcome.ts'
import { isOneOf } from '../one-of.ts'
import {
  type EventOf,
  type FactsBuilder,
  findRunningMember,
  type Handler,
  type MachineFact,
  recordExit,
  recordMemberAdded,
  recordMemberRemoved,
} from './builder.ts'
import type { DiagnosisContext, EtcdStart, Fact, RunFacts } from './facts.ts'
import { commandOfService } from './flags.ts'
import { handleKeyExpired, observeCommand, observeHttpRequest } from './observe-clients.ts'
import { disambiguateClusterId } from './separate-cluster.ts'

/**
 * Updates the builder with one trace record. Ignores events on the discovery service's machines.
 */
export function observeRecord(builder: FactsBuilder, recorded: TraceRecord): void {
  const { t: at, seq, machine, event } = recorded
  updateOutcomes(builder.outcomes, recorded)
  const handler = HANDLERS[event.kind] as Handler<never> | undefined
  if (handler === undefined || isDiscoveryHost(machine)) return
  handler(builder, disambiguateClusterId(builder, event, machine ?? '') as never, {
    at,
    seq,
    machine: machine ?? '',
  })
}

/**
 * Returns the facts collected so far. The result shares state with the builder, so the next event
 * invalidates it.
 */
export const toRunFacts = (
  builder: FactsBuilder,
  context: DiagnosisContext,
  events: readonly TraceRecord[],
): RunFacts => ({
  ...builder,
  ...context,
  services: builder.services,

  // A machine keeps its host names when its addresses change.
  addresses: new Map(
    [...context.addresses].map(([machine, own]) => {
      const moved = builder.moved.get(machine)
      return [
        machine,
        moved === undefined ? own : [...moved, ...own.filter((host) => !isIpAddress(host))],
      ]
    }),
  ),
  events,
})

/**
 * Whether an action is ordinary client traffic or a bug injection, as opposed to a fault or a
 * repair.
 */
export function isClientTraffic(action: Action): boolean {
  if (action.kind === 'etcdctl') return !action.args.includes('member')
  if (action.kind === 'request') return action.url.includes('/v2/keys')
  return action.kind === 'bug' || hasProperty(action, 'traffic')
}

function handleAction(builder: FactsBuilder, action: Action, fact: MachineFact): void {
  if (!isClientTraffic(action)) builder.lastActionAt = fact.at
  if (action.kind === 'firewall' && action.action === 'accept') {
    const { from, to, port } = action
    const isOpened = (fault: Action): boolean =>
      fault.kind === 'firewall' &&
      isOneOf(from, '*', fault.from) &&
      isOneOf(to, '*', fault.to) &&
      isOneOf(port, null, fault.port)
    retainFaults(builder, (fault) => !isOpened(fault))
  }
  if (action.kind === 'boot' || action.kind === 'reboot') recordMachineChange(builder, action)
  if (action.kind === 'bug') builder.injectedBugs.push(action.name)
  recordDiskAction(builder, action, fact)
  if (action.kind === 'start' && isEtcd(action.program)) {
    builder.startAction.set(action.machine, [
      ...(builder.startAction.get(action.machine) ?? []),
      action,
    ])
  }
  const isKill = action.kind === 'kill' && isEtcd(action.program)
  if (isKill || hasProperty(action, 'shutdown')) {
    for (const start of builder.running.get(action.machine) ?? []) builder.stopping.add(start)
  }
  // Outages are tracked in `down`, because a boot or a resume also ends them.
  if (isFault(action) && !hasProperty(action, 'outage')) {
    builder.faults = [...builder.faults, { at: fact.at, seq: fact.seq, action }]
  }
  if (action.kind !== 'heal') return
  const { id } = action
  retainFaults(builder, (fault) => id !== undefined && fault.id !== id)
}

function recordMachineChange(
  builder: FactsBuilder,
  { machine, change = {} }: Extract<Action, { readonly kind: 'boot' | 'reboot' }>,
): void {
  const { etcd, flags, userData, privateIpv4, publicIpv4 } = change
  if (etcd !== undefined) builder.services.set(machine, etcd)
  if (etcd !== undefined || flags !== undefined) builder.addedFlags.set(machine, flags ?? [])
  if (userData !== undefined) builder.changedUserData.set(machine, userData)
  if (privateIpv4 !== undefined)
    builder.moved.set(machine, [privateIpv4, ...(publicIpv4 === undefined ? [] : [publicIpv4])])
}

function retainFaults(
  builder: FactsBuilder,
  isKept: (fault: RunFacts['faults'][number]['action']) => boolean,
) {
  builder.faults = builder.faults.filter(({ action }) => isKept(action))
  builder.blocked.clear()
  // `link.delivering` is emitted only with the next packet, and there may be none.
  if (!builder.faults.some(({ action }) => hasProperty(action, 'link')))
    builder.partitionedLinks.clear()
}

function recordDiskAction(builder: FactsBuilder, action: Action, { at, seq }: MachineFact): void {
  if (action.kind === 'backup-disk') builder.backups.set(action.machine, seq)
  if (action.kind === 'restore-disk') {
    const backupSeq = builder.backups.get(action.of)
    if (backupSeq !== undefined)
      builder.alteredDisks.set(action.machine, { at, seq, of: action.of, backupSeq })
  }
  if (action.kind === 'corrupt-disk')
    builder.alteredDisks.set(action.machine, { at, seq, of: null, backupSeq: 0 })
  if (action.kind === 'wipe' || action.kind === 'move-dir')
    builder.alteredDisks.delete(action.machine)
  if (action.kind === 'crash' && action.disk === 'wiped')
    builder.alteredDisks.delete(action.machine)
}

function handlePowerOff(builder: FactsBuilder, { at, seq, machine }: MachineFact): void {
  for (const start of [...(builder.running.get(machine) ?? [])]) {
    recordExit(builder, start, { at, seq, isExpected: true })
  }
  builder.startAction.delete(machine)
  builder.down.set(machine, { at, seq, how: 'off' })
}

function handleConfigured(
  builder: FactsBuilder,
  config: EventOf<'etcd.configured'>,
  origin: MachineFact,
): void {
  const { machine } = origin
  const process = builder.processes.get(builder.lastProcess.get(machine) ?? 0)
  const start: EtcdStart = {
    ...origin,
    config,
    launchSeq: process?.launchSeq ?? origin.seq,
    program: process?.program ?? 'etcd',
    startAction: process?.startAction ?? null,
    id: !hasV3Api(builder.etcdVersion) ? config.name : config.storedMemberId,
    clusterId: '',
    faults: builder.faults,
    bootstrapped: false,
    servingSince: null,
    exit: null,
    errorMessage: '',
  }
  builder.starts.push(start)
  builder.running.set(machine, [...(builder.running.get(machine) ?? []), start])
  if (process !== undefined) process.start = start
}

function handleProcessExited(
  builder: FactsBuilder,
  event: EventOf<'process.exited'>,
  { at, seq, machine }: MachineFact,
): void {
  const process = builder.processes.get(event.process)
  if (process === undefined) return
  builder.processes.delete(event.process)
  const { start, startAction, errorLine } = process
  const { code, signal } = event
  if (start !== null) {
    // A line that etcd logged some time before it exited is not the reason.
    if (errorLine.isFatal || errorLine.at === at) start.errorMessage = errorLine.errorMessage
    recordExit(builder, start, {
      at,
      seq,
      isExpected: signal !== null || builder.stopping.has(start),
    })
  } else if (signal === null && code !== 0) {
    builder.startupFailures.push({
      at,
      seq,
      machine,
      startAction,
      errorMessage: errorLine.errorMessage,
    })
  }
}

function handleJournalLine(
  builder: FactsBuilder,
  { source, text }: EventOf<'journal.line'>,
  origin: MachineFact,
): void {
  const { machine, at, seq } = origin
  const applyError = /Failed to apply cloud-config: .*/.exec(text)?.[0]
  if (source === 'systemd' || applyError !== undefined) {
    const known = builder.unitErrors.get(machine) ?? []
    const message = applyError ?? text
    if (
      !/fail|refus|203|pecifier/i.test(message) ||
      known.some((candidate) => candidate.text === message)
    )
      return
    builder.unitErrors.set(machine, [...known, { at, seq, text: message }])
    return
  }
  const errorLine = builder.processes.get(builder.lastProcess.get(machine) ?? 0)?.errorLine
  if (errorLine?.isFatal !== false || !source.startsWith('etcd')) return
  // etcd logs its removal as a mere warning, and goes on logging until it exits.
  const isFatal = text.includes(REMOVED_ERROR)
  Object.assign(errorLine, {
    errorMessage: isFatal ? REMOVED_ERROR : summarizeLogLine(text),
    at,
    isFatal,
  })
}

/** How long late heartbeats are ignored after a machine resumes from a pause. */
const RESUME_GRACE_US = seconds(5)

function handleLateHeartbeat(builder: FactsBuilder, { machine, at, seq }: MachineFact): void {
  // A paused process finds all its timers overdue when it resumes, which is not an overload.
  const isPastGrace =
    at - (builder.resumed.get(machine) ?? Number.NEGATIVE_INFINITY) > RESUME_GRACE_US
  if (isPastGrace && !builder.overloaded.has(machine)) builder.overloaded.set(machine, { at, seq })
}

function handleEtcdFailed(
  builder: FactsBuilder,
  { error }: EventOf<'etcd.failed'>,
  { machine }: MachineFact,
): void {
  const errorLine = builder.processes.get(builder.lastProcess.get(machine) ?? 0)?.errorLine
  if (errorLine?.isFatal === false) Object.assign(errorLine, { errorMessage: error, isFatal: true })
}

function handleProcessStarted(
  builder: FactsBuilder,
  event: EventOf<'process.started'>,
  origin: MachineFact,
): void {
  const { machine, at, seq } = origin
  const { process, program } = event
  const unit = builder.units.get(process)?.unit
  if (!isEtcd(program)) {
    if (unit?.startsWith('etcd') === true && !builder.stubUnits.has(machine))
      builder.stubUnits.set(machine, { at, seq, unit, program })
    return
  }
  const service = builder.services.get(machine)
  const args = [...(service?.args ?? []), ...(builder.addedFlags.get(machine) ?? [])]
  const installed =
    service === undefined
      ? null
      : { kind: 'start' as const, machine, program, ...commandOfService({ ...service, args }) }
  // A `start` step without settings repeats the last command line.
  const repeated = builder.units.has(process) ? null : (builder.lastLaunch.get(machine) ?? null)
  const [startAction = installed ?? repeated, ...others] = builder.startAction.get(machine) ?? []
  if (startAction !== null) builder.lastLaunch.set(machine, startAction)
  builder.startAction.set(machine, others)
  const errorLine = { errorMessage: '', at, isFatal: false }
  const launchSeq = builder.units.get(process)?.seq ?? seq
  builder.processes.set(process, { program, launchSeq, startAction, errorLine, start: null })
  builder.lastProcess.set(machine, process)
}

function handleJoined(
  builder: FactsBuilder,
  clusterId: string,
  { machine, at, seq }: MachineFact,
  name: string,
): EtcdStart | null {
  const own = findRunningMember(builder, machine, name)
  if (own === undefined) return null
  own.clusterId = clusterId
  if (!hasV3Api(builder.etcdVersion))
    recordMemberAdded(builder, own, { at, seq }, [own.id, own.config.peerUrls[0] ?? ''])
  return own
}

function handleBootstrapped(
  builder: FactsBuilder,
  { clusterId, name, memberId }: EventOf<'cluster.bootstrapped'>,
  origin: MachineFact,
): void {
  const own = handleJoined(builder, clusterId, origin, name)
  if (own === null) return
  Object.assign(own, { id: memberId, bootstrapped: true })
  // The initial members of a restored cluster are in its snapshot, so no log entry adds them.
  const { machine, at, seq } = origin
  const restore = builder.restores.get(machine)
  if (restore?.dataDir !== own.config.dataDir) return
  builder.restores.delete(machine)
  // A restore with the original settings gives the new cluster the ID of the old one.
  const isShared = (other: EtcdStart) => other.clusterId === clusterId && other.exit === null
  if (builder.starts.filter(isShared).length === 1) {
    builder.memberLists.delete(clusterId)
    builder.commits.delete(clusterId)
  }
  for (const [index, id] of restore.memberIds.entries())
    recordMemberAdded(builder, own, { at, seq }, [id, restore.peerUrls[index] ?? ''])
}

function handleBecameLeader(
  builder: FactsBuilder,
  event: EventOf<'raft.became-leader'>,
  { at, seq, machine }: MachineFact,
): void {
  recordIdentity(builder, event, machine)
  const elections = builder.leaders.get(event.clusterId)?.elections ?? []
  builder.leaders.set(event.clusterId, { at, seq, machine, elections })
}

function handleStepDown(
  builder: FactsBuilder,
  event: EventOf<'raft.became-follower' | 'raft.became-candidate'>,
  { at, seq, machine }: MachineFact,
): void {
  recordIdentity(builder, event, machine)
  const { clusterId, kind } = event
  const known = builder.leaders.get(clusterId)
  const elections = [
    ...(known?.elections ?? []),
    ...(kind === 'raft.became-candidate' ? [{ at, seq, machine }] : []),
  ].slice(-20)
  if (known === undefined || known.machine === machine) {
    builder.leaders.set(clusterId, { at, seq, machine: null, elections })
  } else builder.leaders.set(clusterId, { ...known, elections })
}

interface ClusterEvent {
  readonly name: string
  readonly memberId: string
  readonly clusterId: string
}

/** Records a member's own ID and its cluster ID from any event that carries them. */
function recordIdentity(
  builder: FactsBuilder,
  { name, memberId, clusterId }: ClusterEvent,
  machine: string,
): void {
  const own = findRunningMember(builder, machine, name)
  if (own === undefined) return
  if (clusterId !== '') own.clusterId = clusterId
  if (hasV3Api(builder.etcdVersion)) own.id = memberId
}

function handleServing(
  builder: FactsBuilder,
  { name }: { readonly name: string },
  { at, machine }: MachineFact,
): void {
  const own = findRunningMember(builder, machine, name)
  if (own !== undefined) own.servingSince ??= at
}

/** Creates a handler for an event that ends a request. It passes on the request's outcome. */
const onRequestEnd =
  (observe: (builder: FactsBuilder, outcome: RequestOutcome, end: Fact) => void) =>
  (builder: FactsBuilder, { id }: { readonly id: string }, { at, seq }: MachineFact): void => {
    const outcome = builder.outcomes.get(id)
    if (outcome !== undefined) observe(builder, outcome, { at, seq })
  }

const HANDLERS: { readonly [K in TraceEvent['kind']]?: Handler<K> } = {
  'client.responded': onRequestEnd(observeHttpRequest),
  'client.failed': onRequestEnd(observeHttpRequest),
  'etcdctl.exited': onRequestEnd(observeCommand),
  'store.expired': handleKeyExpired,
  'action.applied': (builder, { action }, origin) => handleAction(builder, action, origin),
  'fault.healed': (builder, { action }, { at }) => {
    builder.lastActionAt = at
    const text = JSON.stringify(action)
    const index = builder.faults.findIndex((fault) => JSON.stringify(fault.action) === text)
    let position = -1
    retainFaults(builder, () => {
      position += 1
      return position !== index
    })
  },
  'link.dropping': (builder, { from, to, reason }, origin) => {
    // `link.dropping` is emitted for the first dropped packet, which may be long after the
    // partition began, so use the time of the fault instead.
    const cuts = ({ action }: RunFacts['faults'][number]): boolean =>
      action.kind === 'partition'
        ? [from, to].every((host) => action.groups.flat().includes(host)) &&
          !action.groups.some((group) => group.includes(from) && group.includes(to))
        : action.kind === 'partition-oneway' &&
          isOneOf(action.from, '*', from) &&
          isOneOf(action.to, '*', to)
    const { at, seq } = builder.faults.find(cuts) ?? origin
    if (reason === 'partition') builder.partitionedLinks.set(`${from}>${to}`, { at, seq })
  },
  'dial.blocked': (builder, { address, reason }, { at, seq, machine }) => {
    const known = builder.blocked.get(machine) ?? new Map()
    if (!known.has(address))
      builder.blocked.set(machine, new Map([...known, [address, { at, seq, reason }]]))
  },
  'link.delivering': (builder, { from, to }) =>
    void builder.partitionedLinks.delete(`${from}>${to}`),
  'machine.crashed': (builder, { disk }, origin) => {
    handlePowerOff(builder, origin)
    if (disk === 'wiped') builder.lostDisks.push(origin)
  },
  'machine.powered-off': (builder, _, origin) => handlePowerOff(builder, origin),
  'machine.wiped': (builder, _, origin) => void builder.lostDisks.push(origin),
  'machine.paused': (builder, _, { at, seq, machine }) => {
    builder.down.set(machine, { at, seq, how: 'paused' })
  },
  'machine.resumed': (builder, _, { at, machine }) => {
    builder.down.delete(machine)
    builder.resumed.set(machine, at)
  },
  'machine.powered-on': (builder, _, { machine }) => void builder.down.delete(machine),
  'clock.skewed': (builder, { byUs }, { at, seq, machine }) => {
    builder.skews.set(machine, { at, seq, byUs: (builder.skews.get(machine)?.byUs ?? 0) + byUs })
  },
  'config.warning': (builder, warning, origin) =>
    void builder.warnings.push({ ...warning, ...origin }),
  'config.applied': (builder, { format, units }, { at, seq, machine }) => {
    if (format !== 'none') builder.userDataFailures.delete(machine)
    if (units.some((unit) => unit.startsWith('etcd'))) builder.expectsEtcd.set(machine, { at, seq })
  },
  'config.rejected': (builder, _, { at, seq, machine }) => {
    builder.userDataFailures.set(machine, { at, seq })
  },
  'datasource.failed': (builder, _, { at, seq, machine }) => {
    builder.userDataFailures.set(machine, { at, seq })
  },
  'process.started': handleProcessStarted,
  'process.exited': handleProcessExited,
  'unit.started': (builder, { unit, process }, { seq }) =>
    void builder.units.set(process, { unit, seq }),
  'journal.line': handleJournalLine,
  'etcd.failed': handleEtcdFailed,
  'etcd.configured': handleConfigured,
  'server.listening': handleServing,
  'standby.started': handleServing,
  'discovery.failed': (builder, { reason }, { at, machine }) => {
    const own = builder.running.get(machine)?.at(-1)
    // The machine continues as a standby (0.4) or a proxy (3.4).
    if (reason === 'cluster-full' && own !== undefined) own.servingSince ??= at
  },
  'cluster.created': (builder, { clusterId, name }, origin) => {
    const own = handleJoined(builder, clusterId, origin, name)
    if (own !== null) own.bootstrapped = true
  },
  'cluster.bootstrapped': handleBootstrapped,
  'snapshot.restored': (builder, event, { machine }) => void builder.restores.set(machine, event),
  'cluster.id-learned': (builder, { clusterId, name }, origin) =>
    void handleJoined(builder, clusterId, origin, name),
  'member.added': (builder, { name, peerId, peerUrl }, { at, seq, machine }) => {
    const own = findRunningMember(builder, machine, name)
    if (own !== undefined) recordMemberAdded(builder, own, { at, seq }, [peerId, peerUrl])
  },
  'member.learner-added': (builder, event) => void builder.learners.observe(event),
  'member.promoted': (builder, event) => void builder.learners.observe(event),
  'member.updated': (builder, { name, peerId, peerUrl }, { at, seq, machine }) => {
    const listed = builder.memberLists
      .get(findRunningMember(builder, machine, name)?.clusterId ?? '')
      ?.get(peerId)
    if (listed && listed.url !== peerUrl)
      Object.assign(listed, { url: peerUrl, updated: { at, seq } })
  },
  'member.removed': (builder, { name, peerId }, origin) =>
    recordMemberRemoved(builder, peerId, origin, name),
  'raft.heartbeat-late': (builder, _, origin) => handleLateHeartbeat(builder, origin),
  'raft.appended': (builder, event, { machine }) => recordIdentity(builder, event, machine),
  'raft.applied': ({ commits }, { clusterId, index }, { at, seq }) => {
    if (index > (commits.get(clusterId)?.index ?? 0)) commits.set(clusterId, { at, seq, index })
  },
  'raft.became-leader': handleBecameLeader,
  'raft.became-follower': handleStepDown,
  'raft.became-candidate': handleStepDown,
}
