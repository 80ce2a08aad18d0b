import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import { type DatasourceConfig, DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { Notes } from '../../etcd/v04/lab.ts'
import { USER_DATA } from '../../support/seed-document.ts'

const NO_DOCUMENT = { userData: null, userDataFile: null }

/** A document that writes a file with the address it was given for a name. */
const WRITING = {
  userData: '#cloud-config\nwrite_files:\n  - path: /etc/a-$private_ipv4\n',
  userDataFile: null,
}

/** One machine that boots at once and has these datasources; nothing is random about its boot. */
function boot(...datasources: readonly DatasourceConfig[]) {
  const notes = new Notes()
  const machine = {
    name: 'm1',
    machineId: '0d79b4791be9688332cc05367366551e',
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
    bootsAt: 0,
    bare: false,
    ...NO_DOCUMENT,
    datasources,
  }
  const network = { ...DEFAULT_NETWORK, bootTime: { from: seconds(1), to: seconds(1) } }
  const worldConfig = {
    edition: '0.4',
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
  return { world: World.create(worldConfig, notes), notes }
}

/** Lines of a source with their seconds, coreos-cloudinit's without the log time. */
function journal(notes: Notes, source = 'coreos-cloudinit'): readonly string[] {
  return notes
    .all('journal.line')
    .filter(({ event }) => event.source === source)
    .map(({ t, event }) => {
      const { text } = event as JournalLine
      return `${t / 1_000_000} ${text.replace(/^\d{4}\/\S+ \S+ /, '')}`
    })
}

const written = (notes: Notes) =>
  journal(notes).filter((line) => /Wrote file \/|Updated/.test(line))
const asked = (notes: Notes) => journal(notes).filter((line) => line.includes('user-data from'))

test('the units start together, in the order of their names; the config drive waits for one', () => {
  const { world, notes } = boot(
    { provider: 'config-drive', ...NO_DOCUMENT },
    { provider: 'file', ...NO_DOCUMENT },
    { provider: 'proc-cmdline', ...NO_DOCUMENT },
    { provider: 'gce', ...NO_DOCUMENT, availableAt: seconds(3) },
  )

  world.runUntil(seconds(10))

  expect(asked(notes)).toEqual([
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

test('a config drive has the address that the metadata service before it left behind', () => {
  const { world, notes } = boot(
    { provider: 'ec2', ...NO_DOCUMENT },
    { provider: 'config-drive', ...WRITING },
  )

  world.runUntil(seconds(2))

  expect(written(notes)).toEqual([
    '1 Updated /etc/environment',
    '1 Wrote file /etc/a-10.10.10.1 to filesystem',
    '1 Updated /etc/environment',
  ])
  expect(notes.all('config.warning')).toEqual([])
})

test('a file is read beside the metadata service: its address comes with the second boot', () => {
  const { world, notes } = boot(
    { provider: 'ec2', ...NO_DOCUMENT },
    { provider: 'file', ...WRITING },
  )

  world.runUntil(seconds(2))
  world.apply({ kind: 'reboot', machine: 'm1' })
  world.runUntil(seconds(5))

  expect(written(notes)).toEqual([
    '1 Updated /etc/environment',
    '1 Wrote file /etc/a- to filesystem',
    '3 Updated /etc/environment',
    '3 Wrote file /etc/a-10.10.10.1 to filesystem',
    '3 Updated /etc/environment',
  ])
})

test('a metadata service that is never there fails its unit; the others are served', () => {
  const { world, notes } = boot(
    { provider: 'ec2', userData: USER_DATA, userDataFile: null, availableAt: null },
    { provider: 'config-drive', ...WRITING },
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
      why: 'No datasources available in time',
    },
  ])
  expect(asked(notes)).toEqual(['301 Fetching user-data from datasource of type "cloud-drive"'])
  expect(world.machines()[0]).toMatchObject({ power: 'on', programs: ['init'] })
})

test('without meta-data nothing at all is applied; without user-data the addresses are', () => {
  const noMetaData = boot({ provider: 'packet', ...WRITING, metaDataAnswers: 500 })
  const noUserData = boot({ provider: 'packet', ...WRITING, answers: 500 })

  for (const { world } of [noMetaData, noUserData]) world.runUntil(seconds(60))

  expect(written(noMetaData.notes)).toEqual([])
  expect(noMetaData.notes.all('config.applied')).toEqual([])
  expect(written(noUserData.notes)).toEqual(['52.3 Updated /etc/environment'])
  for (const { notes } of [noMetaData, noUserData]) {
    expect(journal(notes, 'systemd')[0]).toMatch(/^52\.3 oem-cloudinit.*status=1\/FAILURE$/)
  }
})

test('a 404 is no user-data and no mistake', () => {
  const { world, notes } = boot({ provider: 'ec2', ...WRITING, answers: 404 })

  world.runUntil(seconds(2))

  expect(written(notes)).toEqual(['1 Updated /etc/environment'])
  expect(notes.all('config.applied').map(({ event }) => event.format)).toEqual(['none'])
  expect(journal(notes, 'systemd')).toEqual([])
})

test('a document that is rejected leaves the address behind, and only its unit fails', () => {
  const { world, notes } = boot(
    { provider: 'ec2', userData: '#cloud-config\na: [\n', userDataFile: null },
    { provider: 'config-drive', ...WRITING },
  )

  world.runUntil(seconds(2))

  expect(written(notes)).toEqual([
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

test('each unit has a process of its own', () => {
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

test('what a second run writes for a running unit holds from its next start on', () => {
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

test('a machine that is switched off while it waits goes off at once, and waits again', () => {
  const { world, notes } = boot({ provider: 'ec2', ...NO_DOCUMENT, availableAt: null })
  world.runUntil(seconds(100))

  world.apply({ kind: 'reboot', machine: 'm1' })
  world.runUntil(seconds(450))

  expect(notes.all('machine.powered-off').map(({ t }) => t)).toEqual([seconds(100)])
  expect(notes.all('datasource.failed').map(({ t }) => t)).toEqual([seconds(401)])
})

test('a world that is forked while a machine waits goes the same way', () => {
  const late = { availableAt: seconds(40), answers: 503, recoversAt: seconds(70) }
  const { world, notes } = boot({ provider: 'ec2', ...WRITING, ...late })
  world.runUntil(seconds(20))
  const forkNotes = new Notes()

  const fork = world.fork(forkNotes)
  fork.runUntil(seconds(100))
  const before = notes.told.length
  world.runUntil(seconds(100))

  expect(notes.told.slice(before)).toEqual(forkNotes.told)
  expect(fork.fingerprint).toBe(world.fingerprint)
  expect(written(forkNotes)).toHaveLength(2)
})
