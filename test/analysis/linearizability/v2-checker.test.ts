import { describe, expect, test } from 'vitest'
import { checkV2Linearizability } from '../../../src/analysis/linearizability/v2-checker.ts'
import type {
  ClientHistory,
  ClientOperation,
  KnownChange,
} from '../../../src/analysis/linearizability/v2-history.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { MACHINES, SmallCluster } from '../../property/etcd-34-cluster.ts'
import { longTest } from '../../support/long-suite.ts'

type Line = readonly [
  calledAt: number,
  endedAt: number,
  request: string,
  answer: readonly [index: number, body: string] | null,
]

/**
 * Builds a history from requests such as "PUT /a value=1". A null response is an unknown outcome.
 */
function historyOf(
  lines: readonly Line[],
  changes: readonly (readonly [number, KnownChange])[] = [],
): ClientHistory {
  const operations = lines.map(
    ([calledAt, endedAt, request, response], position): ClientOperation => {
      const [method = '', path = '', body = ''] = request.split(' ')
      const url = `http://10.0.0.1:2379/v2/keys${path}`
      const call = { id: `r${position + 1}`, method, url, body, calledAt }
      if (response === null) return { ...call, endedAt: Infinity, outcome: { kind: 'unknown' } }
      const [index, text] = response
      const status = text.startsWith('{"errorCode') ? 404 : 200
      return { ...call, endedAt, outcome: { kind: 'responded', status, index, body: text } }
    },
  )
  return { operations, changes: new Map(changes) }
}

const node = (value: string, modifiedIndex: number) =>
  `{"key":"/a","value":"${value}","modifiedIndex":${modifiedIndex},"createdIndex":${modifiedIndex}}`
const set = (value: string, index: number, before?: readonly [string, number]) => {
  const prevNode = before === undefined ? '' : `,"prevNode":${node(...before)}`
  return [index, `{"action":"set","node":${node(value, index)}${prevNode}}`] as const
}
const got = (value: string, modifiedIndex: number, index = modifiedIndex) =>
  [index, `{"action":"get","node":${node(value, modifiedIndex)}}`] as const
const missing = (index: number) =>
  [index, `{"errorCode":100,"message":"Key not found","cause":"/a","index":${index}}`] as const

const SET_WITH_TTL = [
  1,
  set('x', 1)[1].replace('"value"', '"expiration":"2024-01-01T00:00:01Z","ttl":1,"value"'),
] as const

const READ = 'GET /a?quorum=true'
const SET_A: KnownChange = { action: 'set', key: '/a' }

/** Numbers the changes from index 1. */
const inOrder = (changes: readonly KnownChange[]) =>
  changes.map((change, position) => [position + 1, change] as const)

test.each<[string, readonly Line[], (readonly KnownChange[])?]>([
  ['there are no requests', []],
  [
    'two write at once and a third reads the later one',
    [
      [0, 10, 'PUT /a value=x', set('x', 2, ['y', 1])],
      [0, 10, 'PUT /a value=y', set('y', 1)],
      [5, 12, READ, got('x', 2)],
    ],
  ],
  [
    'a write without a response took effect',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, got('x', 1)],
    ],
    [SET_A],
  ],
  [
    'a write without a response never took effect',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, missing(0)],
    ],
  ],
  [
    'a write without a response takes effect after a read',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, missing(0)],
      [40, 50, READ, got('x', 1)],
    ],
    [SET_A],
  ],
  [
    'a key expired',
    [
      [0, 10, 'PUT /a value=x&ttl=1', SET_WITH_TTL],
      [5000, 5010, READ, missing(2)],
    ],
    [SET_A, { action: 'expire', key: '/a' }],
  ],
  [
    'the earlier of two identical writes must be the one that expired',
    [
      [0, 0, 'PUT /a value=x&ttl=1', null],
      [ms(500), 0, 'PUT /a value=x&ttl=1', null],
      [ms(1200), ms(1201), READ, missing(3)],
    ],
    [SET_A, SET_A, { action: 'expire', key: '/a', at: ms(1100) }],
  ],
  [
    'the earlier of two identical writes must be the one whose TTL a read returns',
    [
      [0, 0, 'PUT /a value=x&ttl=1', null],
      [ms(500), 0, 'PUT /a value=x&ttl=1', null],
      [ms(1200), ms(1201), READ, [2, got('x', 2)[1].replace('"value"', '"expiration":"","value"')]],
    ],
    [SET_A, SET_A],
  ],
  [
    'the earlier of two identical POST requests must be the one whose key expired',
    [
      [0, 0, 'POST /q value=x&ttl=1', null],
      [ms(500), 0, 'POST /q value=x&ttl=1', null],
      [ms(1200), ms(1201), READ, missing(3)],
    ],
    [
      { action: 'create', key: '/q/00000000000000000001' },
      { action: 'create', key: '/q/00000000000000000002' },
      { action: 'expire', key: '/q/00000000000000000002', at: ms(1100) },
    ],
  ],
  [
    'an update with dir=true writes the empty value again',
    [
      [0, 0, 'PUT /a value=', null],
      [0, 0, 'PUT /a dir=true&prevExist=true', null],
      [20, 30, READ, [2, got('', 2)[1].replace('"createdIndex":2', '"createdIndex":1')]],
    ],
    [SET_A, { action: 'update', key: '/a' }],
  ],
  [
    'a non-quorum read is stale',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [20, 30, 'PUT /a value=y', set('y', 2, ['x', 1])],
      [40, 50, 'GET /a', got('x', 1)],
    ],
  ],
])('a history is linearizable where %s', (_, lines, changes = []) => {
  const expected = { kind: 'linearizable', operations: lines.filter((line) => line[3]).length }
  const history = historyOf(lines, inOrder(changes))
  const disturbances = lines.map(([calledAt]) => calledAt)

  expect(checkV2Linearizability({ ...history, disturbances })).toEqual(expected)
})

test.each<readonly [string, readonly Line[], string]>([
  [
    'a quorum read is stale',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [20, 30, 'PUT /a value=y', set('y', 2, ['x', 1])],
      [40, 50, READ, got('x', 1)],
    ],
    'GET http://10.0.0.1:2379/v2/keys/a?quorum=true (sent at 0.000s) took effect at index 1, before PUT',
  ],
  [
    'a write is lost',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [40, 50, READ, missing(1)],
    ],
    'returned error 100 at index 1, but the model returns',
  ],
  [
    'a non-quorum read returns a value that was never written',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [40, 50, 'GET /a', got('y', 1)],
    ],
    'at index 1, but the model returns',
  ],
  [
    'a non-quorum read returns a future value',
    [
      [0, 10, 'GET /a', got('x', 1)],
      [20, 30, 'PUT /a value=x', set('x', 1)],
    ],
    'before GET http://10.0.0.1:2379/v2/keys/a (sent at 0.000s), which had completed',
  ],
  [
    'two writes have the same index',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [0, 10, 'PUT /a value=y', set('y', 1)],
    ],
    'wrote index 1, which another request also wrote',
  ],
])('a history is not linearizable where %s', (_, lines, message) => {
  expect(checkV2Linearizability(historyOf(lines))).toMatchObject({
    kind: 'violated',
    message: expect.stringContaining(message),
  })
})

test('uses recorded store changes to decide which writes took effect', () => {
  const lines: readonly Line[] = [
    [0, 0, 'PUT /a value=x', null],
    [20, 30, READ, got('x', 1)],
  ]

  const seen = [[1, { action: 'set', key: '/a' }]] as const
  const other = [[1, { action: 'set', key: '/b' }]] as const

  expect(checkV2Linearizability(historyOf(lines, seen)).kind).toBe('linearizable')
  expect(checkV2Linearizability(historyOf(lines, other))).toMatchObject({
    message: 'No request accounts for the change at index 1 (set /b).',
  })
})

describe('a TTL', () => {
  const write: Line = [0, 10, 'PUT /a value=x&ttl=1', SET_WITH_TTL]
  const created = [1, { action: 'set', key: '/a' }] as const

  test('must not end early', () => {
    const expired = [2, { action: 'expire', key: '/a', at: ms(900) }] as const
    const history = historyOf([write, [ms(950), ms(951), READ, missing(2)]], [created, expired])

    expect(checkV2Linearizability(history).kind).toBe('linearizable')
    expect(checkV2Linearizability({ ...history, disturbances: [] })).toMatchObject({
      message: '/a expired at least 100000 us before its TTL had elapsed.',
    })
  })

  test('must be reported as the seconds that remain', () => {
    const read = [1, SET_WITH_TTL[1].replace('set', 'get')] as const
    const checkAt = (at: number) =>
      checkV2Linearizability({
        ...historyOf([write, [at, at + 10, READ, read]], [created]),
        disturbances: [],
      })

    expect(checkAt(ms(900)).kind).toBe('linearizable')
    expect(checkAt(ms(1100))).toMatchObject({ message: expect.stringMatching(/a TTL of 1 s, but/) })
  })

  test('must end on time, unless there was an election or a fault', () => {
    const stillThere = [
      1,
      SET_WITH_TTL[1].replace('set', 'get').replace('"ttl":1', '"ttl":-2'),
    ] as const
    const history = historyOf([write, [ms(3000), ms(3001), READ, stillThere]], [created])
    const check = (at: number) => checkV2Linearizability({ ...history, disturbances: [at] })

    expect(check(ms(2900)).kind).toBe('linearizable')
    expect(check(ms(100))).toMatchObject({ message: expect.stringMatching(/^\/a had not expired/) })
  })
})

test('a watch must receive what the writer was told', () => {
  const checkWatch = (value: string) =>
    checkV2Linearizability(
      historyOf([
        [0, 20, 'GET /a?wait=true', [0, set(value, 1)[1]]],
        [5, 10, 'PUT /a value=x', set('x', 1)],
      ]),
    )

  expect(checkWatch('x').kind).toBe('linearizable')
  expect(checkWatch('y')).toMatchObject({ kind: 'violated', data: { requests: ['r1', 'r2'] } })
})

test('places a quorum read of etcd 0.4, which reports the index of its key', () => {
  const other = [2, set('y', 2)[1].replace('/a', '/b')] as const
  const check = (second: Line) => {
    const lines: Line[] = [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      second,
      [40, 50, READ, got('x', 1)],
    ]
    return checkV2Linearizability({ ...historyOf(lines), isV04: true }).kind
  }

  expect(check([20, 30, 'PUT /b value=y', other])).toBe('linearizable')
  expect(check([20, 30, 'PUT /a value=y', set('y', 2, ['x', 1])])).toBe('violated')
})

describe('after 120 writes to six keys time out, and half of them take effect', () => {
  const keys = [...'abcdef'].map((name) => `/${name}`)
  const rounds = (count: number) => Array.from({ length: count }, () => keys).flat()
  // Only the first write to each key has a TTL, and it must be the last to take effect.
  const writes = rounds(20).map(
    (key, n): Line => [n, 0, `PUT ${key} value=v${n}${n < keys.length ? '&ttl=1' : ''}`, null],
  )
  const check = (lastExpiryAt: number, maxSteps: number) => {
    const changes = inOrder([
      ...rounds(10).map((key) => ({ action: 'set', key })),
      ...keys.map((key) => ({
        action: 'expire',
        key,
        at: key === '/f' ? lastExpiryAt : seconds(2),
      })),
    ])
    const read: Line = [seconds(3), seconds(3), READ, missing(changes.length)]
    const history = { ...historyOf([...writes, read], changes), disturbances: [] }
    return checkV2Linearizability(history, { maxSteps })
  }

  longTest('finds the order in few steps', () => {
    expect(check(seconds(2), 10_000).kind).toBe('linearizable')
  })

  longTest('finds in few steps that no order explains an early expiry', () => {
    expect(check(ms(900), 10_000)).toMatchObject({ kind: 'violated', data: { keys: ['/f'] } })
  })

  test('returns unknown when the search exceeds maxSteps', () => {
    expect(check(seconds(2), 100).kind).toBe('unknown')
  })
})

/**
 * Heals the only member that missed a write while partitioning the leader, then checks the history.
 */
function runLeaderChange(grantsVote = CORRECT_HOOKS.raft.grantsVote) {
  const bug = { name: 'sabotage', hooks: { raft: { grantsVote } } }
  const cluster = SmallCluster.bootstrap('4', MACHINES, { bugs: [bug] })
  const leader = cluster.world.members()[0]?.view.leader
  const [one = 'm1', two = 'm2'] = MACHINES.filter((machine) => machine !== leader)
  const oldLeader = MACHINES.find((machine) => machine === leader) ?? 'm3'
  const isolate = (machine: string): Action => {
    return { kind: 'partition', groups: [[machine], MACHINES.filter((other) => other !== machine)] }
  }
  cluster.apply(isolate(two))
  cluster.wait(ms(500))
  cluster.request(oldLeader, { method: 'PUT', path: '/v2/keys/a', body: 'value=x' })
  cluster.apply({ kind: 'heal' })
  cluster.apply(isolate(oldLeader))
  cluster.wait(seconds(5))
  cluster.request(one, { method: 'GET', path: '/v2/keys/a?quorum=true', body: '' })
  return checkV2Linearizability(cluster.history)
}

describe('a leader change', () => {
  test('keeps the history linearizable', () => {
    expect(runLeaderChange()).toEqual({ kind: 'linearizable', operations: 2 })
  })

  test('loses a write if votes are granted to a stale log', () => {
    expect(runLeaderChange(() => true)).toMatchObject({
      kind: 'violated',
      message: expect.stringMatching(
        /^GET .*at 17.505s\) took effect at index 7, before PUT .*at 12.500s\), which had completed/,
      ),
    })
  })
})
