import { expect, test } from 'vitest'
import {
  type Program,
  runScenario,
  type ScenarioInput,
  Simulation,
  scenario,
} from '../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

const BASE = { title: 'Disk steps', 'etcd-version': '3.5', seed: '1', duration: '25s' } as const
const at = (step: string, machine = 'm1') => ({ kind: 'disk.step', machine, step })
const eventsOf = (run: Pick<Simulation, 'trace'>, kind: string) => [
  ...run.trace.of(new Set([kind])),
]

/** Logs what it finds on the disk, and writes once at its start and then every 10 seconds. */
const writer: Program<object> = {
  name: 'writer',
  timers: ['write'],
  start(system) {
    const { disk } = system
    const found = disk.records('log').flatMap((record) => Object.keys(record))
    system.log(found.join(' '))
    disk.append('log', { first: true })
    disk.flush()
    disk.reach('create-wal')
    system.setTimer('write', 0, 10_000_000)
    return {}
  },
  handle(_, __, system) {
    system.disk.append('log', { before: true })
    system.disk.reach('wal-append')
    system.disk.append('log', { after: true })
    system.setTimer('write', 0, 10_000_000)
  },
  clone: () => ({}),
}

function startWriter(step?: Omit<Step, 'at'>): Simulation {
  const machines = [1, 2].map((n) => ({ name: `m${n}`, 'private-ipv4': `10.0.0.${n}`, bare: true }))
  const run = Simulation.start(scenario({ ...BASE, machines, duration: '1h' }), {
    programs: [writer],
  })
  if (step) run.apply(step)
  run.apply({ start: { machine: 'm1', program: 'writer' } })
  return run
}

const when = at('wal-append')

test.each<[Omit<Step, 'at'>, string]>([
  [{ when: at('create-wal'), kill: 'm1' }, 'first'],
  [{ when: at('create-wal'), crash: 'm1' }, 'first'],
  [{ when, kill: 'event-machine' }, 'first before'],
  [{ when, crash: 'event-machine' }, 'first before'],
  [{ when, crash: { machine: 'm1', disk: 'unsynced-lost' } }, 'first'],
  [{ when, crash: { machine: 'm1', disk: 'torn' } }, 'first torn'],
  [{ when, crash: { machine: 'm1', disk: 'wiped' } }, ''],
  [{ when, after: '1ms', crash: 'm1' }, 'first before after'],
  [{ when, stop: 'm1' }, 'first before after'],
  [{ when, crash: 'm2' }, 'first before after'],
  [{ when, isolate: 'm1' }, 'first before after'],
])('%j leaves "%s" on the disk, also in a fork', (step, text) => {
  const parent = startWriter(step)
  parent.runUntil('5s')
  for (const run of [parent.fork(), parent]) {
    run.runUntil('12s')
    run.apply({ start: { machine: 'm1', program: 'writer' } })
    run.runUntil('13s')
    expect(eventsOf(run, 'journal.line').at(-1)?.event).toMatchObject({ text })
  }
})

test('counts the steps of an otherwise idle period', () => {
  const run = startWriter({ when, nth: 300, kill: 'm1' })
  run.runUntil('1h')
  expect(eventsOf(run, 'process.exited').map(({ t }) => Math.floor(t / 1e6))).toEqual([3000])
})

test('a listener sees every step, and does not change the run', () => {
  const [run, plain] = [startWriter(), startWriter()]
  const steps: string[] = []
  run.on('disk.step', ({ event }) => steps.push(event.step))
  for (const one of [run, plain]) one.runUntil('1h')
  expect(steps).toEqual(['create-wal', ...Array(359).fill('wal-append')])
  expect(run.world.fingerprint).toBe(plain.world.fingerprint)
})

const cluster = (steps: Step[], more: Partial<ScenarioInput> = {}) =>
  scenario({ ...BASE, cluster: 3, steps, ...more })

test.each<Step>([
  { at: '8s', when, kill: 'event-machine' },
  { at: '8s', when, crash: { machine: 'm1', disk: 'torn' }, duration: '1s' },
])('etcd starts again after %j', (step) => {
  const run = runScenario(
    cluster([step, { at: '9s', etcdctl: { run: 'put a 1', from: 'm2' }, 'allow-failure': true }]),
  )
  expect(run.verdict).toEqual({ kind: 'passed' })
  expect(eventsOf(run, 'etcd.started')).toHaveLength(4)
})

test('kill hits a restore, and spares the etcd beside it', () => {
  const run = runScenario(
    cluster([
      { at: '8s', etcdctl: { run: 'snapshot save b.db', from: 'm1' } },
      { at: '9s', when: at('restore-wal'), kill: 'm1' },
      {
        at: '10s',
        etcdutl: { run: 'snapshot restore b.db --data-dir /new', from: 'm1' },
        'allow-failure': true,
      },
    ]),
  )
  expect(run.verdict).toEqual({ kind: 'passed' })
  expect(eventsOf(run, 'etcdctl.exited').at(-1)?.event).toMatchObject({ code: 137 })
  expect(eventsOf(run, 'snapshot.restored')).toEqual([])
  expect(eventsOf(run, 'etcd.started')).toHaveLength(3)
})

test('an expectation sees a step that no trigger waits for', () => {
  const verdictOf = (step: string) =>
    runScenario(cluster([], { expect: [{ by: '20s', event: at(step) }] })).verdict.kind
  expect(['wal-append', 'defrag-copy'].map(verdictOf)).toEqual(['passed', 'failed'])
})

test('suggests the name of a step', () => {
  expect(() => cluster([{ at: '0s', when: at('create-wall'), kill: 'm1' }])).toThrow(
    'Did you mean "create-wal"?',
  )
})

test('a member that skips its own publication after a killed restore is not healthy', () => {
  const peerUrl = 'http://10.10.10.1:2380'
  const restore = `snapshot restore b.db --data-dir /new --name m1 --initial-advertise-peer-urls ${peerUrl} --initial-cluster m1=${peerUrl}`
  const run = runScenario(
    scenario({
      cluster: 1,
      steps: [
        { at: '6s', etcdctl: 'put a 1' },
        { at: '7s', etcdctl: { run: 'snapshot save b.db', from: 'm1' } },
        { at: '8s', when: at('restore-members'), kill: 'm1' },
        { at: '9s', etcdutl: { run: restore, from: 'm1' }, as: 'restore' },
        { at: '12s', reboot: { machine: 'm1', flags: ['--data-dir=/new'] } },
      ],
      expect: [
        { at: '10s', response: 'restore', 'exit-code': 137 },
        { at: '20s', leader: 'm1', healthy: false },
      ],
      duration: '20s',
    }),
  )
  expect(run.verdict).toEqual({ kind: 'passed' })
})
