// User-data that fails on a real machine, each beside the closest one that works.

import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { findAssumptions } from '../../../src/harness/scenario/errors/warnings.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { runScenario, scenario } from '../../../src/index.ts'

type Step = NonNullable<Parameters<typeof scenario>[0]['steps']>[number]

const IMAGE = 'quay.io/coreos/etcd:v3.5.30'
const VOLUME = '--net=host -v /var/lib/etcd:/data:Z'
const ETCD = 'ExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd'
const MKDIR = 'ExecStartPre=/usr/bin/mkdir -p /var/lib/etcd'
const TLS = (folder: string) => `--peer-cert-file=${folder}/a.crt --peer-key-file=${folder}/a.key`
const REBOOT: readonly Step[] = [{ at: '4s', reboot: 'm1' }]
const POWER_LOSS: readonly Step[] = [
  { at: '4s', crash: 'm1' },
  { at: '5s', boot: 'm1' },
]

const container = (runtime: string, options: string, command = 'etcd') =>
  `ExecStart=/usr/bin/${runtime} run ${VOLUME} ${options} ${IMAGE} ${command} --data-dir=/data`
const docker = (options: string, command?: string) => container('docker', options, command)
const podman = (options: string) => `${MKDIR}\n${container('podman', options)}`
const file = (path: string, inline = 'a', more = {}) => ({ path, contents: { inline }, ...more })
const CERTIFICATES = [file('/etc/pki/kv/a.crt'), file('/etc/pki/kv/a.key')]

interface Machine {
  /** Lines of etcd's unit. */
  readonly kv?: string
  readonly variant?: 'flatcar' | 'fcos'
  readonly target?: string
  readonly files?: readonly object[]
  readonly directories?: readonly object[]
  readonly links?: readonly object[]
  readonly users?: readonly object[]
  readonly accepted?: readonly string[]
  readonly units?: readonly object[]
  readonly steps?: readonly Step[]
  /** Replaces all but `steps`. */
  readonly userData?: string
}

function toUserData(machine: Machine): string {
  const { kv = ETCD, variant = 'flatcar', target = 'multi-user', units = [] } = machine
  const { files = [], directories = [], links = [], users } = machine
  const contents = `[Install]\nWantedBy=${target}.target\n[Service]\nRestart=always\nRestartSec=3\n${kv}\n`
  const storage =
    [...files, ...directories, ...links].length > 0 ? { files, directories, links } : undefined
  const systemd = { units: [{ name: 'kv.service', enabled: true, contents }, ...units] }
  return (
    machine.userData ??
    stringify(
      { variant, version: '1.1.0', storage, systemd, passwd: users && { users } },
      { lineWidth: 0 },
    )
  )
}

/** Returns whether etcd is healthy at the end, the journal, the events, and the items that are skipped. */
function boot(machine: Machine) {
  const { steps = [], accepted } = machine
  const end = steps.length === 0 ? '5s' : '14s'
  const { failures, warnings, trace } = runScenario(
    scenario({
      'etcd-version': '3.5',
      cluster: { size: 1, 'user-data': `${toUserData(machine)}\n` },
      steps: [...steps],
      ...(accepted && { 'allow-skipped': [...accepted] }),
      expect: [{ at: end, healthy: true }],
      duration: end,
    }),
  )
  return {
    isHealthy: !failures.some(({ kind }) => kind === 'expectation'),
    journal: [...trace]
      .flatMap(({ event }) => (event.kind === 'journal.line' ? event.text : []))
      .join('\n'),
    events: JSON.stringify([...trace]),
    items: warnings.flatMap(({ kind, subject }) => (kind === 'not-simulated' ? subject : [])),
  }
}

const ignition = (path: string, version = '3.3.0') =>
  JSON.stringify({
    ignition: { version },
    storage: {
      files: [
        { path, contents: { source: 'data:,a' }, ...(version < '3' && { filesystem: 'root' }) },
      ],
    },
    systemd: {
      units: [
        {
          name: 'kv.service',
          enabled: true,
          contents: `[Install]\nWantedBy=multi-user.target\n[Service]\n${ETCD}\n`,
        },
      ],
    },
  })

const cloudConfig = (path: string, unit = '') =>
  `#cloud-config\n${stringify({
    write_files: [{ path, content: 'a' }],
    coreos: {
      units: [{ name: 'kv.service', command: 'start', content: `${unit}\n[Service]\n${ETCD}\n` }],
    },
  })}`

const hashed = (hash: string) => ({
  files: [
    {
      path: '/etc/a',
      contents: { source: 'data:,hello', verification: { hash: `sha256-${hash}` } },
    },
  ],
})
const wrapper = (lines: string) => ({
  kv: `${lines}\nExecStart=/usr/lib/flatcar/etcd-wrapper ${TLS('/etc/ssl/certs')}`,
  files: CERTIFICATES,
})
const withEnvironment = (text: string, kv: string) => ({ kv, files: [file('/etc/kv.env', text)] })
const forking = (verb: string): Machine => ({
  kv: `Type=forking\nTimeoutSec=3\n${podman('--name kv').replace('ExecStart=/usr/bin/podman run', 'ExecStartPre=/usr/bin/podman create')}\nExecStart=/usr/bin/podman ${verb} kv`,
  variant: 'fcos',
})
const mounted = (files: readonly object[], source = '/srv/tls'): Machine => ({
  kv: docker(`-v ${source}:/tls:Z`, `etcd ${TLS('/tls')}`),
  files,
})
const killedMember = (name: string): Machine => {
  const contents = `[Service]\nType=simple\nRestartSec=1\nExecStart=\n${docker(`--name ${name}`)}`
  return {
    kv: 'ExecStart=/usr/bin/sleep infinity',
    units: [
      { name: 'etcd-member.service', enabled: true, dropins: [{ name: 'a.conf', contents }] },
    ],
    steps: [{ at: '4s', kill: 'm1' }],
  }
}
const withClevis = (version: string): Machine => ({
  userData: `${toUserData({}).replace('1.1.0', version)}storage: { luks: [{ name: a, device: /dev/a, clevis: { tpm2: true } }] }`,
})
const withTls12 = (release: string): Machine => ({
  kv: docker('', 'etcd --tls-min-version=TLS1.2').replace('3.5.30', release),
})
const ON_BRIDGE = `${ETCD} --listen-client-urls=http://172.17.0.1:2379,http://10.10.10.1:2379 --advertise-client-urls=http://10.10.10.1:2379`
const appended = (path: string, more = {}): Machine => ({
  files: [{ path, append: [{ inline: 'a' }], ...more }],
})
const bound = (source: string) => docker(`--mount type=bind,src=${source},dst=/a`)
const withHome = (user: object, name = 'etcd-data'): Machine => ({
  kv: podman(`-v /var/home/${name}:/a`),
  variant: 'fcos',
  users: [{ name, ...user }],
})
const afterAlias = (enabled: boolean): Machine => ({
  kv: `EnvironmentFile=/run/metadata/flatcar\n${ETCD}\n[Unit]\nRequires=afterburn.service\nAfter=afterburn.service`,
  units: [{ name: 'coreos-metadata.service', enabled }],
})
const onFedora = (kv: string): Machine => ({ kv, variant: 'fcos' })
const BAD = 'ETCD_HEARTBEAT_INTERVAL=x'

/** The line of the journal, a machine whose etcd fails with it, and one whose etcd runs. */
const PAIRS: readonly (readonly [string, Machine, Machine])[] = [
  [
    'A file exists there already and overwrite is false',
    { files: [file('/etc/flatcar/update.conf')] },
    { files: [file('/etc/flatcar/update.conf', 'a', { overwrite: true })] },
  ],
  [
    'overwrite is false',
    { userData: ignition('/etc/flatcar/update.conf') },
    { userData: ignition('/etc/flatcar/update.conf', '2.2.0') },
  ],
  [
    '/sysroot/usr/local/bin: read-only file system',
    { files: [file('/usr/local/bin/a')] },
    { files: [file('/usr/local/bin/a')], variant: 'fcos' },
  ],
  [
    '/sysroot/data: read-only file system',
    { files: [file('/data/a')], variant: 'fcos' },
    { files: [file('/data/a')] },
  ],
  [
    'hash verification failed',
    hashed('0'.repeat(64)),
    hashed('2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824'),
  ],
  [
    'gzip: invalid header',
    {
      files: [
        { path: '/etc/a', contents: { source: 'data:,not%20compressed', compression: 'gzip' } },
      ],
    },
    {},
  ],
  [
    'cloudinit-temp: read-only file system',
    { userData: cloudConfig('/usr/bin/a') },
    { userData: cloudConfig('/usr/share/oem/a') },
  ],
  [
    'Failed to load environment files: No such file',
    { kv: `EnvironmentFile=/run/a\n${ETCD}`, files: [file('/run/a')] },
    { kv: `EnvironmentFile=/etc/a\n${ETCD}`, files: [file('/etc/a')] },
  ],
  [
    'Failed to load environment files: Bad message',
    withEnvironment('A\0=\0', `EnvironmentFile=/etc/kv.env\n${ETCD}`),
    withEnvironment('A\0=\0', `EnvironmentFile=-/etc/kv.env\n${ETCD}`),
  ],
  [
    'Unit coreos-metadata.service not found',
    { kv: `${ETCD}\n[Unit]\nRequires=coreos-metadata.service`, variant: 'fcos' },
    { kv: `${ETCD}\n[Unit]\nRequires=afterburn.service`, variant: 'fcos' },
  ],
  [
    'Unit a.service not found',
    { userData: cloudConfig('/etc/a', '[Unit]\nRequires=a.service') },
    { userData: cloudConfig('/etc/a', '[Unit]\nRequires=systemd-networkd-wait-online.service') },
  ],
  [
    'statfs /srv/kv',
    { kv: podman('-v /srv/kv:/a'), variant: 'fcos', directories: [{ path: '/var/opt/kv' }] },
    { kv: podman('-v /srv/kv:/a'), variant: 'fcos', directories: [{ path: '/var/srv/kv' }] },
  ],
  [
    'statfs /var/lib/etcd',
    {
      kv: container('podman', ''),
      variant: 'fcos',
      users: [{ name: 'kv', home_dir: '/var/lib/etcd', no_create_home: true }],
    },
    {
      kv: container('podman', '--user kv --env-file /etc/os-release'),
      variant: 'fcos',
      users: [{ name: 'kv', home_dir: '/var/lib/etcd' }],
    },
  ],
  ['start operation timed out', forking('start -a'), forking('start')],
  [
    'cannot assign requested address',
    { kv: ON_BRIDGE },
    { kv: ON_BRIDGE, units: [{ name: 'docker.service', enabled: true }] },
  ],
  [
    'Cannot connect to the Docker daemon',
    { kv: docker('--rm'), units: [{ name: 'docker.service', mask: true }] },
    { kv: podman('--rm'), variant: 'fcos', units: [{ name: 'docker.service', mask: true }] },
  ],
  [
    'status=203/EXEC',
    { ...wrapper('Environment=ETCD_SSL_DIR=/etc/pki/kv'), variant: 'fcos' },
    wrapper('Environment=ETCD_SSL_DIR=/etc/pki/kv'),
  ],
  [
    'open /etc/ssl/certs/a.crt: no such file',
    wrapper(''),
    wrapper('Environment=ETCD_SSL_DIR=/etc/pki/kv'),
  ],
  [
    '"/kv" is already in use',
    { kv: docker('--name kv'), steps: REBOOT },
    { kv: docker('--name kv --rm'), steps: REBOOT },
  ],
  [
    '"kv" is already in use',
    { kv: podman('--name kv'), variant: 'fcos', steps: REBOOT },
    { kv: podman('--name kv --replace'), variant: 'fcos', steps: REBOOT },
  ],
  [
    'is already in use',
    { kv: `${docker('--name kv')}\nExecStop=/usr/bin/docker rm -f kv`, steps: POWER_LOSS },
    { kv: `${docker('--name kv')}\nExecStopPost=/usr/bin/docker rm kv`, steps: POWER_LOSS },
  ],
  [
    'is already in use',
    { kv: `ExecStartPre=-/usr/bin/docker rm other\n${docker('--name kv')}`, steps: REBOOT },
    { kv: `${docker('--name kv')}\nExecStop=/usr/bin/docker rm -f kv`, steps: REBOOT },
  ],
  [
    'No such container: kv',
    { kv: `ExecStartPre=/usr/bin/docker stop -t 5 kv\n${docker('--name kv')}` },
    { kv: `ExecStartPre=/usr/bin/docker rm -f kv\n${docker('--name kv')}` },
  ],
  [
    'exec: "--data-dir..."',
    { kv: docker('', '') },
    { kv: docker('--entrypoint /usr/local/bin/etcd', '') },
  ],
  [
    'exec: "/usr/bin/etcd"',
    { kv: docker('', '/usr/bin/etcd') },
    { kv: docker('', '/usr/local/bin/etcd') },
  ],
  [
    "'etcd' is not a valid flag",
    { kv: docker('--entrypoint etcd') },
    { kv: docker('--entrypoint=') },
  ],
  ['the input device is not a TTY', { kv: docker('-it') }, { kv: docker('-t') }],
  [
    'statfs /var/lib/etcd',
    { kv: container('podman', ''), variant: 'fcos' },
    { kv: container('podman', ''), variant: 'fcos', directories: [{ path: '/var/lib/etcd' }] },
  ],
  [
    'bind source path does not exist',
    { kv: docker('--mount type=bind,src=/srv/a,dst=/a') },
    { kv: docker('-v /srv/a:/a') },
  ],
  [
    'open /etc/pki/kv/a.crt: no such file',
    { kv: docker('-v /etc/pki/kv:/pki', `etcd ${TLS('/etc/pki/kv')}`), files: CERTIFICATES },
    { kv: docker('-v /etc/pki/kv:/pki', `etcd ${TLS('/pki')}`), files: CERTIFICATES },
  ],
  [
    'open /etc/kv.yaml: no such file',
    {
      kv: docker('', 'etcd --config-file=/etc/kv.yaml'),
      files: [file('/etc/kv.yaml', 'data-dir: /data')],
    },
    {
      kv: docker('-v /etc/kv.yaml:/kv.yaml', 'etcd --config-file=/kv.yaml'),
      files: [file('/etc/kv.yaml', 'data-dir: /data')],
    },
  ],
  [
    "'/var/lib/kv': File exists",
    { kv: `ExecStartPre=/usr/bin/mkdir /var/lib/kv\n${ETCD}`, steps: REBOOT },
    { kv: `ExecStartPre=/usr/bin/mkdir /run/etcd\n${ETCD}`, steps: REBOOT },
  ],
  [
    "variable 'export A' contains whitespaces",
    withEnvironment('export A=1', docker('--env-file /etc/kv.env')),
    withEnvironment(BAD, docker('-e ETCD_HEARTBEAT_INTERVAL=100 --env-file /etc/kv.env')),
  ],
  [
    'open /etc/kv.env: no such file',
    { kv: docker('--env-file /etc/kv.env') },
    withEnvironment('', docker('--env-file /etc/kv.env')),
  ],
  [
    'ETCD_HEARTBEAT_INTERVAL',
    withEnvironment(
      'ETCD_HEARTBEAT_INTERVAL',
      `Environment=${BAD}\n${docker('--env-file /etc/kv.env')}`,
    ),
    { kv: `Environment=${BAD}\n${docker('-e ETCD_*')}` },
  ],
  [
    'ETCD_HEARTBEAT_INTERVAL',
    { kv: `Environment=${BAD}\n${podman('--env ETCD_*')}`, variant: 'fcos' },
    { kv: `Environment=${BAD}\n${podman('')}`, variant: 'fcos' },
  ],
  [
    'ETCD_HEARTBEAT_INTERVAL',
    withEnvironment(BAD, `EnvironmentFile=-/etc/*.env\n${ETCD}`),
    withEnvironment('A=1', `EnvironmentFile=/etc/k[u-w].e?v\n${ETCD}`),
  ],
  [
    'ETCD_HEARTBEAT_INTERVAL',
    { files: [file('/etc/systemd/system.conf.d/a.conf', `[Manager]\nDefaultEnvironment=${BAD}`)] },
    {
      kv: `Environment=ETCD_HEARTBEAT_INTERVAL=100\n${ETCD}`,
      files: [file('/etc/systemd/system.conf.d/a.conf', `[Manager]\nDefaultEnvironment=${BAD}`)],
    },
  ],
  [
    'ETCD_HEARTBEAT_INTERVAL',
    { files: [file('/etc/systemd/system/service.d/a.conf', `[Service]\nEnvironment=${BAD}`)] },
    { target: 'default' },
  ],
  [
    'start operation timed out',
    { kv: `Type=forking\nTimeoutSec=3\n${ETCD}` },
    { kv: `Type=notify\nTimeoutSec=3\n${ETCD}`, target: 'basic' },
  ],
  [
    'start operation timed out',
    { kv: `Type=notify\nTimeoutSec=3\n${docker('--rm')}` },
    { kv: `Type=notify\nNotifyAccess=all\nTimeoutSec=3\n${podman('--rm')}`, variant: 'fcos' },
  ],
  [
    'cannot assign requested address',
    {
      kv: `${ETCD} --listen-metrics-urls= --listen-client-urls=http://172.17.0.1:2379,http://10.10.10.1:2379 --advertise-client-urls=http://10.10.10.1:2379`,
    },
    {
      kv: docker(
        '',
        'etcd --listen-client-urls=http://172.17.0.1:2379,http://10.10.10.1:2379 --advertise-client-urls=http://10.10.10.1:2379',
      ),
    },
  ],
  [
    'open /srv/tls/a.key: no such file',
    mounted([file('/srv/tls/a.crt'), file('/srv/tls/a-key.pem')]),
    mounted([file('/srv/tls/a.crt'), file('/srv/tls/a.key')]),
  ],
  [
    'open /var/srv/tls/a.key: no such file',
    { ...mounted([file('/srv/tls/a.crt')], '/var/srv/tls'), variant: 'fcos' },
    {
      ...mounted([file('/srv/tls/a.crt'), file('/srv/tls/a.key')], '/var/srv/tls'),
      variant: 'fcos',
    },
  ],
  [
    'Failed to load environment files',
    { kv: `EnvironmentFile=/var/opt/a\n${ETCD}`, files: [file('/opt/a')] },
    { kv: `EnvironmentFile=/var/opt/a\n${ETCD}`, files: [file('/opt/a')], variant: 'fcos' },
  ],
  [
    'Failed to load environment files',
    { kv: `EnvironmentFile=/etc/environment\n${ETCD}` },
    { kv: `EnvironmentFile=/etc/environment\n${ETCD}`, variant: 'fcos' },
  ],
  [
    'Failed to load environment files',
    { kv: `EnvironmentFile=/etc/release\n${ETCD}` },
    { kv: `EnvironmentFile=/etc/os-release\n${ETCD}` },
  ],
  [
    'overwrite is false',
    { files: [file('/etc/os-release')] },
    { files: [file('/etc/security/limits.conf')] },
  ],
  [
    '"/kv" is already in use',
    { kv: `ExecStartPre=-/bin/docker -l error rm -f a\n${docker('--name kv')}`, steps: POWER_LOSS },
    {
      kv: `ExecStartPre=-/bin/docker -l error rm -f kv\n${docker('--name kv')}`,
      steps: POWER_LOSS,
    },
  ],
  ['"/kv" is already in use', killedMember('kv'), killedMember('etcd-member')],
  ['clevis is not supported', withClevis('1.1.0'), withClevis('1.2.0-experimental')],
  ['not defined: -tls-min-version', withTls12('3.4.24'), withTls12('3.4.25')],
  [
    'A non regular file exists',
    appended('/etc/nsswitch.conf'),
    appended('/etc/flatcar/update.conf'),
  ],
  [
    'A non regular file exists',
    appended('/etc/motd'),
    appended('/etc/motd', { overwrite: true, contents: { inline: 'a' } }),
  ],
  [
    'a non-symlink already exists',
    { links: [{ path: '/etc/passwd', target: '/a' }] },
    { links: [{ path: '/etc/ntp.conf', target: '/usr/share/ntp/ntp.conf' }] },
  ],
  [
    'A non-directory already exists',
    { directories: [{ path: '/etc/profile' }] },
    { directories: [{ path: '/etc/profile.d' }] },
  ],
  [
    "invalid field 'Z'",
    { kv: bound('/etc,Z') },
    onFedora(podman('--mount type=bind,src=/etc,dst=/a,Z')),
  ],
  [
    "invalid field 'relabel...'",
    { kv: bound('/etc,relabel=shared') },
    { kv: bound('/etc,ro,bind-propagation=slave') },
  ],
  [
    'unknown flag: --cgroup-manager',
    { kv: docker('').replace(' run ', ' --cgroup-manager systemd run ') },
    onFedora(podman('').replace(' run ', ' --cgroup-manager systemd run ')),
  ],
  [
    'unknown flag: --replace',
    { kv: docker('--name kv --replace') },
    { kv: docker('--name kv', 'etcd --log-level=info') },
  ],
  ['unknown flag: --set-env', onFedora(podman('--set-env A=b')), onFedora(podman('--env A=b'))],
  [
    'unknown flag: --ignore',
    { kv: `ExecStartPre=/bin/docker rm --ignore -f kv\n${docker('')}` },
    onFedora(`ExecStartPre=/bin/podman rm --ignore -f kv\n${podman('')}`),
  ],
  [
    'invalid argument for "-v"',
    { kv: docker('-v /etc:/a:ro,U') },
    { kv: docker('-v /etc:/a:ro,rslave') },
  ],
  [
    'invalid argument for "--pull"',
    { kv: docker('--pull=newer') },
    { kv: docker('--pull=always') },
  ],
  [
    "creating mount source path '/kv/a'",
    onFedora(docker('-v /kv/a:/a')),
    { kv: docker('-v /kv/a:/a') },
  ],
  [
    "creating mount source path '/usr/share/etcd'",
    { kv: `ExecStartPre=/bin/mkdir -p /usr/share\n${docker('-v /usr/share/etcd:/a')}` },
    { kv: docker('-v /usr/share/oem/etcd:/a') },
  ],
  ['path does not exist: /opt/bin', onFedora(bound('/opt/bin')), { kv: bound('/opt/bin') }],
  [
    "'/opt/bin': File exists",
    { kv: `ExecStartPre=/bin/mkdir /opt/bin\n${ETCD}` },
    onFedora(`ExecStartPre=/bin/mkdir /opt/bin\n${ETCD}`),
  ],
  ['statfs /var/home/etcd-data', withHome({ no_create_home: true }), withHome({})],
  ['statfs /var/home/etcd:', withHome({}, 'etcd'), withHome({ system: true })],
  ['Unit afterburn.service not found', afterAlias(false), afterAlias(true)],
]

test.each(PAIRS)('etcd fails with "%s" (%#)', (line, broken, working) => {
  expect(boot(broken)).toMatchObject({ isHealthy: false, journal: expect.stringContaining(line) })
  expect(boot(working)).toMatchObject({ isHealthy: true, items: [] })
})

const AS_KV = `User=kv\n${docker('')}`
const UNLABELLED = podman('').replace(':Z', '')
const withConfigIn = (folder: string): Machine => ({
  ...onFedora(podman(`-v ${folder}:/conf:ro`).replace('--data-dir=/data', '--config-file=/conf/a')),
  files: [file(`${folder}/a`, 'data-dir: /data')],
})
const FOREIGN = `ExecStart=/usr/bin/docker run ${VOLUME} -e ETCD_DATA_DIR=/data acme/etcd:3.5.30`
const IN_ROOT = ETCD.replace('/var/lib', '/kv')
const RELEASE = `EnvironmentFile=/etc/os-release\n${ETCD} --name=\${VERSION_ID}a`
const ERASE = (path: string) => ({
  kv: ETCD.replace('/var/lib', '/srv'),
  variant: 'fcos' as const,
  units: [{ name: 'a.service', contents: `[Service]\nExecStart=/bin/rm -r ${path}` }],
})

test.each<readonly [item: string, uncertain: Machine, certain: Machine]>([
  ['/run/docker.sock', { kv: AS_KV }, { kv: AS_KV, users: [{ name: 'kv', groups: ['docker'] }] }],
  ['/run/docker.sock', { kv: AS_KV }, { kv: `Group=docker\n${AS_KV}` }],
  [
    'selinux:/var/lib/etcd',
    { kv: UNLABELLED, variant: 'fcos' },
    { kv: docker('').replace(':Z', '') },
  ],
  [
    'selinux:/var/lib/etcd',
    { kv: docker('').replace(':Z', ''), variant: 'fcos' },
    { kv: UNLABELLED.replace(' run ', ' run --privileged '), variant: 'fcos' },
  ],
  ['/srv/tls', mounted([]), mounted([file('/srv/tls/a.crt'), file('/srv/tls/a.key')])],
  ['/etc/os-release', { kv: RELEASE }, { kv: RELEASE.replace('VERSION_ID', 'OTHER') }],
  ['/run/docker.sock', { kv: `Group=root\n${AS_KV}` }, { kv: `User=docker\n${docker('')}` }],
  [
    '/run/docker.sock',
    { kv: `Group=docker\nGroup=kv\n${AS_KV}` },
    { kv: `Group=kv\nGroup=docker\n${AS_KV}` },
  ],
  [
    '/run/docker.sock',
    { kv: `User=docker\nGroup=kv\n${docker('')}` },
    { kv: `User=core\nGroup=kv\n${docker('')}` },
  ],
  ['selinux:/etc/pki/etcd', withConfigIn('/etc/pki/etcd'), withConfigIn('/etc/etcd')],
  ['selinux:/var/etcd', withConfigIn('/var/etcd'), withConfigIn('/etc/etcd/a')],
  [
    'selinux:/etc/etcd',
    onFedora(UNLABELLED.replaceAll('/var/lib', '/etc')),
    onFedora(podman('').replaceAll('/var/lib', '/etc')),
  ],
  ['acme/etcd:3.5.30', { kv: FOREIGN }, { kv: `${FOREIGN} etcd` }],
  ['acme/etcd:3.5.30', { kv: FOREIGN }, { kv: FOREIGN.replace('acme/etcd:3.5.30', IMAGE) }],
  ['/kv/etcd', onFedora(IN_ROOT), { kv: IN_ROOT }],
  ['a.service', ERASE('/var/srv/etcd'), ERASE('/var/srv/other')],
])('%s is an item only where the outcome is uncertain (%#)', (item, uncertain, certain) => {
  expect(boot(uncertain)).toMatchObject({ isHealthy: true, items: [item] })
  expect(boot(certain)).toMatchObject({ isHealthy: true, items: [] })
})

test("the wrapper's mount has the certificates that an accepted helper writes", () => {
  const contents =
    '[Service]\nType=oneshot\nExecStart=/usr/bin/openssl req -out /srv/tls/a.crt -keyout /srv/tls/a.key'
  const { kv } = wrapper('Environment=ETCD_SSL_DIR=/srv/tls')
  const units = [{ name: 'a.service', contents }]

  expect(
    boot({
      kv: `${kv}\n[Unit]\nRequires=a.service\nAfter=a.service`,
      units,
      accepted: ['a.service'],
    }),
  ).toMatchObject({ isHealthy: true, items: [] })
})

test('only a proxy that etcd gets is an assumption', () => {
  const PROXY = 'Environment=HTTPS_PROXY=http://a:1'
  const codesOf = (machine: Machine) =>
    findAssumptions(
      'a',
      scenario({ cluster: { size: 1, 'user-data': toUserData(machine) }, duration: '1s' }),
    ).map(({ code }) => code)
  const updater = { name: 'a.service', contents: `[Service]\n${PROXY}\nExecStart=/bin/true` }

  expect(codesOf({ kv: `${PROXY}\n${ETCD}` })).toEqual(['SCENARIO_PROXY_ASSUMED'])
  expect(codesOf({ units: [updater] })).toEqual([])
})

describe('what is not certain is skipped, and fails nothing else', () => {
  test.each<readonly [string, Machine]>([
    [
      'ExecStartPre=/bin/sh (16c7)',
      {
        kv: `ExecStartPre=/bin/sh -c "docker rm kv || true"\n${docker('--name kv')}`,
        steps: REBOOT,
      },
    ],
    [
      'ExecStartPre=/usr/bin/install (734f)',
      {
        kv: `ExecStartPre=/usr/bin/install -d /var/lib/etcd\n${container('podman', '')}`,
        variant: 'fcos',
      },
    ],
    [
      'ExecStartPre=mkdir',
      {
        kv: `ExecStartPre=mkdir\n${ETCD}`,
        variant: 'fcos',
        files: [file('/usr/local/bin/mkdir', '#!/bin/sh')],
      },
    ],
    ['example.com/etcd:v3.5.30', { kv: docker('', '').replace('quay.io/coreos', 'example.com') }],
    ['podman', { kv: podman('') }],
    ['docker.socket', { kv: docker(''), units: [{ name: 'docker.socket', mask: true }] }],
    ['/usr/local/bin/a', { userData: ignition('/usr/local/bin/a') }],
    [
      '/var/lib/etcd',
      {
        kv: container('podman', ''),
        variant: 'fcos',
        files: [file('/opt/layout', '#!/bin/sh\nmkdir -p /var/lib/etcd')],
      },
    ],
    ['quay.io/coreos/etcd:v3.0.2', { kv: docker('', '').replace('3.5.30', '3.0.2') }],
    [
      '--cidfile',
      {
        kv: `${podman('--name kv --cidfile=%t/id')}\nExecStopPost=/usr/bin/podman rm -f --cidfile %t/id`,
        variant: 'fcos',
        steps: REBOOT,
      },
    ],
    [
      '/usr/local/bin/a',
      {
        userData: ignition('/usr/local/bin/a').replace(
          '[Install]',
          '[Unit]\\nAfter=systemd-networkd.service chronyd.service\\n[Install]',
        ),
      },
    ],
    [
      '/etc/kv.env',
      { kv: docker('--env-file /etc/kv.env'), links: [{ path: '/etc/kv.env', target: '/etc/a' }] },
    ],
    ['/var/lib/kv', { kv: 'User=etcd\nExecStart=/usr/bin/etcd --data-dir=/var/lib/kv' }],
    [
      '/etc/pki/kv/a.key',
      {
        kv: `User=etcd\n${ETCD} ${TLS('/etc/pki/kv')}`,
        files: [file('/etc/pki/kv/a.crt'), file('/etc/pki/kv/a.key', 'a', { mode: 0o600 })],
      },
    ],
    ['%q', { kv: `${ETCD} --name=a%q` }],
    ['RestartSteps', { kv: `RestartSteps=3\n${ETCD}` }],
  ])('%s', (item, machine) => {
    expect(boot(machine)).toMatchObject({ isHealthy: true, items: [item] })
  })

  test.each<Machine>([
    { kv: `User=etcd\n${ETCD}` },
    { kv: 'User=etcd\nStateDirectory=kv\nExecStart=/usr/bin/etcd --data-dir=/var/lib/kv' },
    { kv: `User=kv\nExecStartPre=+/usr/bin/chown kv /var/lib/etcd\n${ETCD}` },
    { kv: docker('--user 1000'), directories: [{ path: '/var/lib/etcd', user: { id: 1000 } }] },
  ])('a user that owns the data directory is no item (%#)', (machine) => {
    expect(boot(machine)).toMatchObject({ isHealthy: true, items: [] })
  })
})

describe('a required service or file that is not known', () => {
  const requires = (name: string) => `${ETCD}\n[Unit]\nRequires=${name}`

  test.each<readonly [string, Machine]>([
    ['a.service', { kv: requires('a.service') }],
    ['a.service', { userData: cloudConfig('/etc/a', '[Unit]\nRequires=a.service') }],
    [
      'a.service',
      {
        userData: cloudConfig('/etc/a').replace(
          '  units:\n',
          '  units:\n    - { name: a.service, command: start }\n',
        ),
      },
    ],
    ['/etc/environment', { kv: `EnvironmentFile=/etc/environment\n${ETCD}` }],
    ['fleet.service', { kv: requires('fleet.service'), files: [file('/etc/extensions/a.raw')] }],
  ])('%s is an item, and exists once it is accepted (%#)', (item, machine) => {
    expect(boot(machine)).toMatchObject({ isHealthy: false, items: [item] })
    expect(boot({ ...machine, accepted: [item] })).toMatchObject({ isHealthy: true, items: [] })
  })

  test('is no item if the image certainly lacks it', () => {
    expect(boot({ kv: requires('fleet.service') })).toMatchObject({ isHealthy: false, items: [] })
  })

  test.each(['docker', 'docker.service,', 'a.servce'])('"%s" is ignored as invalid', (name) => {
    expect(boot({ kv: requires(name) })).toMatchObject({
      isHealthy: true,
      items: [],
      journal: expect.stringContaining(`Failed to add dependency on ${name}, ignoring`),
    })
  })
})

test('the item of a command can be accepted if its last argument is empty', () => {
  const machine = { kv: `ExecStartPre=/usr/bin/logger \${UNSET}\n${ETCD}` }
  const { items } = boot(machine)

  expect(items).toHaveLength(1)
  expect(boot({ ...machine, accepted: items.map(String) }).items).toEqual([])
})

test('the journal names an assignment that systemd ignores, without its value', () => {
  const { journal } = boot(
    withEnvironment('export A=secret', `EnvironmentFile=/etc/kv.env\n${ETCD}`),
  )

  expect(journal).toContain("Ignoring invalid environment assignment 'export A=...': /etc/kv.env")
})

test('the last line of an unquoted key is not taken for a name', () => {
  const machine = withEnvironment('KEY=a\nb+hunter/c==\n', `EnvironmentFile=/etc/kv.env\n${ETCD}`)
  const issues = lintDocument('a.bu', toUserData(machine), { read: () => undefined })

  expect(boot(machine).journal).toContain("invalid environment assignment '...=...'")
  expect(issues).toMatchObject([{ message: expect.not.stringContaining('hunter') }])
})

test.each([
  'http:/bob:hunter@b:2',
  'http://a:1,http//bob:hunter@b:2',
  'http://a:1,http:/hunter@b:2,http://c:3',
  '//bob:hunter@b:2',
  'hunter@b:2',
  'ftp://bob:hunter,hunter@b:2',
])('the error about %s has no password', (urls) => {
  const { journal } = boot({ kv: `${ETCD} --advertise-client-urls=${urls}` })

  expect(journal).toMatch(/REDACTED[-\w]*@b:2/)
  expect(journal).not.toContain('hunter')
})

test.each([
  ' --discovery-proxy hunter@b',
  '\nEnvironment="ETCD_NAME=m1 HTTPS_PROXY=bob:hunter@proxy:3128"',
  '\nEnvironment="ETCD_NAME=m1 ETCDCTL_USER=root:hunter"',
  ' --discovery-proxy="http://bob:1 hunter hunter@b"',
  ' --advertise-client-urls "http://bob@a.example:hunter hunter@b:2"',
  ' --key-file="-----BEGIN EC PRIVATE KEY----- hunter"',
  '\nEnvironment=https_proxy=hunter@b',
  ' --advertise-client-urls "http://a:1,http://bob:hunter hunter@b:2"',
  '\nEnvironment="ETCD_KEY_FILE=-----BEGIN EC PRIVATE KEY----- Proc-Type: 4 hunter -----END EC PRIVATE KEY-----"',
])('no event has the secret in %j', (setting) => {
  const { events } = boot({ kv: ETCD + setting })

  expect(events).toContain('REDACTED')
  expect(events).not.toContain('hunter')
})

describe('hiding secrets changes no setting of a configuration file', () => {
  const peer = 'http://10.10.10.1:2380'
  const settings = Object.entries({
    name: 'key:values@a',
    'initial-cluster': `key:values@a=${peer}`,
    'initial-advertise-peer-urls': peer,
  })
  const json = JSON.stringify(Object.fromEntries(settings))
  const toYaml = (comment: string) =>
    settings.map(([key, value]) => `${key}: ${value} # ${comment}\n`).join('')

  test.each([
    ['with an @ in a comment', toYaml('Ask ops@example.com.')],
    [
      'with the marks of a key in comments',
      `# -----BEGIN PRIVATE KEY-----\n${toYaml('-----END PRIVATE KEY-----')}`,
    ],
    ['in minified JSON', json],
    ['in JSON with escaped slashes', json.replaceAll('/', '\\/')],
    ['in minified YAML', json.replaceAll('"', "'")],
    ['in flow YAML without spaces', `{${settings.map((entry) => entry.join(': ')).join(',')}}`],
  ])('%s', (_, text) => {
    const files = [file('/etc/kv.yaml', text)]
    const { isHealthy, events } = boot({ kv: `${ETCD} --config-file=/etc/kv.yaml`, files })

    expect(isHealthy).toBe(true)
    expect(events).toContain(`"peerUrls":["${peer}"]`)
    expect(events).not.toContain('REDACTED')
  })
})

test.each([
  ['the user of a URL', '{"advertise-client-urls":"http://bob:hunter\\u004010.10.10.1:2379"}'],
  [
    'a password that YAML takes for an alias',
    'discovery-config: {client: {auth: {password: *hunter}}}',
  ],
  [
    'a pasted key',
    'peer-transport-security: {cert-file: /etc/kv.yaml, key-file: -----BEGIN PRIVATE KEY----- a/hunter}',
  ],
])('no event has %s from a configuration file', (_, text) => {
  const files = [file('/etc/kv.yaml', text)]
  const { events } = boot({ kv: `${ETCD} --config-file=/etc/kv.yaml`, files })

  expect(events).toMatch(/REDACTED|anchor '\.\.\.'/)
  expect(events).not.toContain('hunter')
})

test('no event has a password from the configuration file of etcd 0.4', () => {
  const conf = file('/etc/etcd/etcd.conf', 'discovery = "http://bob:hunter@10.0.0.9/a"')
  const userData = stringify({
    write_files: [{ path: conf.path, content: conf.contents.inline }],
    coreos: { units: [{ name: 'etcd.service', command: 'start' }] },
  })
  const cluster = { size: 1, 'user-data': `#cloud-config\n${userData}` }
  const { trace } = runScenario(scenario({ 'etcd-version': '0.4', cluster, duration: '5s' }))

  expect(JSON.stringify([...trace])).toContain('REDACTED@10.0.0.9')
  expect(JSON.stringify([...trace])).not.toContain('hunter')
})

test('a key in place of its path is no file', () => {
  const flags = '--peer-cert-file=/etc/a --peer-key-file="-----BEGIN PRIVATE KEY----- a/hunter"'
  const { isHealthy, journal } = boot({ kv: `${ETCD} ${flags}`, files: [file('/etc/a')] })

  expect(isHealthy).toBe(false)
  expect(journal).toMatch(/REDACTED-\w+\/: no such file or directory/)
})

test('hiding a key does not repair the configuration file around it', () => {
  const key = '-----BEGIN PRIVATE KEY-----\nhunter\n-----END PRIVATE KEY-----'
  const files = [file('/etc/kv.yaml', `client-transport-security:\n  key-file: |\n    ${key}\n`)]
  const { isHealthy, journal } = boot({ kv: `${ETCD} --config-file=/etc/kv.yaml`, files })

  expect(isHealthy).toBe(false)
  expect(journal).toContain("line 5: could not find expected ':'")
})

test('a key without its END line hides no later setting of a configuration file', () => {
  const text = 'client-transport-security:\n  key-file: -----BEGIN PRIVATE KEY----- hunter\n'
  const files = [file('/etc/kv.yaml', `${text}enable-v2: maybe\n`)]

  expect(boot({ kv: `${ETCD} --config-file=/etc/kv.yaml`, files }).isHealthy).toBe(false)
})

test('a name with an @ has no user part', () => {
  const peer = 'http://10.10.10.1:2380'
  const kv = `${ETCD} --name=kv@a --initial-advertise-peer-urls=${peer} --initial-cluster=kv@a=${peer}`

  expect(boot({ kv }).isHealthy).toBe(true)
})

test('the directory that Docker creates for a missing file is no certificate', () => {
  const volumes = '-v /srv/a.crt:/tls/a.crt -v /srv/a.key:/tls/a.key'
  const { journal } = boot({ kv: docker(volumes, `etcd ${TLS('/tls')}`), files: CERTIFICATES })

  expect(journal).toContain('open /srv/a.crt: no such file or directory')
})

test.each<Machine>([
  { files: [{ path: '/srv/tls/a.crt', contents: { source: 'https://example.com/a' } }] },
  { links: [{ path: '/srv/tls/a.crt', target: '/etc/a' }] },
])('a certificate below a link of the image is one item, as it is written (%#)', (storage) => {
  const files = [file('/srv/tls/a.key'), ...(storage.files ?? [])]
  const machine: Machine = { ...storage, ...mounted(files, '/var/srv/tls'), variant: 'fcos' }

  expect(boot(machine)).toMatchObject({ isHealthy: true, items: ['/srv/tls/a.crt'] })
})

test('a pull is harmless after any option of Docker', () => {
  const kv = `ExecStartPre=/usr/bin/docker --host=unix:///run/docker.sock pull ${IMAGE}\n${docker('')}`

  expect(boot({ kv }).items).toEqual([])
})

test.each([
  ['/bin/sh -c "test -n $$HOME"', '/bin/sh -c test -n $HOME'],
  ['/usr/bin/date +%%s', '/usr/bin/date +%s'],
  [String.raw`/usr/bin/printf "a\\n"`, String.raw`/usr/bin/printf a\n`],
])('%s is accepted by its item of release 1.5', (command, item) => {
  const kv = `ExecStartPre=${command}\n${ETCD}`

  expect(boot({ kv, accepted: [`ExecStartPre=${item}`] }).items).toEqual([])
})

test("Fedora CoreOS has Afterburn's own variables", () => {
  const name = `--name=\${AFTERBURN_AWS_PUBLIC_HOSTNAME}.\${AFTERBURN_AWS_INSTANCE_ID}`
  const kv = `EnvironmentFile=/run/metadata/afterburn\n${ETCD} ${name}\n[Unit]\nRequires=afterburn.service\nAfter=afterburn.service`

  expect(boot({ kv, variant: 'fcos' }).journal).toMatch(/"m1\.i-[\da-f]{17}"/)
})

test.each<readonly [string, string, Machine]>([
  ['WRITE_FAILS', 'path: /etc/hosts', { files: [file('/etc/hosts')] }],
  ['VOLATILE_FILE', 'path: /run/a', { files: [file('/run/a')] }],
  ['UNIT_MISSING', 'Requires=', { kv: `${ETCD}\n[Unit]\nRequires=dockerd.service` }],
  [
    'UNIT_MISSING',
    'etcd-member',
    { variant: 'fcos', units: [{ name: 'etcd-member.service', enabled: true }] },
  ],
  ['CONTAINER_FAILS', 'docker run', { kv: docker('', '') }],
  [
    'IGNORED_ASSIGNMENT',
    'export B',
    withEnvironment('A=1\nexport B=1\n', `EnvironmentFile=/etc/kv.env\n${ETCD}`),
  ],
  [
    'UNREADABLE_ENVIRONMENT',
    'inline',
    withEnvironment('A\0', `EnvironmentFile=/etc/kv.env\n${ETCD}`),
  ],
  ['STRAY_ARGUMENT', 'pprof yes', { kv: `${ETCD} \\\n --enable-pprof yes \\\n --name yes` }],
  ['STRAY_ARGUMENT', ' name=a', { kv: `${ETCD} \\\n name=a` }],
  ['STRAY_ARGUMENT', '--name', { kv: `${ETCD} --name \\\n --snapshot-count 5` }],
  [
    'UNCLOSED_QUOTE',
    'ETCD_NAME',
    withEnvironment('A=1\nETCD_NAME="a\nB=1\n', `EnvironmentFile=/etc/kv.env\n${ETCD}`),
  ],
  ['CONTAINER_FAILS', 'docker run', { kv: docker('--replace') }],
  ['UNIT_NOT_STARTED', 'WantedBy=', { target: 'multiuser' }],
])('the linter reports %s at "%s"', (code, written, machine) => {
  const text = toUserData(machine)
  const line = text.split('\n').findIndex((one) => one.includes(written)) + 1

  expect(lintDocument('a.bu', text, { read: () => undefined })).toMatchObject([
    { code: `BUTANE_${code}`, line },
  ])
})

test.each<Machine>([
  { kv: `${ETCD} --enable-pprof=true --name yes \${SET_AT_BOOT}` },
  { kv: 'ExecStart=/usr/bin/etcd gateway start' },
  withEnvironment(
    'ETCD_INITIAL_CLUSTER="a=http://a:1,\nb=http://b:1"\nPEM="a\nb=="\n',
    `EnvironmentFile=/etc/kv.env\n${ETCD}`,
  ),
])('the linter finds no stray word and no open quote (%#)', (machine) => {
  expect(lintDocument('a.bu', toUserData(machine))).toEqual([])
})

test('the alias of an enabled unit holds in a cloud-config too', () => {
  const userData = cloudConfig('/etc/a', '[Unit]\nRequires=afterburn.service')
  const enabled = '  units:\n    - { name: coreos-metadata.service, enable: true }\n'

  expect(boot({ userData }).isHealthy).toBe(false)
  expect(boot({ userData: userData.replace('  units:\n', enabled) }).isHealthy).toBe(true)
})

test.each(['StartLimitInterval=0', 'StartLimitBurst=0', 'StartLimitBurst=1000000'])(
  'time passes while a unit with %s restarts without a delay',
  (limit) => {
    const { isHealthy, journal } = boot({
      kv: `${limit}\nRestartSec=0\nEnvironmentFile=/a\n${ETCD}`,
    })

    expect(isHealthy).toBe(false)
    expect(journal.match(/Failed to load environment/g)?.length).toBeGreaterThan(30)
  },
)

test.each(['StartLimitInterval=0', 'StartLimitBurst=0', 'StartLimitBurst=1000000'])(
  'a unit with %s and without a delay restarts at once if it has been running',
  (limit) => {
    const steps = ['3s', '7s'].map((at) => ({ at, kill: 'm1' }))
    const { events } = boot({ kv: `${limit}\nRestartSec=0\n${ETCD}`, steps })

    expect(events.match(/(?<="restartInUs":)\d+/g)).toEqual(['0', '0'])
  },
)

test('the linter gives the line of a quote that leaves a unit without its command', () => {
  const text = toUserData({ kv: `${ETCD} \\\n --name="a \\\n --snapshot-count=5` })
  const line = text.split('\n').findIndex((one) => one.includes('--name')) + 1

  expect(lintDocument('a.bu', text)).toMatchObject([
    { code: 'BUTANE_UNIT_LOAD_FAILED' },
    { code: 'BUTANE_IGNORED_LINE', line },
  ])
})
