import { describe, expect, test } from 'vitest'
import type { Message } from '../../src/etcd/raft/message.ts'
import { findEarlyBlocks } from './etcd-v2/early-blocks.ts'
import { createArrivalLookup } from './etcd-v2/endpoint-arrivals.ts'
import { MessageArrivals } from './etcd-v2/message-arrivals.ts'
import type { Recording } from './etcd-v2/recording.ts'
import { inferTickerStart, ticksUntilCampaign } from './etcd-v2/ticker.ts'

const BOOTS = [
  { machine: 'm1', boot: 1, start_ms: 0, memberId: 'aa' },
  { machine: 'm2', boot: 1, start_ms: 0, memberId: 'bb' },
]

function createRecording(logs: Recording['logs']): Recording {
  return {
    scenario: 'nothing',
    topology: { machines: {}, discovery: {} },
    timeline: [],
    logs,
    exitCodes: {},
    finalState: {},
    environment: [],
    operations: [],
    observations: [],
    expectedRandom: {
      clock: { t0UnixMs: { min: 0, max: 0 } },
      boots: BOOTS,
      registryArrivals: [],
      memberAdds: [],
      elections: [{ t_ms: 100, term: 2, winner: 'm1', memberId: 'aa', by: 'timeout' }],
      proxyEndpoints: [],
    },
  }
}

const raft = (atMs: number, msg: string) => ({ t_ms: atMs, level: 'I', pkg: 'raft', msg })

describe('Raft ticker inference', () => {
  test("starts the ticker near Raft's first log line, a whole number of ticks before a campaign", () => {
    const draw = { t_ms: 900, role: 'follower', term: 2, campaign_ms: 2995 }
    const boot = { machine: 'm1', boot: 1, start_ms: 0, timeouts: [draw] }

    expect(inferTickerStart(boot, 500)).toBe(495)
    expect(inferTickerStart(boot, 490)).toBe(495)
  })

  test('chooses the election timeout that leads to a campaign at the recorded time', () => {
    const timeout = { min: 1000, max: 1200 }
    const draw = { t_ms: 0, role: 'candidate', term: 2, campaign_ms: 2003, timeout_ms: timeout }

    expect(ticksUntilCampaign(draw, 0, 950)).toBe(11)
    expect(ticksUntilCampaign(draw, 0, 1000)).toBe(10)
    expect(ticksUntilCampaign(draw, 0, 200)).toBeUndefined()
  })
})

test("infers from a stream's read timeout when a partition took effect", () => {
  const lost = 'lost the TCP streaming connection with peer aa (stream Message reader)'
  const recording = createRecording({
    m2: [{ t_ms: 8800, level: 'W', pkg: 'rafthttp', msg: lost }],
  })

  expect(findEarlyBlocks(recording, 4000)).toEqual([{ from: 'm1', to: 'm2', atMs: 3850 }])
  expect(findEarlyBlocks(recording, 3000)).toEqual([])
})

test('holds a vote request until its receiver logged it, and drops one that was never logged', () => {
  const vote = (term: number) => ({ kind: 'vote', term }) as Message
  const arrivals = new MessageArrivals(
    createRecording({
      m1: [raft(100, 'aa became candidate at term 3'), raft(900, 'aa became candidate at term 4')],
      m2: [raft(150, 'bb [term: 2] received a MsgVote message with higher term from aa [term: 3]')],
    }),
  )

  expect(arrivals.earlyMs('m2', 'aa', vote(3), 100)).toBe(48)
  expect(arrivals.earlyMs('m2', 'aa', vote(3), 160)).toBe(0)
  expect(arrivals.earlyMs('m2', 'aa', vote(4), 900)).toBe(Number.POSITIVE_INFINITY)
  expect(arrivals.earlyMs('m2', 'aa', vote(5), 900)).toBe(0)
})

describe('message arrival times', () => {
  const message = (kind: string, term: number, isRejected = false) =>
    ({ kind, term, isRejected }) as Message

  test('matches a vote request by the term that the voter logged, not by the latest campaign', () => {
    const rejected = 'bb [logterm: 1, index: 3, vote: 0] rejected MsgVote from aa [logterm: 1]'
    const arrivals = new MessageArrivals(
      createRecording({
        m1: [
          raft(100, 'aa became candidate at term 3'),
          raft(300, 'aa became candidate at term 4'),
        ],
        m2: [raft(500, `${rejected} at term 3`)],
      }),
    )

    expect(arrivals.earlyMs('m2', 'aa', message('vote', 3), 400)).toBe(98)
  })

  test("delivers a vote request after the new leader's heartbeat if the recording has that order", () => {
    const overtaken = 'bb [logterm: 2, index: 4, vote: 0] rejected MsgVote from aa [logterm: 1]'
    const arrivals = new MessageArrivals(
      createRecording({
        m1: [raft(100, 'aa became candidate at term 2')],
        m2: [
          raft(105, 'raft.node: bb elected leader aa at term 2'),
          raft(105, `${overtaken} at term 2`),
        ],
      }),
    )

    const heartbeatEarlyMs = arrivals.earlyMs('m2', 'aa', message('heartbeat', 2), 100)
    expect(arrivals.earlyMs('m2', 'aa', message('vote', 2), 100)).toBeGreaterThan(
      heartbeatEarlyMs + 10,
    )
  })

  test('holds a response until its term is stale if it was ignored, but never a granted pre-vote', () => {
    const ignored = 'aa [term: 5] ignored a MsgAppResp message with lower term from bb [term: 4]'
    const arrivals = new MessageArrivals(
      createRecording({
        m1: [
          raft(40, 'aa became leader at term 4'),
          raft(100, 'aa became follower at term 5'),
          raft(101, ignored),
        ],
      }),
    )

    expect(arrivals.earlyMs('m1', 'bb', message('app-resp', 4), 95)).toBeCloseTo(6, 1)
    expect(arrivals.earlyMs('m1', 'bb', message('app-resp', 4), 50)).toBe(0)
    expect(arrivals.earlyMs('m1', 'bb', message('pre-vote-resp', 5), 50)).toBe(0)
    expect(arrivals.earlyMs('m1', 'bb', message('pre-vote-resp', 5, true), 50)).toBe(50)
  })
})

test('orders concurrent registry requests by the X-Etcd-Index of their responses', () => {
  const exchange = (from: string, method: string, atMs: number, index: number) => ({
    t_ms: atMs,
    from,
    to: 'disc',
    method,
    path: '/',
    headers: {},
    body: null,
    status: 200,
    dur_ms: 9,
    headers_ms: 8,
    responseHeaders: { 'X-Etcd-Index': String(index) },
  })
  const timeline = [exchange('m1', 'PUT', 100, 5), exchange('m2', 'GET', 104, 4)]
  const arrivalOf = createArrivalLookup({ ...createRecording({}), timeline })
  const arrivalUs = (from: string, method: 'GET' | 'PUT') =>
    arrivalOf(from, { method, path: '/', headers: [], body: '' }, 1)?.atUs

  expect(arrivalUs('m2', 'GET')).toBe(104_000)
  expect(arrivalUs('m1', 'PUT')).toBe(104_300)
  expect(arrivalUs('m3', 'GET')).toBeUndefined()
})
