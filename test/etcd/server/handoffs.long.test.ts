// Partitions, restarts and races whose results were measured on real etcd with `etcdsim confirm`.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { type ScenarioInput, scenario } from '../../../src/index.ts'
import type { Plan } from '../../../src/interop/confirm/plan.ts'
import { createPlan } from '../../../src/interop/confirm/planner.ts'

const ALL = ['3.4', '3.5', '3.6', '3.7'] as const

type Steps = NonNullable<ScenarioInput['steps']>

/** Simulates a cluster whose leader is m1 from 7 s on, and returns what `confirm` would compare. */
function simulate(version: EtcdVersion, steps: Steps, more: Partial<ScenarioInput> = {}): Plan {
  const lead = { at: '7s', etcdctl: { run: 'move-leader $m1', to: 'leader' } }
  const input = { 'etcd-version': version, cluster: 3, duration: '30s', ...more }
  const plan = createPlan(scenario({ ...input, steps: [lead, ...steps] }))
  if ('reason' in plan) throw new Error(plan.reason)
  return plan
}

const etcdctl = (at: string, run: string, to: string, as?: string) => ({
  at,
  etcdctl: { run, to },
  'allow-failure': true,
  ...(as && { as }),
})

const outputOf = ({ subjects }: Plan, id: string): string | undefined =>
  subjects
    .filter((one) => one.kind === 'request')
    .find(({ action }) => action.id === id)
    ?.outcome.text.trim()

const processesOf = ({ subjects, hosts }: Plan, machine: string) =>
  subjects
    .filter((one) => one.kind === 'process')
    .filter(({ host }) => hosts[host]?.name === machine)
    .sort((a, b) => a.startedAt - b.startedAt)

describe('a member that cannot send', () => {
  const CUT = { at: '10s', 'partition-oneway': { from: 'm2', to: 'm1' } }
  const readsAt = (putAt: string, getAt: string): Steps => [
    etcdctl('9s', 'put /a old', 'm1'),
    etcdctl(putAt, 'put /a new', 'm1'),
    etcdctl(getAt, 'get /a --consistency=s --print-value-only', 'm2', 'read'),
  ]

  test.for(ALL)('stops receiving on %s', (version) => {
    const plan = simulate(version, [CUT, ...readsAt('25s', '27s')])

    expect(outputOf(plan, 'read')).toBe('old')
  })

  test('receives until the first retransmission is due', () => {
    const plan = simulate('3.6', [CUT, ...readsAt('10.05s', '11s')])

    expect(outputOf(plan, 'read')).toBe('new')
  })

  test.for([
    ['22s', 'old'],
    ['25s', 'new'],
  ] as const)('resumes at the retransmission after 12.6 s: at %s it has %s', ([at, value]) => {
    const plan = simulate('3.6', [{ ...CUT, duration: '8s' }, ...readsAt('15s', at)])

    expect(outputOf(plan, 'read')).toBe(value)
  })
})

describe('a member that is killed just after a removal', () => {
  const restart = (version: EtcdVersion) =>
    simulate(
      version,
      [
        etcdctl('12s', 'member remove $m2', 'm1'),
        { at: '12.5s', crash: 'm2' },
        { at: '12.5s', kill: 'm1' },
        { at: '25s', curl: { url: 'http://10.10.10.1:2380/members' }, as: 'members' },
        etcdctl('26s', 'put /a 1', 'm1', 'write'),
      ],
      { cluster: 2, duration: '32s' },
    )

  test.for([
    ['3.5', true, false],
    ['3.6', false, false],
    ['3.7', false, true],
  ] as const)(
    'on %s, lists the removed member: %s; has a quorum: %s',
    ([version, lists, works]) => {
      const plan = restart(version)

      expect(outputOf(plan, 'members')).toContain('"name":"m1"')
      expect(outputOf(plan, 'members')?.includes('"name":"m2"')).toBe(lists)
      expect(outputOf(plan, 'write') === 'OK').toBe(works)
    },
  )
})

test.for(ALL)(
  'only 3.7 elects itself after a restart that follows a forced start: %s',
  (version) => {
    const slow = '--election-timeout=5000'
    const plan = simulate(version, [
      { at: '9s', crash: ['m1', 'm2', 'm3'] },
      { at: '10s', boot: { machine: 'm1', flags: ['--force-new-cluster', slow] } },
      { at: '10s', when: { kind: 'member.removed', machine: 'm1' }, after: '50ms', kill: 'm1' },
      { at: '13s', reboot: { machine: 'm1', flags: ['--force-new-cluster=false'] } },
      etcdctl('24s', 'put /a 1', 'm1', 'write'),
    ])

    expect(outputOf(plan, 'write') === 'OK').toBe(version === '3.7')
  },
)

test('a leader waits for the version of a peer without power until TCP gives up', () => {
  const steps = [
    { at: '15s', crash: 'm3' },
    { at: '20s', kill: { machine: 'm1', signal: 'SIGTERM' } },
  ] as const
  const [leader] = processesOf(simulate('3.5', [...steps], { duration: '20m' }), 'm1')

  expect(leader?.endedAt).toBeGreaterThan(seconds(800))
  expect(leader?.endedAt).toBeLessThan(seconds(1000))
})

test('systemd kills such a leader after 90 s when it restarts the unit', () => {
  const steps = [
    { at: '15s', crash: 'm3' },
    { at: '20s', upgrade: { machine: 'm1', to: '3.6' } },
  ] as const
  const [leader] = processesOf(simulate('3.5', [...steps], { duration: '2m' }), 'm1')

  expect(leader).toMatchObject({ exit: 'SIGKILL', endedAt: seconds(110) })
})

describe('a member that stops under a watch', () => {
  const remote = (at: string, run: string, as?: string) => ({
    ...etcdctl(at, run, 'm2', as),
    etcdctl: { run, to: 'm2', from: 'operator' },
  })
  const STOP = { at: '12s', kill: { machine: 'm2', signal: 'SIGTERM' } } as const
  const exitOf = (plan: Plan) => {
    const [{ exit, endedAt = 0 } = {}] = processesOf(plan, 'm2')
    return [exit, Math.round(endedAt / seconds(1))]
  }

  test('waits for each of its client ports in turn', () => {
    const flags = ['--listen-client-urls=http://10.10.10.2:2379,http://10.10.10.2:4001']
    const other = { at: '9s', etcdctl: { run: 'watch a --endpoints=10.10.10.2:4001' } }
    const machines = [{ name: 'm2', etcd: { flags } }]
    const plan = simulate('3.7', [remote('9s', 'watch a'), other, STOP], { machines })

    expect(exitOf(plan)).toEqual(['SIGTERM', 27])
  })

  test('goes on waiting when it is removed', () => {
    const steps = [remote('9s', 'watch a'), STOP, etcdctl('13s', 'member remove $m2', 'm1')]

    expect(exitOf(simulate('3.5', steps))).toEqual(['SIGTERM', 19])
  })

  test('does not end the wait of etcdctl for a lock', () => {
    const steps = [etcdctl('8s', 'lock l', 'm1'), remote('9s', 'lock l --ttl=60', 'waiter'), STOP]

    expect(outputOf(simulate('3.5', steps), 'waiter')).toBe('')
  })
})

test('etcdctl goes on dialling a member that stops before it was ready', () => {
  const plan = simulate('3.5', [
    { at: '9s', crash: ['m2', 'm3'] },
    { at: '9s', reboot: 'm1' },
    etcdctl('20s', 'put a 1', 'm1', 'write'),
    { at: '21s', kill: { machine: 'm1', signal: 'SIGTERM' } },
  ])

  expect(outputOf(plan, 'write')).toBe('Error: context deadline exceeded')
})

describe('etcdctl, when it gets no responses,', () => {
  const fromOperator = (run: string) => ({
    at: '9s',
    etcdctl: { run, to: 'm1', from: 'operator' },
    as: 'client',
    'allow-failure': true,
  })
  const cut = (duration: string) => ({
    at: '10s',
    'partition-oneway': { from: 'm1', to: 'operator' },
    duration,
  })

  test.for([
    ['10s', 'PUT'],
    ['20s', 'required revision has been compacted'],
  ] as const)(
    'reconnects after 16 s: a watch that is cut off for %s prints %s',
    ([outage, text]) => {
      const puts = ['11s', '12s'].map((at) => etcdctl(at, 'put a 1', 'm1'))
      const steps = [
        fromOperator('watch a'),
        cut(outage),
        ...puts,
        etcdctl('13s', 'compaction 3', 'm1'),
      ]

      expect(outputOf(simulate('3.6', steps, { duration: '40s' }), 'client')).toContain(text)
    },
  )

  test('repeats a keep-alive every 500 ms', () => {
    const grant = etcdctl('8s', 'lease grant 15', 'm1', 'lease')
    const steps = [grant, fromOperator('lease keep-alive $lease'), cut('6s')]
    const lines = outputOf(simulate('3.6', steps, { duration: '18s' }), 'client')?.split('\n')

    expect(lines?.length).toBeGreaterThan(5)
  })
})

describe('the seeds cover both sides of a race', () => {
  const SEEDS = Array.from({ length: 16 }, (_, seed) => `${seed + 1}`)
  const collect = <T>(observe: (seed: string) => T) => [...new Set(SEEDS.map(observe))].sort()
  const BARE = (name: string) => ({ name, 'private-ipv4': `10.10.10.${name[1]}`, bare: true })
  const peerUrl = (name: string) => `http://10.10.10.${name[1]}:2380`
  const join = (at: string, machine: string, members: readonly string[]) => ({
    at,
    start: {
      machine,
      flags: [
        `--name=${machine}`,
        `--listen-peer-urls=${peerUrl(machine)}`,
        `--initial-advertise-peer-urls=${peerUrl(machine)}`,
        `--initial-cluster=${members.map((name) => `${name}=${peerUrl(name)}`).join()}`,
        '--initial-cluster-state=existing',
      ],
    },
  })
  const addLearner = (name: string) => `member add ${name} --learner --peer-urls=${peerUrl(name)}`

  test('a silent peer is inactive after 3.3 to 5 s', () => {
    const isRefused = (at: string) => (seed: string) => {
      const steps = [{ at: '12s', pause: 'm3' }, etcdctl(at, addLearner('m4'), 'm1', 'add')]
      return outputOf(simulate('3.4', steps, { seed, duration: '18s' }), 'add')?.includes(
        'unhealthy',
      )
    }

    expect(collect(isRefused('15.2s'))).toEqual([false])
    expect(collect(isRefused('16.1s'))).toEqual([false, true])
    expect(collect(isRefused('17.1s'))).toEqual([true])
  })

  test('a leader has asked a silent peer for its version after up to 4 s', () => {
    const hangs = (at: string) => (seed: string) => {
      const steps = [
        { at: '12s', pause: 'm3' },
        { at, stop: 'm1' },
      ]
      return processesOf(simulate('3.5', steps, { seed }), 'm1')[0]?.exit === undefined
    }

    expect(collect(hangs('13.5s'))).toEqual([false, true])
    expect(collect(hangs('16.1s'))).toEqual([true])
  })

  test('two members that join at once wait for each other', () => {
    const members = ['m1', 'm2', 'm3', 'm4', 'm5']
    const steps = [
      etcdctl('12s', addLearner('m4'), 'm1'),
      etcdctl('13s', `member add m5 --peer-urls=${peerUrl('m5')}`, 'm1'),
      join('14s', 'm4', members),
      join('14s', 'm5', members),
    ]
    const more = { machines: [BARE('m4'), BARE('m5')], duration: '18s' }
    const isReady = (seed: string) =>
      processesOf(simulate('3.5', steps, { ...more, seed }), 'm4')[0]?.readyAt !== undefined

    expect(collect(isReady)).toEqual([false, true])
  })

  test('a snapshot has the attributes that its receiver has published, which delays its start', () => {
    const writes = ['8s', '9s', '10s', '11s'].map((at) => etcdctl(at, 'put a 1', 'm1'))
    const steps = [
      ...writes,
      etcdctl('12s', addLearner('m4'), 'm1'),
      join('14s', 'm4', ['m1', 'm2', 'm3', 'm4']),
    ]
    const flags = ['--snapshot-count=5']
    const more = { cluster: { size: 3, flags }, machines: [BARE('m4')], duration: '23s' }
    const readyAt = (seed: string) =>
      Math.floor(
        (processesOf(simulate('3.7', steps, { ...more, seed }), 'm4')[0]?.readyAt ?? 0) /
          seconds(1),
      )

    expect(collect(readyAt)).toEqual([14, 21])
  })

  test.for([
    ['3.4', [0]],
    ['3.5', [0, 1]],
  ] as const)(
    'on %s, a removed member that starts again exits with one of %j',
    ([version, codes]) => {
      const steps = [etcdctl('12s', 'member remove $m3', 'm1')]
      const exitOf = (seed: string) =>
        processesOf(simulate(version, steps, { seed, duration: '25s' }), 'm3')[1]?.exit

      expect(collect(exitOf)).toEqual(codes)
    },
  )
})
