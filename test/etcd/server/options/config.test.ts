import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Config, readConfig } from '../../../../src/etcd/server/options/config.ts'
import type { OutputLine } from '../../../../src/etcd/server/options/output-line.ts'

interface Sources {
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly files?: Readonly<Record<string, string>>
}

const read = ({ args = [], env = {}, files = {} }: Sources) =>
  readConfig({ args, env: new Map(Object.entries(env)), files: (path) => files[path] })

function configOf(sources: Sources): Config | undefined {
  const reading = read(sources)
  return reading.kind === 'config' ? reading.config : undefined
}

/** The reason inside of "error verifying flags, REASON. See 'etcd --help'.". */
function refusalOf(sources: Sources): string | undefined {
  const texts = read(sources).lines.map((line: OutputLine) => line.text)
  const [, why] =
    /^error verifying flags, (.*)\. See 'etcd --help'\.$/.exec(texts.at(-1) ?? '') ?? []
  return why
}

const WITHOUT_TLS = {
  certFile: '',
  keyFile: '',
  trustedCaFile: '',
}

test('without any flag a member called default founds a cluster of its own on localhost', () => {
  expect(configOf({})).toEqual({
    name: 'default',
    dataDir: 'default.etcd',
    walDir: '',
    tls: { client: WITHOUT_TLS, peer: WITHOUT_TLS },
    cipherSuites: [],
    compactionRetention: '0',
    isProfiled: false,
    discoverySrv: '',
    discoverySrvName: '',
    notices: [],
    serverNotices: [],
    peerListen: [{ url: 'http://localhost:2380', host: 'localhost', port: 2380 }],
    clientListen: [{ url: 'http://localhost:2379', host: 'localhost', port: 2379 }],
    advertisePeerUrls: ['http://localhost:2380'],
    advertiseClientUrls: ['http://localhost:2379'],
    initialCluster: 'default=http://localhost:2380',
    initialClusterState: 'new',
    initialClusterToken: 'etcd-cluster',
    discovery: '',
    discoveryProxy: '',
    discoveryFallback: 'proxy',
    proxy: 'off',
    proxyTimes: {
      failureWaitUs: 5_000_000,
      refreshUs: 30_000_000,
      dialUs: 1_000_000,
      writeUs: 5_000_000,
      readUs: 0,
    },
    tickUs: 100_000,
    electionTicks: 10,
    snapshotCount: 100_000,
    isPreVote: false,
    isStrictReconfig: true,
    isV2Enabled: false,
    v3: {
      isGatewayEnabled: true,
      mostRequestBytes: 1_572_864,
      mostOperations: 128,
      quotaBytes: 2 * 1024 ** 3,
      watchProgressUs: 600_000_000,
      checkpoints: 'none',
      compaction: null,
      corruptCheckUs: 0,
      isStartChecked: false,
    },
    isNewClusterForced: false,
    isInitialElectionTickAdvance: true,
    logLines: [
      {
        stream: 'stderr',
        text: "[WARNING] Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead",
      },
    ],
  })
})

test('a variable says what its flag would say', () => {
  fc.assert(
    fc.property(
      fc.constantFrom('name', 'data-dir', 'initial-cluster-token', 'discovery'),
      fc.stringMatching(/^[a-z0-9:/.]{1,12}$/),
      (flag, value) => {
        const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`

        expect(configOf({ env: { [variable]: value } })).toEqual(
          configOf({ args: [`--${flag}=${value}`] }),
        )
      },
    ),
  )
})

test('the default list of members follows a given name and all advertised URLs', () => {
  const urls = 'http://10.0.0.1:2,http://10.0.0.1:1'

  expect(
    configOf({ args: ['--name=a', `--initial-advertise-peer-urls=${urls}`] })?.initialCluster,
  ).toBe('a=http://10.0.0.1:1,a=http://10.0.0.1:2')
})

test('discovery takes the place of the default list of members', () => {
  expect(configOf({ args: ['--discovery=http://x/y'] })?.initialCluster).toBe('')
})

test('the first check that fails is told', () => {
  const listen = '--listen-peer-urls=http://node1:2380'
  const times = '--heartbeat-interval=0'

  expect(refusalOf({ args: [listen, times] })).toBe(
    'expected IP in URL for binding (http://node1:2380)',
  )
  expect(refusalOf({ args: [times] })).toBe('--heartbeat-interval must be >0 (set to 0ms)')
})

test.each([
  [
    '--election-timeout=50001',
    '--election-timeout[50001ms] is too long, and should be set less than 50000ms',
  ],
  [
    '--advertise-client-urls=http://:2379',
    '--advertise-client-urls "http://:2379" must be "host:port" (unexpected empty host (http://:2379))',
  ],
  ['--auto-compaction-mode=never', 'unknown auto-compaction-mode "never"'],
  ['--logger=syslog', 'unknown logger option "syslog"'],
])('%s is refused', (arg, why) => {
  expect(refusalOf({ args: [arg] })).toBe(why)
})

test.each(['http://[::1]:2380', 'http://[fd00::1.2.3.4]:2380', 'http://[1:2:3:4:5:6:7:8]:2380'])(
  '%s is an address to listen on',
  (url) => {
    expect(configOf({ args: [`--listen-peer-urls=${url}`] })).toBeDefined()
  },
)

test('a file is all there is: flags and variables beside it count for nothing', () => {
  const text =
    'name: f\nheartbeat-interval: 50\nenable-v2: yes\nlisten-client-urls: http://1.2.3.4:1\n'
  const sources = { files: { 'c.yml': text }, env: { ETCD_NAME: 'e' } }
  const config = configOf({ ...sources, args: ['--config-file=c.yml', '--name=a'] })

  expect(config).toMatchObject({ name: 'f', tickUs: 50_000, isV2Enabled: true, electionTicks: 20 })
})

test('a variable can name the file', () => {
  const files = { 'c.yml': 'name: f\n' }

  expect(configOf({ files, env: { ETCD_CONFIG_FILE: 'c.yml' } })?.name).toBe('f')
})

test('help is no error', () => {
  const reading = read({ args: ['-h'] })

  expect(reading).toMatchObject({ kind: 'exits', code: 0 })
  expect(reading.lines[0]).toEqual({ stream: 'stderr', text: 'Usage:' })
})
