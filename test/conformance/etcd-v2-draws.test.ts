import { describe, expect, test } from 'vitest'
import type { Message } from '../../src/etcd/raft/message.ts'
import { arrivalsOf } from './etcd-v2/endpoint-arrivals.ts'
import { MessageArrivals } from './etcd-v2/message-arrivals.ts'
import type { Recording } from './etcd-v2/recording.ts'
import { severedBefore } from './etcd-v2/severed.ts'
import { tickerStart, ticksUntilStanding } from './etcd-v2/ticker.ts'

const BOOTS = [
  { machine: 'm1', boot: 1, start_ms: 0, memberId: 'aa' },
  { machine: 'm2', boot: 1, start_ms: 0, memberId: 'bb' },
]

function recordingOf(logs: Recording['logs']): Recording {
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

describe('a ticker', () => {
  test('begins where elections are a whole number of ticks later, near the first line of Raft', () => {
    const draw = { t_ms: 900, role: 'follower', term: 2, campaign_ms: 2995 }
    const boot = { machine: 'm1', boot: 1, start_ms: 0, timeouts: [draw] }

    expect(tickerStart(boot, 500)).toBe(495)
    expect(tickerStart(boot, 490)).toBe(495)
  })

  test('a timeout is as long as it takes to stand when the recording says so', () => {
    const timeout = { min: 1000, max: 1200 }
    const draw = { t_ms: 0, role: 'candidate', term: 2, campaign_ms: 2003, timeout_ms: timeout }

    expect(ticksUntilStanding(draw, 0, 950)).toBe(11)
    expect(ticksUntilStanding(draw, 0, 1000)).toBe(10)
    expect(ticksUntilStanding(draw, 0, 200)).toBeUndefined()
  })
})

test('a silent stream tells when a partition reached it', () => {
  const lost = 'lost the TCP streaming connection with peer aa (stream Message reader)'
  const recording = recordingOf({ m2: [{ t_ms: 8800, level: 'W', pkg: 'rafthttp', msg: lost }] })

  expect(severedBefore(recording, 4000)).toEqual([{ from: 'm1', to: 'm2', atMs: 3850 }])
  expect(severedBefore(recording, 3000)).toEqual([])
})

test('a vote is asked for when the member told of it, and never when it did not', () => {
  const vote = (term: number) => ({ kind: 'vote', term }) as Message
  const arrivals = new MessageArrivals(
    recordingOf({
      m1: [raft(100, 'aa became candidate at term 3'), raft(900, 'aa became candidate at term 4')],
      m2: [raft(150, 'bb [term: 2] received a MsgVote message with higher term from aa [term: 3]')],
    }),
  )

  expect(arrivals.earlyMs('m2', 'aa', vote(3), 100)).toBe(48)
  expect(arrivals.earlyMs('m2', 'aa', vote(3), 160)).toBe(0)
  expect(arrivals.earlyMs('m2', 'aa', vote(4), 900)).toBe(Number.POSITIVE_INFINITY)
  expect(arrivals.earlyMs('m2', 'aa', vote(5), 900)).toBe(0)
})

describe('what a message finds', () => {
  const message = (kind: string, term: number, isRejected = false) =>
    ({ kind, term, isRejected }) as Message

  test('is the term that the member told of, whichever candidacy came last', () => {
    const refused = 'bb [logterm: 1, index: 3, vote: 0] rejected MsgVote from aa [logterm: 1]'
    const arrivals = new MessageArrivals(
      recordingOf({
        m1: [
          raft(100, 'aa became candidate at term 3'),
          raft(300, 'aa became candidate at term 4'),
        ],
        m2: [raft(500, `${refused} at term 3`)],
      }),
    )

    expect(arrivals.earlyMs('m2', 'aa', message('vote', 3), 400)).toBe(98)
  })

  test('is a vote after its winner where that one overtook it', () => {
    const overtaken = 'bb [logterm: 2, index: 4, vote: 0] rejected MsgVote from aa [logterm: 1]'
    const arrivals = new MessageArrivals(
      recordingOf({
        m1: [raft(100, 'aa became candidate at term 2')],
        m2: [
          raft(105, 'raft.node: bb elected leader aa at term 2'),
          raft(105, `${overtaken} at term 2`),
        ],
      }),
    )

    const leading = arrivals.earlyMs('m2', 'aa', message('heartbeat', 2), 100)
    expect(arrivals.earlyMs('m2', 'aa', message('vote', 2), 100)).toBeGreaterThan(leading + 10)
  })

  test('is a term that is over where the recording says so, and no term for a vote beforehand', () => {
    const ignored = 'aa [term: 5] ignored a MsgAppResp message with lower term from bb [term: 4]'
    const arrivals = new MessageArrivals(
      recordingOf({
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

test('the registry takes requests that are under way together in the order that answers tell', () => {
  const exchange = (from: string, method: string, atMs: number, index: number) => ({
    ...{ t_ms: atMs, from, to: 'disc', method, path: '/', headers: {}, body: null, status: 200 },
    ...{ dur_ms: 9, headers_ms: 8, responseHeaders: { 'X-Etcd-Index': String(index) } },
  })
  const timeline = [exchange('m1', 'PUT', 100, 5), exchange('m2', 'GET', 104, 4)]
  const arrivalOf = arrivalsOf({ ...recordingOf({}), timeline })
  const taken = (from: string, method: 'GET' | 'PUT') =>
    arrivalOf(from, { method, path: '/', headers: [], body: '' }, 1)?.atUs

  expect(taken('m2', 'GET')).toBe(104_000)
  expect(taken('m1', 'PUT')).toBe(104_300)
  expect(taken('m3', 'GET')).toBeUndefined()
})
