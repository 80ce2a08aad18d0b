import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { runButane } from '../../../src/machine/ignition/butane.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { type DatasourceConfig, DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { EventRecorder } from '../../etcd/v04/lab.ts'
import { EXAMPLE_BUTANE } from './example-butane.ts'

const ON_EC2 = EXAMPLE_BUTANE.replaceAll('COREOS_CUSTOM_PRIVATE_IPV4', 'COREOS_EC2_IPV4_LOCAL')
const WITH_CUSTOM_AGENT = `${EXAMPLE_BUTANE}    - name: coreos-metadata.service
      dropins:
        - name: 10-site.conf
          contents: |
            [Service]
            ExecStart=
            ExecStart=/opt/bin/site-metadata
`

/**
 * A fake etcd that logs its arguments and reports readiness immediately, or exits if its peer
 * address is empty.
 */
const FAKE_ETCD: Program<{ readonly kind: 'up' }> = {
  name: 'etcd',
  etcdVersions: ['3.4'],
  timers: [],
  start(system, { args, env }) {
    for (const arg of args) system.log(arg)
    for (const name of ['ETCD_NAME', 'ETCD_DATA_DIR']) system.log(`${name}=${env.get(name)}`)
    if (args.includes('--listen-peer-urls=http://:2380')) system.exit(1)
    else system.notifyReady()
    return { kind: 'up' }
  },
  handle() {},
  clone: (state) => state,
}

interface Boot {
  readonly source?: Partial<DatasourceConfig>
  readonly steps?: readonly { readonly at: number; readonly action: Action }[]
}

function boot(userData: string, { source = {}, steps = [] }: Boot = {}) {
  const notes = new EventRecorder()
  const datasource = { provider: 'ec2', userData, userDataFile: 'config.bu', ...source }
  const world = SimulatedWorld.create(
    {
      etcdVersion: '3.4',
      seed: 's',
      startUs: 1_700_000_000_000_000,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: [
        {
          name: 'm1',
          machineId: '0d79b4791be9688332cc05367366551e',
          privateIpv4: '10.0.0.7',
          publicIpv4: null,
          bootAt: 0,
          bare: false,
          userData: null,
          userDataFile: null,
          datasources: [datasource],
        },
      ],
      steps,
      bugs: [],
    },
    notes,
    { programs: [eraseProgramTypes(FAKE_ETCD)] },
  )
  const lines = (source: string): string[] =>
    notes
      .all('journal.line')
      .filter(({ event }) => event.source === source)
      .map(({ event }) => (event as JournalLine).text)
  return { world, notes, lines }
}

describe('a machine provisioned by Ignition', () => {
  test('runs the metadata agent, then starts etcd with expanded variables and waits for readiness', () => {
    const { world, notes, lines } = boot(ON_EC2)

    world.runUntil(seconds(10))

    expect(lines('systemd')).toEqual([
      'Starting Flatcar Metadata Agent...',
      'Finished Flatcar Metadata Agent.',
      'Starting etcd (System Application Container)...',
      'Started etcd (System Application Container).',
    ])
    expect(lines('etcd-wrapper')).toEqual([
      '--listen-peer-urls=http://10.0.0.7:2380',
      '--listen-client-urls=http://0.0.0.0:2379,http://0.0.0.0:4001',
      '--initial-advertise-peer-urls=http://10.0.0.7:2380',
      '--advertise-client-urls=http://10.0.0.7:2379,http://10.0.0.7:4001',
      '--discovery=https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3',
      'ETCD_NAME=0d79b4791be9688332cc05367366551e',
      'ETCD_DATA_DIR=/var/lib/etcd',
    ])
    expect(notes.all('config.applied').map(({ event }) => event)).toEqual([
      { kind: 'config.applied', format: 'ignition', units: ['etcd-member.service'] },
    ])
  })

  test('starts etcd identically from the Ignition JSON that Butane produces', () => {
    const json = runButane(ON_EC2).stdout
    const fromJson = boot(json)
    const fromButane = boot(ON_EC2)

    for (const { world } of [fromJson, fromButane]) world.runUntil(seconds(10))

    expect(fromJson.lines('etcd-wrapper')).toEqual(fromButane.lines('etcd-wrapper'))
    expect(fromJson.lines('etcd-wrapper')).toContain('--listen-peer-urls=http://10.0.0.7:2380')
  })

  test('starts etcd from a spec 2 config that lists its unit twice', () => {
    const dropins = [{ name: '10-a.conf', contents: '[Service]\nEnvironment=ETCD_NAME=a\n' }]
    const units = [
      { name: 'etcd-member.service', enable: true },
      { name: 'etcd-member.service', dropins },
    ]
    const { world, lines } = boot(
      JSON.stringify({ ignition: { version: '2.0.0' }, systemd: { units } }),
    )

    world.runUntil(seconds(10))

    expect(lines('etcd-wrapper')).toContain('ETCD_NAME=a')
  })

  test('stops the boot on invalid Ignition JSON and logs the location', () => {
    const json = runButane(ON_EC2).stdout.replace('"enabled":true', '"enabled":"true"')
    const { world, notes, lines } = boot(json)

    world.runUntil(seconds(10))

    expect(lines('ignition').slice(-2)).toEqual([
      'error at line 1 col 715: json: cannot unmarshal string into Go struct field systemd.units.enabled of type bool',
      'Ignition failed: config is not valid',
    ])
    expect(notes.all('config.rejected')).toHaveLength(1)
  })

  test('keeps its files across a reboot and does not fetch the config again', () => {
    const { world, lines } = boot(ON_EC2, {
      steps: [{ at: seconds(10), action: { kind: 'reboot', machine: 'm1' } }],
    })

    world.runUntil(seconds(30))

    expect(lines('ignition').filter((line) => line.startsWith('GET result'))).toHaveLength(1)
    expect(lines('systemd').filter((line) => line.startsWith('Started etcd'))).toHaveLength(2)
  })

  test('unsets ETCD_NAME if the command has a --name flag', () => {
    const { world, lines } = boot(ON_EC2.replace('$ETCD_OPTS', '--name=a'))

    world.runUntil(seconds(10))

    expect(lines('etcd-wrapper')).toContain('ETCD_NAME=undefined')
  })

  test('leaves COREOS_CUSTOM_* variables empty on EC2, so etcd fails and is restarted', () => {
    const { world, lines } = boot(EXAMPLE_BUTANE)

    world.runUntil(seconds(25))

    expect(lines('etcd-wrapper')).toContain('--listen-peer-urls=http://:2380')
    expect(lines('systemd').slice(2, 7)).toEqual([
      'Starting etcd (System Application Container)...',
      'etcd-member.service: Main process exited, code=exited, status=1/FAILURE',
      "etcd-member.service: Failed with result 'exit-code'.",
      'Failed to start etcd (System Application Container).',
      'etcd-member.service: Scheduled restart job, restart counter is at 1.',
    ])
  })

  test('lets a custom metadata agent set the COREOS_CUSTOM_* variables', () => {
    const { world, lines } = boot(WITH_CUSTOM_AGENT)

    world.runUntil(seconds(10))

    expect(lines('etcd-wrapper')[0]).toBe('--listen-peer-urls=http://10.0.0.7:2380')
  })

  test('never starts etcd if its dependency on the metadata agent fails once', () => {
    const late = { metadataStatus: 503, recoversAt: seconds(55) }
    const { world, lines } = boot(ON_EC2, { source: late })

    world.runUntil(seconds(120))

    expect(lines('coreos-metadata').slice(0, 12)).toHaveLength(12)
    expect(lines('systemd')).toEqual([
      'Starting Flatcar Metadata Agent...',
      'coreos-metadata.service: Main process exited, code=exited, status=1/FAILURE',
      "coreos-metadata.service: Failed with result 'exit-code'.",
      'Failed to start Flatcar Metadata Agent.',
      'Dependency failed for etcd (System Application Container).',
      "etcd-member.service: Job etcd-member.service/start failed with result 'dependency'.",
      'coreos-metadata.service: Scheduled restart job, restart counter is at 1.',
      'Starting Flatcar Metadata Agent...',
      'Finished Flatcar Metadata Agent.',
    ])
  })

  test('fails to load the environment file on a platform that the metadata agent does not support', () => {
    const { world, lines } = boot(ON_EC2, { source: { provider: 'vmware' } })

    world.runUntil(seconds(15))

    expect(lines('systemd').slice(0, 7)).toEqual([
      'Flatcar Metadata Agent was skipped because no trigger condition checks were met.',
      'Starting etcd (System Application Container)...',
      'etcd-member.service: Failed to load environment files: No such file or directory',
      "etcd-member.service: Failed to run 'start' task: No such file or directory",
      "etcd-member.service: Failed with result 'resources'.",
      'Failed to start etcd (System Application Container).',
      'etcd-member.service: Scheduled restart job, restart counter is at 1.',
    ])
  })

  test('silently skips a unit that is not enabled', () => {
    const { world, lines } = boot(ON_EC2.replace('      enabled: true\n', ''))

    world.runUntil(seconds(20))

    expect(lines('systemd')).toEqual([])
  })

  test('never starts a unit that has two ExecStart commands', () => {
    const { world, lines } = boot(ON_EC2.replace('            ExecStart=\n', ''))

    world.runUntil(seconds(30))

    expect(lines('systemd')).toEqual([
      'etcd-member.service: Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.',
      'etcd-member.service: Cannot add dependency job, ignoring: Unit etcd-member.service has a bad unit file setting.',
    ])
  })

  test('enters emergency mode if the config is rejected', () => {
    const { world, notes, lines } = boot(
      ON_EC2.replace('- name: etcd-member.service', '- name: etcd'),
    )

    world.runUntil(seconds(20))

    expect(lines('systemd').at(-1)).toBe('Reached target Emergency Mode.')
    expect(notes.all('config.rejected').map(({ event }) => event)).toEqual([
      {
        kind: 'config.rejected',
        line: 5,
        message: 'error at $.systemd.units.0.name, line 5 col 13: invalid systemd unit extension',
      },
    ])
  })

  test('retries fetching the config until the metadata service responds', () => {
    const { world, lines } = boot(ON_EC2, { source: { availableAt: seconds(9) } })

    world.runUntil(seconds(30))

    expect(lines('ignition').filter((line) => line.includes('attempt')).length).toBeGreaterThan(4)
    expect(lines('systemd').at(-1)).toBe('Started etcd (System Application Container).')
  })

  test('continues identically in a forked world', () => {
    const { world, notes } = boot(EXAMPLE_BUTANE)
    world.runUntil(seconds(6))
    const forked = new EventRecorder()
    const fork = world.fork(forked)

    world.runUntil(seconds(40))
    fork.runUntil(seconds(40))

    expect(fork.fingerprint).toEqual(world.fingerprint)
    expect(forked.records).toEqual(notes.records.slice(-forked.records.length))
  })
})
