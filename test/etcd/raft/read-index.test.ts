import { describe, expect, test } from 'vitest'
import { createMessage } from '../../../src/etcd/raft/message.ts'
import { campaign, readIndex, step } from '../../../src/etcd/raft/node.ts'
import { RAFT_3_4 } from '../../../src/etcd/raft/version.ts'
import { profileOf } from '../../../src/etcd/server/profile.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import { acknowledge, createLeader, createMember, formatMessages, receive } from './single-node.ts'

function requestRead(member: Member, token: string) {
  readIndex(member.raft, token)
  return member.settle()
}

/** Returns a leader that has committed an entry in its term. */
function settledLeader(options: Parameters<typeof createLeader>[0] = {}): Member {
  const member = createLeader(options)
  acknowledge(member, 3, [2, 3])
  return member
}

/** Steps a heartbeat response that echoes `context`. */
function echo(member: Member, from: number, context: string) {
  return receive(member, { kind: 'heartbeat-resp', from, term: 2, context })
}

// Source: read_only.go.
describe('a safe read', () => {
  test('returns the commit index once a quorum confirms leadership', () => {
    const member = settledLeader()
    const heartbeats = requestRead(member, 'r1')
    const context = heartbeats[0]?.context ?? ''

    expect(formatMessages(heartbeats)).toEqual(['1>2 heartbeat t2 c3', '1>3 heartbeat t2 c3'])
    expect(context).toBe('\x01\0\0\0\0\0\0\0')
    expect(member.reads).toEqual([])
    echo(member, 2, context)
    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('is not confirmed by responses to earlier heartbeats', () => {
    const member = settledLeader()
    requestRead(member, 'r1')

    echo(member, 2, '')
    echo(member, 3, '')

    expect(member.reads).toEqual([])
  })

  test('is dropped if it is left over from an earlier term as leader', () => {
    const member = settledLeader()
    requestRead(member, 'r1')
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    campaign(member.raft)
    member.settle()
    receive(member, { kind: 'vote-resp', from: 2, term: 4 })
    acknowledge(member, 4, [2, 3])

    const context = requestRead(member, 'r2')[0]?.context ?? ''
    receive(member, { kind: 'heartbeat-resp', from: 2, term: 4, context })

    expect(member.reads).toEqual([{ index: 4, token: 'r2' }])
  })

  test('is not confirmed by learners', () => {
    const member = createLeader({}, { confState: confStateOf([1, 2, 3], [4, 5]) })
    acknowledge(member, 3, [2, 3])
    const context = requestRead(member, 'r1')[0]?.context ?? ''

    for (const from of [4, 5]) echo(member, from, context)

    expect(member.reads).toEqual([])
  })

  test('needs a quorum in both halves of a joint configuration', () => {
    const member = createMember({
      confState: { ...confStateOf([1, 4, 5]), votersOutgoing: [1, 2, 3] },
    })
    campaign(member.raft)
    member.settle()
    for (const from of [2, 4]) receive(member, { kind: 'vote-resp', from, term: 2 })
    acknowledge(member, 3, [2, 3, 4, 5])
    const context = requestRead(member, 'r1')[0]?.context ?? ''

    for (const from of [4, 5]) echo(member, from, context)
    expect(member.reads).toEqual([])
    echo(member, 3, context)
    expect(member.reads).toHaveLength(1)
  })

  test('also confirms all earlier reads, in order', () => {
    const member = settledLeader()
    requestRead(member, 'r1')
    const later = requestRead(member, 'r2')[0]?.context ?? ''
    requestRead(member, 'r3')

    echo(member, 3, later)

    expect(member.reads).toEqual([
      { index: 3, token: 'r1' },
      { index: 3, token: 'r2' },
    ])
  })

  test('returns the commit index at the time of the request, even after later commits', () => {
    const member = settledLeader()
    const context = requestRead(member, 'r1')[0]?.context ?? ''
    receive(member, { kind: 'prop', from: 2, entries: [proposal('a')] })
    acknowledge(member, 4, [2, 3])

    echo(member, 2, context)

    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('waits for the first commit of the term', () => {
    const member = createLeader()

    expect(requestRead(member, 'r1')).toEqual([])
    const context = acknowledge(member, 3, [2]).find(({ kind }) => kind === 'heartbeat')?.context
    expect(member.reads).toEqual([])
    echo(member, 3, context ?? '')
    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('completes immediately on a single voter', () => {
    const member = createMember({ confState: confStateOf([1], [2]) })
    campaign(member.raft)
    member.settle()

    requestRead(member, 'r1')

    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('is dropped when the term changes', () => {
    const member = settledLeader()
    const context = requestRead(member, 'r1')[0]?.context ?? ''
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    echo(member, 3, context)

    expect(member.reads).toEqual([])
  })

  test('sends the latest read position as the heartbeat context', () => {
    const member = settledLeader()
    const context = requestRead(member, 'r1')[0]?.context
    receive(member, { kind: 'heartbeat-resp', from: 2, term: 2 })
    step(
      member.raft,
      createMessage({ kind: 'read-index', from: 3, to: 1, entries: [proposal('r2')] }),
    )

    const contexts = member.settle().map((message) => message.context)

    expect(contexts).toEqual(['\x02\0\0\0\0\0\0\0', '\x02\0\0\0\0\0\0\0'])
    expect(context).toBe('\x01\0\0\0\0\0\0\0')
  })
})

describe('a forwarded read', () => {
  test('is sent to the leader with term 0 and completes on its response', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })

    expect(formatMessages(requestRead(member, 'r1'))).toEqual(['1>2 read-index t0 [0/0]'])
    receive(member, {
      kind: 'read-index-resp',
      from: 2,
      term: 3,
      index: 7,
      entries: [proposal('r1')],
    })
    expect(member.reads).toEqual([{ index: 7, token: 'r1' }])
  })

  test('is dropped without a leader', () => {
    expect(requestRead(createMember(), 'r1')).toEqual([])
  })

  test('gets a response addressed to the forwarding member', () => {
    const member = settledLeader()
    const heartbeats = receive(member, { kind: 'read-index', from: 3, entries: [proposal('r1')] })

    const sent = echo(member, 2, heartbeats[0]?.context ?? '')

    expect(formatMessages(sent)).toEqual(['1>3 read-index-resp t2 0/3 [0/0]'])
    expect(sent[0]?.entries[0]?.data).toBe('r1')
    expect(member.reads).toEqual([])
  })

  test('works end to end from every member, learners included', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], learners: [4] })
    cluster.elect(2)
    cluster.propose(2, 'a')
    cluster.deliverAll()

    for (const id of [1, 2, 3, 4]) cluster.read(id, `r${id}`)
    cluster.deliverAll()

    expect([1, 2, 3, 4].map((id) => cluster.member(id).reads)).toEqual(
      [1, 2, 3, 4].map((id) => [{ index: 4, token: `r${id}` }]),
    )
    expect(cluster.checker.violations).toEqual([])
  })

  test('never completes on a partitioned stale leader', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.isolated.add(1)
    cluster.elect(2)
    cluster.propose(2, 'a')
    cluster.deliverAll()

    cluster.read(1, 'r1')
    cluster.deliverAll()

    expect(cluster.member(1).reads).toEqual([])
    expect(cluster.member(1).isLeader()).toBe(true)
  })
})

describe('a lease-based read', () => {
  const options = { readOnly: 'lease-based', checkQuorum: true } as const

  test('completes immediately', () => {
    const member = settledLeader(options)

    expect(requestRead(member, 'r1')).toEqual([])
    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('waits for the first commit of the term', () => {
    const member = createLeader(options)

    requestRead(member, 'r1')
    expect(member.reads).toEqual([])
    acknowledge(member, 3, [2])
    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
  })

  test('from a follower gets an immediate response', () => {
    const member = settledLeader(options)

    const sent = receive(member, { kind: 'read-index', from: 3, entries: [proposal('r1')] })

    expect(formatMessages(sent)).toEqual(['1>3 read-index-resp t2 0/3 [0/0]'])
  })
})

function proposal(data: string) {
  return { kind: 'normal', term: 0, index: 0, data, change: undefined } as const
}

// Source: etcd v3.4.23, raft/read_only.go.
describe('a safe read in etcd 3.4, identified by its token', () => {
  test('also confirms earlier reads, but not later ones', () => {
    const member = settledLeader({ version: RAFT_3_4 })
    const contexts = ['r1', 'r2', 'r3'].map((token) => requestRead(member, token)[0]?.context)

    echo(member, 3, 'r2')

    expect(contexts).toEqual(['r1', 'r2', 'r3'])
    expect(member.reads.map(({ token }) => token)).toEqual(['r1', 'r2'])
  })

  test('does not combine acknowledgements of different tokens', () => {
    const member = createMember({
      confState: confStateOf([1, 2, 3, 4, 5]),
      options: { version: RAFT_3_4 },
    })
    campaign(member.raft)
    for (const from of [2, 3]) receive(member, { kind: 'vote-resp', from, term: 2 })
    acknowledge(member, 3, [2, 3])
    for (const token of ['r1', 'r2']) requestRead(member, token)

    echo(member, 2, 'r1')
    echo(member, 3, 'r2')
    expect(member.reads).toEqual([])
    echo(member, 2, 'r2')

    expect(member.reads.map(({ token }) => token)).toEqual(['r1', 'r2'])
  })

  test('keeps its queue position and index when it is requested again', () => {
    const member = settledLeader({ version: RAFT_3_4 })
    for (const token of ['r1', 'r2', 'r1']) requestRead(member, token)

    echo(member, 2, 'r1')

    expect(member.reads).toEqual([{ index: 3, token: 'r1' }])
    expect(member.raft.reads.pending).toHaveLength(1)
  })
})

// Source: etcd-io/raft v3.6.0 and v3.7.0, read_only.go.
test.each([
  ['3.6', 'r1'],
  ['3.7', '\x01\0\0\0\0\0\0\0'],
] as const)('the heartbeats of etcd %s identify a read as %j', (etcdVersion, context) => {
  const member = settledLeader({ version: profileOf({ etcdVersion }).raft })

  expect(requestRead(member, 'r1')[0]?.context).toBe(context)
})
