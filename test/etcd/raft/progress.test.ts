import { describe, expect, test } from 'vitest'
import { AssertionError } from '../../../src/base/assert.ts'
import {
  cloneProgress,
  createProgress,
  lacksCommit,
  type Progress,
  recordAck,
  recordAppend,
  recordHeartbeatResponse,
  recordRejection,
  recordSnapshot,
  recordSnapshotResult,
  recordUnreachable,
  sendAllowance,
  startPipeline,
} from '../../../src/etcd/raft/progress.ts'
import { RAFT_3_4, RAFT_LATEST } from '../../../src/etcd/raft/version.ts'

/** A follower in probe state that has acknowledged index 5. Its window is 3 appends or 10 bytes. */
function probed(fields: Partial<Progress> = {}): Progress {
  const peer = createProgress(2, 6, { maxInflightMessages: 3, maxInflightBytes: 10 })
  return Object.assign(peer, { match: 5 }, fields)
}

/**
 * The follower from `probed`, in replicate state with `appends` appends of two entries in flight.
 */
function pipelined(appends = 0): Progress {
  const peer = probed()
  startPipeline(peer)
  for (let sent = 0; sent < appends; sent += 1) recordAppend(peer, 2, 1, 9)
  return peer
}

describe('sending', () => {
  test('pauses a probe only after an append with entries', () => {
    const peer = probed()
    recordAppend(peer, 0, 0, 0)
    expect(sendAllowance(peer)).toBe('entries')
    recordAppend(peer, 2, 2, 0)

    expect([sendAllowance(peer), peer.next]).toEqual(['none', 6])
  })

  test('stops at a full window until an acknowledgement makes room', () => {
    const peer = pipelined(3)
    expect([peer.next, sendAllowance(peer)]).toEqual([12, 'none'])
    recordAck(peer, 8, RAFT_LATEST)

    expect([peer.flow, sendAllowance(peer)]).toMatchObject([{ lastIndexes: [9, 11] }, 'entries'])
    recordAck(peer, 11, RAFT_LATEST)
    expect(peer.flow).toMatchObject({ lastIndexes: [], sizes: [] })
  })

  test('may cross the byte limit once', () => {
    const peer = pipelined()
    recordAppend(peer, 1, 9, 0)
    expect(sendAllowance(peer)).toBe('entries')
    recordAppend(peer, 1, 9, 0)

    expect(sendAllowance(peer)).toBe('none')
  })

  test('does not count an empty append against the window', () => {
    const peer = pipelined()
    recordAppend(peer, 0, 0, 0)

    expect(peer).toMatchObject({ next: 6, flow: { lastIndexes: [] } })
  })

  test('into a full window fails an assertion', () => {
    expect(() => pipelined(4)).toThrow(AssertionError)
  })

  test.each([
    ['empty', RAFT_LATEST],
    ['entries', RAFT_3_4],
  ])('with a full window, a heartbeat response permits one append (%s)', (allowance, version) => {
    const peer = pipelined(3)
    recordHeartbeatResponse(peer, version)
    expect(sendAllowance(peer)).toBe(allowance)
    recordAppend(peer, allowance === 'empty' ? 0 : 1, 0, 0)

    expect(sendAllowance(peer)).toBe('none')
  })
})

test('an unreachable follower is probed after its match index', () => {
  const peer = pipelined(2)
  recordUnreachable(peer)

  expect(peer).toMatchObject({ flow: { state: 'probe' }, match: 5, next: 6, sentCommit: 5 })
  expect(sendAllowance(peer)).toBe('entries')
})

describe('a snapshot', () => {
  test('blocks appends while it is in transit', () => {
    const peer = probed()
    recordSnapshot(peer, 9)
    recordHeartbeatResponse(peer, RAFT_LATEST)

    expect([peer.next, sendAllowance(peer)]).toEqual([10, 'none'])
    expect(() => recordAppend(peer, 1, 1, 0)).toThrow(AssertionError)
  })

  test.each([
    [9, true, 10],
    [3, true, 6],
    [9, false, 6],
  ])('at index %i (delivered: %s) is followed by a probe at %i', (index, isDelivered, next) => {
    const peer = probed()
    recordSnapshot(peer, index)
    recordSnapshotResult(peer, isDelivered)

    expect(peer).toMatchObject({ next, flow: { state: 'probe', awaitsResponse: true } })
  })
})

describe('an acknowledgement', () => {
  test.each([
    [4, RAFT_LATEST, false, 5, 6],
    [5, RAFT_3_4, false, 5, 6],
    [5, RAFT_LATEST, true, 5, 6],
    [6, RAFT_LATEST, true, 6, 7],
    [9, RAFT_LATEST, true, 9, 10],
  ])(
    'of index %i ends a probe unless it is stale (%#)',
    (index, version, isCurrent, match, next) => {
      const peer = probed()
      recordAppend(peer, 1, 1, 0)

      expect(recordAck(peer, index, version)).toBe(isCurrent)
      expect(peer).toMatchObject({ match, next })
      expect(sendAllowance(peer)).toBe(isCurrent ? 'entries' : 'none')
    },
  )

  test('does not move the next index back in a pipeline', () => {
    const peer = pipelined(2)
    recordAck(peer, 7, RAFT_LATEST)

    expect([peer.match, peer.next]).toEqual([7, 10])
  })
})

describe('a rejection', () => {
  test.each([
    [5, false, 10],
    [6, true, 6],
    [9, true, 6],
  ])('of index %i in a pipeline: current %s, next %i', (rejected, isCurrent, next) => {
    const peer = pipelined(2)

    expect([recordRejection(peer, rejected, 2, RAFT_LATEST), peer.next]).toEqual([isCurrent, next])
  })

  test.each([
    ['is stale if it is for another append', 8, 7, false, 10],
    ['moves back to the hint', 9, 7, true, 8],
    ['moves back by at least one entry', 9, 12, true, 9],
    ['never moves back to an acknowledged entry', 9, 2, true, 6],
  ])('of a probe %s', (_, rejected, hint, isCurrent, next) => {
    const peer = probed({ next: 10 })
    recordAppend(peer, 1, 1, 9)

    expect(recordRejection(peer, rejected, hint, RAFT_LATEST)).toBe(isCurrent)
    expect(peer).toMatchObject({
      next,
      flow: { awaitsResponse: !isCurrent },
      sentCommit: isCurrent ? next - 1 : 9,
    })
  })
})

test.each([
  [5, 4, true],
  [4, 4, false],
  [9, 5, false],
])('commit index %i is worth sending after %i: %s', (commit, sentCommit, expected) => {
  expect(lacksCommit(probed({ sentCommit }), commit)).toBe(expected)
})

test('a clone has its own window', () => {
  const peer = pipelined(3)
  const copy = cloneProgress(peer)
  recordAck(peer, 11, RAFT_LATEST)

  expect(copy).toEqual(pipelined(3))
})
