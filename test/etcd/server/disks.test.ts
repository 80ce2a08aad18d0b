import { expect, test } from 'vitest'
import { play, start } from './bare-cluster.ts'

const ALONE = ['m1'] as const
const put = { via: 'm1', key: '/a', value: '1' }
const get = { via: 'm1', key: '/a' }

test.each([
  ['before the disk has it, and it is not there', '10100ms', undefined, 404],
  ['afterwards, and it is there', '11s', 201, 200],
])('a single member that loses its power %s', (_, at, written, read) => {
  const run = play(ALONE, {
    network: { 'sync-time': '500ms' },
    steps: [
      { at: '0s', do: start('m1', ALONE) },
      { at: '10s', do: { put }, as: 'write' },
      { at, do: { crash: { machine: 'm1', disk: 'unsynced-lost' } } },
      { at: '12s', do: start('m1', ALONE) },
      { at: '25s', do: { get }, as: 'read' },
    ],
    expect: [
      { at: '29s', response: 'read', status: read },
      written === undefined
        ? { never: { response: 'write', status: 201 } }
        : { by: '10600ms', response: 'write', status: written },
    ],
    ends: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a disk that is wiped under a running member is empty at the next start', () => {
  const run = play(ALONE, {
    steps: [
      { at: '0s', do: start('m1', ALONE) },
      { at: '5s', do: { wipe: 'm1' } },
      { at: '6s', do: { put }, as: 'write' },
      { at: '7s', do: { kill: 'm1' } },
      { at: '8s', do: start('m1', ALONE) },
      { at: '12s', do: { get }, as: 'read' },
    ],
    expect: [
      { at: '14s', response: 'write', status: 201 },
      { at: '14s', response: 'read', status: 404 },
    ],
    ends: '15s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('two members on one directory: the second waits until the first has ended', () => {
  const other = {
    ETCD_LISTEN_CLIENT_URLS: 'http://127.0.0.1:4002',
    ETCD_LISTEN_PEER_URLS: 'http://127.0.0.1:7002',
  }
  const curl = { via: 'm1', url: 'http://127.0.0.1:4002/v2/keys/', timeout: '2s' }
  const run = play(ALONE, {
    steps: [
      { at: '0s', do: start('m1', ALONE) },
      { at: '5s', do: start('m1', ALONE, { env: other }) },
      { at: '6s', do: { curl }, as: 'early' },
      { at: '20s', do: { 'slow-disk': { machine: 'm1', by: '1ms' } } },
      { at: '20s', do: { kill: 'm1' } },
      { at: '21s', do: start('m1', ALONE, { env: other }) },
      { at: '25s', do: { curl }, as: 'late' },
    ],
    expect: [
      { at: '9s', response: 'early', failure: 'total-timeout' },
      {
        at: '16s',
        journal: 'another etcd process is using "m1.etcd/member/snap/db" and holds the file lock',
      },
      { at: '29s', response: 'late', status: 200 },
    ],
    ends: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('with slow disks there is one leader, which warns, and a write takes as long as a sync', () => {
  const both = ['m1', 'm2']
  const run = play(both, {
    steps: [
      ...both.map((machine) => ({
        at: '0s',
        do: { 'slow-disk': { machine, by: '700ms' } },
      })),
      { at: '0s', do: start('m1', both) },
      { at: '1s', do: start('m2', both) },
      { at: '30s', do: { put }, as: 'write' },
    ],
    expect: [
      { at: '31s', response: 'write', status: 201 },
      {
        at: '59s',
        journal: 'failed to send out heartbeat on time (exceeded the 100ms timeout for ',
      },
      { at: '59s', event: { kind: 'raft.became-leader' }, count: 1 },
    ],
    ends: '60s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a member lives on a full disk until it needs a new file', () => {
  const run = play(ALONE, {
    steps: [
      { at: '0s', do: start('m1', ALONE, { args: ['--snapshot-count=10'] }) },
      { at: '5s', do: { 'full-disk': 'm1' }, as: 'full' },
      { at: '6s', do: { put }, as: 'write' },
      ...Array.from({ length: 9 }, (_, count) => ({ at: `${7 + count}s`, do: { put } })),
      { at: '20s', do: { heal: 'full' } },
      { at: '21s', do: start('m1', ALONE) },
      { at: '25s', do: { get }, as: 'read' },
    ],
    expect: [
      { at: '7s', response: 'write', status: 201 },
      { by: '20s', journal: 'etcdserver: save snapshot error: write m1.etcd/member/snap/0' },
      { by: '20s', exit: 1, on: 'm1' },
      { at: '29s', response: 'read', status: 200 },
    ],
    ends: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test.each([
  [
    'full-disk',
    2,
    'cannot open database at m1.etcd/member/snap/db (write m1.etcd/member/snap/db: no space',
  ],
  ['damage-disk', 1, 'etcdmain: walpb: crc mismatch'],
] as const)('a start after %s ends with code %i', (what, code, journal) => {
  const isNew = what === 'full-disk'
  const run = play(ALONE, {
    steps: [
      ...(isNew ? [] : [{ at: '0s', do: start('m1', ALONE) }]),
      { at: '5s', do: { kill: 'm1' } },
      { at: '6s', do: { [what]: 'm1' } },
      { at: '7s', do: start('m1', ALONE) },
    ],
    expect: [
      { by: '9s', exit: code, on: 'm1' },
      { by: '9s', journal, on: 'm1' },
    ],
    ends: '10s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})
