import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { check, simulate } from '../../src/frontends/testing/testing.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, type ScenarioInput, Simulation, scenario, seconds } from '../../src/index.ts'
import { etcdsim, writeTempFile } from './cli/run-cli.ts'
import { cloudConfig, docker, ETCD, FETCH } from './cloud-config.ts'

type Entries = Parameters<typeof cloudConfig>[0]

/** Entries of a cloud-config, or the whole user-data. */
type UserData = Entries | string

const strictly = (data: UserData, items: readonly string[] = []): ScenarioInput => ({
  strict: true,
  cluster: { size: 1, 'user-data': typeof data === 'string' ? data : cloudConfig(data) },
  'allow-skipped': [...items],
  duration: '6s',
})

const run = (input: ScenarioInput) => runScenario(scenario(input))
const subjectsOf = (input: ScenarioInput) => run(input).warnings.map(({ subject }) => subject)

const NEEDS_CERTS = `${ETCD}\n[Unit]\nRequires=certs.service`
const HARDENED = { kv: `${ETCD}\nProtectSystem=full` }
const CONTAINER = { kv: docker('--net=host -v /a:/data') }
const QUADLET = { '/etc/containers/systemd/kv.container': '[Container]\nImage=quay.io/coreos/etcd' }

const UNITS = '/etc/systemd/system'
const WITH_FILE = `EnvironmentFile=-/a\n${ETCD}`
const INLINE = { files: [{ path: '/a', contents: { source: 'data:,A=a' } }] }
const WRAPPER = 'ExecStart=/usr/lib/flatcar/etcd-wrapper'
const ETCD2 = { kv: ETCD.replace('etcd', 'etcd2') }
const MOUNTED = `${ETCD}\n[Unit]\nRequires=var.mount\nAfter=var.mount`
const MOUNT = { [`${UNITS}/var.mount`]: '[Mount]\nWhat=/dev/a\nWhere=/var' }
const DEFRAG = { name: 'a.service', contents: '[Service]\nExecStart=/usr/bin/etcdctl defrag' }
const MKDIR = { name: 'a.service', contents: '[Service]\nType=oneshot\nExecStart=/bin/mkdir /a' }
const TIMER = { name: 'a.timer', enabled: true, contents: '[Timer]\nOnBootSec=5s' }
const link = (path: string) => ({ links: [{ path, target: '/srv' }] })

/** Returns an Ignition config that starts `kv.service` with these lines. */
function ignition(kv: string, storage = {}, others: readonly object[] = [], config = {}): string {
  const contents = `[Service]\n${kv}\n[Install]\nWantedBy=multi-user.target`
  const units = [{ name: 'kv.service', enabled: true, contents }, ...others]
  return JSON.stringify(
    { ignition: { version: '3.3.0', config }, storage, systemd: { units } },
    null,
    1,
  )
}

describe.each<
  [
    item: string,
    entries: UserData,
    advice: string,
    followed: UserData,
    added?: Partial<ScenarioInput>,
  ]
>([
  ['certs.service', { kv: NEEDS_CERTS, certs: FETCH }, 'Supply the files', { kv: ETCD, '/a': 'a' }],
  ['ProtectSystem', HARDENED, 'Remove it', { kv: ETCD }],
  [
    'ExecStartPre=/usr/bin/install (1717)',
    { kv: `ExecStartPre=/usr/bin/install -d /a\n${ETCD}` },
    'Supply the files',
    { kv: ETCD },
  ],
  ['--restart', { kv: docker('--restart=always --net=host -v /a:/data') }, 'Remove it', CONTAINER],
  ['--network', { kv: docker('-v /a:/data') }, 'Use --network=host', CONTAINER],
  [
    '--network',
    { kv: docker('-v /a:/data') },
    'map each port',
    { kv: docker('-p 2379:2379 -v /a:/data') },
  ],
  [
    '/opt/join',
    { kv: CONTAINER.kv.replace(' etcd ', ' /opt/join ') },
    'Run etcd directly',
    CONTAINER,
  ],
  [
    './usr/local/bin/etcd',
    { kv: CONTAINER.kv.replace(' etcd ', ' ./usr/local/bin/etcd ') },
    'Write the absolute path',
    CONTAINER,
  ],
  ['--volume', { kv: docker('--net=host') }, 'on a writable volume', CONTAINER],
  ['/run/kv', { kv: ETCD.replace('/var/lib', '/run') }, 'Keep the data on a disk', { kv: ETCD }],
  [
    '/etc/tmpfiles.d/a.conf',
    { kv: ETCD, '/etc/tmpfiles.d/a.conf': 'R /var/lib/kv\nR /a' },
    'Remove its rule',
    { kv: ETCD, '/etc/tmpfiles.d/a.conf': 'R /a' },
  ],
  [
    '/etc/hosts',
    { kv: ETCD, '/etc/hosts': 'a' },
    'remove the file',
    { kv: ETCD },
    { machines: [{ name: 'm1', names: ['a'] }] },
  ],
  [
    'runcmd',
    `${cloudConfig({ kv: WITH_FILE })}runcmd: [touch /a]\n`,
    'Supply the files',
    { kv: WITH_FILE, '/a': '' },
  ],
  [
    '/a',
    ignition(WITH_FILE, { files: [{ path: '/a', contents: { source: 'https://a' } }] }),
    'Write it inline',
    ignition(WITH_FILE, INLINE),
  ],
  [
    '/a',
    ignition(WITH_FILE, { files: [{ path: '/a', append: [{ source: 'data:,A=a' }] }] }),
    'Write it inline',
    ignition(WITH_FILE, INLINE),
  ],
  ['/a', ignition(WITH_FILE, link('/a')), 'Write it inline', ignition(WITH_FILE, INLINE)],
  [
    'https://a',
    ignition(ETCD, {}, [], { merge: [{ source: 'https://a' }] }),
    'Copy its entries',
    ignition(ETCD, INLINE),
  ],
  [
    '/var/lib/kv',
    ignition(ETCD, link('/var/lib/kv')),
    'use the directory',
    ignition(ETCD.replace('/var/lib/kv', '/srv')),
  ],
  [
    '/var/lib',
    ignition(WRAPPER, link('/var/lib')),
    'use the directory',
    ignition(`Environment=ETCD_DATA_DIR=/srv/etcd\n${WRAPPER}`),
  ],
  [`${UNITS}/var.mount`, { kv: MOUNTED, ...MOUNT }, 'Remove the mount', { kv: MOUNTED }],
  [
    '/etc/fstab',
    { kv: ETCD, '/etc/fstab': '/dev/a /var xfs\n/dev/b /b xfs' },
    'Remove the mount',
    { kv: ETCD, '/etc/fstab': '/dev/b /b xfs' },
  ],
  [
    'a.service',
    ignition(ETCD, {}, [DEFRAG, TIMER]),
    'steps that do the same',
    ignition(ETCD),
    { steps: [{ at: '5s', etcdctl: { run: 'defrag --endpoints=127.0.0.1:2379', from: 'm1' } }] },
  ],
  [
    `${UNITS}/a.timer`,
    ignition(`${ETCD}\n[Unit]\nWants=a.service`, {}, [MKDIR, TIMER]),
    'Supply the files',
    ignition(ETCD, { directories: [{ path: '/a' }] }),
  ],
  [
    'nftables.service',
    ignition(ETCD, {}, [{ name: 'nftables.service', enabled: true }]),
    'network.firewall',
    ignition(ETCD),
    { network: { firewall: [{ to: 'm1', port: 22 }] } },
  ],
  [
    'etcd2',
    ETCD2,
    'is /usr/bin/etcd, and set "etcd-version"',
    { kv: ETCD },
    { 'etcd-version': '3.4' },
  ],
])('the warning of %s (%#)', (item, entries, advice, followed, added?: Partial<ScenarioInput>) => {
  test('fails the run, with its advice and a line that accepts it', () => {
    const { failures, warnings } = run({ ...strictly(entries), strict: false })

    expect(warnings).toMatchObject([{ kind: 'not-simulated', subject: item }])
    expect(failures[0]?.message).toMatch(/^etcdsim cannot tell/)
    expect(failures[0]?.hint).toContain(advice)
    expect(failures[0]?.hint?.split('\n').at(-1)).toBe(`'allow-skipped': ["${item}"],`)
  })

  test('ends with its item', () => {
    expect(run(strictly(entries, [item])).failures).toEqual([])
  })

  test('ends when its advice is followed', () => {
    expect(run({ ...strictly(followed), ...added }).failures).toEqual([])
  })
})

describe.each<[string, Entries]>([
  ['/etc/containers/systemd/kv.container', QUADLET],
  ['ExecStart=/opt/run', { kv: 'ExecStart=/opt/run', '/opt/run': '#!/bin/sh\nexec etcd' }],
])('%s, which starts the only etcd,', (item, entries) => {
  test('is not accepted, and the warning does not offer that', () => {
    const { failures, warnings } = run({
      // The etcd of the discovery service does not count.
      ...strictly({ ...entries, '/a': 'https://discovery.etcd.io/a' }, [item]),
      discovery: { members: 1 },
      'allow-etcd-failure': true,
    })

    expect(failures).not.toEqual([])
    expect(warnings).toMatchObject([{ subject: item }])
    expect(warnings[0]?.message).toContain('`podman run`')
    expect(warnings[0]?.message).not.toContain('allow-skipped')
  })

  test('is not accepted, whatever the scenario asserts, and gets no line to paste', () => {
    for (const items of [[], [item]]) {
      const input = { ...strictly(entries, items), 'allow-etcd-failure': true, strict: false }
      const { failures } = run({ ...input, expect: [{ at: '6s', leader: 'none' }] })

      expect(failures).toMatchObject([{ name: 'not-simulated' }])
      expect(failures[0]?.hint).not.toContain("'allow-skipped': [")
    }
  })

  test('is not accepted if only the other machines start etcd', () => {
    const machines = [{ kv: ETCD }, entries].map((one, at) => ({
      name: `m${at + 1}`,
      'private-ipv4': `10.0.0.${at + 1}`,
      'boot-at': '0s',
      'user-data': cloudConfig(one),
    }))
    const { failures } = run({ machines, 'allow-skipped': [item], duration: '6s' })

    expect(failures.at(-1)?.hint).toContain('No etcd has started on m2,')
  })
})

const AFTER_CERTS = `${NEEDS_CERTS}\nAfter=certs.service`

test.each([
  ['certs.service', { kv: AFTER_CERTS, certs: 'Type=oneshot\nExecStart=/opt/bin/fetch-certs' }],
  ['ExecStartPre=/opt/a', { kv: `ExecStartPre=/opt/a\n${ETCD}` }],
  // A unit that names etcd's program may start it, and so is no item.
  [
    'ExecStart=/opt/a (10d7)',
    { kv: AFTER_CERTS, certs: 'Type=oneshot\nExecStart=/opt/a /usr/bin/etcd' },
  ],
])("a program in the machine's image counts as installed once %s is accepted", (item, entries) => {
  const { failures, warnings } = run(strictly(entries))

  expect(failures[0]?.message).toMatch(/^etcdsim cannot tell whether etcd would start/)
  expect(warnings.at(-1)?.message).toContain(`add "${item}"`)
  expect(run(strictly(entries, [item])).failures).toEqual([])
})

test("a unit that runs etcd's wrapper is no item", () => {
  expect(subjectsOf(strictly({ kv: `${WRAPPER}\nProtectSystem=full` }))).toEqual(['ProtectSystem'])
})

test("an accepted helper hides no warning of etcd's unit of the same name on another machine", () => {
  const asHelper = {
    a: `${ETCD}\n[Unit]\nWants=kv.service`,
    kv: 'ExecStart=/bin/true\nProtectSystem=full',
  }
  const machines = [asHelper, HARDENED].map((entries, at) => ({
    name: `m${at + 1}`,
    'private-ipv4': `10.0.0.${at + 1}`,
    'boot-at': `${at * 2}s`,
    'user-data': cloudConfig(entries),
  }))

  expect(subjectsOf({ machines, 'allow-skipped': ['kv.service'], duration: '6s' })).toEqual([
    'ProtectSystem',
  ])
})

test('user-data is examined again if other user-data has left files in between', () => {
  const starts = cloudConfig({ kv: ETCD }).replace(
    'units:',
    '$&\n  - { name: a.service, command: start }',
  )
  const writes = cloudConfig({ kv: ETCD, [`${UNITS}/a.service`]: DEFRAG.contents })
  const steps = [writes, starts].map((text, at) => ({
    at: `${at * 10 + 5}s`,
    reboot: { machine: 'm1', 'user-data': text },
  }))

  expect(subjectsOf({ ...strictly(starts), steps, duration: '30s' })).toContain('a.service')
})

test('a fork keeps the open warnings, and the accepted ones stay accepted', () => {
  const input = strictly({ kv: `${HARDENED.kv}\nPrivateTmp=true` }, ['PrivateTmp'])
  const simulation = Simulation.start(scenario(input))
  simulation.runUntil(seconds(5))

  expect(simulation.fork().parts.notSimulated.warnings).toMatchObject([
    { subject: 'ProtectSystem' },
  ])
})

test("each shell command in etcd's unit is an item of its own", () => {
  const kv = `ExecStartPre=/bin/sh -c "touch /a"\nExecStartPre=/bin/sh -c "rm -r /var/lib/kv"\n${ETCD}`

  expect(subjectsOf(strictly({ kv }, ['ExecStartPre=/bin/sh -c touch /a']))).toEqual([
    'ExecStartPre=/bin/sh (4efb)',
  ])
})

test.each([
  ['a script', '#!/bin/sh\netcd\n'],
  ["Ubuntu's cloud-config", '#cloud-config\nruncmd: [etcd]\n'],
])('%s can be replaced by a unit in each format', (_, text) => {
  const butane = `variant: flatcar\nversion: 1.0.0\nsystemd: ${JSON.stringify(JSON.parse(ignition(ETCD)).systemd)}\n`

  expect(run(strictly(text)).warnings.at(-1)?.message).toContain('#test-another-distribution')
  for (const followed of [{ kv: ETCD }, butane, ignition(ETCD)])
    expect(run(strictly(followed)).failures).toEqual([])
})

test('a service with `podman run` passes', () => {
  const kv = `ExecStartPre=/usr/bin/mkdir -p /a\n${CONTAINER.kv.replace('docker', 'podman')}`

  expect(run(strictly({ kv })).failures).toEqual([])
})

test("a program's item does not accept it with other arguments", () => {
  const remove = (path: string) => ({ kv: `ExecStartPre=/usr/bin/rm -rf ${path}\n${ETCD}` })
  const item = 'ExecStartPre=/usr/bin/rm -rf /run/kv.pid'

  expect(subjectsOf(strictly(remove('/run/kv.pid'), [item]))).toEqual([])
  for (const accepted of [item, 'ExecStartPre=/usr/bin/rm'])
    expect(subjectsOf(strictly(remove('/run/kv.pid /var/lib/kv'), [accepted]))).toContainEqual(
      expect.stringMatching(/^ExecStartPre=\/usr\/bin\/rm \(/),
    )
})

test("-p does not move a port in the host's network", () => {
  const input = strictly({ kv: docker('--net=host -p 1:2379 -v /a:/data') })

  expect(run({ ...input, steps: [{ at: '5s', etcdctl: 'put a b' }] }).failures).toEqual([])
})

test('each flag of etcd and each top-level key is an item', () => {
  const userData = `${cloudConfig({ kv: `${ETCD} --wal-dir=/a --host-whitelist=a` })}runcmd: [a]\nbootcmd: [a]\n`
  const input = { cluster: { size: 1, 'user-data': userData }, duration: '6s' } as const

  expect(subjectsOf(input)).toEqual(['runcmd', 'bootcmd', '--wal-dir', '--host-whitelist'])
  expect(subjectsOf({ ...input, 'allow-skipped': ['runcmd', '--wal-dir'] })).toEqual([
    'bootcmd',
    '--host-whitelist',
  ])
})

test('a data directory that a reboot would lose warns also without user-data', async () => {
  const input = { cluster: { size: 1, flags: ['--data-dir=/run/etcd'] }, duration: '6s' }
  const file = writeTempFile('a.yaml', JSON.stringify(input))

  expect(subjectsOf(input)).toEqual(['/run/etcd'])
  expect((await etcdsim('validate', file)).out).toContain('add "/run/etcd"')
})

test('`validate` applies the items of a scenario to the user-data that it includes', async () => {
  const text = cloudConfig(HARDENED)
  const node = writeTempFile('node.yaml', text)
  const [file, other] = [join(dirname(node), 'own.yaml'), join(dirname(node), 'other.yaml')]
  const input = {
    ...strictly('', ['ProtectSystem']),
    cluster: { size: 1, 'user-data': 'node.yaml' },
  }
  writeFileSync(file, JSON.stringify(input))
  writeFileSync(other, JSON.stringify(strictly(text, ['ProtectSystem'])))
  const validate = async (...files: string[]) => (await etcdsim('validate', ...files)).out

  expect(await validate(file, node)).not.toContain('NOT_SIMULATED')
  expect(await validate(other, node)).toContain('NOT_SIMULATED')
})

test('the summary of `walk` says that a part is not simulated', async () => {
  const walk = (items: readonly string[]) =>
    etcdsim('walk', writeTempFile('a.yaml', JSON.stringify(strictly(HARDENED, items))))

  expect((await walk([])).out).toContain('✗ a part is not simulated')
  expect((await walk(['ProtectSystem'])).out).not.toContain('✗')
})

test('an accepted unit hides no warning of another one, and no failure', () => {
  const entries = { kv: `${NEEDS_CERTS} more.service`, certs: FETCH, more: FETCH }
  const input = strictly(entries, ['certs.service'])

  expect(subjectsOf(input)).toEqual(['more.service'])
  expect(
    run({ ...input, expect: [{ at: '6s', store: { a: 'b' }, on: 'm1' }] }).failures,
  ).toMatchObject([{ kind: 'expectation' }, { name: 'not-simulated' }])
})

test('all parts of a helper are one warning', () => {
  const certs = `${FETCH}\nExecStop=/usr/bin/rm /a`

  expect(run(strictly({ kv: NEEDS_CERTS, certs })).warnings.map(({ message }) => message)).toEqual([
    expect.stringMatching(
      /curl in certs.service and ExecStop=\S+ in certs.service are not simulated/,
    ),
  ])
})

test('equal warnings of several files are merged', async () => {
  const files = ['a', 'b', 'c'].map((name) =>
    writeTempFile(`${name}.yaml`, `${cloudConfig(HARDENED)}hostname: ${name}\n`),
  )
  const machines = files.map(
    (file, at) =>
      `  - { name: m${at}, private-ipv4: 10.0.0.${at + 1}, boot-at: 0s, user-data: ${file} }\n`,
  )
  const text = `machines:\n${machines.join('')}duration: 6s\n`

  const { out } = await etcdsim('validate', writeTempFile('s.yaml', text))

  expect(out.split('ProtectSystem= in')).toHaveLength(2)
  expect(out).toMatch(/a\.yaml:9: .* also in .+b\.yaml and .+c\.yaml/)
})

const hintOf = (input: ScenarioInput) =>
  run(input).failures.find(({ name }) => name === 'not-simulated')?.hint ?? ''

test('the hints of two commands on one line say which command has which item', () => {
  const commands = [
    'ExecStartPre=/bin/sh -c "touch /a"',
    'ExecStartPre=/bin/sh -c "rm -r /var/lib/kv"',
  ]
  const text = ignition(`${commands.join('\n')}\n${ETCD}`)
  const hints = hintOf(strictly(text)).split('\n')

  for (const [at, command] of commands.entries()) {
    const [item] = subjectsOf(strictly(ignition(`${command}\n${ETCD}`)))

    expect(hints.find((hint) => hint.includes(`command ${at + 1} of its 2`))).toContain(item)
  }
})

test('the failure says that an accepted command has changed, and mentions (*)', () => {
  const remove = (path: string) => ({ kv: `ExecStartPre=/usr/bin/rm ${path}\n${ETCD}` })
  const items = subjectsOf(strictly(remove('/a'))).map(String)

  expect(hintOf(strictly(remove('/b'), items))).toMatch(
    /has changed.*"ExecStartPre=\/usr\/bin\/rm \(\*\)"/,
  )
  expect(hintOf(strictly(remove('/b')))).not.toContain('has changed')
})

describe('a machine without etcd, beside one that runs it,', () => {
  const withClient = (userData: string, items: readonly string[]): ScenarioInput => ({
    ...strictly({ kv: ETCD }, items),
    machines: [
      { name: 'client', 'private-ipv4': '10.0.0.9', 'boot-at': '0s', 'user-data': userData },
    ],
  })
  const withUnit = (name: string, command: string) =>
    run(withClient(ignition(command).replace('kv.service', name), [command])).failures

  test.each([
    ['etcd-exporter.service', 'ExecStart=/opt/bin/exporter'],
    ['a.service', 'ExecStart=/opt/bin/etcd-backup'],
  ])('can have %s with %s accepted', (name, command) => {
    expect(withUnit(name, command)).toEqual([])
  })

  test.each([
    ['etcd.service', 'ExecStart=/opt/bin/run'],
    ['etcd3.service', 'ExecStart=/opt/bin/run'],
    ['a.service', 'ExecStart=/opt/start-etcd.sh'],
    ['etcd-exporter.service', 'ExecStart=/opt/bin/run /usr/bin/etcd'],
  ])('cannot have %s with %s accepted', (name, command) => {
    expect(withUnit(name, command)[0]?.hint).toContain('No etcd has started on client')
  })

  test('cannot have a script accepted that calls etcd through PATH', () => {
    const command = 'ExecStart=/opt/go'
    const text = cloudConfig({ kv: command, '/opt/go': '#!/bin/sh\netcd --name a\n' })

    expect(run(withClient(text, [command])).failures[0]?.hint).toContain('No etcd has started')
  })

  test("can have Ubuntu's cloud-config accepted by any of its keys", () => {
    const text = '#cloud-config\npackage_update: true\nruncmd: [etcdctl get a]\n'

    for (const key of ['package_update', 'runcmd'])
      expect(run({ ...withClient(text, [key]), 'allow-etcd-failure': true }).failures).toEqual([])
  })
})

test("Ubuntu's cloud-config names the key that starts etcd, and has no events of coreos-cloudinit", () => {
  const text = `#cloud-config\nbootcmd: [date]\nmanage_etc_hosts: true\npackages: [etcd-server]\nruncmd:\n- systemctl restart etcd\n`
  const { failures, trace } = run(strictly(text))

  expect(failures[0]?.hint).toMatch(/^user-data:5: "runcmd" belongs/)
  expect(JSON.stringify([...trace])).not.toMatch(/cloudinit|cloud-config/)
})

describe('an item that needs no acceptance', () => {
  const kv = `ExecStartPre=/usr/bin/mkdir -p /a\n${docker('--rm --net=host -v /a:/data')}`

  test.each([
    'ExecStartPre=/usr/bin/mkdir -p /a',
    'ExecStartPre=/usr/bin/mkdir (*)',
    'selinux:/a',
    '/a',
    '/run/docker.sock',
    '--rm',
    '--data-dir',
  ])('such as %s is no warning if the scenario has its subject', (item) => {
    const other = { kv: 'ExecStart=/usr/bin/etcd --listen-peer-urls=http://localhost:2380' }

    expect(run(strictly({ kv }, [item])).failures).toEqual([])
    expect(run({ ...strictly(other, [item]), 'etcd-version': '3.6' }).warnings).toMatchObject([
      { kind: 'unused-allow-skipped' },
    ])
  })

  test.each(['3.4', '3.5', '3.6', '3.7'])(
    'such as the default TLS version of %s is optional',
    (version) => {
      const withTls = (tls: string, items: string[]) =>
        subjectsOf({
          'etcd-version': version,
          cluster: { size: 1, flags: [`--tls-min-version=${tls}`] },
          'allow-skipped': items,
          duration: '3s',
        })

      expect(withTls('TLS1.2', [])).toEqual([])
      expect(withTls('TLS1.2', ['--tls-min-version'])).toEqual([])
      expect(withTls('TLS1.3', [])).toEqual(['--tls-min-version'])
    },
  )
})

describe('an item that matches nothing', () => {
  test.each([
    ["etcd's own unit", 'kv.service'],
    ['a part of the message', 'ProtectSystem= in kv.service'],
    ['a prefix', 'Protect'],
  ])('such as %s accepts nothing, and is a warning', (_, item) => {
    expect(run(strictly(HARDENED, [item])).warnings).toMatchObject([
      { kind: 'not-simulated', subject: 'ProtectSystem' },
      { kind: 'unused-allow-skipped', subject: item },
    ])
  })

  test('gets the closest item as a hint', () => {
    expect(run(strictly(HARDENED, ['ProtectSytsem'])).warnings[1]?.message).toContain(
      'Did you mean "ProtectSystem"?',
    )
  })

  test.each(['run', 'validate'])('fails `%s --strict` with its line', async (command) => {
    const file = writeTempFile('a.yaml', 'cluster: 1\nduration: 6s\nallow-skipped: [a.service]\n')

    const { out, code } = await etcdsim(command, '--strict', file)

    expect(code).not.toBe(0)
    expect(out).toContain('a.yaml:3:17')
  })

  test('is no warning in a saved scenario, which may have been shrunk', async () => {
    const saved = { release: '1.1.0', failure: 'expectation store' }

    const input = { ...strictly({ kv: ETCD }, ['a.service']), saved }
    const file = writeTempFile('a.yaml', JSON.stringify(input))

    expect(subjectsOf(input)).toEqual([])
    expect(await etcdsim('validate', '--strict', file)).toMatchObject({ code: 0 })
  })

  test('fails a strict test in TypeScript, unless it has faults or an arbitrary has drawn the scenario', async () => {
    const input = { strict: true, cluster: 1, 'allow-skipped': ['a.service'] }
    const body = (world: { advance(time: string): Promise<unknown> }) => world.advance('1s')

    await expect(simulate(input, {}, body)).rejects.toThrow('matches nothing that is skipped')
    await simulate(input, { faults: [{ at: '0s', pause: 'm1', duration: '100ms' }] }, body)
    await check(fc.constant(input), { seed: 1, runs: 1 })
  })
})

test.each(['[""]', '[" "]', '[1]', '[{ a: b }]', 'a.service'])(
  'allow-skipped: %s is an error with its line',
  async (value) => {
    const file = writeTempFile('a.yaml', `cluster: 1\nduration: 6s\nallow-skipped: ${value}\n`)

    const { err, code } = await etcdsim('run', file)

    expect(code).toBe(2)
    expect(err).toContain('a.yaml:3:')
  },
)

test('a saved scenario keeps its items', () => {
  const { yaml, files } = serializeScenario(
    scenario(strictly(HARDENED, ['ProtectSystem'])),
    () => null,
  )
  const saved = parseScenario(yaml, { file: 'a.yaml', read: (path) => files.get(path) ?? '' })

  expect(saved.allowedSkips).toMatchObject([{ item: 'ProtectSystem' }])
  expect(runScenario(saved).failures).toEqual([])
})

test('an image with a scheme is accepted by its reference', () => {
  const image = 'docker://registry.example.com/infra/etcd:v3.5.9'
  const data = ignition(
    `ExecStart=/usr/bin/podman run --net=host -v a:/data ${image} --data-dir=/data`,
  )

  expect(subjectsOf(strictly(data))).toEqual([image])
  expect(run(strictly(data, [image]))).toMatchObject({ failures: [], warnings: [] })
})
