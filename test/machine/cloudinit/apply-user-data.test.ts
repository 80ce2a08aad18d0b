import { describe, expect, test } from 'vitest'
import {
  formatUnitCommandCall,
  formatUnitCommandResult,
  type ProvisionInput,
  provision,
} from '../../../src/machine/cloudinit/apply-user-data.ts'
import { parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import { planUnits } from '../../../src/machine/cloudinit/unit-plan.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { EXAMPLE_CLOUD_CONFIG, MACHINE } from './example-config.ts'

const createInput = (
  userData: string | null,
  parts: Partial<ProvisionInput> = {},
): ProvisionInput => ({
  userData,
  datasource: 'ec2-metadata-service',
  privateIpv4: '10.10.10.1',
  publicIpv4: null,
  environment: new Map(),
  files: new Map(),
  logTime: '2014/08/10 14:00:01',
  validator: 'none',
  ...parts,
})

const journalLines = (input: ProvisionInput): string[] =>
  provision(input).journal.map((line) => line.text)

describe('the example cloud-config (spec 11)', () => {
  test('generates a drop-in with the address, discovery URL and peer address, in that order', () => {
    const provisioned = provision(createInput(EXAMPLE_CLOUD_CONFIG))

    expect(provisioned).toEqual({
      outcome: 'applied',
      exitCode: 0,
      hostname: null,
      journal: [
        'Checking availability of "ec2-metadata-service"',
        'Fetching user-data from datasource of type "ec2-metadata-service"',
        'Fetching meta-data from datasource of type "ec2-metadata-service"',
        'Parsing user-data as cloud-config',
        'Merging cloud-config from meta-data and user-data',
        'Writing file to "/etc/environment"',
        'Wrote file to "/etc/environment"',
        'Updated /etc/environment',
        'Writing drop-in unit "20-cloudinit.conf" to filesystem',
        'Writing file to "/run/systemd/system/etcd.service.d/20-cloudinit.conf"',
        'Wrote file to "/run/systemd/system/etcd.service.d/20-cloudinit.conf"',
        'Wrote drop-in unit "20-cloudinit.conf"',
        'Ensuring runtime unit file "etcd.service" is unmasked',
        'Ensuring runtime unit file "etcd2.service" is unmasked',
        'Ensuring runtime unit file "fleet.service" is unmasked',
        'Ensuring runtime unit file "locksmithd.service" is unmasked',
      ].map((text) => ({ stream: 'stderr', text: `2014/08/10 14:00:01 ${text}` })),
      files: [
        { path: '/etc/environment', content: 'COREOS_PRIVATE_IPV4=10.10.10.1\n', mode: 0o644 },
        {
          path: '/run/systemd/system/etcd.service.d/20-cloudinit.conf',
          content: `[Service]
Environment="ETCD_ADDR=10.10.10.1:4001"
Environment="ETCD_DISCOVERY=https://discovery.etcd.io/506f6c1bc729377252232a0121247119"
Environment="ETCD_PEER_ADDR=10.10.10.1:7001"
`,
          mode: 0o644,
        },
      ],
      createdUsers: [],
      dockerUsers: [],
      rootOnly: [],
      unmasked: ['etcd', 'etcd2', 'fleet', 'locksmithd'].map(
        (name) => `/run/systemd/system/${name}.service`,
      ),
      enabled: [],
      commands: [
        { unit: 'etcd.service', command: 'start' },
        { unit: 'fleet.service', command: 'start' },
      ],
    })
  })

  test('passes the options to etcd as environment variables, with the machine ID as its name', () => {
    const { files } = provision(createInput(EXAMPLE_CLOUD_CONFIG))
    const contents = new Map(files.map((file) => [file.path, file.content]))

    const unit = loadUnit('etcd.service', contents, MACHINE)

    expect(unit).toEqual({
      name: 'etcd.service',
      description: 'etcd',
      type: 'simple',
      commands: [{ path: '/usr/bin/etcd', program: 'etcd', words: [], mayFail: false }],
      preCommands: [],
      stopCommands: [],
      postCommands: [],
      directories: [],
      user: 'etcd',
      environmentFiles: [],
      environment: new Map([
        ['ETCD_DATA_DIR', '/var/lib/etcd'],
        ['ETCD_NAME', MACHINE.machineId],
        ['ETCD_ADDR', '10.10.10.1:4001'],
        ['ETCD_DISCOVERY', 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'],
        ['ETCD_PEER_ADDR', '10.10.10.1:7001'],
      ]),
      restart: 'always',
      restartSecUs: 10_000_000,
      conflicts: ['etcd2.service'],
      startLimit: { burst: 5, intervalUs: 10_000_000 },
      startTimeoutUs: 90_000_000,
      stopTimeoutUs: 90_000_000,
      remainsAfterExit: false,
      isQuiet: false,
      requires: [],
      bindsTo: [],
      wants: [],
      after: [],
      before: [],
      installedIn: [],
      kernelConditions: [],
      warnings: [],
      loadError: null,
    })
  })

  test('logs a deprecation warning only with the validator of the last release', () => {
    const warning =
      '2014/08/10 14:00:01 line 4: warning: deprecated key "etcd" (etcd is no longer shipped in Container Linux)'

    expect(journalLines(createInput(EXAMPLE_CLOUD_CONFIG, { validator: 'last' }))).toContain(
      warning,
    )
    expect(journalLines(createInput(EXAMPLE_CLOUD_CONFIG))).not.toContain(warning)
  })

  test('falls back to the environment, then to an empty string, if the datasource has no address', () => {
    const environment = new Map([['COREOS_PRIVATE_IPV4', '10.0.0.9']])

    const fallback = provision(
      createInput(EXAMPLE_CLOUD_CONFIG, { privateIpv4: null, environment }),
    )
    const empty = provision(createInput(EXAMPLE_CLOUD_CONFIG, { privateIpv4: null }))

    expect(fallback.files.at(-1)?.content).toContain('"ETCD_ADDR=10.0.0.9:4001"')
    expect(empty.files.at(-1)?.content).toContain('"ETCD_ADDR=:4001"')
    expect(empty.files.map((file) => file.path)).not.toContain('/etc/environment')
  })
})

describe('an invalid cloud-config (spec 4.6)', () => {
  test('is rejected for one extra space, with a 0-based line number in the error', () => {
    const provisioned = provision(
      createInput(EXAMPLE_CLOUD_CONFIG.replace('  units:', '   units:')),
    )

    expect(provisioned).toMatchObject({
      outcome: 'rejected',
      exitCode: 1,
      rejection: { line: 10, message: 'YAML error: line 9: did not find expected key' },
      commands: [],
    })
    expect(provisioned.files.map((file) => file.path)).toEqual(['/etc/environment'])
    expect(provisioned.journal.filter((line) => line.stream === 'stdout')).toEqual([
      {
        stream: 'stdout',
        text: 'Failed to parse user-data: YAML error: line 9: did not find expected key',
      },
      { stream: 'stdout', text: 'Continuing...' },
    ])
  })

  test('runs the unit commands only up to the first unsupported one', () => {
    const provisioned = provision(
      createInput(`#cloud-config
coreos:
  units:
    - { name: a.service, command: start }
    - { name: b.service, command: strat }
    - { name: c.service, command: start }
`),
    )

    expect(provisioned).toMatchObject({
      outcome: 'applied',
      exitCode: 1,
      commands: [{ unit: 'a.service', command: 'start' }],
      unsupportedCommand: { unit: 'b.service', command: 'strat' },
      failure: 'Failed to apply cloud-config: Unsupported systemd command "strat"',
    })
  })
})

test.each([
  [null, 'nothing', 0],
  ['', 'nothing', 0],
  ['#!/bin/sh\n', 'script', 0],
  ['{"ignition":{"version":"2.0.0"}}', 'nothing', 0],
  ['\x1f\x8b junk', 'nothing', 1],
  ['hello', 'rejected', 1],
  ['#cloud-config', 'applied', 0],
])('user-data %j has outcome %s and exit code %i', (userData, outcome, exitCode) => {
  expect(provision(createInput(userData))).toMatchObject({ outcome, exitCode, commands: [] })
})

test('quotes the command and the unit name in log lines', () => {
  const command = { unit: 'etcd.service', command: 'start' } as const

  expect(formatUnitCommandCall(command)).toBe('Calling unit command "start" on "etcd.service"')
  expect(formatUnitCommandResult(command, 'done')).toBe('Result of "start" on "etcd.service": done')
})

test('updates the addresses in /etc/environment in place', () => {
  const provisionWith = (text: string) =>
    provision(
      createInput(null, {
        files: new Map([['/etc/environment', text]]),
        publicIpv4: '203.0.113.1',
      }),
    ).files
  const content =
    'COREOS_PRIVATE_IPV4=10.10.10.1\n# mine\nOTHER=x\nCOREOS_PUBLIC_IPV4=203.0.113.1\n'

  expect(provisionWith('COREOS_PRIVATE_IPV4=10.0.0.1\n# mine\nOTHER=x')).toEqual([
    { path: '/etc/environment', content, mode: 0o644 },
  ])
  expect(provisionWith(content)).toEqual([])
})

test('makes every generated unit a runtime unit except update-engine', () => {
  const units = '  units: [{ name: update-engine.service, mask: true }]\n'
  const update = '  update: { reboot-strategy: etcd-lock, group: edge }\n'
  const result = parseCloudConfig(`#cloud-config\ncoreos:\n${update}${units}`)
  const output = { log: [], files: [], existingFiles: new Map() }
  const runtime = (name: string) => `unmask /run/systemd/system/${name}.service`

  expect(result.kind === 'parsed' && planUnits(result.config, output).actions).toEqual([
    'mask /etc/systemd/system/update-engine.service',
    ...['etcd', 'etcd2', 'fleet', 'locksmithd', 'locksmithd'].map(runtime),
    'restart locksmithd.service',
    'restart update-engine.service',
  ])
})
