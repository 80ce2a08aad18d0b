import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isExplainedByMessageOrder } from './etcd-v2/campaigns.ts'
import { rpcToHttpRequest } from './etcd-v2/commands.ts'
import { compareResponses } from './etcd-v2/compare-responses.ts'
import { endpointRules, matchesRequest } from './etcd-v2/endpoint-rules.ts'
import { NO_GUESS, nextGuesses } from './etcd-v2/guess.ts'
import { OutputCollector } from './etcd-v2/output-collector.ts'
import { inferPollReads } from './etcd-v2/poll-reads.ts'
import { followsProbeRace } from './etcd-v2/probe-race.ts'
import { shuffleDraws } from './etcd-v2/recorded-draws.ts'
import type { Recording } from './etcd-v2/recording.ts'
import type { ReplayResult } from './etcd-v2/replay.ts'
import { normalizeLine } from './etcd-v2/rules.ts'

const EMPTY_RECORDING: Recording = {
  scenario: 'nothing',
  topology: { machines: {}, discovery: {} },
  timeline: [],
  logs: {},
  exitCodes: {},
  finalState: {},
  environment: [],
  operations: [],
  observations: [],
  expectedRandom: {
    clock: { t0UnixMs: { min: 0, max: 0 } },
    boots: [],
    registryArrivals: [],
    memberAdds: [],
    elections: [],
    proxyEndpoints: [],
  },
}

describe('discovery endpoint rules', () => {
  test('a rule stays active until the next up, refusing or silent entry', () => {
    const environment: Recording['environment'] = [
      { t_ms: 1, kind: 'discovery', state: 'hanging', match: { method: 'PUT' } },
      { t_ms: 5, kind: 'discovery', state: 'up' },
      { t_ms: 7, kind: 'discovery', state: 'resets' },
    ]

    expect(endpointRules({ ...EMPTY_RECORDING, environment })).toEqual([
      { fromUs: 1000, untilUs: 5000, match: { method: 'PUT' }, effect: { kind: 'hangs' } },
      { fromUs: 7000, untilUs: Infinity, match: {}, effect: { kind: 'resets' } },
    ])
  })

  test('a rule matches only if all of its conditions hold', () => {
    const request = { method: 'GET', path: '/a?wait=true', headers: [], body: '' } as const
    const match = { from: 'm1', method: 'GET', pathContains: ['/a', 'wait'], pathLacks: ['/b'] }

    expect(matchesRequest(match, 'm1', request)).toBe(true)
    expect(matchesRequest(match, 'm2', request)).toBe(false)
    expect(matchesRequest(match, 'm1', { ...request, method: 'PUT' })).toBe(false)
    expect(matchesRequest(match, 'm1', { ...request, path: '/a' })).toBe(false)
    expect(matchesRequest(match, 'm1', { ...request, path: '/a/b?wait=true' })).toBe(false)
  })
})

describe('shuffleDraws', () => {
  test('finds draws for any permutation of the endpoints', () => {
    const orders = fc.uniqueArray(fc.string({ minLength: 1 }), { maxLength: 6 }).chain((items) =>
      fc.record({
        from: fc.constant(items),
        to: fc.shuffledSubarray(items, { minLength: items.length }),
      }),
    )
    fc.assert(
      fc.property(orders, ({ from, to }) => {
        const draws = shuffleDraws(from, to)

        const order = [...from]
        for (const [position, index] of draws.entries()) {
          const at = position + 1
          const [mine = '', theirs = ''] = [order[at], order[index]]
          order[at] = theirs
          order[index] = mine
        }
        expect(order).toEqual(to)
      }),
    )
  })
})

describe('a health poll without a recorded count', () => {
  const voteRequestLine = (index: number) =>
    `x [logterm: 2, index: ${index}] sent MsgVote request to y at term 3`
  const poll: Recording['observations'][number] = {
    t_ms: 18,
    kind: 'poll',
    until_ms: 2420,
    method: 'GET',
    path: '/health',
    machines: ['m1', 'm2'],
    timeout_ms: 700,
    replay: true,
  }
  const recording: Recording = {
    ...EMPTY_RECORDING,
    observations: [poll],
    logs: {
      m1: [
        { t_ms: 900, msg: voteRequestLine(3) },
        { t_ms: 5000, msg: voteRequestLine(27) },
      ],
    },
  }
  const replayWithIndex = (index: number): ReplayResult => {
    const run = new OutputCollector()
    run.lines.set('m1', [{ atMs: 5010, text: voteRequestLine(index) }])
    return { run, endMs: 6000, drawn: new Map() }
  }

  test('has its number of reads inferred from the log index in the next vote request', () => {
    expect(inferPollReads(recording, NO_GUESS, replayWithIndex(25))?.reads).toEqual(
      new Map([[18, 4]]),
    )
    expect(inferPollReads(recording, NO_GUESS, replayWithIndex(27))).toBeUndefined()
  })
})

describe('v3 etcdctl commands', () => {
  test('maps membership changes to HTTP requests and skips reads', () => {
    const argv = ['etcdctl', 'member', 'add', 'm', '--peer-urls=http://10.20.10.44:2380']

    expect(rpcToHttpRequest('Cluster/MemberAdd', argv)).toEqual({
      method: 'POST',
      path: '/driver/members',
      body: '{"peerURLs":["http://10.20.10.44:2380"],"isLearner":false}',
    })
    expect(rpcToHttpRequest('Cluster/MemberRemove', ['etcdctl', 'member', 'remove', 'ab'])).toEqual(
      {
        method: 'DELETE',
        path: '/driver/members/ab',
        body: '{"peerURLs":[],"isLearner":false}',
      },
    )
    expect(rpcToHttpRequest('Cluster/MemberList', ['etcdctl', 'member', 'list'])).toBeUndefined()
  })
})

describe('response comparison', () => {
  const rules = { raftIndexTolerance: 1, isSorted: false }
  const response = { status: 200, headers: [], body: '', requestedMs: 0 }

  test('ignores measured values and the order of unsorted listings', () => {
    const real = '{"node":{"nodes":[{"key":"/b","ttl":5},{"key":"/a"}]},"uptime":"1s"}\n'
    const sim = '{"node":{"nodes":[{"key":"/a"},{"key":"/b","ttl":4}]},"uptime":"2s"}\n'

    expect(compareResponses({ ...response, body: real }, { ...response, body: sim }, rules)).toBe(
      undefined,
    )
  })

  test.each([
    ['a value', '{"value":"1"}', '{"value":"2"}'],
    ['a trailing newline', '{"value":"1"}\n', '{"value":"1"}'],
    ['the set of fields', '{"value":"1"}', '{"value":"1","ttl":1}'],
    ['a TTL', '{"ttl":5}', '{"ttl":3}'],
    ['the order of a list', '{"members":[1,2]}', '{"members":[2,1]}'],
  ])('reports a difference in %s', (_, real, sim) => {
    expect(compareResponses({ ...response, body: real }, { ...response, body: sim }, rules)).toBe(
      `body ${sim.trim()}, recorded ${real.trim()}`,
    )
  })

  test('allows the Raft index to differ within the tolerance', () => {
    const withIndex = (index: string) => ({
      ...response,
      headers: [['X-Raft-Index', index]] as const,
    })

    expect(compareResponses(withIndex('9'), withIndex('10'), rules)).toBe(undefined)
    expect(compareResponses(withIndex('9'), withIndex('11'), rules)).toBe(
      'header X-Raft-Index: 11, recorded 9',
    )
  })
})

describe('unrecorded timing', () => {
  const line = (atMs: number, text: string) => ({ atMs, text: `I raft: ${text}` })
  const ROLE_CHANGE = line(10, 'a became follower at term 3')
  const LEADER_ELECTED = line(10, 'raft.node: a elected leader b at term 3')
  const VOTE = line(
    10,
    'a [logterm: 2, index: 5, vote: 0] cast MsgVote for b [logterm: 2, index: 5]',
  )

  test('accepts an extra vote line near a role change if both runs reach the same state', () => {
    expect(
      isExplainedByMessageOrder(
        VOTE,
        [ROLE_CHANGE, LEADER_ELECTED, VOTE],
        [ROLE_CHANGE, LEADER_ELECTED],
      ),
    ).toBe(true)
  })

  test('rejects an extra vote line if the leaders differ or no role change is near', () => {
    const other = line(10, 'raft.node: a elected leader c at term 3')
    const early = { ...VOTE, atMs: -100 }

    expect(
      isExplainedByMessageOrder(VOTE, [ROLE_CHANGE, LEADER_ELECTED, VOTE], [ROLE_CHANGE, other]),
    ).toBe(false)
    expect(
      isExplainedByMessageOrder(
        early,
        [early, ROLE_CHANGE, LEADER_ELECTED],
        [ROLE_CHANGE, LEADER_ELECTED],
      ),
    ).toBe(false)
  })

  test('guesses an earlier partition only if it shortly precedes the divergence', () => {
    const machines = { m1: { ip: '10.0.0.1', name: 'a' } }
    const partition = { t_ms: 1000, kind: 'partition', sides: [['m1'], ['m2']] } as const
    const recording = {
      ...EMPTY_RECORDING,
      topology: { machines, discovery: {} },
      environment: [partition],
    }
    const leads = (atMs: number) =>
      nextGuesses(recording, NO_GUESS, { atMs, machine: 'm1' }).map(({ leadMs }) => [...leadMs])

    expect(leads(2000)).toContainEqual([['1000 m1', 30]])
    expect(leads(900)).toEqual([])
    expect(leads(9000)).toEqual([])
  })
})

test('normalizes durations, merge suffixes and member order in log lines', () => {
  expect(normalizeLine('x (took 101.5ms)')).toBe('x (took <duration>)')
  expect(normalizeLine('a [merged 3 repeated lines in 1.01s]')).toBe('a')
  expect(normalizeLine('Members:[&{ID:b A:{P:[1 3]}} &{ID:a A:{P:[2]}}] RemovedMemberIDs:[]')).toBe(
    normalizeLine('Members:[&{ID:a A:{P:[2]}} &{ID:b A:{P:[1 3]}}] RemovedMemberIDs:[]'),
  )
})

test.each([
  [8100, true],
  [6000, false],
])('a health check after a peer restarted at %i ms may follow a race: %s', (t_ms, isRace) => {
  const logs = {
    m1: [{ t_ms: 0, msg: 'starting peer b2...' }],
    m2: [
      { t_ms, msg: 'restarting member b2 in cluster c at commit index 9' },
      { t_ms, msg: 'listening for peers on 10.0.0.2:2380' },
    ],
  }
  const line = { atMs: 10_000, text: 'W rafthttp: health check for peer b2 could not connect: EOF' }

  expect(followsProbeRace({ logs, exitCodes: {} }, 'm1', line)).toBe(isRace)
})
