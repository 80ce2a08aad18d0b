import { expect, test } from 'vitest'
import { type EventPattern, formatPattern, matchesPattern } from '../../src/world/pattern.ts'
import { runOf } from './trace/run-builder.ts'

const [listed, booted] = runOf(
  [
    5,
    'm2',
    {
      kind: 'discovery.peers-listed',
      name: 'a',
      memberId: 'a',
      token: 't0',
      peers: ['10.10.10.1:7001'],
    },
  ],
  [6, null, { kind: 'action.applied', action: { kind: 'boot', machine: 'm1' } }],
)

function isFound(pattern: EventPattern): boolean {
  return [listed, booted].some((record) => record !== undefined && matchesPattern(pattern, record))
}

test('matches when every listed field matches', () => {
  expect(
    [
      { kind: 'discovery.peers-listed' },
      { kind: 'discovery.peers-listed', machine: 'm2', token: 't0' },
      { kind: 'discovery.peers-listed', peers: ['10.10.10.1:7001'] },
      { kind: 'discovery.peers-listed', peers: { contains: '10.10.10.1:7001' } },
      { kind: 'discovery.peers-listed', token: { contains: 't' } },
      { kind: 'discovery.peers-listed', token: { matches: '^t[0-9]$' } },
      { kind: 'action.applied', machine: null, 'action.kind': 'boot' },
    ].map(isFound),
  ).toEqual([true, true, true, true, true, true, true])
})

test('matches a regular expression against the decimal form of a number', () => {
  const [exited] = runOf([
    7,
    'm1',
    { kind: 'process.exited', process: 12, program: 'etcd', code: 1, signal: null },
  ])
  const fits = (pattern: Omit<EventPattern, 'kind'>): boolean =>
    exited !== undefined && matchesPattern({ kind: 'process.exited', ...pattern }, exited)

  expect([
    fits({ code: { matches: '^1$' } }),
    fits({ process: { matches: '^1[0-9]$' } }),
    fits({ process: { matches: '^2' } }),
    fits({ signal: { matches: 'null' } }),
  ]).toEqual([true, true, false, false])
})

test('does not match when a field differs or is unknown', () => {
  expect(
    [
      { kind: 'discovery.registered' },
      { kind: 'discovery.peers-listed', machine: 'm1' },
      { kind: 'discovery.peers-listed', peers: [] },
      { kind: 'discovery.peers-listed', peers: { contains: '10.10.10' } },
      { kind: 'discovery.peers-listed', token: { matches: '(' } },
      { kind: 'discovery.peers-listed', token: 0 },
      { kind: 'discovery.peers-listed', name: 'm2' },
      { kind: 'action.applied', 'action.kind.length': 4 },
    ].map(isFound),
  ).toEqual([false, false, false, false, false, false, false, false])
})

test('formats a pattern for messages', () => {
  const pattern = { kind: 'unit.exited', machine: 'm1', unit: { matches: '(' }, code: 1 }

  expect(formatPattern(pattern)).toBe('unit.exited on "m1" with unit matching /(/, code 1')
})
