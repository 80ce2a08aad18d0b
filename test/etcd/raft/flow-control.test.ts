import { describe, expect, test } from 'vitest'
import { propose, reportUnreachable } from '../../../src/etcd/raft/node.ts'
import { RAFT_3_4, RAFT_LATEST } from '../../../src/etcd/raft/version.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import {
  acknowledge,
  type createLeader,
  createMember,
  entriesOf,
  formatMessages,
  receive,
  stepOnly,
} from './single-node.ts'

function proposeAll(member: Member, ...payloads: readonly string[]): string[] {
  for (const data of payloads) propose(member.raft, data)
  return formatMessages(member.settle())
}

/** Returns the leader of voters 1 and 2, with its last index at 3 and peer 2 in replicate state. */
function createTwoNodeLeader(options: Parameters<typeof createLeader>[0] = {}): Member {
  const member = createMember({ confState: confStateOf([1, 2]), options })
  const leader = elect(member)
  acknowledge(leader, 3, [2])
  return leader
}

function elect(member: Member): Member {
  receive(member, { kind: 'timeout-now', from: 2, term: 1 })
  receive(member, { kind: 'vote-resp', from: 2, term: 2 })
  return member
}

describe('a peer in probe state', () => {
  test('gets one append per heartbeat response', () => {
    const member = elect(createMember({ confState: confStateOf([1, 2]) }))

    expect(proposeAll(member, 'a')).toEqual([])
    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 2, term: 2 }))).toEqual([
      '1>2 app t2 1/2 [2/3 2/4] c2',
    ])
    expect(proposeAll(member, 'b')).toEqual([])
  })

  test('moves to replicate state once it accepts an append', () => {
    const member = elect(createMember({ confState: confStateOf([1, 2]) }))
    proposeAll(member, 'a')

    expect(formatMessages(acknowledge(member, 3, [2]))).toContain('1>2 app t2 2/3 [2/4] c3')
  })
})

describe('an up-to-date peer in probe state', () => {
  test.each([
    [
      'is sent an empty append and returns to replicate state',
      RAFT_LATEST,
      ['1>2 app t2 2/3 c3'],
      'replicate',
    ],
    ['stays in probe state in etcd 3.4', RAFT_3_4, [], 'probe'],
  ])('%s', (_, version, expected, state) => {
    const member = createTwoNodeLeader({ version })
    reportUnreachable(member.raft, 2)

    const sent = receive(member, { kind: 'heartbeat-resp', from: 2, term: 2 })
    acknowledge(member, 3, [2])

    expect(formatMessages(sent)).toEqual(expected)
    expect(member.raft.members.all[1]?.flow.state).toBe(state)
  })
})

describe('the in-flight window', () => {
  test('holds maxInflightMessages appends', () => {
    const member = createTwoNodeLeader({ maxInflightMessages: 2, maxSizePerMessage: 0 })

    expect(proposeAll(member, 'a')).toEqual(['1>2 app t2 2/3 [2/4] c3'])
    expect(proposeAll(member, 'b')).toEqual(['1>2 app t2 2/4 [2/5] c3'])
    expect(proposeAll(member, 'c')).toEqual([])
    expect(formatMessages(acknowledge(member, 4, [2]))).toEqual(['1>2 app t2 2/5 [2/6] c4'])
  })

  test('holds maxInflightBytes of payload, plus the append that crosses the limit', () => {
    const member = createTwoNodeLeader({ maxInflightBytes: 10, maxSizePerMessage: 10 })

    expect(proposeAll(member, '1234')).toHaveLength(1)
    expect(proposeAll(member, '12345678')).toHaveLength(1)
    expect(proposeAll(member, '1')).toEqual([])
    expect(formatMessages(acknowledge(member, 5, [2]))).toContain('1>2 app t2 2/5 [2/6] c5')
  })

  test('allows an empty append after a heartbeat response when full', () => {
    const member = createTwoNodeLeader({ maxInflightMessages: 1, maxSizePerMessage: 0 })
    proposeAll(member, 'a', 'b')

    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 2, term: 2 }))).toEqual([
      '1>2 app t2 2/4 c3',
    ])
  })

  test('is reset when the peer is unreachable, and probing resumes from the match index', () => {
    const member = createTwoNodeLeader()
    proposeAll(member, 'a', 'b')

    reportUnreachable(member.raft, 2)
    const probe = receive(member, { kind: 'heartbeat-resp', from: 2, term: 2 })

    expect(formatMessages(probe)).toEqual(['1>2 app t2 2/3 [2/4 2/5] c3'])
  })

  test('recovers from a lost append when the next one is rejected', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.propose(1, 'lost')
    cluster.dropAll(({ kind, to }) => kind === 'app' && to === 3)
    cluster.propose(1, 'found')
    cluster.deliverAll()

    expect(cluster.member(3).applied.map(({ data }) => data)).toEqual(['', 'lost', 'found'])
  })
})

// An entry's size is that of its protobuf encoding: type, term, index and data.
describe('maxSizePerMessage', () => {
  const payload = 'x'.repeat(100)

  test('0 sends one entry per message', () => {
    const member = elect(
      createMember({ confState: confStateOf([1, 2]), options: { maxSizePerMessage: 0 } }),
    )
    proposeAll(member, 'a', 'b')

    expect(formatMessages(acknowledge(member, 3, [2]))).toEqual([
      '1>2 app t2 2/3 [2/4] c3',
      '1>2 app t2 2/4 [2/5] c3',
    ])
  })

  test('splits appends by the encoded size of whole entries', () => {
    const member = elect(
      createMember({ confState: confStateOf([1, 2]), options: { maxSizePerMessage: 250 } }),
    )
    proposeAll(member, payload, payload, payload)

    expect(formatMessages(acknowledge(member, 3, [2]))).toEqual([
      '1>2 app t2 2/3 [2/4 2/5] c3',
      '1>2 app t2 2/5 [2/6] c3',
    ])
  })

  test('allows a single entry that exceeds the limit', () => {
    const member = createTwoNodeLeader({ maxSizePerMessage: 50 })

    expect(proposeAll(member, payload)).toEqual(['1>2 app t2 2/3 [2/4] c3'])
  })
})

// Source: raft.go, increaseUncommittedSize.
describe('maxUncommittedSize', () => {
  test('drops proposals over the limit until earlier entries are applied', () => {
    const member = createTwoNodeLeader({ maxUncommittedSize: 10 })

    expect(propose(member.raft, '123456')).toBeUndefined()
    expect(propose(member.raft, '12345')).toBe('proposal-dropped')
    expect(propose(member.raft, '1234')).toBeUndefined()
    member.settle()
    acknowledge(member, 5, [2])
    expect(propose(member.raft, '1234567890')).toBeUndefined()
  })

  test('allows any proposal when nothing is uncommitted, and always allows empty ones', () => {
    const member = createTwoNodeLeader({ maxUncommittedSize: 10 })

    expect(propose(member.raft, 'x'.repeat(50))).toBeUndefined()
    expect(propose(member.raft, 'x')).toBe('proposal-dropped')
    expect(propose(member.raft, '')).toBeUndefined()
  })

  test('resets its count in a new term', () => {
    const member = createTwoNodeLeader({ maxUncommittedSize: 10 })
    propose(member.raft, '1234567890')
    member.settle()
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    receive(member, { kind: 'timeout-now', from: 2, term: 3 })
    receive(member, { kind: 'vote-resp', from: 2, term: 4 })

    expect(member.isLeader()).toBe(true)
    expect(propose(member.raft, '12345')).toBeUndefined()
  })

  test('0 means no limit', () => {
    const member = createTwoNodeLeader({ maxUncommittedSize: 0 })

    for (let count = 0; count < 50; count += 1) {
      expect(propose(member.raft, 'x'.repeat(100))).toBeUndefined()
    }
  })
})

// Source: raft.go, log.go, nextCommittedEnts.
describe('maxCommittedSizePerReady', () => {
  const entries = entriesOf(3, [2, 2, 2, 2, 2], 'x'.repeat(100))
  const app = { kind: 'app', from: 2, term: 2, index: 2, logTerm: 1, entries, commit: 7 } as const

  function countApplied(asyncStorageWrites: boolean, limit: number): number[] {
    const member = createMember({
      options: { maxCommittedSizePerReady: limit, asyncStorageWrites },
    })
    const counts: number[] = []
    receive(member, app)
    let before = 0
    for (const { index } of member.applied) {
      if (index <= before) throw new Error('applied twice')
      before = index
    }
    counts.push(member.applied.length)
    return counts
  }

  test('applies each entry exactly once, with synchronous or asynchronous writes', () => {
    for (const limit of [1, 150, 250, 10_000]) {
      expect([countApplied(false, limit), countApplied(true, limit)]).toEqual([[5], [5]])
    }
  })

  test('splits committed entries across several Readys', () => {
    const member = createMember({ options: { maxCommittedSizePerReady: 250 } })
    const batches: number[] = []
    member.observer = {
      onReady: (_, ready) => batches.push(ready.committedEntries.length),
      applied: () => {},
      restored: () => {},
      started: () => {},
    }

    receive(member, app)

    expect(batches.filter((count) => count > 0)).toEqual([2, 2, 1])
  })

  test('counts entries still queued for the apply thread with asynchronous writes', () => {
    const options = { maxCommittedSizePerReady: 250, asyncStorageWrites: true }
    const member = createMember({ options })
    stepApp(member)

    while (member.hasReady() || member.appendWork.length > 0) {
      if (member.hasReady()) member.handleReady()
      else member.processAppend()
    }

    expect(member.applyWork.map((work) => work.entries.length)).toEqual([2])
    member.processApply()
    member.handleReady()
    expect(member.applyWork.map((work) => work.entries.length)).toEqual([2])
  })

  function stepApp(member: Member): void {
    member.settle()
    stepOnly(member, app)
  }
})
