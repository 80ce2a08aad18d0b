import { expect, test } from 'vitest'
import { buildWalkRows } from '../../../src/analysis/render/walk/rows.ts'
import { type EventSpec, runOf } from '../../world/trace/run-builder.ts'

const token = 't0'

function failedAttempt(machine: string, at: number, code = 1): readonly EventSpec[] {
  return [
    [at, machine, { kind: 'process.started', process: at, program: 'etcd' }],
    [
      at + 1,
      machine,
      { kind: 'discovery.failed', name: 'a', memberId: 'a', token, reason: 'no-peer-listed' },
    ],
    [at + 2, machine, { kind: 'process.exited', process: at, program: 'etcd', code, signal: null }],
  ]
}

function renderRows(...events: readonly EventSpec[]): readonly string[] {
  return buildWalkRows(runOf(...events), [], []).map((row) =>
    row.kind === 'marker' ? `${row.t} ${row.actor} ${row.label[0]}` : row.kind,
  )
}

test('shows identical failed attempts once and counts the repeats', () => {
  expect(
    renderRows(
      ...failedAttempt('m1', 0),
      ...failedAttempt('m1', 10),
      ...failedAttempt('m2', 15),
      ...failedAttempt('m1', 20),
    ),
  ).toEqual([
    '0 m1 up',
    '1 m1 no peers registered',
    '2 m1 exit 1',
    '15 m2 up',
    '16 m2 no peers registered',
    '17 m2 exit 1',
    '22 m1 exited 2 more times',
  ])
})

test('shows an attempt that fails differently or follows another event', () => {
  const reset: EventSpec = [15, 'm1', { kind: 'machine.wiped' }]

  expect(renderRows(...failedAttempt('m1', 0), ...failedAttempt('m1', 10, 2))).toHaveLength(6)
  expect(renderRows(...failedAttempt('m1', 0), reset, ...failedAttempt('m1', 20))).toHaveLength(7)
})
