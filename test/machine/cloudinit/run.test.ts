import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { type DatasourceConfig, DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { EventRecorder } from '../../etcd/v04/lab.ts'
import { USER_DATA } from '../../support/coreos-example.ts'
import { longTest } from '../../support/long-suite.ts'

const NO_DOCUMENT = { userData: null, userDataFile: null }

/** A cloud-config that writes a file whose name contains the substituted address. */
const WRITES_ADDRESS_FILE = {
  userData: '#cloud-config\nwrite_files:\n  - path: /etc/a-$private_ipv4\n',
  userDataFile: null,
}

/** Boots one machine with these datasources and a fixed boot time of 1 s. */
function boot(...datasources: readonly DatasourceConfig[]) {
  const notes = new EventRecorder()
  const machine = {
    name: 'm1',
    machineId: '0d79b4791be9688332cc05367366551e',
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
    bootAt: 0,
    bare: false,
    ...NO_DOCUMENT,
    datasources,
  }
  const network = { ...DEFAULT_NETWORK, bootTime: { from: seconds(1), to: seconds(1) } }
  const worldConfig = {
    etcdVersion: '0.4',
    seed: 's',
    startUs: 1_407_628_800_000_000,
    network,
    discovery: {
      ip: '10.10.10.200',
      names: ['discovery.etcd.io'],
      tokens: ['506f6c1bc729377252232a0121247119'],
    },
    machines: [machine],
    steps: [],
    bugs: [],
  } as const
  return { world: SimulatedWorld.create(worldConfig, notes), notes }
}

/**
 * Returns the journal lines of a source, prefixed by the time in seconds instead of Go's log
 * timestamp.
 */
function journal(notes: EventRecorder, source = 'coreos-cloudinit'): readonly string[] {
  return notes
    .all('journal.line')
    .filter(({ event }) => event.source === source)
    .map(({ t, event }) => {
      const { text } = event as JournalLine
      return `${t / 1_000_000} ${text.replace(/^\d{4}\/\S+ \S+ /, '')}`
    })
}

const fileWrites = (notes: EventRecorder) =>
  journal(notes).filter((line) => /Wrote file \/|Updated/.test(line))
const userDataFetches = (notes: EventRecorder) =>
  journal(notes).filter((line) => line.includes('user-data from'))

test('starts the units together in name order, except that the config drive waits for the OEM unit', () => {
  const { world, notes } = boot(
    { provider: 'config-drive', ...NO_DOCUMENT },
    { provider: 'file', ...NO_DOCUMENT },
    { provider: 'proc-cmdline', ...NO_DOCUMENT },
    { provider: 'gce', ...NO_DOCUMENT, availableAt: seconds(3) },
  )

  world.runUntil(seconds(10))

  expect(userDataFetches(notes)).toEqual([
    '1 Fetching user-data from datasource of type "proc-cmdline"',
    '1 Fetching user-data from datasource of type "local-file"',
    '4.1 Fetching user-data from datasource of type "gce-metadata-service"',
    '4.1 Fetching user-data from datasource of type "cloud-drive"',
  ])
  expect(notes.all('datasource.awaited').map(({ t, event }) => [t, event])).toEqual([
    [
      seconds(1),
      {
        kind: 'datasource.awaited',
        unit: 'oem-cloudinit.service',
        sources: ['gce-metadata-service'],
      },
    ],
  ])
})

test('gives a config drive the address that the metadata service wrote to /etc/environment', () => {
  const { world, notes } = boot(
    { provider: 'ec2', ...NO_DOCUMENT },
    { provider: 'config-drive', ...WRITES_ADDRESS_FILE },
  )

  world.runUntil(seconds(2))

  expect(fileWrites(notes)).toEqual([
    '1 Updated /etc/environment',
    '1 Wrote file /etc/a-10.10.10.1 to filesystem',
    '1 Updated /etc/environment',
  ])
})

test('runs a file datasource in parallel with the metadata service, so it has no address until the second boot', () => {
  const { world, notes } = boot(
    { provider: 'ec2', ...NO_DOCUMENT },
    { provider: 'file', ...WRITES_ADDRESS_FILE },
  )

  world.runUntil(seconds(2))
  world.apply({ kind: 'reboot', machine: 'm1' })
  world.runUntil(seconds(5))

  expect(fileWrites(notes)).toEqual([
    '1 Updated /etc/environment',
    '1 Wrote file /etc/a- to filesystem',
    '3 Updated /etc/environment',
    '3 Wrote file /etc/a-10.10.10.1 to filesystem',
    '3 Updated /etc/environment',
  ])
})

test('fails only the unit whose metadata service is never available', () => {
  const { world, notes } = boot(
    { provider: 'ec2', userData: USER_DATA, userDataFile: null, availableAt: null },
    { provider: 'config-drive', ...WRITES_ADDRESS_FILE },
  )

  world.runUntil(seconds(400))

  expect(journal(notes, 'systemd')).toEqual([
    '301 oem-cloudinit.service: Main process exited, code=exited, status=1/FAILURE',
    "301 oem-cloudinit.service: Failed with result 'exit-code'.",
    '301 Failed to start Cloudinit from platform metadata.',
  ])
  expect(notes.all('datasource.failed').map(({ event }) => event)).toEqual([
    {
      kind: 'datasource.failed',
      unit: 'oem-cloudinit.service',
      reason: 'No datasources available in time',
    },
  ])
  expect(userDataFetches(notes)).toEqual([
    '301 Fetching user-data from datasource of type "cloud-drive"',
  ])
  expect(world.machines()[0]).toMatchObject({ power: 'on', programs: ['init'] })
})

test('applies nothing if the meta-data fetch fails, and only the addresses if the user-data fetch fails', () => {
  const noMetaData = boot({ provider: 'packet', ...WRITES_ADDRESS_FILE, metadataStatus: 500 })
  const noUserData = boot({ provider: 'packet', ...WRITES_ADDRESS_FILE, status: 500 })

  for (const { world } of [noMetaData, noUserData]) world.runUntil(seconds(60))

  expect(fileWrites(noMetaData.notes)).toEqual([])
  expect(noMetaData.notes.all('config.applied')).toEqual([])
  expect(fileWrites(noUserData.notes)).toEqual(['52.3 Updated /etc/environment'])
  for (const { notes } of [noMetaData, noUserData]) {
    expect(journal(notes, 'systemd')[0]).toMatch(/^52\.3 oem-cloudinit.*status=1\/FAILURE$/)
  }
})

test('treats HTTP 404 as empty user-data, not as an error', () => {
  const { world, notes } = boot({ provider: 'ec2', ...WRITES_ADDRESS_FILE, status: 404 })

  world.runUntil(seconds(2))

  expect(fileWrites(notes)).toEqual(['1 Updated /etc/environment'])
  expect(notes.all('config.applied').map(({ event }) => event.format)).toEqual(['none'])
  expect(journal(notes, 'systemd')).toEqual([])
})

longTest('still writes the address if the user-data is rejected, and fails only that unit', () => {
  const { world, notes } = boot(
    { provider: 'ec2', userData: '#cloud-config\na: [\n', userDataFile: null },
    { provider: 'config-drive', ...WRITES_ADDRESS_FILE },
  )

  world.runUntil(seconds(2))

  expect(fileWrites(notes)).toEqual([
    '1 Updated /etc/environment',
    '1 Wrote file /etc/a-10.10.10.1 to filesystem',
    '1 Updated /etc/environment',
  ])
  expect(journal(notes, 'systemd')).toEqual([
    '1 oem-cloudinit.service: Main process exited, code=exited, status=1/FAILURE',
    "1 oem-cloudinit.service: Failed with result 'exit-code'.",
    '1 Failed to start Cloudinit from platform metadata.',
  ])
})

test('runs each unit in its own process', () => {
  const { world, notes } = boot(
    { provider: 'ec2', userData: USER_DATA, userDataFile: null },
    { provider: 'file', ...NO_DOCUMENT },
  )

  world.runUntil(seconds(2))

  const lines = notes.all('journal.line').filter(({ machine }) => machine === 'm1')
  const pids = lines.map(({ event: { source, pid } }) => `${source} ${pid}`)
  expect([...new Set(pids)]).toEqual([
    'coreos-cloudinit 411',
    'systemd 1',
    'coreos-cloudinit 412',
    'etcd 413',
  ])
})

test("applies a second run's drop-in to a running unit only after that unit restarts", () => {
  const other = USER_DATA.replaceAll('$private_ipv4:4001', '$private_ipv4:4002')
  const { world, notes } = boot(
    { provider: 'ec2', userData: USER_DATA, userDataFile: null },
    { provider: 'config-drive', userData: other, userDataFile: null },
  )

  world.runUntil(seconds(3))
  world.apply({ kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' })
  world.runUntil(seconds(20))

  const listening = notes.all('server.listening').filter(({ machine }) => machine === 'm1')
  expect(listening.map(({ event }) => event.clientUrl)).toEqual([
    'http://10.10.10.1:4001',
    'http://10.10.10.1:4002',
  ])
})

test('shuts down immediately while waiting for a datasource, and waits again after the reboot', () => {
  const { world, notes } = boot({ provider: 'ec2', ...NO_DOCUMENT, availableAt: null })
  world.runUntil(seconds(100))

  world.apply({ kind: 'reboot', machine: 'm1' })
  world.runUntil(seconds(450))

  expect(notes.all('machine.powered-off').map(({ t }) => t)).toEqual([seconds(100)])
  expect(notes.all('datasource.failed').map(({ t }) => t)).toEqual([seconds(401)])
})

test('continues identically in a world forked while waiting for a datasource', () => {
  const late = { availableAt: seconds(40), status: 503, recoversAt: seconds(70) }
  const { world, notes } = boot({ provider: 'ec2', ...WRITES_ADDRESS_FILE, ...late })
  world.runUntil(seconds(20))
  const forkNotes = new EventRecorder()

  const fork = world.fork(forkNotes)
  fork.runUntil(seconds(100))
  const before = notes.records.length
  world.runUntil(seconds(100))

  expect(notes.records.slice(before)).toEqual(forkNotes.records)
  expect(fork.fingerprint).toBe(world.fingerprint)
  expect(fileWrites(forkNotes)).toHaveLength(2)
})
