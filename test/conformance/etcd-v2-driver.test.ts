import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isOfOrder } from './etcd-v2/campaigns.ts'
import { equivalentOf } from './etcd-v2/commands.ts'
import { compareAnswers } from './etcd-v2/compare-responses.ts'
import { countReads } from './etcd-v2/counted-reads.ts'
import { endpointRules, fits } from './etcd-v2/endpoint-rules.ts'
import { NO_GUESS, nextGuesses } from './etcd-v2/guess.ts'
import type { Played } from './etcd-v2/played.ts'
import { shuffleDraws } from './etcd-v2/recorded-draws.ts'
import type { Recording } from './etcd-v2/recording.ts'
import { normalLine } from './etcd-v2/rules.ts'
import { Gatherer } from './etcd-v2/simulated.ts'

const NOTHING: Recording = {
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

describe('the endpoint', () => {
  test('a rule stands until the registry answers, refuses or is silent again', () => {
    const environment: Recording['environment'] = [
      { t_ms: 1, kind: 'discovery', state: 'hanging', match: { method: 'PUT' } },
      { t_ms: 5, kind: 'discovery', state: 'up' },
      { t_ms: 7, kind: 'discovery', state: 'resets' },
    ]

    expect(endpointRules({ ...NOTHING, environment })).toEqual([
      { fromUs: 1000, untilUs: 5000, match: { method: 'PUT' }, effect: { kind: 'hangs' } },
      { fromUs: 7000, untilUs: Infinity, match: {}, effect: { kind: 'resets' } },
    ])
  })

  test('all conditions of a rule must hold', () => {
    const request = { method: 'GET', path: '/a?wait=true', headers: [], body: '' } as const
    const match = { from: 'm1', method: 'GET', pathContains: ['/a', 'wait'], pathLacks: ['/b'] }

    expect(fits(match, 'm1', request)).toBe(true)
    expect(fits(match, 'm2', request)).toBe(false)
    expect(fits(match, 'm1', { ...request, method: 'PUT' })).toBe(false)
    expect(fits(match, 'm1', { ...request, path: '/a' })).toBe(false)
    expect(fits(match, 'm1', { ...request, path: '/a/b?wait=true' })).toBe(false)
  })
})

describe('chance', () => {
  test('any order of endpoints has draws that lead to it', () => {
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
        for (const [position, place] of draws.entries()) {
          const at = position + 1
          const [mine = '', theirs = ''] = [order[at], order[place]]
          order[at] = theirs
          order[place] = mine
        }
        expect(order).toEqual(to)
      }),
    )
  })
})

describe('a poll of which no count is recorded', () => {
  const asks = (index: number) =>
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
    ...NOTHING,
    observations: [poll],
    logs: {
      m1: [
        { t_ms: 900, msg: asks(3) },
        { t_ms: 5000, msg: asks(27) },
      ],
    },
  }
  const played = (index: number): Played => {
    const run = new Gatherer()
    run.lines.set('m1', [{ atMs: 5010, text: asks(index) }])
    return { run, endMs: 6000, drawn: new Map() }
  }

  test('made as many reads as the next log that is told of is longer', () => {
    expect(countReads(recording, NO_GUESS, played(25))?.reads).toEqual(new Map([[18, 4]]))
    expect(countReads(recording, NO_GUESS, played(27))).toBeUndefined()
  })
})

describe('the command line of the third version', () => {
  test('changes of the membership have an equivalent, reads have none', () => {
    const argv = ['etcdctl', 'member', 'add', 'm', '--peer-urls=http://10.20.10.44:2380']

    expect(equivalentOf('Cluster/MemberAdd', argv)).toEqual({
      method: 'POST',
      path: '/driver/members',
      body: '{"peerURLs":["http://10.20.10.44:2380"],"isLearner":false}',
    })
    expect(equivalentOf('Cluster/MemberRemove', ['etcdctl', 'member', 'remove', 'ab'])).toEqual({
      method: 'DELETE',
      path: '/driver/members/ab',
      body: '{"peerURLs":[],"isLearner":false}',
    })
    expect(equivalentOf('Cluster/MemberList', ['etcdctl', 'member', 'list'])).toBeUndefined()
  })
})

describe('answers', () => {
  const rules = { raftIndexTolerance: 1, isSorted: false }
  const answer = { status: 200, headers: [], body: '', requestedMs: 0 }

  test('what was measured, and the order of unsorted lists, is no difference', () => {
    const real = '{"node":{"nodes":[{"key":"/b","ttl":5},{"key":"/a"}]},"uptime":"1s"}\n'
    const sim = '{"node":{"nodes":[{"key":"/a"},{"key":"/b","ttl":4}]},"uptime":"2s"}\n'

    expect(compareAnswers({ ...answer, body: real }, { ...answer, body: sim }, rules)).toBe(
      undefined,
    )
  })

  test.each([
    ['a value', '{"value":"1"}', '{"value":"2"}'],
    ['a line feed', '{"value":"1"}\n', '{"value":"1"}'],
    ['a member', '{"value":"1"}', '{"value":"1","ttl":1}'],
    ['a lifetime', '{"ttl":5}', '{"ttl":3}'],
    ['a list that has an order', '{"members":[1,2]}', '{"members":[2,1]}'],
  ])('%s is a difference', (_, real, sim) => {
    expect(compareAnswers({ ...answer, body: real }, { ...answer, body: sim }, rules)).toBe(
      `body ${sim.trim()}, recorded ${real.trim()}`,
    )
  })

  test('the index of Raft may differ by what polls put into the log', () => {
    const withIndex = (index: string) => ({
      ...answer,
      headers: [['X-Raft-Index', index]] as const,
    })

    expect(compareAnswers(withIndex('9'), withIndex('10'), rules)).toBe(undefined)
    expect(compareAnswers(withIndex('9'), withIndex('11'), rules)).toBe(
      'header X-Raft-Index: 11, recorded 9',
    )
  })
})

describe('what chance may have decided besides', () => {
  const line = (atMs: number, text: string) => ({ atMs, text: `I raft: ${text}` })
  const TURN = line(10, 'a became follower at term 3')
  const NEWS = line(10, 'raft.node: a elected leader b at term 3')
  const VOTE = line(
    10,
    'a [logterm: 2, index: 5, vote: 0] cast MsgVote for b [logterm: 2, index: 5]',
  )

  test('a message that crossed a turn is no difference when both sides stand alike soon', () => {
    expect(isOfOrder(VOTE, [TURN, NEWS, VOTE], [TURN, NEWS])).toBe(true)
  })

  test('it is one when another leads, or when the member had not turned', () => {
    const other = line(10, 'raft.node: a elected leader c at term 3')
    const early = { ...VOTE, atMs: -100 }

    expect(isOfOrder(VOTE, [TURN, NEWS, VOTE], [TURN, other])).toBe(false)
    expect(isOfOrder(early, [early, TURN, NEWS], [TURN, NEWS])).toBe(false)
  })

  test('only a partition or its end shortly before may have come earlier', () => {
    const machines = { m1: { ip: '10.0.0.1', name: 'a' } }
    const cut = { t_ms: 1000, kind: 'partition', sides: [['m1'], ['m2']] } as const
    const recording = { ...NOTHING, topology: { machines, discovery: {} }, environment: [cut] }
    const leads = (atMs: number) =>
      nextGuesses(recording, NO_GUESS, { atMs, machine: 'm1' }).map(({ leadMs }) => [...leadMs])

    expect(leads(2000)).toContainEqual([['1000 m1', 30]])
    expect(leads(900)).toEqual([])
    expect(leads(9000)).toEqual([])
  })
})

test('a line is compared without durations and without the order of its members', () => {
  expect(normalLine('x (took 101.5ms)')).toBe('x (took <duration>)')
  expect(normalLine('a [merged 3 repeated lines in 1.01s]')).toBe('a')
  expect(normalLine('Members:[&{ID:b A:{P:[1 3]}} &{ID:a A:{P:[2]}}] RemovedMemberIDs:[]')).toBe(
    normalLine('Members:[&{ID:a A:{P:[2]}} &{ID:b A:{P:[1 3]}}] RemovedMemberIDs:[]'),
  )
})
