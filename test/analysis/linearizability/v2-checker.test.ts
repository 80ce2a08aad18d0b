import { describe, expect, test } from 'vitest'
import { checkV2Linearizability } from '../../../src/analysis/linearizability/v2-checker.ts'
import type {
  ClientHistory,
  ClientOperation,
  KnownChange,
} from '../../../src/analysis/linearizability/v2-history.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import {
  type InjectedBug,
  REAL_RULES,
  type WorldRules,
} from '../../../src/world/runtime/bug-hooks.ts'
import { MACHINES, SmallCluster } from '../../property/etcd-34-world.ts'

type Line = readonly [
  calledAt: number,
  endedAt: number,
  request: string,
  answer: readonly [index: number, body: string] | null,
]

/** A history of requests such as "PUT /a value=1"; without an answer the outcome is unknown. */
function historyOf(
  lines: readonly Line[],
  changes: readonly (readonly [number, KnownChange])[] | null = null,
): ClientHistory {
  const operations = lines.map(([calledAt, endedAt, request, answer], place): ClientOperation => {
    const [method = '', path = '', body = ''] = request.split(' ')
    const url = `http://10.0.0.1:2379/v2/keys${path}`
    const asked = { id: `r${place + 1}`, method, url, body, calledAt }
    if (answer === null) return { ...asked, endedAt: Infinity, outcome: { kind: 'unknown' } }
    const [index, text] = answer
    const status = text.startsWith('{"errorCode') ? 404 : 200
    return { ...asked, endedAt, outcome: { kind: 'answered', status, index, body: text } }
  })
  return { operations, changes: changes === null ? null : new Map(changes) }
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

const READ = 'GET /a?quorum=true'

test.each<readonly [string, readonly Line[]]>([
  ['nobody asked', []],
  [
    'two write at once and a third reads the later one',
    [
      [0, 10, 'PUT /a value=x', set('x', 2, ['y', 1])],
      [0, 10, 'PUT /a value=y', set('y', 1)],
      [5, 12, READ, got('x', 2)],
    ],
  ],
  [
    'a write without an answer took effect',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, got('x', 1)],
    ],
  ],
  [
    'a write without an answer never took effect',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, missing(0)],
    ],
  ],
  [
    'a write without an answer takes effect after a read',
    [
      [0, 0, 'PUT /a value=x', null],
      [20, 30, READ, missing(0)],
      [40, 50, READ, got('x', 1)],
    ],
  ],
  [
    'a key expired',
    [
      [0, 10, 'PUT /a value=x&ttl=1', set('x', 1)],
      [5000, 5010, READ, missing(2)],
    ],
  ],
  [
    'a plain read shows what was',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [20, 30, 'PUT /a value=y', set('y', 2, ['x', 1])],
      [40, 50, 'GET /a', got('x', 1)],
    ],
  ],
])('a history is linearizable where %s', (_, lines) => {
  const expected = { kind: 'linearizable', operations: lines.filter((line) => line[3]).length }

  expect(checkV2Linearizability(historyOf(lines))).toEqual(expected)
})

test.each<readonly [string, readonly Line[], string]>([
  [
    'a quorum read shows what was',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [20, 30, 'PUT /a value=y', set('y', 2, ['x', 1])],
      [40, 50, READ, got('x', 1)],
    ],
    'r3 (GET http://10.0.0.1:2379/v2/keys/a?quorum=true) took effect at index 1, before r2,',
  ],
  [
    'a write is lost',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [40, 50, READ, missing(1)],
    ],
    'was answered error 100 at index 1, where one key space says',
  ],
  [
    'a plain read shows what never was',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [40, 50, 'GET /a', got('y', 1)],
    ],
    'at index 1, where one key space says',
  ],
  [
    'a plain read shows what is to come',
    [
      [0, 10, 'GET /a', got('x', 1)],
      [20, 30, 'PUT /a value=x', set('x', 1)],
    ],
    'before r1, which had been answered when it was made',
  ],
  [
    'two writes made the same change',
    [
      [0, 10, 'PUT /a value=x', set('x', 1)],
      [0, 10, 'PUT /a value=y', set('y', 1)],
    ],
    'made change 1, which another made, too',
  ],
])('a history is not linearizable where %s', (_, lines, claim) => {
  expect(checkV2Linearizability(historyOf(lines))).toMatchObject({
    kind: 'violated',
    claim: expect.stringContaining(claim),
  })
})

test('what members told of changes settles which writes took effect', () => {
  const lines: readonly Line[] = [
    [0, 0, 'PUT /a value=x', null],
    [20, 30, READ, got('x', 1)],
  ]

  const seen = [[1, { action: 'set', key: '/a' }]] as const
  const other = [[1, { action: 'set', key: '/b' }]] as const

  expect(checkV2Linearizability(historyOf(lines, seen)).kind).toBe('linearizable')
  expect(checkV2Linearizability(historyOf(lines, other))).toMatchObject({
    claim: 'Nobody can have asked for change 1 (set /b).',
  })
})

test('too many possible orders are undecided', () => {
  const writes = Array.from({ length: 20 }, (_, n): Line => [0, 0, `PUT /a value=${n}`, null])
  const lines: readonly Line[] = [...writes, [20, 30, READ, got('nobody wrote this', 15, 15)]]

  expect(checkV2Linearizability(historyOf(lines), { maxSteps: 1000 }).kind).toBe('undecided')
})

/** The only member that knows of no write is let in again, while the leader is cut off. */
function changeSides(grantsVote = REAL_RULES.raft.grantsVote) {
  const plant = (rules: WorldRules) => ({ ...rules, raft: { ...rules.raft, grantsVote } })
  const bug: InjectedBug = { name: 'sabotage', replaces: 'one rule', plant, story: 'Breaks it.' }
  const cluster = SmallCluster.found('4', MACHINES, { bugs: [bug] })
  const leader = cluster.world.members()[0]?.view.leader
  const [one = 'm1', two = 'm2'] = MACHINES.filter((machine) => machine !== leader)
  const led = MACHINES.find((machine) => machine === leader) ?? 'm3'
  const apart = (machine: string): Action => {
    return { kind: 'partition', groups: [[machine], MACHINES.filter((other) => other !== machine)] }
  }
  cluster.do(apart(two))
  cluster.wait(ms(500))
  cluster.ask(led, { method: 'PUT', path: '/v2/keys/a', body: 'value=x' })
  cluster.do({ kind: 'heal' })
  cluster.do(apart(led))
  cluster.wait(seconds(5))
  cluster.ask(one, { method: 'GET', path: '/v2/keys/a?quorum=true', body: '' })
  return checkV2Linearizability(cluster.history)
}

describe('a cluster that changes its leader', () => {
  test('has a history that is linearizable', () => {
    expect(changeSides()).toEqual({ kind: 'linearizable', operations: 2 })
  })

  test('loses a write where anybody gets a vote', () => {
    expect(changeSides(() => true)).toMatchObject({
      kind: 'violated',
      claim: expect.stringMatching(/^r2 .* took effect at index 7, before r1, which had been/),
    })
  })
})
