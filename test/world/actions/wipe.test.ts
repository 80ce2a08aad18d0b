import { expect, test } from 'vitest'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { listWaivers } from '../../../src/harness/verdict/waivers.ts'
import { runScenario, type ScenarioInput, Simulation, scenario } from '../../../src/index.ts'
import { StoredDisk } from '../../../src/machine/init/disk.ts'
import { findMemberFiles } from '../../../src/world/actions/wipe.ts'
import { createMachine } from '../../../src/world/machines.ts'

const cluster = (steps: ScenarioInput['steps'], version: '0.4' | '3.5' = '3.5') =>
  scenario({
    title: 'Lost files',
    'etcd-version': version,
    seed: '1',
    cluster: 3,
    duration: '20s',
    steps,
  })

test.each([
  ['database', ['snap/db']],
  ['wal', ['wal']],
  ['snapshot', ['snap/2-7.snap', 'snap/9.snap.db']],
] as const)('finds the %s files of the current data directory', (file, names) => {
  const machine = createMachine({ number: 1, name: 'm1', config: null, etcdVersion: '3.5' })
  const disk = new StoredDisk()
  machine.disks.set('etcd', disk)
  for (const dir of ['/a', '/b'])
    for (const name of ['wal', 'snap/db', 'snap/2-7.snap', 'snap/9.snap.db'])
      disk.commit(`${dir}/member/${name}`, {})
  expect(findMemberFiles(machine, file).dataDir).toBe('/b')
  machine.dataDir = '/a'
  expect(findMemberFiles(machine, file).paths).toEqual(names.map((name) => `/a/member/${name}`))
})

test.each([{ kill: 'm1' }, { crash: { machine: 'm1', disk: 'torn' } }] as const)(
  'a running member loses only that file, after %j',
  (end) => {
    const parent = Simulation.start(
      cluster([
        { at: '8s', etcdctl: 'put a 1' },
        { at: '9s', wipe: { machine: 'm1', file: 'database' } },
        { at: '10s', etcdctl: 'put a 2' },
        { at: '11s', ...end },
      ]),
    )
    parent.runUntil('9.5s')
    const run = parent.fork()
    run.runUntil('11s')
    const files = JSON.stringify(run.world.files().filter(({ machine }) => machine === 'm1'))
    expect(files).toContain('member/wal')
    expect(files).not.toContain('member/snap/db')
  },
)

test.each([
  ['wal', ['wiped']],
  ['database', []],
] as const)('a member that restarts without its %s has the waivers %j', (file, states) => {
  const run = Simulation.start(
    cluster([
      { at: '8s', etcdctl: 'put a 1' },
      { at: '9s', crash: 'follower', as: 'lost', duration: '2s' },
      { at: '10s', wipe: { machine: 'lost', file } },
    ]),
  )
  run.runUntil('20s')
  expect(listWaivers(run, ['m1', 'm2', 'm3']).map(({ state }) => state)).toEqual(states)
})

const WIPE_SNAPSHOT = { at: '9s', wipe: { machine: 'm1', file: 'snapshot' } } as const

test('reports a file that does not exist', () => {
  expect(JSON.stringify(runScenario(cluster([WIPE_SNAPSHOT])).verdict)).toContain(
    'm1 had no snapshot file',
  )
})

test('is refused on etcd 0.4', () => {
  expect(() => cluster([WIPE_SNAPSHOT], '0.4')).toThrow('"file: snapshot" on etcd 0.4')
})

test('is serialized with its file', () => {
  expect(JSON.stringify(serializeScenario(cluster([WIPE_SNAPSHOT])))).toContain('file: snapshot')
})
