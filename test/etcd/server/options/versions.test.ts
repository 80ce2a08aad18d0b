// The behaviour of 3.6 and 3.7 is read in upstream's source.

import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { type EtcdVersion, V3_VERSIONS } from '../../../../src/base/version.ts'
import { validateCompactionRetention } from '../../../../src/etcd/server/boot/config-errors.ts'
import { type Config, parseEtcdConfig } from '../../../../src/etcd/server/options/config.ts'
import { type FlagSpec, flagsOf, gatesOf } from '../../../../src/etcd/server/options/flag-table.ts'
import { mentionsNotSimulated } from '../../../../src/etcd/server/options/not-simulated.ts'
import { snapshotCountOf } from '../../../../src/etcd/server/raft/storage.ts'

/** Parses flags, `NAME=VALUE` for a variable, or the text of a configuration file. */
function parse(etcdVersion: EtcdVersion, input: string) {
  const isFile = !/^(-|ETCD_|$)/.test(input)
  const words = isFile ? ['--config-file=file'] : input.split(' ').filter((word) => word !== '')
  const variables = words.filter((word) => word.startsWith('ETCD_'))
  return parseEtcdConfig({
    etcdVersion,
    args: words.filter((word) => !variables.includes(word)),
    env: new Map(variables.map((word) => word.split('=') as [string, string])),
    files: () => input,
  })
}

function configOf(version: EtcdVersion, input: string): Config {
  const result = parse(version, input)
  if (result.kind === 'exits') throw new Error(`${input}: ${JSON.stringify(result.lines)}`)
  return result.config
}

const OK = 'starts'
const SOCKET = 'unix:///run/etcd.sock'
const HOST_PORT = 'must be "host:port" ('
const NO_PORT = `${HOST_PORT}missing port in address)`
const NO_GATES = 'flag provided but not defined'
const BAD_URL = 'URL address does not have the form'
const WITH_V2 = '"initial-cluster", "discovery"'

test.each([
  ['--feature-gates=FastLeaseKeepAlive=false', NO_GATES, NO_GATES, 'unrecognized feature', OK],
  ['feature-gates: PriorityRequest=true', OK, OK, 'unrecognized feature gate', OK],
  [`--listen-client-urls=${SOCKET} --advertise-client-urls=http://a:1`, BAD_URL, OK, OK, OK],
  [`listen-client-urls: ${SOCKET}`, BAD_URL, OK, OK, OK],
  [`--advertise-client-urls=${SOCKET}`, BAD_URL, NO_PORT, NO_PORT, OK],
  ['--advertise-client-urls=http://:2379', HOST_PORT, HOST_PORT, HOST_PORT, '"unixs:/path/to/'],
  ['--initial-advertise-peer-urls=http://:2380', HOST_PORT, HOST_PORT, HOST_PORT, HOST_PORT],
  [
    '--initial-cluster=a=http://a:1 --discovery-srv=a',
    WITH_V2,
    WITH_V2,
    WITH_V2,
    '"initial-cluster", "discovery-endpoints"',
  ],
  ['--auto-compaction-mode=', OK, OK, 'undefined auto-compaction-mode', 'undefined auto'],
  [
    'ETCD_EXPERIMENTAL_COMPACT_HASH_CHECK_TIME=0s',
    OK,
    '--experimental-compact-hash-check-time must be >0 (set to 0s)',
    '--compact-hash-check-time must be >0',
    OK,
  ],
])('%s on each release', (input, ...expected) => {
  const outcomes = V3_VERSIONS.map((version) => {
    const { kind, lines } = parse(version, input)
    return kind === 'config' ? OK : JSON.stringify(lines).replaceAll('\\', '')
  })
  expect(outcomes).toEqual(expected.map((text) => expect.stringContaining(text)))
})

const NO_MODE = 'unsupported compaction mode '

test.each<[string, (config: Config) => unknown, ...unknown[]]>([
  ['auto-compaction-retention: "1"', ({ v3 }) => v3.compaction !== null, false, false, true, true],
  [
    'auto-compaction-retention: 1h',
    validateCompactionRetention,
    NO_MODE,
    NO_MODE,
    undefined,
    undefined,
  ],
  ['name: a', ({ v3 }) => v3.isGatewayEnabled, false, true, true, true],
  ['--snapshot-count=0', snapshotCountOf, 100_000, 100_000, 10_000, 10_000],
  ['corrupt-check-time: 5000000000', ({ v3 }) => v3.corruptCheckUs, 0, 0, 5e6, 5e6],
  [
    'feature-gates: AllAlpha=true,LeaseCheckpointPersist=false',
    ({ v3 }) => v3.checkpoints,
    'none',
    'none',
    'in-memory',
    'in-memory',
  ],
])('the effect of %s on each release', (input, read, ...expected) => {
  expect(V3_VERSIONS.map((version) => read(configOf(version, input)))).toEqual(expected)
})

test.each<[EtcdVersion, string, readonly string[]]>([
  ['3.4', '--host-whitelist=a --max-wals=9 --snapshot-count=9', ['--host-whitelist']],
  ['3.5', 'ETCD_AUTH_TOKEN_TTL=9', ['--auth-token-ttl']],
  ['3.5', '--auth-token=simple --raft-read-timeout=5000ms --unsafe-no-fsync=false', []],
  [
    '3.5',
    'experimental-compaction-sleep-interval: 9000000\ncors:\ngrpc-keepalive-min-time: 5000000000',
    ['--experimental-compaction-sleep-interval'],
  ],
  ['3.6', 'peer-transport-security: { allowed-cn: [a] }', ['--peer-cert-allowed-cn']],
  ['3.4', 'peer-transport-security: { allowed-cn: [a] }\nsocket-options: { reuse-port: true }', []],
  ['3.5', 'socket-options: { reuse-port: true }', ['--socket-reuse-port']],
  ['3.5', 'socket-reuse-port: true\nraft-read-timeout: 9', []],
  ['3.5', 'ClientTLSInfo: { CRLFile: a }', ['the key ClientTLSInfo']],
  [
    '3.5',
    'client-transport-security: { allowed-cn: [a] }',
    ['the key client-transport-security.allowed-cn'],
  ],
  [
    '3.7',
    'discovery-config: { client: { keepalive-time: 9, max-recv-bytes: 9 } }',
    ['--discovery-keepalive-time', 'the key discovery-config.client.max-recv-bytes'],
  ],
  ['3.6', '--compaction-batch-limit=1', ['--compaction-batch-limit']],
  [
    '3.6',
    '--feature-gates=CompactHashCheck=true,SetMemberLocalAddr=false',
    ['--feature-gates=CompactHashCheck=true'],
  ],
  ['3.7', '--feature-gates=AllBeta=false', ['--feature-gates=FastLeaseKeepAlive=false']],
  ['3.7', `--listen-metrics-urls=${SOCKET}`, ['the Unix socket in --listen-metrics-urls']],
])('%s reports what is not simulated in %s', (version, input, notSimulated) => {
  const result = parse(version, input)

  expect(
    result.kind === 'config' && result.notSimulated.map(({ name, what = name }) => what),
  ).toEqual(notSimulated)
  if (notSimulated.length > 0) expect(mentionsNotSimulated(input)).toBe(true)
})

describe('a configuration file', () => {
  const section = 'discovery-config: { token: t, client: { endpoints: [a:1], dial-timeout: 3000 } }'

  test.each(['3.6', '3.7'] as const)('of %s has a section for v3 discovery', (version) => {
    expect(configOf(version, section)).toMatchObject({
      initialCluster: '',
      v3Discovery: { token: 't', endpoints: ['a:1'], dialTimeoutUs: 3 },
    })
  })

  test.each(['3.5', '3.6'] as const)('of %s spells "catch-up" with a hyphen', (version) => {
    expect(configOf(version, 'experimental-snapshot-catch-up-entries: 7').catchUpEntries).toBe(7)
  })

  test.each<[EtcdVersion, string, string]>([
    ['3.4', 'cert-file', 'a'],
    ['3.5', 'experimental-snapshot-catchup-entries', '7'],
    ['3.5', 'socket-reuse-port', 'true'],
    ['3.5', 'max-learners', '3'],
    ['3.6', 'discovery-token', 't'],
    ['3.6', 'discovery-fallback', 'invalid'],
    ['3.7', 'discovery-endpoints', 'a:1'],
  ])('of %s ignores the key %s', (version, key, value) => {
    expect(parse(version, `name: a\n${key}: ${value}`)).toMatchObject({
      config: configOf(version, 'name: a'),
      ignoredFlags: [key],
    })
  })

  test.each([
    ['compaction-batch-limit: a', 'configYAML.Config.compaction-batch-limit of type int'],
    [
      'discovery-config: { client: { endpoints: a } }',
      'ConfigSpec.Config.discovery-config.client.endpoints of type []string',
    ],
  ])('is rejected with %s', (input, text) => {
    expect(JSON.stringify(parse('3.6', input).lines)).toContain(text)
  })
})

describe.each(V3_VERSIONS)('what %s lists as simulated changes the configuration', (version) => {
  const flags = flagsOf(version)
  const v3Discovery = '--discovery-token=t --discovery-endpoints=a:1'
  /** The flags without which a setting is invalid or has no effect. */
  const contexts: readonly [RegExp, string][] = [
    [/^listen-client-urls/, '--advertise-client-urls=http://a:1'],
    [/^auto-compaction-mode/, '--auto-compaction-retention=1'],
    [/checkpoint-persist/, '--logger=zap --experimental-enable-lease-checkpoint'],
    [/checkpoint/, '--logger=zap'],
    [/CheckpointPersist/, '--feature-gates=LeaseCheckpoint=true'],
    [/^discovery-(?!srv|fallback)/, v3Discovery],
  ]
  const samples: Readonly<Record<string, string>> = {
    'auto-compaction-mode': 'revision',
    'election-timeout': '2000',
    'feature-gates': 'InitialCorruptCheck=true',
  }

  function sampleOf({ name, type, defaultValue }: FlagSpec): string {
    if (type.kind === 'switch') return String(defaultValue !== 'true')
    if (type.kind === 'choice') return type.choices.find((value) => value !== defaultValue) ?? ''
    if (type.kind === 'urls') return 'http://10.0.0.1:7'
    return samples[name] ?? (type.kind === 'duration' ? '7s' : '7')
  }

  const settings = [
    ...[...flags.values()].map((flag) => ({ ...flag, arg: `--${flag.name}=${sampleOf(flag)}` })),
    ...gatesOf(flags).map((gate) => ({ ...gate, arg: `--feature-gates=${gate.name}=true` })),
  ]

  test('for every flag and gate', () => {
    const unread = settings.filter(({ name, support, arg }) => {
      if (support !== 'simulated') return false
      const context = contexts.find(([pattern]) => pattern.test(name))?.[1] ?? ''
      const result = parse(version, `${context} ${arg}`.trim())
      if (result.kind === 'exits')
        return !['version', 'config-file', 'discovery-fallback'].includes(name)
      return JSON.stringify(result.config) === JSON.stringify(configOf(version, context))
    })
    expect(unread.map(({ name }) => name)).toEqual([])
  })
})

test('the server reads every field of its configuration', () => {
  const source = readdirSync('src/etcd', { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/v04|options.(v3-)?config\.ts/.test(path))
    .map((path) => readFileSync(`src/etcd/${path}`, 'utf8'))
    .join('\n')
  const config = configOf('3.6', '')
  const fields = Object.keys({ ...config, ...config.v3, ...config.proxyTimes })

  expect(fields.filter((field) => !new RegExp(`\\b${field}\\b`).test(source))).toEqual([])
})
