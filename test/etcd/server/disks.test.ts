import { expect, test } from 'vitest'
import { runOnBareMachines, start } from './bare-cluster.ts'

const SINGLE_MEMBER = ['m1'] as const
const put = { from: 'm1', key: '/a', value: '1', api: 'v2' } as const
const get = { from: 'm1', key: '/a', api: 'v2' } as const

test.each([
  ['before the fsync loses the write', '10100ms', undefined, 404],
  ['after the fsync keeps the write', '11s', 201, 200],
])('a single member that loses power %s', (_, at, written, read) => {
  const run = runOnBareMachines(SINGLE_MEMBER, {
    network: { 'fsync-latency': '500ms' },
    steps: [
      { at: '0s', ...start('m1', SINGLE_MEMBER) },
      { at: '10s', put, as: 'write', 'allow-failure': written === undefined },
      { at, crash: { machine: 'm1', disk: 'unsynced-lost' } },
      { at: '12s', ...start('m1', SINGLE_MEMBER) },
      { at: '25s', get, as: 'read' },
    ],
    expect: [
      { at: '29s', response: 'read', status: read },
      written === undefined
        ? { never: { response: 'write', status: 201 } }
        : { by: '10600ms', response: 'write', status: written },
    ],
    duration: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a disk wiped while the member is running is empty after a restart', () => {
  const run = runOnBareMachines(SINGLE_MEMBER, {
    steps: [
      { at: '0s', ...start('m1', SINGLE_MEMBER) },
      { at: '5s', wipe: 'm1' },
      { at: '6s', put, as: 'write' },
      { at: '7s', kill: 'm1' },
      { at: '8s', ...start('m1', SINGLE_MEMBER) },
      { at: '12s', get, as: 'read' },
    ],
    expect: [
      { at: '14s', response: 'write', status: 201 },
      { at: '14s', response: 'read', status: 404 },
    ],
    duration: '15s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a second process on the same data directory waits for the database lock', () => {
  const other = {
    ETCD_LISTEN_CLIENT_URLS: 'http://127.0.0.1:4002',
    ETCD_LISTEN_PEER_URLS: 'http://127.0.0.1:7002',
  }
  const curl = { from: 'm1', url: 'http://127.0.0.1:4002/v2/keys/', timeout: '2s' }
  const run = runOnBareMachines(SINGLE_MEMBER, {
    steps: [
      { at: '0s', ...start('m1', SINGLE_MEMBER) },
      { at: '5s', ...start('m1', SINGLE_MEMBER, { env: other }) },
      { at: '6s', curl, as: 'early' },
      { at: '20s', 'slow-disk': { machine: 'm1', by: '1ms' } },
      { at: '20s', kill: 'm1' },
      { at: '21s', ...start('m1', SINGLE_MEMBER, { env: other }) },
      { at: '25s', curl, as: 'late' },
    ],
    expect: [
      { at: '9s', response: 'early', failure: 'total-timeout' },
      {
        at: '16s',
        journal: 'another etcd process is using "m1.etcd/member/snap/db" and holds the file lock',
      },
      { at: '29s', response: 'late', status: 200 },
    ],
    duration: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('slow disks cause late-heartbeat warnings but no second election, and writes still succeed', () => {
  const both = ['m1', 'm2']
  const run = runOnBareMachines(both, {
    steps: [
      ...both.map((machine) => ({
        at: '0s',
        'slow-disk': { machine, by: '700ms' },
      })),
      { at: '0s', ...start('m1', both) },
      { at: '1s', ...start('m2', both) },
      { at: '30s', put, as: 'write' },
    ],
    expect: [
      { at: '31s', response: 'write', status: 201 },
      {
        at: '59s',
        journal: 'failed to send out heartbeat on time (exceeded the 100ms timeout for ',
      },
      { at: '59s', event: { kind: 'raft.became-leader' }, count: 1 },
    ],
    duration: '60s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a member keeps running on a full disk until it has to save a snapshot', () => {
  const run = runOnBareMachines(SINGLE_MEMBER, {
    steps: [
      { at: '0s', ...start('m1', SINGLE_MEMBER, { args: ['--snapshot-count=10'] }) },
      { at: '5s', 'full-disk': 'm1', as: 'full' },
      { at: '6s', put, as: 'write' },
      ...Array.from({ length: 9 }, (_, count) => ({
        at: `${7 + count}s`,
        put,
        'allow-failure': true,
      })),
      { at: '20s', heal: 'full' },
      { at: '21s', ...start('m1', SINGLE_MEMBER) },
      { at: '25s', get, as: 'read' },
    ],
    expect: [
      { at: '7s', response: 'write', status: 201 },
      { by: '20s', journal: 'etcdserver: save snapshot error: write m1.etcd/member/snap/0' },
      { by: '20s', 'exit-code': 1, on: 'm1' },
      { at: '29s', response: 'read', status: 200 },
    ],
    duration: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test.each([
  [
    'full-disk',
    2,
    'cannot open database at m1.etcd/member/snap/db (write m1.etcd/member/snap/db: no space',
  ],
  ['corrupt-disk', 1, 'etcdmain: walpb: crc mismatch'],
] as const)('starting after %s exits with code %i', (fault, code, journal) => {
  const isNew = fault === 'full-disk'
  const run = runOnBareMachines(SINGLE_MEMBER, {
    steps: [
      ...(isNew
        ? []
        : [
            { at: '0s', ...start('m1', SINGLE_MEMBER) },
            { at: '5s', kill: 'm1' },
          ]),
      { at: '6s', [fault]: 'm1' },
      { at: '7s', ...start('m1', SINGLE_MEMBER) },
    ],
    expect: [
      { by: '9s', 'exit-code': code, on: 'm1' },
      { by: '9s', journal, on: 'm1' },
    ],
    duration: '10s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})
