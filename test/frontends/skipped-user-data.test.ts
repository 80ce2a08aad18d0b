import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../src/index.ts'
import { decodeDataUrl } from '../../src/machine/ignition/data-url.ts'
import { etcdsim, writeTempFile } from './cli/run-cli.ts'

const ETCD = 'ExecStart=/usr/bin/etcd --data-dir=/var/lib/kv'
const FETCH = 'Type=oneshot\nExecStart=/usr/bin/curl http://a'
const WIPE = 'ExecStopPost=/usr/bin/rm -rf /var/lib/kv $private_ipv4'
const docker = (options: string) =>
  `ExecStart=/usr/bin/docker run ${options} quay.io/coreos/etcd:v3.5.0 etcd --data-dir /data/kv --listen-client-urls=http://0.0.0.0:2379`

/** Starts a service for each name, and writes a file for each path. */
function cloudConfig(entries: Record<string, string | undefined>): string {
  const all = Object.entries(entries)
  const files = all.flatMap(([path, content]) => (path.includes('/') ? { path, content } : []))
  const units = all
    .filter(([name]) => !name.includes('/'))
    .map(([name, lines]) => {
      const content = `[Service]\n${lines}`.replace(/^/gm, '      ')
      return `  - name: ${name}.service\n    command: start\n    content: |\n${content}\n`
    })
  return `#cloud-config\ncoreos:\n  units:\n${units.join('')}write_files: ${JSON.stringify(files, null, 1)}\n`
}

const warningsOf = (userData: string) =>
  runScenario(
    scenario({ cluster: { size: 1, 'user-data': userData }, duration: '2s' }),
  ).warnings.flatMap(({ kind, message }) => (kind === 'not-simulated' ? message : []))

test.each(['ExecStartPre', 'ExecStartPost', 'ExecStop', 'ExecStopPost', 'ExecCondition'])(
  'names the line of %s',
  (key) => {
    expect(
      warningsOf(cloudConfig({ kv: `${key}=/bin/mkdir /a ; /bin/rm \\\n /a\n${ETCD}` })),
    ).toEqual([expect.stringContaining(`user-data:8: ${key}=/bin/rm in kv.service`)])
  },
)

test.each([
  ['ConditionPathExists=', { kv: `${ETCD}\n[Unit]\nConditionPathExists=/a` }],
  ['RuntimeMaxSec=', { kv: `${ETCD}\nRuntimeMaxSec=5` }],
  ['ExecStopPost=', { kv: ETCD, '/etc/systemd/system/kv.service.d/a.conf': `[Service]\n${WIPE}` }],
  ['own network', { kv: docker('-p 2380:2380 -v /a:/data') }],
  ['own data directory', { kv: docker('--net=host -v /data:/a') }],
  ['own data directory', { kv: docker('--net=host -v /a:/data:ro') }],
  ['option -d', { kv: docker('-d --net=host -v /a:/data') }],
  [
    'in b.service',
    { kv: `${ETCD}\n[Unit]\nWants=a.target`, b: `${FETCH}\n[Unit]\nBefore=a.target` },
  ],
  ['in c.service', { kv: ETCD, c: `${FETCH}\n[Install]\nRequiredBy=kv.service` }],
  ['in d.service', { d: FETCH, kv: `EnvironmentFile=/run/a\n${ETCD}` }],
  ['/bin/cp', { kv: `${ETCD} --config-file /kv.yml`, a: 'ExecStart=/bin/cp /a /kv.yml' }],
  ['/opt/run', { etcd: 'ExecStart=/opt/run' }],
  ['pkill', { kv: ETCD, a: 'ExecStart=/usr/bin/pkill -9 etcd' }],
  ['/bin/bash', { kv: ETCD, a: "ExecStart=/bin/bash -c 'pkill etcd; true'" }],
  ['/bin/rm', { kv: `${ETCD}/`, a: 'ExecStart=/bin/rm -rf /var/lib/kv' }],
  [
    'docker in a.service',
    { kv: docker('--name etcd --net=host -v /b:/data'), a: 'ExecStart=/usr/bin/docker kill etcd' },
  ],
  ['systemctl', { kv: ETCD, a: 'ExecStart=/bin/systemctl stop kv' }],
  ['script ExecStart=/opt/etcd', { kv: 'ExecStart=/opt/etcd', '/opt/etcd': '#!/bin/sh' }],
  ['/opt/mkdir', { kv: `ExecStartPre=/opt/mkdir\n${ETCD}`, '/opt/mkdir': '#!/bin/sh' }],
  ['/opt/a', { kv: 'ExecStart=/opt/a', '/opt/a': '/opt/b', '/opt/b': 'etcd' }],
  ['/bin/sh', { kv: "ExecStart=/bin/sh -c 'exec /usr/bin/etcd'" }],
  ['var.mount', { kv: ETCD, '/etc/systemd/system/var.mount': '[Mount]\nWhere=/var' }],
])('warns of "%s"', (part, entries) => {
  expect(warningsOf(cloudConfig(entries))).toEqual([expect.stringContaining(part)])
})

test.each([
  ['mkdir and chown', { kv: `ExecStartPre=/bin/mkdir /a ; chown etcd /a\n${ETCD}` }],
  ['a command that is reset', { kv: `${WIPE}\nExecStopPost=\n${ETCD}` }],
  ['a unit with a similar name', { kv: ETCD, a: 'ExecStart=/bin/systemctl start kv-backup' }],
  ['a client', { kv: ETCD, a: 'ExecStart=/usr/bin/etcdctl get /a\n[Unit]\nAfter=kv.service' }],
  [
    'mapped ports and volumes',
    { kv: `ExecStop=docker rm a\n${docker('--rm -p 1:2379 -v /a:/data:Z')}` },
  ],
  [
    'a followed container',
    {
      kv: `${docker('-d --name a --net host -v a:/data').replace('=', 'Pre=')}\nExecStart=docker wait a`,
    },
  ],
])('does not warn of %s', (_, entries) => {
  expect(warningsOf(cloudConfig(entries))).toEqual([])
})

test('warns of runcmd beside coreos, and still examines the units', () => {
  expect(warningsOf(`${cloudConfig({ kv: `${WIPE}\n${ETCD}` })}runcmd: [pkill etcd]\n`)).toEqual([
    expect.stringContaining('user-data:11: "runcmd"'),
    expect.stringContaining('user-data:8: ExecStopPost'),
  ])
})

const BUTANE = 'variant: flatcar\nversion: 1.0.0\n'
const units = [
  {
    name: 'kv.service',
    enabled: true,
    contents: `[Service]\nEnvironmentFile=/a.env\n${ETCD}\n[Install]\nWantedBy=multi-user.target`,
  },
]

test.each([
  [':8: ExecStopPost', cloudConfig({ kv: `${WIPE}\n${ETCD}` })],
  [':1: User-data that is a script', '#!/bin/sh\netcd\n'],
  [':2: "runcmd" belongs to the cloud-init of Ubuntu', '#cloud-config\nruncmd: [etcd]\n'],
  [
    ':3: https://a/b.ign',
    `${BUTANE}ignition: { config: { merge: [{ source: "https://a/b.ign" }] } }\n`,
  ],
  [
    ':1: /a.env',
    JSON.stringify({
      ignition: { version: '3.0.0' },
      systemd: { units },
      storage: { files: [{ path: '/a.env', contents: { source: 'https://a' } }] },
    }),
  ],
])('validate and run give one warning, %s', async (part, userData) => {
  const { out, err } = await etcdsim('validate', writeTempFile('a.yaml', userData))

  expect(out).toContain(`a.yaml${part}`)
  expect(err).toContain('no errors, 1 warning')
  expect(warningsOf(`${userData}\n`)).toEqual([expect.stringContaining(part)])
})

test.each(['run', 'validate', 'confirm'])(
  '%s warns once for each user-data of a run that fails',
  async (command) => {
    const start = (shell: string) =>
      JSON.stringify(cloudConfig({ kv: `ExecStart=${shell} -c "etcd --name $private_ipv4"` }))
    const text = `cluster: { size: 2, user-data: ${start('sh')} }
steps: [{ at: 2s, reboot: { machine: m1, user-data: ${start('bash')} } }]
duration: 20s
`

    const { out, err } = await etcdsim(command, writeTempFile('a.yaml', text))

    expect((out + err).match(/user-data[ \w]*:8: \S+/g)).toEqual([
      'user-data:8: ExecStart=sh',
      'user-data of a step:8: ExecStart=bash',
    ])
  },
)

test('Ignition decodes a data URL that is not UTF-8', () => {
  expect(decodeDataUrl('data:,%23%20caf%E9%0AA%3D%C3%A9%0A', '')).toMatch(/\nA=é\n$/)
})
