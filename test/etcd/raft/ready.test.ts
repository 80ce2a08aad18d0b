import { describe, expect, test } from 'vitest'
import { createRaft } from '../../../src/etcd/raft/create.ts'
import { createMessage, type MessageKind } from '../../../src/etcd/raft/message.ts'
import { bootstrap, campaign, propose, readIndex, step } from '../../../src/etcd/raft/node.ts'
import { advance, hasReady, ready } from '../../../src/etcd/raft/raw-node.ts'
import { BASE_RAFT_CONFIG, confStateOf, createStorage } from './member.ts'
import {
  acknowledge,
  createLeader,
  createMember,
  entriesOf,
  formatMessages,
  receive,
  stepOnly,
} from './single-node.ts'

const PEERS = [1, 2, 3].map((id) => ({ id, context: '' }))

// Source: rawnode.go.
describe('a Ready', () => {
  test('is not mutated after it is returned, even if it is empty', () => {
    const member = createMember({ confState: confStateOf([1]) })
    campaign(member.raft)
    member.settle()
    const kept = ready(member.raft)
    advance(member.raft)
    const before = structuredClone(kept)
    propose(member.raft, 'x')
    readIndex(member.raft, 'token')

    expect(kept).toEqual(before)
    expect(ready(member.raft).readStates).toEqual([{ index: 3, token: 'token' }])
  })

  test('reports the vote, then the entries to write, then the entries to apply', () => {
    const member = createMember({ confState: confStateOf([1]) })
    campaign(member.raft)

    const vote = ready(member.raft)
    expect(vote).toEqual({
      softState: { leader: 0, role: 'candidate' },
      hardState: { term: 2, vote: 1, commit: 2 },
      readStates: [],
      entries: [],
      snapshot: undefined,
      committedEntries: [],
      messages: [],
      mustSync: true,
    })
    member.storage.setHardState({ term: 2, vote: 1, commit: 2 })
    advance(member.raft)
    const written = ready(member.raft)
    expect(written).toEqual({
      softState: { leader: 1, role: 'leader' },
      hardState: undefined,
      readStates: [],
      entries: entriesOf(3, [2], ''),
      snapshot: undefined,
      committedEntries: [],
      messages: [],
      mustSync: true,
    })
    member.storage.append(written.entries)
    advance(member.raft)
    expect(ready(member.raft)).toEqual({
      softState: undefined,
      hardState: { term: 2, vote: 1, commit: 3 },
      readStates: [],
      entries: [],
      snapshot: undefined,
      committedEntries: entriesOf(3, [2], ''),
      messages: [],
      mustSync: false,
    })
  })

  test('orders immediate messages before those that depend on the write', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    stepOnly(member, { kind: 'vote', from: 3, term: 2, index: 2, logTerm: 1 })
    stepOnly(member, { kind: 'heartbeat', from: 2, term: 2 })

    expect(formatMessages(member.settle())).toEqual([
      '1>2 heartbeat-resp t2',
      '1>3 vote-resp t2 no 0',
    ])
  })

  test('is available only after a state change', () => {
    const member = createMember()

    expect(hasReady(member.raft)).toBe(false)
    stepOnly(member, { kind: 'heartbeat', from: 2, term: 1 })
    expect(hasReady(member.raft)).toBe(true)
    member.settle()
    expect(hasReady(member.raft)).toBe(false)
  })

  test('may not be taken twice without advance', () => {
    const member = createMember()
    campaign(member.raft)
    ready(member.raft)

    expect(() => ready(member.raft)).toThrow('Assertion failed')
  })

  test('reports each read state once', () => {
    const member = createMember({ confState: confStateOf([1]) })
    campaign(member.raft)
    member.settle()
    readIndex(member.raft, 'r1')

    expect(ready(member.raft).readStates).toEqual([{ index: 3, token: 'r1' }])
    advance(member.raft)
    expect(hasReady(member.raft)).toBe(false)
  })

  test('does not set mustSync when only the commit index changes', () => {
    const member = createMember({ terms: [1] })
    stepOnly(member, { kind: 'heartbeat', from: 2, term: 1, commit: 3 })

    const { hardState, mustSync, committedEntries } = ready(member.raft)

    expect({ hardState, mustSync }).toEqual({
      hardState: { term: 1, vote: 0, commit: 3 },
      mustSync: false,
    })
    expect(committedEntries).toEqual(entriesOf(3, [1]))
  })

  test('sets mustSync for a vote in the current term', () => {
    const member = createMember()
    stepOnly(member, { kind: 'vote', from: 2, term: 1, index: 2, logTerm: 1 })

    const { hardState, mustSync } = ready(member.raft)

    expect({ hardState, mustSync }).toEqual({
      hardState: { term: 1, vote: 2, commit: 2 },
      mustSync: true,
    })
  })

  test('never contains both a snapshot and committed entries', () => {
    const member = createMember({ terms: [1, 1] })
    stepOnly(member, { kind: 'heartbeat', from: 2, term: 1, commit: 3 })
    const snapshot = { index: 9, term: 1, confState: confStateOf([1, 2, 3]), data: '0' }
    stepOnly(member, { kind: 'snap', from: 2, term: 1, snapshot })

    const result = ready(member.raft)

    expect([result.snapshot, result.committedEntries, result.entries]).toEqual([snapshot, [], []])
  })

  test('is not mutated by later steps', () => {
    const member = createMember()
    campaign(member.raft)
    const first = ready(member.raft)
    const before = structuredClone(first)
    member.storage.setHardState({ term: 2, vote: 1, commit: 2 })
    advance(member.raft)
    receive(member, { kind: 'vote-resp', from: 2, term: 2 })
    propose(member.raft, 'a')
    member.settle()

    expect(first).toEqual(before)
  })
})

// Source: rawnode.go, Step.
describe('step', () => {
  const local: readonly MessageKind[] = [
    'hup',
    'beat',
    'unreachable',
    'snap-status',
    'check-quorum',
    'storage-append',
    'storage-append-resp',
    'storage-apply',
    'storage-apply-resp',
  ]
  const responses: readonly MessageKind[] = [
    'app-resp',
    'vote-resp',
    'heartbeat-resp',
    'read-index-resp',
    'pre-vote-resp',
  ]

  test.each(local)('rejects the local message %s from a peer', (kind) => {
    const member = createMember()

    expect(step(member.raft, createMessage({ kind, from: 2, to: 1, term: 1 }))).toBe(
      'local-message',
    )
    expect(hasReady(member.raft)).toBe(false)
  })

  test.each(responses)('rejects %s from an unknown peer', (kind) => {
    const member = createMember()

    expect(step(member.raft, createMessage({ kind, from: 9, to: 1, term: 5 }))).toBe(
      'peer-not-found',
    )
    expect(hasReady(member.raft)).toBe(false)
  })

  test('accepts requests from unknown peers, which may be newly added members', () => {
    const member = createMember()

    const sent = receive(member, { kind: 'vote', from: 9, term: 5, index: 2, logTerm: 1 })

    expect(formatMessages(sent)).toEqual(['1>9 vote-resp t5'])
  })
})

describe('a new cluster', () => {
  test('is bootstrapped with a committed configuration change for each peer', () => {
    const member = createMember({
      confState: confStateOf([]),
      hardState: { term: 0, vote: 0, commit: 0 },
    })
    bootstrap(member.raft, PEERS)
    member.settle()

    expect(member.applied.map(({ kind, term, index }) => ({ kind, term, index }))).toEqual(
      [1, 2, 3].map((index) => ({ kind: 'conf-change', term: 1, index })),
    )
    expect(member.storage.hardState).toEqual({ term: 1, vote: 0, commit: 3 })
    expect(member.confState).toEqual(confStateOf([1, 2, 3]))
    campaign(member.raft)
    expect(formatMessages(member.settle())).toEqual(['1>2 vote t2 1/3', '1>3 vote t2 1/3'])
  })

  test('returns the bootstrap entries as committed in its first Ready', () => {
    const storage = createStorage(confStateOf([]))
    const context = { drawElectionTimeout: (ticks: number) => ticks, observe: undefined }
    const raft = createRaft({ ...BASE_RAFT_CONFIG, id: 1 }, storage, context)
    bootstrap(raft, PEERS)

    expect(ready(raft).committedEntries).toHaveLength(3)
  })
})

test('every acknowledged proposal is applied once, in order', () => {
  const member = createLeader()
  for (const data of ['a', 'b', 'c']) propose(member.raft, data)
  member.settle()
  acknowledge(member, 6, [2, 3])

  expect(member.applied).toEqual([
    ...entriesOf(3, [2], ''),
    ...entriesOf(4, [2], 'a'),
    ...entriesOf(5, [2], 'b'),
    ...entriesOf(6, [2], 'c'),
  ])
})
