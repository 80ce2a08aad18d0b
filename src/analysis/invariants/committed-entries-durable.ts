import { fold32 } from '../../base/hash.ts'
import type { Recorded } from '../../world/trace/event.ts'
import {
  cloneFoundings,
  clusterOfLog,
  createFoundings,
  FOUNDING_KINDS,
  type Foundings,
  followFoundings,
} from './bootstrap-epochs.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import { cloneLeaderships, type Leaderships, leadersOf, noteLeader } from './leaders-by-term.ts'
import {
  chainAt,
  cloneWindow,
  createWindow,
  digestAt,
  type LogWindow,
  putEntry,
  remembers,
  seqAt,
  termAt,
} from './log-window.ts'
import {
  cloneResidents,
  createResidents,
  follow,
  isGone,
  machineOfKey,
  RESIDENT_KINDS,
  type Residents,
  showName,
} from './running-members.ts'

/** Commits kept per member until its lineage is known. */
const MAX_PENDING = 256

interface Commit {
  readonly index: number
  readonly term: number
  readonly digest: number
  readonly seq: number
}

interface Member {
  /** Highest index it counts as committed; 0 after a restart, when it must learn it again. */
  last: number
  /** Hash of its committed entries up to `last`; NaN when unknown. */
  chain: number
  readonly pending: Commit[]
}

interface State {
  /** What was committed first at each index, by lineage. */
  readonly committed: Map<string, LogWindow>
  /** By member. */
  readonly members: Map<string, Member>
  readonly residents: Residents
  readonly leaderships: Leaderships
  /** Places that were told already: `lineage member`. */
  readonly told: Set<string>
  readonly foundings: Foundings
}

/**
 * An entry that some member counts as committed is what every member of the lineage commits at that
 * index, and no member that knows it committed drops it.
 *
 * What a member forgets by a restart it may commit anew, if it is the same.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Leader Completeness and State Machine Safety.
 */
export const committedEntriesStay: Invariant<State> = {
  name: 'committed-entries-durable',
  claim: 'What one member counts as committed is never replaced or dropped.',
  kinds: [
    'raft.applied',
    'raft.truncated',
    ...FOUNDING_KINDS,
    'cluster.created',
    'cluster.id-learned',
    ...RESIDENT_KINDS,
  ],
  create: () => ({
    committed: new Map(),
    members: new Map(),
    residents: createResidents(),
    leaderships: new Map(),
    told: new Set(),
    foundings: createFoundings(),
  }),
  clone: (state) => ({
    committed: new Map([...state.committed].map(([key, window]) => [key, cloneWindow(window)])),
    members: new Map(
      [...state.members].map(([key, member]) => [
        key,
        { last: member.last, chain: member.chain, pending: [...member.pending] },
      ]),
    ),
    residents: cloneResidents(state.residents),
    leaderships: cloneLeaderships(state.leaderships),
    told: new Set(state.told),
    foundings: cloneFoundings(state.foundings),
  }),
  fold,
}

function fold(state: State, recorded: Recorded, routine: boolean): Violation | undefined {
  const { event } = recorded
  switch (event.kind) {
    case 'raft.applied': {
      const member = keyOf(state, recorded, event.name)
      const { index, term, digest } = event
      // What no event tells of goes back to the leader that made it.
      const commit = { index, term, digest, seq: routine ? 0 : recorded.seq }
      if (event.clusterId !== '') return judge(state, event.clusterId, member, commit, recorded)
      const { pending } = memberOf(state, member)
      if (pending.length < MAX_PENDING) pending.push(commit)
      return undefined
    }
    case 'cluster.bootstrapped':
    case 'raft.leader-changed':
      followFoundings(state.foundings, recorded)
      return undefined
    case 'raft.became-leader':
      followFoundings(state.foundings, recorded)
      noteLeader(state.leaderships, event, recorded.seq)
      return undefined
    case 'raft.truncated':
      return judgeCut(state, keyOf(state, recorded, event.name), event.from, recorded)
    case 'cluster.created':
    case 'cluster.id-learned':
      return judgePending(state, keyOf(state, recorded, event.name), event.clusterId, recorded)
    default:
      forgetGone(state, recorded)
      return undefined
  }
}

function keyOf(state: State, recorded: Recorded, name: string): string {
  return showName(state.residents, recorded.machine ?? name, name)
}

function forgetGone(state: State, recorded: Recorded): void {
  const gone = follow(state.residents, recorded)
  if (gone === undefined) return
  for (const key of [...state.members.keys()]) if (isGone(gone, key)) state.members.delete(key)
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

function judgePending(
  state: State,
  key: string,
  clusterId: string,
  recorded: Recorded,
): Violation | undefined {
  const { pending } = memberOf(state, key)
  let violation: Violation | undefined
  for (const commit of pending.splice(0)) {
    violation ??= judge(state, clusterId, key, commit, recorded)
  }
  return violation
}

function judge(
  state: State,
  learnt: string,
  key: string,
  commit: Commit,
  recorded: Recorded,
): Violation | undefined {
  const clusterId = clusterOfLog(state.foundings, key, learnt)
  const window = committedIn(state, clusterId)
  const member = memberOf(state, key)
  const { index, term, digest, seq } = commit
  const chain = index === member.last + 1 ? member.chain : chainAt(window, index - 1)
  member.chain = Number.isNaN(chain) ? chain : fold32(chain, digest)
  member.last = index
  if (index > window.last) {
    putEntry(window, index, { term, digest, seq })
    return undefined
  }
  if (!differs(window, index, digest, member.chain)) return undefined
  if (!isNews(state, `${clusterId} ${key}`)) return undefined
  const before = termAt(window, index)
  const leaders = [before, term].flatMap((one) => leadersOf(state.leaderships, learnt, one))
  const shownBy = recorded.event.kind === 'raft.applied' ? 0 : recorded.seq
  return {
    invariant: 'committed-entries-durable',
    claim: `${machineOfKey(key)} commits another entry (term ${term}) at index ${index} than was committed there before (term ${before}).`,
    data: { machines: [machineOfKey(key)], term, index },
    at: recorded.t,
    seq: recorded.seq,
    causes: causesOf(seqAt(window, index), seq, shownBy, ...leaders),
  }
}

function differs(window: LogWindow, index: number, digest: number, chain: number): boolean {
  if (remembers(window, index)) return digestAt(window, index) !== digest
  const known = chainAt(window, index)
  return !Number.isNaN(known) && !Number.isNaN(chain) && known !== chain
}

/** A member that drops what it counts as committed. */
function judgeCut(
  state: State,
  key: string,
  from: number,
  recorded: Recorded,
): Violation | undefined {
  const member = state.members.get(key)
  if (member === undefined || from > member.last) return undefined
  const { last } = member
  member.last = from - 1
  member.chain = Number.NaN
  if (!isNews(state, `cut ${key}`)) return undefined
  return {
    invariant: 'committed-entries-durable',
    claim: `${machineOfKey(key)} drops its log from index ${from} on, but counts it as committed up to ${last}.`,
    data: { machines: [machineOfKey(key)], index: from },
    at: recorded.t,
    seq: recorded.seq,
    causes: causesOf(recorded.cause, recorded.seq),
  }
}

function isNews(state: State, place: string): boolean {
  if (state.told.has(place)) return false
  state.told.add(place)
  return true
}
