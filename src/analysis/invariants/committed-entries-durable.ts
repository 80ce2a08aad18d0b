import { hashCombine } from '../../base/hash.ts'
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
} from './log-window.ts'
import {
  cloneRunningMembers,
  createRunningMembers,
  isMemberStopped,
  machineOfKey,
  observeMember,
  PROCESS_LIFECYCLE_KINDS,
  type RunningMembers,
  trackProcesses,
} from './running-members.ts'

/** Maximum number of commits buffered per member until its cluster ID is known. */
const MAX_PENDING = 256

interface Commit {
  readonly index: number
  readonly term: number
  readonly digest: number
  readonly seq: number
}

interface Member {
  /** The member's commit index. Resets to 0 on restart, when the member must learn it again. */
  last: number
  /** Hash of its committed entries up to `last`; NaN when unknown. */
  chain: number
  readonly pending: Commit[]
}

interface State {
  checked: number
  /** The first entry committed at each index, by cluster ID. */
  readonly committed: Map<string, LogWindow>
  /** By member. */
  readonly members: Map<string, Member>
  readonly running: RunningMembers
  readonly leaderships: LeadersByTerm
  /** Violations already reported, as `clusterId member` or `cut member`. */
  readonly reported: Set<string>
  readonly epochs: BootstrapEpochs
}

/**
 * Every member of a cluster commits the same entry at a given index, and no member truncates an
 * entry that it knows is committed. A member must learn its commit index again after it has loaded its
 * data directory, which it does at a restart, and on etcd 0.4 when it returns from standby mode.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Leader Completeness and State Machine Safety.
 */
export const committedEntriesDurable: BuiltInInvariant<State> = {
  name: 'committed-entries-durable',
  label: 'a committed entry is lost',
  description: 'A committed log entry is never overwritten or truncated.',
  kinds: [
    'raft.applied',
    'raft.truncated',
    'standby.promoted',
    ...EPOCH_KINDS,
    'cluster.created',
    'cluster.id-learned',
    ...PROCESS_LIFECYCLE_KINDS,
  ],
  unit: 'commits',
  countChecked: ({ checked }) => checked,
  create: () => ({
    checked: 0,
    committed: new Map(),
    members: new Map(),
    running: createRunningMembers(),
    leaderships: new Map(),
    reported: new Set(),
    epochs: createEpochs(),
  }),
  clone: (state) => ({
    checked: state.checked,
    committed: new Map([...state.committed].map(([key, window]) => [key, cloneWindow(window)])),
    members: new Map(
      [...state.members].map(([key, member]) => [
        key,
        { last: member.last, chain: member.chain, pending: [...member.pending] },
      ]),
    ),
    running: cloneRunningMembers(state.running),
    leaderships: cloneLeadersByTerm(state.leaderships),
    reported: new Set(state.reported),
    epochs: cloneEpochs(state.epochs),
  }),
  onEvent,
}

function onEvent(state: State, recorded: TraceRecord, isTransient: boolean): Violation | undefined {
  const { event } = recorded
  switch (event.kind) {
    case 'raft.applied': {
      const member = keyOf(state, recorded, event.name)
      const { index, term, digest } = event
      // A transient event has no sequence number, so the entry is attributed to the leader of its
      // term.
      const commit = { index, term, digest, seq: isTransient ? 0 : recorded.seq }
      if (event.clusterId !== '')
        return checkCommit(state, event.clusterId, member, commit, recorded)
      const { pending } = memberOf(state, member)
      if (pending.length < MAX_PENDING) pending.push(commit)
      return undefined
    }
    case 'raft.became-leader':
      trackEpochs(state.epochs, recorded)
      recordLeader(state.leaderships, event, recorded.seq)
      return undefined
    case 'raft.truncated':
      return checkTruncation(state, keyOf(state, recorded, event.name), event.index, recorded)
    case 'standby.promoted':
      state.members.delete(keyOf(state, recorded, event.name))
      return undefined
    case 'cluster.created':
    case 'cluster.id-learned':
      return checkPending(state, keyOf(state, recorded, event.name), event.clusterId, recorded)
    default:
      trackEpochs(state.epochs, recorded)
      removeStopped(state, recorded)
      return undefined
  }
}

function keyOf(state: State, recorded: TraceRecord, name: string): string {
  return observeMember(state.running, recorded.machine ?? name, name)
}

function removeStopped(state: State, recorded: TraceRecord): void {
  const stopped = trackProcesses(state.running, recorded)
  if (stopped === undefined) return
  for (const key of [...state.members.keys()])
    if (isMemberStopped(stopped, key)) state.members.delete(key)
}

function memberOf(state: State, key: string): Member {
  const known = state.members.get(key)
  if (known !== undefined) return known
  const member = { last: 0, chain: 0, pending: [] }
  state.members.set(key, member)
  return member
}

function committedIn(state: State, clusterId: string): LogWindow {
  const known = state.committed.get(clusterId)
  if (known !== undefined) return known
  const window = createWindow()
  state.committed.set(clusterId, window)
  return window
}

function checkPending(
  state: State,
  key: string,
  clusterId: string,
  recorded: TraceRecord,
): Violation | undefined {
  const { pending } = memberOf(state, key)
  let violation: Violation | undefined
  for (const commit of pending.splice(0)) {
    violation ??= checkCommit(state, clusterId, key, commit, recorded)
  }
  return violation
}

function checkCommit(
  state: State,
  rawClusterId: string,
  key: string,
  commit: Commit,
  recorded: TraceRecord,
): Violation | undefined {
  state.checked += 1
  const clusterId = clusterOfLog(state.epochs, key, rawClusterId)
  const window = committedIn(state, clusterId)
  const member = memberOf(state, key)
  const { index, term, digest, seq } = commit
  const chain = index === member.last + 1 ? member.chain : prefixHashAt(window, index - 1)
  member.chain = Number.isNaN(chain) ? chain : hashCombine(chain, digest)
  member.last = index
  if (index > window.last) {
    putEntry(window, index, { term, digest, seq })
    return undefined
  }
  if (!differs(window, index, digest, member.chain)) return undefined
  if (!markReported(state.reported, `${clusterId} ${key}`)) return undefined
  const before = termAt(window, index)
  const leaders = [before, term].flatMap((entryTerm) =>
    findLeaderEvents(state.leaderships, rawClusterId, entryTerm),
  )
  const shownBy = recorded.event.kind === 'raft.applied' ? 0 : recorded.seq
  return {
    invariant: 'committed-entries-durable',
    message: `${machineOfKey(key)} committed an entry of term ${term} at index ${index}, where a different entry of term ${before} was already committed.`,
    data: { machines: [machineOfKey(key)], term, index },
    at: recorded.t,
    seq: recorded.seq,
    causes: normalizeCauses(seqAt(window, index), seq, shownBy, ...leaders),
  }
}

function differs(window: LogWindow, index: number, digest: number, chain: number): boolean {
  if (retainsEntry(window, index)) return digestAt(window, index) !== digest
  const known = prefixHashAt(window, index)
  return !Number.isNaN(known) && !Number.isNaN(chain) && known !== chain
}

/** Reports a truncation at or below the member's commit index. */
function checkTruncation(
  state: State,
  key: string,
  from: number,
  recorded: TraceRecord,
): Violation | undefined {
  const member = state.members.get(key)
  if (member === undefined || from > member.last) return undefined
  const { last } = member
  member.last = from - 1
  member.chain = Number.NaN
  if (!markReported(state.reported, `cut ${key}`)) return undefined
  return {
    invariant: 'committed-entries-durable',
    message: `${machineOfKey(key)} truncated its log from index ${from}, although its commit index is ${last}.`,
    data: { machines: [machineOfKey(key)], index: from },
    at: recorded.t,
    seq: recorded.seq,
    causes: normalizeCauses(recorded.cause, recorded.seq),
  }
}
