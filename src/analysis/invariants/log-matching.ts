import type { Recorded } from '../../world/trace/event.ts'
import {
  cloneFoundings,
  clusterOfLog,
  createFoundings,
  FOUNDING_KINDS,
  type Foundings,
  followFoundings,
} from './bootstrap-epochs.ts'
import { causesOf, type Heard, type Invariant, type Violation } from './invariant.ts'
import { cloneLeaderships, type Leaderships, leadersOf, noteLeader } from './leaders-by-term.ts'
import {
  chainAt,
  cloneWindow,
  createWindow,
  cutWindow,
  digestAt,
  type LogWindow,
  putEntry,
  remembers,
  seqAt,
  termAt,
} from './log-window.ts'
import { machineOfKey, memberKey, sayTwo } from './running-members.ts'

interface MemberLog {
  readonly member: string
  /** Empty until learnt. */
  clusterId: string
  window: LogWindow
}

interface State {
  /** By member. */
  readonly logs: Map<string, MemberLog>
  readonly leaderships: Leaderships
  /** Pairs that were told already: `lineage member member`. */
  readonly told: Set<string>
  readonly foundings: Foundings
}

/**
 * Two logs of one lineage that have an entry of the same index and term are equal up to there.
 *
 * Each new entry is compared with the other logs as they stand; see `LogWindow` for what is
 * compared beyond the window.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3,
 * Log Matching.
 */
export const logsMatch: Invariant<State> = {
  name: 'log-matching',
  claim: 'Logs that agree on index and term of an entry are the same up to that entry.',
  kinds: [
    'raft.appended',
    'raft.truncated',
    'raft.restored',
    ...FOUNDING_KINDS,
    'cluster.created',
    'cluster.id-learned',
    'machine.wiped',
  ],
  create: () => ({
    logs: new Map(),
    leaderships: new Map(),
    told: new Set(),
    foundings: createFoundings(),
  }),
  clone: (state) => ({
    logs: new Map(
      [...state.logs].map(([member, log]) => [member, { ...log, window: cloneWindow(log.window) }]),
    ),
    leaderships: cloneLeaderships(state.leaderships),
    told: new Set(state.told),
    foundings: cloneFoundings(state.foundings),
  }),
  fold,
}

function fold(state: State, heard: Heard, routine: boolean): Violation | undefined {
  const { event, machine } = heard
  // The rest are events of the trace.
  if (event.kind !== 'raft.restored') return foldRecorded(state, heard as Recorded, routine)
  // Nobody tells of the entries in a snapshot, and those that were there before are gone.
  cutWindow(logOf(state, memberKey(machine ?? event.name, event.name)).window, 1)
  return undefined
}

function foldRecorded(state: State, recorded: Recorded, routine: boolean): Violation | undefined {
  const { event } = recorded
  switch (event.kind) {
    case 'raft.appended': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const log = logOf(state, member)
      if (event.clusterId !== '') log.clusterId = clusterOfLog(state.foundings, member, event.clusterId)
      else if (event.index === 1) log.clusterId = ''
      const { index, term, digest } = event
      // What no event tells of goes back to the leader that made it.
      putEntry(log.window, index, { term, digest, seq: routine ? 0 : recorded.seq })
      return log.clusterId === '' ? undefined : compareAll(state, log, index, recorded)
    }
    case 'raft.truncated':
      cutWindow(
        logOf(state, memberKey(recorded.machine ?? event.name, event.name)).window,
        event.from,
      )
      return undefined
    case 'raft.became-leader':
      followFoundings(state.foundings, recorded)
      noteLeader(state.leaderships, event, recorded.seq)
      return undefined
    case 'cluster.created':
    case 'cluster.id-learned': {
      const member = memberKey(recorded.machine ?? event.name, event.name)
      const log = logOf(state, member)
      log.clusterId = clusterOfLog(state.foundings, member, event.clusterId)
      return compareAll(state, log, log.window.last, recorded)
    }
    case 'machine.wiped':
      for (const member of [...state.logs.keys()]) {
        if (machineOfKey(member) === recorded.machine) state.logs.delete(member)
      }
      return undefined
    default:
      followFoundings(state.foundings, recorded)
      return undefined
  }
}

function logOf(state: State, member: string): MemberLog {
  const known = state.logs.get(member)
  if (known !== undefined) return known
  const log = { member, clusterId: '', window: createWindow() }
  state.logs.set(member, log)
  return log
}

/** Compares one entry of a log with the same place of all others of the lineage. */
function compareAll(
  state: State,
  log: MemberLog,
  index: number,
  recorded: Recorded,
): Violation | undefined {
  const { member } = log
  for (const other of state.logs.values()) {
    if (other === log || other.clusterId !== log.clusterId) continue
    if (index > other.window.last || index === 0) continue
    const difference = differenceAt(log.window, other.window, index)
    if (difference === undefined || !isNews(state, log.clusterId, member, other.member)) continue
    const term = termAt(log.window, index)
    const leaders = leadersOf(state.leaderships, log.clusterId, term)
    const shownBy = recorded.event.kind === 'raft.appended' ? 0 : recorded.seq
    return {
      invariant: 'log-matching',
      claim: `The logs of ${sayTwo(other.member, member)} both have index ${index} of term ${term}, but ${difference}.`,
      data: { machines: [other.member, member].map(machineOfKey), term, index },
      at: recorded.t,
      seq: recorded.seq,
      causes: causesOf(seqAt(other.window, index), seqAt(log.window, index), shownBy, ...leaders),
    }
  }
  return undefined
}

/** In words; undefined when the two logs may stand side by side. */
function differenceAt(log: LogWindow, other: LogWindow, index: number): string | undefined {
  if (termAt(log, index) !== termAt(other, index)) return undefined
  const isExact = remembers(log, index) && remembers(other, index)
  if (isExact && digestAt(log, index) !== digestAt(other, index)) return 'with different commands'
  const chain = chainAt(log, index)
  const otherChain = chainAt(other, index)
  if (Number.isNaN(chain) || Number.isNaN(otherChain) || chain === otherChain) return undefined
  return 'what stands before it differs'
}

function isNews(state: State, clusterId: string, one: string, two: string): boolean {
  const pair = one < two ? `${clusterId} ${one} ${two}` : `${clusterId} ${two} ${one}`
  if (state.told.has(pair)) return false
  state.told.add(pair)
  return true
}
