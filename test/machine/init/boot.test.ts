import { expect, test } from 'vitest'
import { days, seconds } from '../../../src/base/time.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { EventRecorder } from '../../etcd/v04/lab.ts'

const MACHINE_ID = '0d79b4791be9688332cc05367366551e'

const GOOD = `#cloud-config
coreos:
  etcd:
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
`

/**
 * Boots one machine with this user-data. The discovery service resolves unless `hasDiscovery` is
 * false.
 */
function boot(userData: string, options: { hasDiscovery?: boolean } = {}) {
  const notes = new EventRecorder()
  const world = SimulatedWorld.create(
    {
      etcdVersion: '0.4',
      seed: 's',
      startUs: 1_407_628_800_000_000,
      network: DEFAULT_NETWORK,
      discovery: {
        ip: '10.10.10.200',
        names: options.hasDiscovery === false ? [] : ['discovery.etcd.io'],
        tokens: ['506f6c1bc729377252232a0121247119'],
      },
      machines: [
        {
          name: 'm1',
          machineId: MACHINE_ID,
          privateIpv4: '10.10.10.1',
          publicIpv4: null,
          bootAt: 0,
          bare: false,
          userData,
          userDataFile: 'user-data',
        },
      ],
      steps: [],
      bugs: [],
    },
    notes,
  )
  return { world, notes, journal: (source: string) => journalOf(notes, source) }
}

function journalOf(notes: EventRecorder, source: string): readonly string[] {
  return notes
    .all('journal.line')
    .filter(({ machine, event }) => machine === 'm1' && event.source === source)
    .map(({ event }) => (event as JournalLine).text.replace(/^\d{4}\/\S+ \S+ /, ''))
}

test('runs unit commands in order, each after the previous job completes', () => {
  const { world, notes, journal } = boot(GOOD)

  world.runUntil(seconds(10))

  expect(
    journal('coreos-cloudinit').filter(
      (line) => line.includes('unit command') || line.startsWith('Result'),
    ),
  ).toEqual([
    'Calling unit command "start" on "etcd.service"',
    'Result of "start" on "etcd.service": done',
    'Calling unit command "start" on "fleet.service"',
    'Result of "start" on "fleet.service": done',
  ])
  expect(notes.all('unit.started').map(({ event }) => event.unit)).toEqual([
    'etcd.service',
    'fleet.service',
  ])
})

test('starts etcd with substituted addresses and the machine ID as its name', () => {
  const { world } = boot(GOOD)

  world.runUntil(seconds(10))

  const view = world.members().find(({ machine }) => machine === 'm1')?.view
  expect(view?.members).toEqual([
    { name: MACHINE_ID, peerUrl: 'http://10.10.10.1:7001', clientUrl: 'http://10.10.10.1:4001' },
  ])
})

test('applies none of a cloud-config with an indentation error, and keeps the machine running', () => {
  const { world, notes, journal } = boot(GOOD.replace('    addr:', '     addr:'))

  world.runUntil(seconds(30))

  expect(notes.all('config.rejected').map(({ event }) => event.line)).toEqual([5])
  expect(notes.all('unit.started')).toEqual([])
  expect(journal('coreos-cloudinit').join('\n')).toMatch(/YAML error: line \d+: /)
  expect(world.machines()[0]).toMatchObject({ power: 'on', programs: ['init'] })
})

test('restarts etcd 10 s after every exit with status 1', () => {
  const { world, notes, journal } = boot(GOOD, { hasDiscovery: false })

  world.runUntil(seconds(60))

  const exits = notes.all('unit.exited').map(({ t }) => t)
  const starts = notes
    .all('process.started')
    .filter(({ event }) => event.program === 'etcd')
    .filter(({ machine }) => machine === 'm1')
    .map(({ t }) => t)
  expect(exits.length).toBeGreaterThanOrEqual(5)
  for (const [position, exit] of exits.slice(0, -1).entries()) {
    const waited = (starts[position + 1] ?? 0) - exit
    expect(waited).toBeGreaterThanOrEqual(seconds(10))
    expect(waited).toBeLessThan(seconds(10.1))
  }
  expect(
    journal('systemd')
      .filter((line) => line.startsWith('etcd.service:'))
      .slice(0, 3),
  ).toEqual([
    'etcd.service: Main process exited, code=exited, status=1/FAILURE',
    "etcd.service: Failed with result 'exit-code'.",
    'etcd.service: Scheduled restart job, restart counter is at 1.',
  ])
})

test('does not treat SIGTERM as a failure, but restarts the unit because of Restart=always', () => {
  const { world, notes, journal } = boot(GOOD)
  world.runUntil(seconds(5))

  world.apply({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGTERM' })
  world.runUntil(seconds(20))

  expect(journal('systemd').filter((line) => line.startsWith('etcd.service:'))).toEqual([
    'etcd.service: Scheduled restart job, restart counter is at 1.',
  ])
  expect(notes.all('unit.exited').map(({ event }) => event.restartInUs)).toEqual([seconds(10)])
})

test('restarts a unit immediately on a restart command', () => {
  const { world, notes } = boot(
    GOOD.replace(
      '    - name: fleet.service\n      command: start',
      '    - name: etcd.service\n      command: restart',
    ),
  )

  world.runUntil(seconds(5))

  expect(notes.all('unit.started').map(({ event }) => event.unit)).toEqual([
    'etcd.service',
    'etcd.service',
  ])
  expect(notes.all('unit.exited').map(({ event }) => event.restartInUs)).toEqual([null])
})

test('applies the user-data again after a reboot, and the member restarts from its log', () => {
  const { world, notes, journal } = boot(GOOD)
  world.runUntil(seconds(5))

  world.apply({ kind: 'reboot', machine: 'm1' })
  world.runUntil(seconds(30))

  expect(notes.all('config.applied')).toHaveLength(2)
  expect(journal('etcd').some((line) => line.includes(`Peer URLs in log:  / ${MACHINE_ID}`))).toBe(
    true,
  )
  expect(world.members()[0]?.view).toMatchObject({ role: 'leader', term: 1 })
})

test('refreshes the discovery registration after 21 hours', () => {
  const { world, notes } = boot(GOOD)

  world.runUntil(days(1))

  const beats = notes.all('discovery.heartbeat-sent').map(({ t }) => t)
  const registered = notes.all('discovery.registered')[0]?.t ?? 0
  expect(beats).toEqual([registered + seconds(75_600)])
})
