import { describe, expect, test } from 'vitest'
import { addPeer, removePeer } from '../../../src/etcd/goraft/membership.ts'
import { createRaft, lastActivityUs } from '../../../src/etcd/goraft/raft.ts'
import { quorumOf } from '../../../src/etcd/goraft/role.ts'
import {
  bootstrapLog,
  Cluster,
  command,
  feed,
  HEARTBEAT_US,
  memberOf,
  settings,
  takeEffects,
} from './cluster.ts'

/** Returns m1 as the leader of a single-member cluster in term 1. */
function loneLeader() {
  const raft = memberOf('m1', ['m1'])
  feed(raft, { kind: 'election-due' })
  return raft
}

describe('addPeer', () => {
  test('raises the quorum immediately and starts a heartbeat on the leader', () => {
    const raft = loneLeader()

    addPeer(raft, 'm2', 9_000)

    expect(takeEffects(raft)).toEqual([
      { kind: 'start-heartbeat', peer: 'm2' },
      { kind: 'peer-added', peer: 'm2' },
    ])
    expect([quorumOf(raft), lastActivityUs(raft, 'm2')]).toEqual([2, 9_000])
  })

  test('ignores the member itself and known peers', () => {
    const raft = memberOf('m1', ['m1', 'm2'])

    addPeer(raft, 'm1', 0)
    addPeer(raft, 'm2', 0)

    expect([takeEffects(raft), [...raft.peers.keys()]]).toEqual([[], ['m2']])
  })

  test('blocks commits in a single-member cluster if the new peer is unreachable', () => {
    const raft = loneLeader()
    const committed = raft.commitTarget
    addPeer(raft, 'm2', 0)
    feed(raft, { kind: 'propose', command: command('a'), requestId: 0 })
    feed(raft, { kind: 'heartbeat-due', peer: 'm2' })
    feed(raft, { kind: 'append-failed', peer: 'm2', attempt: 1 })

    expect(raft.commitTarget).toBe(committed)
  })
})

describe('removePeer', () => {
  test('lowers the quorum immediately and sends a final append', () => {
    const raft = loneLeader()
    addPeer(raft, 'm2', 0)
    takeEffects(raft)

    removePeer(raft, 'm2')

    const kinds = takeEffects(raft).map((effect) => effect.kind)
    expect(kinds).toEqual(['stop-heartbeat', 'send-append', 'peer-removed'])
    expect(quorumOf(raft)).toBe(1)
  })

  test('delays the final append until the RPC in flight completes', () => {
    const raft = loneLeader()
    addPeer(raft, 'm2', 0)
    feed(raft, { kind: 'heartbeat-due', peer: 'm2' })
    removePeer(raft, 'm2')
    takeEffects(raft)

    const after = feed(raft, { kind: 'append-failed', peer: 'm2', attempt: 1 })

    expect(after.map((effect) => effect.kind)).toEqual(['heartbeat-timed-out', 'send-append'])
    expect(feed(raft, { kind: 'append-failed', peer: 'm2', attempt: 2 })).toEqual([])
    expect([raft.peers.size, raft.removedPeers.size]).toEqual([0, 0])
  })

  test('sends nothing on a follower and ignores unknown names', () => {
    const raft = memberOf('m1', ['m1', 'm2'])

    removePeer(raft, 'm2')
    removePeer(raft, 'm9')

    expect(takeEffects(raft)).toEqual([{ kind: 'peer-removed', peer: 'm2' }])
  })
})

test('a joining member receives the whole log one heartbeat after its join is applied', () => {
  const cluster = new Cluster(['m1'], 1)
  cluster.run(1_000_000)
  const joiner = createRaft(settings('m2'))
  cluster.add(joiner)
  cluster.input('m2', { kind: 'start' })
  cluster.input('m1', { kind: 'propose', command: command('etcd:join', 'm2'), requestId: 0 })
  const joinedUs = cluster.nowUs
  cluster.run(joinedUs + HEARTBEAT_US + 10_000)

  const first = cluster.effects.find(({ effect }) => effect.kind === 'send-append')
  expect(first?.atUs).toBe(joinedUs + HEARTBEAT_US)
  expect(
    cluster.effects.filter(({ member }) => member === 'm2').map((each) => each.effect),
  ).toEqual([
    { kind: 'state-changed', from: 'initialized', to: 'follower' },
    { kind: 'arm-election' },
    { kind: 'term-started', term: 1 },
    { kind: 'leader-changed', from: '', to: 'm1' },
    { kind: 'arm-election' },
    { kind: 'appended', entries: [...bootstrapLog(['m1']), ...(cluster.applied.get('m1') ?? [])] },
    expect.objectContaining({ kind: 'reply-append' }),
    { kind: 'peer-added', peer: 'm1' },
  ])
})
