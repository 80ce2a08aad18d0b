import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Config, parseEtcdConfig } from '../../../../src/etcd/server/options/config.ts'
import type { OutputLine } from '../../../../src/etcd/server/options/output-line.ts'
import { longTest } from '../../../support/long-suite.ts'

interface Sources {
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly files?: Readonly<Record<string, string>>
}

const read = ({ args = [], env = {}, files = {} }: Sources) =>
  parseEtcdConfig({
    etcdVersion: '3.4',
    args,
    env: new Map(Object.entries(env)),
    files: (path) => files[path],
  })

function configOf(sources: Sources): Config | undefined {
  const result = read(sources)
  return result.kind === 'config' ? result.config : undefined
}

/** Extracts REASON from "error verifying flags, REASON. See 'etcd --help'.". */
function validationError(sources: Sources): string | undefined {
  const lines = read(sources).lines.map((line: OutputLine) =>
    'stream' in line ? line.text : line.capnslog?.[0]?.[2],
  )
  const [, reason] =
    /^error verifying flags, (.*)\. See 'etcd --help'\.$/.exec(lines.at(-1) ?? '') ?? []
  return reason
}

const WITHOUT_TLS = {
  certFile: '',
  keyFile: '',
  trustedCaFile: '',
  requiresClientCertificate: false,
}

test('defaults to a single-member cluster named "default" on localhost', () => {
  expect(configOf({})).toEqual({
    name: 'default',
    dataDir: 'default.etcd',
    catchUpEntries: 5000,
    maxLearners: 1,
    v2Deprecation: 'not-yet',
    authToken: 'simple',
    compactionMode: 'periodic',
    httpListen: [],
    metricsListen: [],
    etcdVersion: '3.4',
    walDir: '',
    tls: { client: WITHOUT_TLS, peer: WITHOUT_TLS },
    peerDialer: {
      timeoutUs: 2_000_000,
      hasCertificate: false,
      httpProxy: '',
      httpsProxy: '',
      noProxy: [],
    },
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
    v3Discovery: null,
    discoveryProxy: '',
    discoveryFallback: 'proxy',
    proxy: 'off',
    proxyTimes: {
      failureWaitUs: 5_000_000,
      refreshUs: 30_000_000,
      dialUs: 1_000_000,
    },
    tickUs: 100_000,
    electionTicks: 10,
    snapshotCount: 100_000,
    isPreVote: false,
    isStrictReconfig: true,
    isV2Enabled: false,
    v3: {
      isGatewayEnabled: true,
      maxRequestBytes: 1_572_864,
      maxTxnOps: 128,
      quotaBytes: 2 * 1024 ** 3,
      watchProgressUs: 600_000_000,
      checkpoints: 'none',
      batchIntervalUs: 100_000,
      batchLimit: 10_000,
      compaction: null,
      corruptCheckUs: 0,
      isInitialCorruptCheckEnabled: false,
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

longTest('an environment variable is equivalent to its flag', () => {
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

test('derives the default initial cluster from --name and the advertised peer URLs', () => {
  const urls = 'http://10.0.0.1:2,http://10.0.0.1:1'

  expect(
    configOf({ args: ['--name=a', `--initial-advertise-peer-urls=${urls}`] })?.initialCluster,
  ).toBe('a=http://10.0.0.1:1,a=http://10.0.0.1:2')
})

test('--discovery clears the default initial cluster', () => {
  expect(configOf({ args: ['--discovery=http://x/y'] })?.initialCluster).toBe('')
})

test('reports the first validation error', () => {
  const listen = '--listen-peer-urls=http://node1:2380'
  const times = '--heartbeat-interval=0'

  expect(validationError({ args: [listen, times] })).toBe(
    'expected IP in URL for binding (http://node1:2380)',
  )
  expect(validationError({ args: [times] })).toBe('--heartbeat-interval must be >0 (set to 0ms)')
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
])('rejects %s', (arg, reason) => {
  expect(validationError({ args: [arg] })).toBe(reason)
})

test.each(['http://[::1]:2380', 'http://[fd00::1.2.3.4]:2380', 'http://[1:2:3:4:5:6:7:8]:2380'])(
  'accepts %s as a listen URL',
  (url) => {
    expect(configOf({ args: [`--listen-peer-urls=${url}`] })).toBeDefined()
  },
)

test('a configuration file overrides all flags and environment variables', () => {
  const text =
    'name: f\nheartbeat-interval: 50\nenable-v2: yes\nlisten-client-urls: http://1.2.3.4:1\n'
  const sources = { files: { 'c.yml': text }, env: { ETCD_NAME: 'e' } }
  const config = configOf({ ...sources, args: ['--config-file=c.yml', '--name=a'] })

  expect(config).toMatchObject({ name: 'f', tickUs: 50_000, isV2Enabled: true, electionTicks: 20 })
})

test('reads the configuration file named by ETCD_CONFIG_FILE', () => {
  const files = { 'c.yml': 'name: f\n' }

  expect(configOf({ files, env: { ETCD_CONFIG_FILE: 'c.yml' } })?.name).toBe('f')
})

test('-h prints the usage and exits with code 0', () => {
  const result = read({ args: ['-h'] })

  expect(result).toMatchObject({ kind: 'exits', code: 0 })
  expect(result.lines[0]).toEqual({ stream: 'stderr', text: 'Usage:' })
})
