import { describe, expect, test } from 'vitest'
import type { RefusalReason } from '../../../../src/etcd/discovery/event.ts'
import { runOf, type Told } from '../../../world/trace/run-builder.ts'
import { findingsIn } from './findings.ts'

const token = 't0'
const [A, B] = ['lineage-a', 'lineage-b']

const starts = (at: number, machine: string): Told => [
  at,
  machine,
  { kind: 'process.started', process: 1, program: 'etcd' },
]
const begins = (at: number, machine: string, clusterId = A, members = ['1', '2']): Told => [
  at,
  machine,
  { kind: 'cluster.bootstrapped', name: machine, id: '1', clusterId, token, members },
]
const refused = (at: number, machine: string, reason: RefusalReason): readonly Told[] => [
  starts(at, machine),
  [at, machine, { kind: 'discovery.failed', token, reason }],
]
const dies = (at: number, machine: string): Told => [
  at,
  machine,
  { kind: 'machine.crashed', disk: 'kept' },
]
const CLASSIC = 'N | discovery: found 1 peer(s), waiting for 2 more'
const STRUCTURED = '{"level":"info","found-peers":1,"needed-peers":2}'
const waits = (at: number, machine: string, text = CLASSIC): Told => [
  at,
  machine,
  { kind: 'journal.line', source: 'etcd', pid: 1, text },
]

const namesOf = (...told: readonly Told[]): readonly string[] =>
  findingsIn(runOf(...told)).map(({ name, machine }) => `${name} ${machine}`)

describe('a full token', () => {
  const FOUNDED = [begins(1, 'm1'), begins(2, 'm2')]

  test('is a full cluster as long as one of its founders lives', () => {
    const told = [...FOUNDED, dies(3, 'm1'), ...refused(4, 'm4', 'cluster-full')]

    expect(namesOf(...told)).toEqual(['full-cluster m4'])
  })

  test('is stale when all of them are gone, whatever the refusal', () => {
    const gone = [...FOUNDED, dies(3, 'm1'), dies(3, 'm2')]

    expect(namesOf(...gone, ...refused(4, 'm4', 'cluster-full'))).toEqual(['stale-token m4'])
    expect(namesOf(...gone, ...refused(4, 'm1', 'previously-registered'))).toEqual([
      'stale-token m1',
    ])
  })
})

test('who is refused for its name is not told of its old registration as well', () => {
  const again = refused(9, 'm1', 'previously-registered')

  expect(namesOf(...again)).toEqual(['registered-before m1'])
  expect(namesOf(...refused(1, 'm1', 'duplicate-name'), ...again)).toEqual(['duplicate-name m1'])
})

test('a wait for others is a problem after half a minute, unless it ends', () => {
  const minute = 60_000_000

  expect(namesOf(waits(1, 'm1'), starts(minute / 3, 'm2'))).toEqual([])
  for (const text of [CLASSIC, STRUCTURED]) {
    const told = [waits(1, 'm1', text), starts(minute, 'm2')]
    expect(namesOf(...told)).toEqual(['incomplete-cluster m1'])
  }
  expect(namesOf(waits(1, 'm1'), begins(2, 'm1'), starts(minute, 'm2'))).toEqual([])
})

test('of two clusters under one token the smaller is the odd one, and the reason is told', () => {
  const told = [begins(1, 'm1', B, ['8', '9']), begins(2, 'm2'), begins(3, 'm3')]
  const [diagnosis, ...more] = findingsIn(runOf(...told))

  expect(more).toEqual([])
  expect(diagnosis).toMatchObject({ name: 'split-brain', machine: 'm1', evidence: [1, 2] })
  expect(diagnosis?.sentence).toContain('letter for letter')

  const overlapping = findingsIn(runOf(begins(1, 'm1'), begins(2, 'm5', B, ['2', '5'])))
  expect(overlapping[0]?.sentence).toContain("the token's list was changed")
})
