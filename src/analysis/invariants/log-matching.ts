import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import {
  type BootstrapEpochs,
  cloneEpochs,
  clusterOfLog,
  createEpochs,
  EPOCH_KINDS,
  trackEpochs,
} from './bootstrap-epochs.ts'
import {
  type BuiltInInvariant,
  type CheckerEvent,
  markReported,
  normalizeCauses,
  type Violation,
} from './invariant.ts'
import {
  cloneLeadersByTerm,
  findLeaderEvents,
  type LeadersByTerm,
  recordLeader,
} from './leaders-by-term.ts'
import {
  cloneWindow,
  createWindow,
  digestAt,
  type LogWindow,
  prefixHashAt,
  putEntry,
  retainsEntry,
  seqAt,
  termAt,
  truncateWindow,
} from './log-window.ts'
import { formatMemberPair, machineOfKey, memberKey } from './running-members.ts'

interface MemberLog {
  readonly member: string
  /** Empty until the member learns it. */
  clusterId: string
  window: LogWindow
}

interface State {
  checked: number
  /** By member. */
  readonly logs: Map<string, MemberLog>
  readonly leaderships: LeadersByTerm
  /** Pairs already reported, as `clusterId member member`. */
  readonly reported: Set<string>
  readonly epochs: BootstrapEpochs
}

/**
 * If two logs of a cluster contain an entry with the same index and term, they are identical up to
 * that index. Each new entry is compared with the other members' current logs; see `LogWindow` for
 * how older entries are compared.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Log Matching.
 */
export const logMatching: BuiltInInvariant<State> = {
  name: 'log-matching',
  label: 'two logs diverge',
  description:
    'If two logs contain an entry with the same index and term, they are identical up to that index.',
  kinds: [
    'raft.appended',
    'raft.truncated',
    'raft.restored',
    ...EPOCH_KINDS,
    'cluster.created',
    'cluster.id-learned',
    'process.started',
  ],
  unit: 'entry comparisons',
  countChecked: ({ checked }) => checked,
  create: () => ({
    checked: 0,
    logs: new Map(),
    leaderships: new Map(),
    reported: new Set(),
    epochs: createEpochs(),
  }),
  clone: (state) => ({
    checked: state.checked,
    logs: new Map(
      [...state.logs].map(([member, log]) => [member, { ...log, window: cloneWindow(log.window) }]),
    ),
    leaderships: cloneLeadersByTerm(state.leaderships),
    reported: new Set(state.reported),
    epochs: cloneEpochs(state.epochs),
  }),
  onEvent,
}

function onEvent(state: State, record: CheckerEvent, isTransient: boolean): Violation | undefined {
  const { event, machine } = record
  // All other subscribed kinds are trace events.
  if (event.kind !== 'raft.restored') return onTraceEvent(state, record as TraceRecord, isTransient)
  // A snapshot replaces the log, and its entries produce no events.
  truncateWindow(logOf(state, memberKey(machine ?? event.name, event.name)).window, 1)
  return undefined
}

function onTraceEvent(
  state: State,
  recorded: TraceRecord,
  isTransient: boolean,
): Violation | undefined {
  const { event } = recorded
  switch (event.kind) {
    case 'raft.appended': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const log = logOf(state, member)
      if (event.clusterId !== '')
        log.clusterId = clusterOfLog(state.epochs, member, event.clusterId)
      else if (event.index === 1) log.clusterId = ''
      const { index, term, digest } = event
      // A transient event has no sequence number, so the entry is attributed to the leader of its
      // term.
      putEntry(log.window, index, { term, digest, seq: isTransient ? 0 : recorded.seq })
      return log.clusterId === '' ? undefined : compareAll(state, log, index, recorded)
    }
    case 'raft.truncated':
      truncateWindow(
        logOf(state, memberKey(recorded.machine ?? event.name, event.name)).window,
        event.index,
      )
      return undefined
    case 'raft.became-leader':
      trackEpochs(state.epochs, recorded)
      recordLeader(state.leaderships, event, recorded.seq)
      return undefined
    case 'cluster.created':
    case 'cluster.id-learned': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const log = logOf(state, member)
      log.clusterId = clusterOfLog(state.epochs, member, event.clusterId)
      return compareAll(state, log, log.window.last, recorded)
    }
    // Forget the logs of a restarted member. It keeps only the entries that reached its disk, and
    // emits no events for them. A truncation that was not fsynced is undone, so the checker's copy
    // could be a log that the member never had.
    case 'process.started':
      if (!isEtcd(event.program)) return undefined
      forgetLogs(state, recorded.machine)
      return undefined
    case 'machine.wiped':
      trackEpochs(state.epochs, recorded)
      forgetLogs(state, recorded.machine)
      return undefined
    default:
      trackEpochs(state.epochs, recorded)
      return undefined
  }
}

function forgetLogs({ logs }: State, machine: string | null): void {
  for (const member of logs.keys()) if (machineOfKey(member) === machine) logs.delete(member)
}

function logOf(state: State, member: string): MemberLog {
  const known = state.logs.get(member)
  if (known !== undefined) return known
  const log = { member, clusterId: '', window: createWindow() }
  state.logs.set(member, log)
  return log
}

/** Compares one entry with the same index in every other log of the cluster. */
function compareAll(
  state: State,
  log: MemberLog,
  index: number,
  recorded: TraceRecord,
): Violation | undefined {
  const { member } = log
  for (const other of state.logs.values()) {
    if (other === log || other.clusterId !== log.clusterId) continue
    if (index > other.window.last || index === 0) continue
    state.checked += 1
    const difference = differenceAt(log.window, other.window, index)
    if (
      difference === undefined ||
      !markReported(state.reported, `${log.clusterId} ${[member, other.member].sort()}`)
    )
      continue
    const term = termAt(log.window, index)
    const leaders = findLeaderEvents(state.leaderships, log.clusterId, term)
    const shownBy = recorded.event.kind === 'raft.appended' ? 0 : recorded.seq
    return {
      invariant: 'log-matching',
      message: `The logs of ${formatMemberPair(other.member, member)} both have an entry with index ${index} and term ${term}, but ${difference}.`,
      data: { machines: [other.member, member].map(machineOfKey), term, index },
      at: recorded.t,
      seq: recorded.seq,
      causes: normalizeCauses(
        seqAt(other.window, index),
        seqAt(log.window, index),
        shownBy,
        ...leaders,
      ),
    }
  }
  return undefined
}

/** Describes how two logs violate Log Matching at an index. Undefined if they do not. */
function differenceAt(log: LogWindow, other: LogWindow, index: number): string | undefined {
  if (termAt(log, index) !== termAt(other, index)) return undefined
  const isExact = retainsEntry(log, index) && retainsEntry(other, index)
  if (isExact && digestAt(log, index) !== digestAt(other, index)) return 'the commands differ'
  const chain = prefixHashAt(log, index)
  const otherChain = prefixHashAt(other, index)
  if (Number.isNaN(chain) || Number.isNaN(otherChain) || chain === otherChain) return undefined
  return 'the preceding entries differ'
}
