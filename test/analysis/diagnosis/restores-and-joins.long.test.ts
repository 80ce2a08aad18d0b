// Explanations of restored clusters, and of joins in the wrong order.
import { describe, expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

const explain = (input: ScenarioInput) => runScenario(scenario(input)).explain()
const matching = (pattern: RegExp) => expect.stringMatching(pattern)
const urlOf = (machine: string) => `http://10.10.10.${machine.slice(1)}:2380`
const listOf = (machines: readonly string[]) =>
  `--initial-cluster=${machines.map((machine) => `${machine}=${urlOf(machine)}`)}`
const ALL = ['m1', 'm2', 'm3']

/** Saves old.db, writes /b, saves new.db, and starts each machine at 25 s from its file. */
const restoreFrom = (files: readonly string[], token = 'restored'): Step[] => [
  { at: '8s', etcdctl: { run: 'snapshot save old.db', from: 'm1' } },
  { at: '9s', etcdctl: 'put /b 2' },
  { at: '10s', etcdctl: { run: 'snapshot save new.db', from: 'm1' } },
  ...ALL.map(
    (machine, index): Step => ({
      at: '12s',
      etcdutl: {
        run: `snapshot restore ${files[index]} --data-dir=/r --name=${machine} ${listOf(ALL)} --initial-cluster-token=${token} --initial-advertise-peer-urls=${urlOf(machine)}`,
        from: machine,
      },
    }),
  ),
  { at: '20s', crash: ALL },
  { at: '25s', boot: { machine: ALL, flags: ['--data-dir=/r'] } },
]

const NEWEST = ['new.db', 'new.db', 'new.db']

describe('a restored cluster', () => {
  test('has no problem if its snapshot has every write', () => {
    expect(explain({ cluster: 3, steps: restoreFrom(NEWEST), duration: '35s' })).toEqual([])
  })

  test('is said to lack the writes after its snapshot', () => {
    const steps = restoreFrom(['old.db', 'old.db', 'old.db'])

    expect(explain({ cluster: 3, steps, duration: '35s' })).toMatchObject([
      { name: 'outdated-snapshot', cause: matching(/lacks the write of "\/b" at 9 s\.$/) },
    ])
  })

  test('names the member with the older snapshot', () => {
    const steps = restoreFrom(['new.db', 'old.db', 'new.db'])

    expect(explain({ cluster: 3, steps, duration: '35s' })).toMatchObject([
      { machine: 'm2', cause: matching(/^m2 .* revision 1, and .* revision 2\./) },
    ])
  })

  test('needs a quorum of its initial members', () => {
    const steps: Step[] = [...restoreFrom(NEWEST), { at: '35s', crash: ['m2', 'm3'] }]

    expect(explain({ cluster: 3, steps, duration: '50s' })).toMatchObject([
      { cause: matching(/^Quorum requires 2 of 3 members, but only m1 .* down since 35 s/) },
    ])
  })
})

test('a machine that was started before its member was added has to start again', () => {
  const flags = [
    listOf(['m1', 'm2']),
    '--name=m2',
    '--initial-cluster-state=existing',
    `--initial-advertise-peer-urls=${urlOf('m2')}`,
  ]
  const machines = [{ name: 'm2', 'private-ipv4': '10.10.10.2', bare: true }]
  const steps: Step[] = [
    { at: '5s', start: { machine: 'm2', flags } },
    { at: '8s', etcdctl: `member add m2 --learner --peer-urls=${urlOf('m2')}` },
  ]

  expect(explain({ cluster: 1, machines, steps, duration: '20s' })).toMatchObject([
    { name: 'member-not-added', cause: matching(/tried to join at 5 s, .* added at 8 s/) },
  ])
})

test('members that list only themselves are said to be separate clusters', () => {
  const machines = ALL.map((name) => ({ name, etcd: { flags: [listOf([name])] } }))

  expect(explain({ cluster: 3, machines, duration: '10s' })).toMatchObject([
    { cause: matching(/^m1 to m3 each bootstrapped a cluster of one member/) },
  ])
})

test('advice does not wait for an election that needs the failing member', () => {
  const steps: Step[] = [
    { at: '8s', crash: 'm2' },
    { at: '9s', reboot: { machine: 'm1', flags: ['--force-new-cluster'] } },
    { at: '25s', etcdctl: { run: `member add m2 --peer-urls=${urlOf('m2')}`, to: 'm1' } },
    { at: '27s', boot: 'm2' },
  ]

  expect(explain({ cluster: 2, steps, duration: '45s' })[0]?.fix?.text).toMatch(
    /needs the vote .* m2\. Start etcd there on an empty data directory/,
  )
})

test('a member that joins without --initial-advertise-peer-urls counts towards the quorum', () => {
  const flags = [
    listOf(['m1', 'm2']),
    '--name=m2',
    '--initial-cluster-state=existing',
    '--listen-peer-urls=http://0.0.0.0:2380',
  ]
  const machines = [{ name: 'm2', 'private-ipv4': '10.10.10.2', 'boot-at': '10s', etcd: { flags } }]
  const steps: Step[] = [{ at: '8s', etcdctl: `member add m2 --peer-urls=${urlOf('m2')}` }]

  expect(explain({ cluster: 1, machines, steps, duration: '40s' })).toEqual([])
})
