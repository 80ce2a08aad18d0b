import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { runButane } from '../../../src/machine/ignition/butane.ts'
import type { JournalLine } from '../../../src/sim/host/event.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import { type DatasourceConfig, DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { Notes } from '../../etcd/v04/lab.ts'
import { BUTANE_SEED } from './butane-seed.ts'

const ON_EC2 = BUTANE_SEED.replaceAll('COREOS_CUSTOM_PRIVATE_IPV4', 'COREOS_EC2_IPV4_LOCAL')
const SITE = `${BUTANE_SEED}    - name: coreos-metadata.service
      dropins:
        - name: 10-site.conf
          contents: |
            [Service]
            ExecStart=
            ExecStart=/opt/bin/site-metadata
`

/** Stands in for etcd: prints what it was called with, and is up at once unless its address is empty. */
const STAND_IN: Program<{ readonly kind: 'up' }> = {
  name: 'etcd',
  edition: '3.4',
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
  readonly steps?: readonly { readonly at: number; readonly does: Action }[]
}

function boot(userData: string, { source = {}, steps = [] }: Boot = {}) {
  const notes = new Notes()
  const datasource = { provider: 'ec2', userData, userDataFile: 'config.bu', ...source }
  const world = World.create(
    {
      edition: '3.4',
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
          bootsAt: 0,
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
    { programs: [erase(STAND_IN)] },
  )
  const lines = (source: string): string[] =>
    notes
      .all('journal.line')
      .filter(({ event }) => event.source === source)
      .map(({ event }) => (event as JournalLine).text)
  return { world, notes, lines }
}

describe('a machine that Ignition sets up', () => {
  test('starts etcd by the seed document: metadata first, variables filled in, READY awaited', () => {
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

  test('starts the same by what Butane has made of that document', () => {
    const json = runButane(ON_EC2).stdout
    const fromJson = boot(json)
    const fromButane = boot(ON_EC2)

    for (const { world } of [fromJson, fromButane]) world.runUntil(seconds(10))

    expect(fromJson.lines('etcd-wrapper')).toEqual(fromButane.lines('etcd-wrapper'))
    expect(fromJson.lines('etcd-wrapper')).toContain('--listen-peer-urls=http://10.0.0.7:2380')
    expect(fromJson.notes.all('config.warning')).toEqual([])
  })

  test('stops for JSON that Ignition refuses, and tells where', () => {
    const json = runButane(ON_EC2).stdout.replace('"enabled":true', '"enabled":"true"')
    const { world, notes, lines } = boot(json)

    world.runUntil(seconds(10))

    expect(lines('ignition').slice(-2)).toEqual([
      'error at line 1 col 715: json: cannot unmarshal string into Go struct field systemd.units.enabled of type bool',
      'Ignition failed: config is not valid',
    ])
    expect(notes.all('config.rejected')).toHaveLength(1)
  })

  test('keeps what was written over a reboot, and asks for nothing again', () => {
    const { world, lines } = boot(ON_EC2, {
      steps: [{ at: seconds(10), does: { kind: 'reboot', machine: 'm1' } }],
    })

    world.runUntil(seconds(30))

    expect(lines('ignition').filter((line) => line.startsWith('GET result'))).toHaveLength(1)
    expect(lines('systemd').filter((line) => line.startsWith('Started etcd'))).toHaveLength(2)
  })

  test('takes the name variable away from a command with a name', () => {
    const { world, lines } = boot(ON_EC2.replace('$ETCD_OPTS', '--name=a'))

    world.runUntil(seconds(10))

    expect(lines('etcd-wrapper')).toContain('ETCD_NAME=undefined')
  })

  test('gives no address under the names of a site of its own, and etcd is restarted every 10 s', () => {
    const { world, lines } = boot(BUTANE_SEED)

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

  test("lets a site's own program write those names", () => {
    const { world, lines } = boot(SITE)

    world.runUntil(seconds(10))

    expect(lines('etcd-wrapper')[0]).toBe('--listen-peer-urls=http://10.0.0.7:2380')
  })

  test('does not start etcd when the metadata come late: its job fails, and nothing tries again', () => {
    const late = { metaDataAnswers: 503, recoversAt: seconds(55) }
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

  test('misses the file of a platform that the agent does not know, at each attempt', () => {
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

  test('starts nothing that is not enabled, and says nothing about it', () => {
    const { world, lines } = boot(ON_EC2.replace('      enabled: true\n', ''))

    world.runUntil(seconds(20))

    expect(lines('systemd')).toEqual([])
  })

  test('refuses a unit with two commands for good', () => {
    const { world, lines } = boot(ON_EC2.replace('            ExecStart=\n', ''))

    world.runUntil(seconds(30))

    expect(lines('systemd')).toEqual([
      'etcd-member.service: Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.',
      'etcd-member.service: Cannot add dependency job, ignoring: Unit etcd-member.service has a bad unit file setting.',
    ])
  })

  test('stops in the emergency shell when its document is refused', () => {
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

  test('asks for its document until the service answers', () => {
    const { world, lines } = boot(ON_EC2, { source: { availableAt: seconds(9) } })

    world.runUntil(seconds(30))

    expect(lines('ignition').filter((line) => line.includes('attempt')).length).toBeGreaterThan(4)
    expect(lines('systemd').at(-1)).toBe('Started etcd (System Application Container).')
  })

  test('goes on alike in a fork', () => {
    const { world, notes } = boot(BUTANE_SEED)
    world.runUntil(seconds(6))
    const forked = new Notes()
    const fork = world.fork(forked)

    world.runUntil(seconds(40))
    fork.runUntil(seconds(40))

    expect(fork.fingerprint).toEqual(world.fingerprint)
    expect(forked.told).toEqual(notes.told.slice(-forked.told.length))
  })
})
