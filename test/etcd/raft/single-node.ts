import type { ConfState } from '../../../src/etcd/raft/conf-change.ts'
import type { RaftConfig } from '../../../src/etcd/raft/config.ts'
import type { Entry } from '../../../src/etcd/raft/log/entry.ts'
import { createMessage, type Message } from '../../../src/etcd/raft/message.ts'
import { campaign, step } from '../../../src/etcd/raft/node.ts'
import type { HardState } from '../../../src/etcd/raft/ready.ts'
import { BASE_RAFT_CONFIG, BOOTSTRAP_INDEX, confStateOf, createStorage, Member } from './member.ts'

/** Initial state of a single member. The test plays the role of its peers. */
export interface MemberSetup {
  readonly id?: number
  /** Default: voters 1, 2 and 3. */
  readonly confState?: ConfState
  /** Terms of the entries after the bootstrap snapshot, starting at index 3. */
  readonly terms?: readonly number[]
  readonly hardState?: HardState
  readonly options?: Partial<RaftConfig>
}

/** Starts a member and processes any work pending in its storage. */
export function createMember({
  id = 1,
  confState,
  terms = [],
  hardState,
  options = {},
}: MemberSetup = {}): Member {
  const storage = createStorage(confState ?? confStateOf([1, 2, 3]))
  if (terms.length > 0) storage.append(entriesOf(BOOTSTRAP_INDEX + 1, terms))
  const last = terms.at(-1) ?? 1
  storage.setHardState(hardState ?? { term: last, vote: 0, commit: BOOTSTRAP_INDEX })
  const member = new Member({ ...BASE_RAFT_CONFIG, ...options, id }, storage)
  member.isObserved = true
  member.settle()
  return member
}

/** Returns normal entries with consecutive indexes, starting at `first`. */
export function entriesOf(first: number, terms: readonly number[], data = 'x'): Entry[] {
  return terms.map((term, position) => ({
    kind: 'normal',
    term,
    index: first + position,
    data,
    change: undefined,
  }))
}

/** Steps a message, processes all resulting work and returns the messages sent. */
export function receive(
  member: Member,
  fields: Partial<Message> & Pick<Message, 'kind' | 'from'>,
): Message[] {
  step(member.raft, createMessage({ to: member.id, ...fields }))
  return member.settle()
}

/**
 * Creates a leader. By default it leads voters 1, 2 and 3 in term 2, and its empty entry at index 3
 * is not yet acknowledged.
 */
export function createLeader(options: Partial<RaftConfig> = {}, setup: MemberSetup = {}): Member {
  const member = createMember({ ...setup, options })
  campaign(member.raft)
  member.settle()
  const { term } = member.storage.hardState
  for (const id of [2, 3]) {
    if (options.preVote) receive(member, { kind: 'pre-vote-resp', from: id, term: term + 1 })
  }
  const electionTerm = member.storage.hardState.term
  for (const id of [2, 3]) {
    if (!member.isLeader()) receive(member, { kind: 'vote-resp', from: id, term: electionTerm })
  }
  if (!member.isLeader()) throw new Error('The member did not become leader.')
  return member
}

/** Steps an append response for `index` from each peer and returns the messages sent. */
export function acknowledge(member: Member, index: number, peers: readonly number[]): Message[] {
  const { term } = member.storage.hardState
  return peers.flatMap((from) => receive(member, { kind: 'app-resp', from, term, index }))
}

/**
 * Formats each message as `from>to kind t<term> logTerm/index [entries] c<commit> no <rejectHint>
 * s<snapshot>`, omitting empty parts. Entries and snapshots are shown as `term/index`.
 */
export function formatMessages(messages: readonly Message[]): string[] {
  return messages.map((message) => {
    const parts = [`${message.from}>${message.to} ${message.kind} t${message.term}`]
    if (message.logTerm > 0 || message.index > 0) parts.push(`${message.logTerm}/${message.index}`)
    if (message.entries.length > 0) {
      parts.push(`[${message.entries.map(({ term, index }) => `${term}/${index}`).join(' ')}]`)
    }
    if (message.commit > 0) parts.push(`c${message.commit}`)
    if (message.isRejected) parts.push(`no ${message.rejectHint}`)
    if (message.snapshot) parts.push(`s${message.snapshot.term}/${message.snapshot.index}`)
    return parts.join(' ')
  })
}

/** Steps a message without handling the resulting Ready. */
export function stepOnly(
  member: Member,
  fields: Partial<Message> & Pick<Message, 'kind' | 'from'>,
): void {
  step(member.raft, createMessage({ to: member.id, ...fields }))
}
