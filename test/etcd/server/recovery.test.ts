import { describe, expect, it } from 'vitest'
import type { ScenarioInput } from '../../../src/index.ts'
import { addressOf, etcdctl, resultsOf, runOnBareMachines, start } from './bare-cluster.ts'

type Steps = NonNullable<ScenarioInput['steps']>

const ALL = ['m1', 'm2', 'm3']
const peerUrl = (name: string): string => `http://${addressOf(name)}:2380`

const startAll = (at: string, names = ALL, args: readonly string[] = []): Steps =>
  names.map((name) => ({ at, ...start(name, names, { args }) }))

function restoreCommand(name: string, flags = ''): string {
  const cluster = ALL.map((member) => `${member}=${peerUrl(member)}`).join(',')
  const member = `--name=${name} --initial-advertise-peer-urls=${peerUrl(name)}`
  return `snapshot restore backup.db ${member} --initial-cluster=${cluster} ${flags}`
}

const run = (steps: Steps, machines = ALL) =>
  resultsOf(runOnBareMachines(machines, { steps, duration: '40s' }))

const BACKED_UP: Steps = [
  ...startAll('0s'),
  etcdctl('5s', 'put a 1'),
  etcdctl('6s', 'lease grant 600', 'lease'),
  etcdctl('7s', 'put b 2 --lease=$lease'),
  etcdctl('8s', 'snapshot save backup.db', 'save'),
  etcdctl('9s', 'put a 3'),
]

const restored = (flags: string): Steps => [
  ...BACKED_UP,
  { at: '10s', kill: ALL },
  { at: '11s', wipe: ALL },
  ...ALL.map((from) => ({
    at: '12s',
    etcdutl: { run: restoreCommand(from, flags), from },
  })),
  ...startAll('13s'),
]

describe('snapshot restore', () => {
  it.each(['', '--initial-cluster-token=restored'])(
    'starts a new cluster with the keys and leases of the snapshot (flags: "%s")',
    (flags) => {
      const results = run([
        ...restored(flags),
        etcdctl('20s', 'get a', 'read', 'm3'),
        etcdctl('21s', 'lease revoke $lease'),
        { at: '22s', kill: 'm2' },
        { at: '23s', ...start('m2', ALL) },
        etcdctl('30s', 'get b', 'leased', 'm2'),
      ])
      expect(results).toMatchObject({
        save: '0 Snapshot saved at backup.db',
        read: '0 a\n1',
        leased: '0 ',
      })
    },
  )

  it('raises the revision and compacts there with --bump-revision', () => {
    const results = run([
      ...restored('--bump-revision=1000 --mark-compacted'),
      etcdctl('20s', 'get a --rev=1003', 'current'),
      etcdctl('21s', 'get a --rev=1002', 'old'),
      etcdctl('22s', 'get a --rev=1004', 'future'),
    ])
    expect(results).toMatchObject({
      current: '0 a\n1',
      old: expect.stringContaining('has been compacted'),
      future: expect.stringContaining('future revision'),
    })
  })

  it("restores a member's database, even if its WAL is corrupt", () => {
    const command = `snapshot restore m1.etcd/member/snap/db --data-dir=restored`
    const member = `--name=m1 --initial-cluster=m1=${peerUrl('m1')} --initial-advertise-peer-urls=${peerUrl('m1')}`
    const results = run([
      ...BACKED_UP,
      etcdctl('10s', `${command}-early ${member} --skip-hash-check`, 'running'),
      { at: '11s', kill: ALL },
      { at: '12s', 'corrupt-disk': 'm1' },
      etcdctl('13s', `${command} ${member}`, 'checked'),
      etcdctl('14s', `${command} ${member} --skip-hash-check`),
      ...startAll('15s', ['m1'], ['--data-dir=restored']),
      etcdctl('20s', 'get a', 'read'),
    ])
    expect(results).toMatchObject({
      running: expect.stringMatching(/^0/),
      checked: '1 Error: snapshot missing hash but --skip-hash-check=false',
      read: '0 a\n3',
    })
  })

  it('reports the errors of the real tool and writes nothing', () => {
    const results = run([
      ...BACKED_UP,
      etcdctl('10s', restoreCommand('m1'), 'inUse'),
      etcdctl('11s', 'snapshot restore other.db', 'missing'),
      etcdctl('12s', 'snapshot restore backup.db --name=m9', 'unlisted'),
      {
        at: '13s',
        etcdutl: { run: 'snapshot restore backup.db --bump-revision=5', from: 'm1' },
        as: 'unmarked',
      },
      etcdctl('14s', 'snapshot save x.db --endpoints=a:1,b:2', 'several'),
      etcdctl('15s', 'snapshot status backup.db', 'status', 'm2'),
      etcdctl('16s', 'snapshot restore backup.db', 'defaults'),
    ])
    expect(results).toMatchObject({
      inUse: '1 Error: data-dir "m1.etcd" exists',
      missing: '1 Error: open other.db: no such file or directory',
      unlisted: `1 Error: couldn't find local name "m9" in the initial cluster configuration`,
      unmarked: '128 Error: --mark-compacted required if --revision-bump > 0',
      several: '5 Error: snapshot must be requested to one selected node, not multiple [a:1 b:2]',
      status: expect.stringMatching(/^0 [0-9a-f]+, 3, 2, \d+ kB$/),
      defaults: '0 ',
    })
  })
})

it.each([
  ['3.4', '1 Error: open none.db: no such file or directory'],
  [
    '3.5',
    '1 Deprecated: Use `etcdutl snapshot restore` instead.\n\nError: open none.db: no such file or directory',
  ],
  ['3.6', '1 Error: unknown flag: --data-dir'],
])('etcdctl snapshot restore follows the version %s', (version, result) => {
  const steps = [etcdctl('0s', 'snapshot restore none.db --data-dir=data', 'restore')]
  const finished = runOnBareMachines(['m1'], { 'etcd-version': version, steps, duration: '1s' })
  expect(resultsOf(finished)).toEqual({ restore: result })
})

describe('--force-new-cluster', () => {
  const forced = (at: string, names: string[]) => ({
    at,
    ...start('m1', names, { args: ['--force-new-cluster'] }),
  })

  it.each([{ kill: 'm1' }, { crash: { machine: 'm1', disk: 'unsynced-lost' as const } }])(
    'keeps a v3 write whose commit index had not reached the WAL (%j)',
    (failure) => {
      const pair = ['m1', 'm2']
      const steps: Steps = [
        ...startAll('0s', pair),
        etcdctl('8s', 'put orders 42'),
        { at: '12s', ...failure },
        { at: '12s', crash: 'm2' },
        forced('20s', pair),
        etcdctl('26s', 'get orders', 'read'),
      ]
      expect(run(steps, pair)).toMatchObject({ read: '0 orders\n42' })
    },
  )

  it('discards a write that was never committed', () => {
    const results = run([
      ...startAll('0s'),
      etcdctl('5s', 'move-leader $m1 --endpoints=10.10.10.1,10.10.10.2,10.10.10.3'),
      { at: '8s', kill: ['m2', 'm3'] },
      etcdctl('8s', 'put orders 42'),
      { at: '14s', kill: 'm1' },
      forced('20s', ALL),
      etcdctl('26s', 'get orders', 'read'),
    ])
    expect(results).toMatchObject({ read: '0 ' })
  })

  it('removes members that are known only from a snapshot', () => {
    const results = run([
      ...startAll('0s', ALL, ['--snapshot-count=2']),
      ...[5, 6, 7, 8].map((second) => etcdctl(`${second}s`, `put a ${second}`)),
      { at: '10s', kill: ALL },
      forced('20s', ALL),
      etcdctl('26s', 'member list', 'members'),
      etcdctl('27s', 'get a', 'read'),
    ])
    expect(results).toMatchObject({
      members: expect.stringMatching(/^0 \w+, started, m1, [^\n]*$/),
      read: '0 a\n8',
    })
  })
})

describe('$machine in an etcdctl command', () => {
  it('resolves a member whose peer URL has a DNS name', () => {
    const url = (name: string) => `http://${name}.etcd:2380`
    const env = (name: string) => ({
      ETCD_INITIAL_CLUSTER: ALL.map((member) => `etcd-${member}=${url(member)}`).join(','),
      ETCD_INITIAL_ADVERTISE_PEER_URLS: url(name),
    })
    const machines = ALL.map((name) => ({
      name,
      'private-ipv4': addressOf(name),
      names: [`${name}.etcd`],
      bare: true,
    }))
    const steps = [
      ...ALL.map((name) => ({
        at: '0s',
        ...start(name, ALL, { env: env(name), args: [`--name=etcd-${name}`] }),
      })),
      etcdctl('10s', 'member remove $m3', 'remove'),
    ]
    const results = resultsOf(runOnBareMachines(ALL, { machines, steps, duration: '15s' }))
    expect(results).toMatchObject({ remove: expect.stringMatching(/^0 Member +\w+ removed/) })
  })
})
