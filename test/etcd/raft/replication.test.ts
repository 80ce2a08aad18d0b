import { describe, expect, test } from 'vitest'
import { campaign, propose, tick } from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import {
  acknowledge,
  createLeader,
  createMember,
  entriesOf,
  formatMessages,
  receive,
} from './single-node.ts'

function proposeAndSend(member: Member, data: string): string[] {
  propose(member.raft, data)
  return formatMessages(member.settle())
}

// Source: raft.go, handleAppendEntries; log.go, maybeAppend.
describe('a follower', () => {
  const app = { kind: 'app', from: 2, term: 2 } as const

  test('appends matching entries and responds with the last matched index', () => {
    const member = createMember()
    const entries = entriesOf(3, [2, 2])

    const sent = receive(member, { ...app, index: 2, logTerm: 1, entries, commit: 3 })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/4'])
    expect(member.applied).toEqual(entries.slice(0, 1))
    expect(member.storage.lastIndex).toBe(4)
    expect(member.storage.hardState).toEqual({ term: 2, vote: 0, commit: 3 })
  })

  test('rejects an append that leaves a gap, with its last index as the hint', () => {
    const sent = receive(createMember(), {
      ...app,
      index: 5,
      logTerm: 2,
      entries: entriesOf(6, [2]),
    })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 1/5 no 2'])
  })

  test('rejects a previous-term mismatch, with the last possible match as the hint', () => {
    const member = createMember({ terms: [1, 3, 3, 3], hardState: { term: 3, vote: 0, commit: 2 } })

    const sent = receive(member, { ...app, term: 4, index: 6, logTerm: 2 })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t4 1/6 no 3'])
  })

  test('replaces a conflicting tail', () => {
    const member = createMember({ terms: [1, 1, 1] })

    receive(member, { ...app, index: 3, logTerm: 1, entries: entriesOf(4, [2]) })

    expect(member.storage.lastIndex).toBe(4)
    expect(member.storage.term(4)).toBe(2)
  })

  test('does not truncate its log for a stale or duplicate append', () => {
    const member = createMember({ terms: [2, 2, 2, 2], hardState: { term: 2, vote: 0, commit: 2 } })

    const some = { index: 2, logTerm: 1, entries: entriesOf(3, [2, 2]) }
    const none = { index: 3, logTerm: 2 }

    expect(formatMessages(receive(member, { ...app, ...some }))).toEqual(['1>2 app-resp t2 0/4'])
    expect(formatMessages(receive(member, { ...app, ...none }))).toEqual(['1>2 app-resp t2 0/3'])
    expect(member.storage.lastIndex).toBe(6)
  })

  test('responds to an append below its commit index with the commit index', () => {
    const member = createMember({ terms: [2, 2, 2], hardState: { term: 2, vote: 0, commit: 4 } })

    const sent = receive(member, { ...app, index: 3, logTerm: 2, entries: entriesOf(4, [2, 2]) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/4'])
  })

  test('does not commit beyond the last entry of the append', () => {
    const member = createMember({ terms: [1, 1, 1] })

    receive(member, { ...app, index: 2, logTerm: 1, entries: entriesOf(3, [1]), commit: 5 })

    expect(member.storage.hardState.commit).toBe(3)
  })

  test('advances its commit index on a heartbeat and echoes the context', () => {
    const member = createMember({ terms: [1] })

    const sent = receive(member, { ...app, kind: 'heartbeat', commit: 3, context: 'position' })

    expect(sent[0]).toMatchObject({ kind: 'heartbeat-resp', to: 2, context: 'position' })
    expect(member.storage.hardState.commit).toBe(3)
  })

  test('ignores an append with a stale term', () => {
    const member = createMember({ terms: [4] })

    expect(receive(member, { ...app, index: 2, logTerm: 1, entries: entriesOf(3, [2]) })).toEqual(
      [],
    )
    expect(member.storage.term(3)).toBe(4)
  })
})

// Source: raft.go, maybeCommit.
describe('a leader commits', () => {
  test('entries that a majority, including itself, has written', () => {
    const member = createLeader()
    proposeAndSend(member, 'a')

    expect(member.storage.hardState.commit).toBe(2)
    acknowledge(member, 4, [2])
    expect(member.storage.hardState.commit).toBe(4)
    expect(member.applied.map(({ data }) => data)).toEqual(['', 'a'])
  })

  test('entries of earlier terms only together with an entry of its own term', () => {
    const member = createLeader({}, { terms: [1, 1] })

    acknowledge(member, 4, [2, 3])
    expect(member.storage.hardState.commit).toBe(2)
    acknowledge(member, 5, [3])
    expect(member.storage.hardState.commit).toBe(5)
  })

  test('only with a quorum in both halves of a joint configuration', () => {
    const member = createMember({
      confState: { ...confStateOf([1, 4, 5]), votersOutgoing: [1, 2, 3] },
    })
    campaign(member.raft)
    member.settle()
    for (const from of [2, 4]) receive(member, { kind: 'vote-resp', from, term: 2 })

    acknowledge(member, 3, [4, 5])
    expect(member.storage.hardState.commit).toBe(2)
    acknowledge(member, 3, [2])
    expect(member.storage.hardState.commit).toBe(3)
  })

  test('nothing on acknowledgements from learners alone', () => {
    const member = createLeader({}, { confState: confStateOf([1, 2, 3], [4, 5]) })

    acknowledge(member, 3, [4, 5])

    expect(member.storage.hardState.commit).toBe(2)
  })

  test('and immediately broadcasts the new commit index', () => {
    const member = createLeader()
    acknowledge(member, 3, [2, 3])
    proposeAndSend(member, 'a')

    expect(formatMessages(acknowledge(member, 4, [2]))).toEqual([
      '1>2 app t2 2/4 c4',
      '1>3 app t2 2/4 c4',
    ])
  })

  test('nothing on a duplicate acknowledgement', () => {
    const member = createLeader()
    acknowledge(member, 3, [2, 3])

    expect(acknowledge(member, 3, [2])).toEqual([])
  })
})

describe('a leader', () => {
  test('backtracks by whole terms when an append is rejected', () => {
    const member = createLeader(
      {},
      { terms: [2, 2, 5, 5, 5], hardState: { term: 5, vote: 0, commit: 2 } },
    )
    const rejection = { kind: 'app-resp', from: 2, term: 6, index: 7, isRejected: true } as const

    const sent = receive(member, { ...rejection, rejectHint: 6, logTerm: 3 })

    expect(formatMessages(sent)).toEqual(['1>2 app t6 2/4 [5/5 5/6 5/7 6/8] c2'])
  })

  test('ignores stale rejections', () => {
    const member = createLeader()
    acknowledge(member, 3, [2])

    const rejection = { kind: 'app-resp', from: 2, term: 2, isRejected: true } as const

    expect(receive(member, { ...rejection, index: 2, rejectHint: 1, logTerm: 1 })).toEqual([])
  })

  test('steps down on a higher term', () => {
    const member = createLeader()

    receive(member, { kind: 'app-resp', from: 2, term: 5, index: 0 })

    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
  })

  test('caps the commit index in each heartbeat at the match index of the peer', () => {
    const member = createLeader({ heartbeatTicks: 2 })
    acknowledge(member, 3, [2])
    tick(member.raft, 1)
    expect(member.settle()).toEqual([])
    tick(member.raft, 1)

    expect(formatMessages(member.settle())).toEqual(['1>2 heartbeat t2 c3', '1>3 heartbeat t2'])
  })
})

describe('a proposal', () => {
  test('on a follower is forwarded to the leader with term 0', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    propose(member.raft, 'a')

    const sent = member.settle()

    expect(formatMessages(sent)).toEqual(['1>2 prop t0 [0/0]'])
    expect(sent[0]?.entries[0]?.data).toBe('a')
  })

  test('on a follower is dropped if there is no leader or forwarding is disabled', () => {
    const leaderless = createMember()
    const nonForwarding = createMember({ options: { disableProposalForwarding: true } })
    receive(nonForwarding, { kind: 'heartbeat', from: 2, term: 3 })

    expect(propose(leaderless.raft, 'a')).toBe('proposal-dropped')
    expect(propose(nonForwarding.raft, 'a')).toBe('proposal-dropped')
    expect([leaderless.settle(), nonForwarding.settle()]).toEqual([[], []])
  })

  test('on a candidate is dropped', () => {
    const member = createMember()
    campaign(member.raft)
    member.settle()

    expect(propose(member.raft, 'a')).toBe('proposal-dropped')
  })

  test('forwarded to the leader is appended with the term of the leader', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)

    expect(cluster.propose(2, 'a')).toBeUndefined()
    cluster.deliverAll()

    expect([1, 2, 3].map((id) => cluster.member(id).applied.at(-1))).toEqual(
      [1, 2, 3].map(() => entriesOf(4, [2], 'a')[0]),
    )
  })

  test('on a removed leader is dropped', () => {
    const member = createLeader({}, { confState: confStateOf([1, 2, 3]) })
    acknowledge(member, 3, [2, 3])
    receive(member, {
      kind: 'prop',
      from: 2,
      entries: [
        {
          kind: 'conf-change-v2',
          term: 0,
          index: 0,
          data: '',
          change: {
            transition: 'auto',
            operations: [{ kind: 'remove-node', node: 1 }],
            context: '',
          },
        },
      ],
    })
    acknowledge(member, 4, [2, 3])

    expect(member.confState.voters).toEqual([2, 3])
    expect(propose(member.raft, 'a')).toBe('proposal-dropped')
  })
})
