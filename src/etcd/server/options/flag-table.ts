import { variableOf } from '../../../base/text/flag-variable.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { capabilitiesOf, type EtcdVersion, V3_VERSIONS } from '../../../base/version.ts'

/** The value type of a flag. */
export type FlagType =
  | { readonly kind: 'text' }
  | { readonly kind: 'switch' }
  /** Go's `uint` or `uint64`. Both are 64 bits wide. */
  | { readonly kind: 'unsigned' }
  | { readonly kind: 'signed' }
  /** Go's `uint32`. */
  | { readonly kind: 'unsigned-32' }
  /** A Go duration, such as `10m` or `1h30m`. */
  | { readonly kind: 'duration' }
  | { readonly kind: 'urls'; readonly exceptions: readonly string[] }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  /** A list such as `InitialCorruptCheck=true,LeaseCheckpoint=false`. */
  | { readonly kind: 'feature-gates' }
  /** A flag from an older release, which is accepted with a warning and ignored. */
  | { readonly kind: 'ignored' }

export interface FlagSpec {
  readonly name: string
  readonly type: FlagType
  readonly defaultValue: string
  /** The equivalent environment variable, such as `ETCD_DATA_DIR` for `data-dir`. */
  readonly variable: string
}

/** Source: etcd v3.4.23, embed/config.go, default URLs. */
const DEFAULT_PEER_URL = 'http://localhost:2380'
const DEFAULT_CLIENT_URL = 'http://localhost:2379'

/**
 * Flags and their defaults, grouped by type.
 *
 * Source: etcd v3.4.23, etcdmain/config.go, newConfig.
 */
const STRINGS: Readonly<Record<string, string>> = {
  'auth-token': 'simple',
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '0',
  'cert-file': '',
  'cipher-suites': '',
  'client-cert-allowed-hostname': '',
  'client-crl-file': '',
  'config-file': '',
  'data-dir': '',
  discovery: '',
  'discovery-proxy': '',
  'discovery-srv': '',
  'discovery-srv-name': '',
  'experimental-backend-bbolt-freelist-type': '',
  'experimental-enable-v2v3': '',
  'host-whitelist': '*',
  'initial-cluster': `default=${DEFAULT_PEER_URL}`,
  'initial-cluster-token': 'etcd-cluster',
  'key-file': '',
  'log-level': 'info',
  'log-output': 'default',
  'log-outputs': 'default',
  'log-package-levels': '',
  logger: 'capnslog',
  metrics: 'basic',
  name: 'default',
  'peer-cert-allowed-cn': '',
  'peer-cert-allowed-hostname': '',
  'peer-cert-file': '',
  'peer-crl-file': '',
  'peer-key-file': '',
  'peer-trusted-ca-file': '',
  'trusted-ca-file': '',
  'wal-dir': '',
}

const BOOLEANS: Readonly<Record<string, string>> = {
  'auto-tls': 'false',
  'client-cert-auth': 'false',
  debug: 'false',
  'enable-grpc-gateway': 'true',
  'enable-pprof': 'false',
  'enable-v2': 'false',
  'experimental-enable-lease-checkpoint': 'false',
  'experimental-enable-lease-checkpoint-persist': 'false',
  'experimental-initial-corrupt-check': 'false',
  'experimental-peer-skip-client-san-verification': 'false',
  'force-new-cluster': 'false',
  'initial-election-tick-advance': 'true',
  'peer-auto-tls': 'false',
  'peer-client-cert-auth': 'false',
  'pre-vote': 'false',
  'strict-reconfig-check': 'true',
  'unsafe-no-fsync': 'false',
  version: 'false',
}

const UNSIGNED: Readonly<Record<string, string>> = {
  'auth-token-ttl': '300',
  'bcrypt-cost': '10',
  'election-timeout': '1000',
  'heartbeat-interval': '100',
  'max-request-bytes': '1572864',
  'max-snapshots': '5',
  'max-txn-ops': '128',
  'max-wals': '5',
  'proxy-dial-timeout': '1000',
  'proxy-failure-wait': '5000',
  'proxy-read-timeout': '0',
  'proxy-refresh-interval': '30000',
  'proxy-write-timeout': '5000',
  'snapshot-count': '100000',
}

const SIGNED: Readonly<Record<string, string>> = {
  'backend-batch-limit': '0',
  'experimental-compaction-batch-limit': '1000',
  'quota-backend-bytes': '0',
}

const DURATIONS: Readonly<Record<string, string>> = {
  'backend-batch-interval': '0s',
  'experimental-corrupt-check-time': '0s',
  'experimental-warning-apply-duration': '100ms',
  'experimental-watch-progress-notify-interval': '10m',
  'grpc-keepalive-interval': '2h',
  'grpc-keepalive-min-time': '5s',
  'grpc-keepalive-timeout': '20s',
}

const URL_LISTS: Readonly<Record<string, string>> = {
  'advertise-client-urls': DEFAULT_CLIENT_URL,
  'initial-advertise-peer-urls': DEFAULT_PEER_URL,
  'listen-client-urls': DEFAULT_CLIENT_URL,
  'listen-metrics-urls': '',
  'listen-peer-urls': DEFAULT_PEER_URL,
}

/** Enum flags. The first value of each is its default. */
const CHOICES: Readonly<Record<string, readonly string[]>> = {
  'discovery-fallback': ['proxy', 'exit'],
  'initial-cluster-state': ['new', 'existing'],
  proxy: ['off', 'readonly', 'on'],
}

const IGNORED = [
  'cluster-active-size',
  'cluster-remove-delay',
  'cluster-sync-interval',
  'config',
  'force',
  'max-result-buffer',
  'max-retry-attempts',
  'peer-election-timeout',
  'peer-heartbeat-interval',
  'retry-interval',
  'snapshot',
  'test.coverprofile',
  'test.outputdir',
  'v',
  'vv',
] as const

/** Derives the environment variable's name like etcd v3.4.23, pkg/flags/flag.go, FlagToEnv. */
function createSpec(name: string, type: FlagType, defaultValue: string): FlagSpec {
  return { name, type, defaultValue, variable: variableOf(name) }
}

function createSpecs(flags: Readonly<Record<string, string>>, type: FlagType): readonly FlagSpec[] {
  return Object.entries(flags).map(([name, defaultValue]) => createSpec(name, type, defaultValue))
}

const FLAGS_3_4: readonly FlagSpec[] = [
  ...createSpecs(STRINGS, { kind: 'text' }),
  ...createSpecs(BOOLEANS, { kind: 'switch' }),
  ...createSpecs(UNSIGNED, { kind: 'unsigned' }),
  ...createSpecs({ 'max-concurrent-streams': '4294967295' }, { kind: 'unsigned-32' }),
  ...createSpecs(SIGNED, { kind: 'signed' }),
  ...createSpecs(DURATIONS, { kind: 'duration' }),
  ...createSpecs(URL_LISTS, { kind: 'urls', exceptions: [''] }),
  createSpec('cors', { kind: 'urls', exceptions: ['*'] }, '*'),
  ...Object.entries(CHOICES).map(([name, choices]) =>
    createSpec(name, { kind: 'choice', choices }, choices[0] ?? ''),
  ),
  ...IGNORED.map((name) => createSpec(name, { kind: 'ignored' }, '')),
]

/** The flags of one version by name, in the byte order in which Go's `FlagSet` visits them. */
export type FlagTable = ReadonlyMap<string, FlagSpec>

const choice = (name: string, choices: readonly string[]): FlagSpec =>
  createSpec(name, { kind: 'choice', choices }, choices[0] ?? '')

/** Derives a version's flags from its predecessor's. An added flag replaces one of the same name. */
function changeFlags(
  previous: FlagTable,
  removed: readonly string[],
  added: readonly FlagSpec[],
): FlagTable {
  const specs = [...previous.values(), ...added].filter(({ name }) => !removed.includes(name))
  const byName = new Map(specs.map((spec) => [spec.name, spec]))
  return new Map([...byName].sort(([a], [b]) => (a < b ? -1 : 1)))
}

const V3_4 = changeFlags(new Map(), [], FLAGS_3_4)

/** Source: etcd v3.5.30, etcdmain/config.go, newConfig. */
const V3_5 = changeFlags(
  V3_4,
  ['debug', 'experimental-backend-bbolt-freelist-type', 'log-output', 'log-package-levels'],
  [
    ...createSpecs(
      {
        'backend-bbolt-freelist-type': '',
        'client-cert-file': '',
        'client-key-file': '',
        'experimental-distributed-tracing-address': '',
        'experimental-distributed-tracing-instance-id': '',
        'experimental-distributed-tracing-service-name': '',
        'log-rotation-config-json': '',
        'peer-client-cert-file': '',
        'peer-client-key-file': '',
        'tls-max-version': '',
        'tls-min-version': '',
      },
      { kind: 'text' },
    ),
    ...createSpecs(
      {
        'enable-log-rotation': 'false',
        'experimental-compact-hash-check-enabled': 'false',
        'experimental-enable-distributed-tracing': 'false',
        'experimental-memory-mlock': 'false',
        'experimental-stop-grpc-service-on-defrag': 'false',
        'experimental-txn-mode-write-with-shared-buffer': 'true',
        'socket-reuse-address': 'false',
        'socket-reuse-port': 'false',
      },
      { kind: 'switch' },
    ),
    ...createSpecs(
      {
        'experimental-bootstrap-defrag-threshold-megabytes': '0',
        'experimental-snapshot-catchup-entries': '5000',
        'self-signed-cert-validity': '1',
      },
      { kind: 'unsigned' },
    ),
    ...createSpecs(
      {
        'experimental-compact-hash-check-time': '1m',
        'experimental-compaction-sleep-interval': '0s',
        'experimental-downgrade-check-time': '5s',
        'raft-read-timeout': '5s',
        'raft-write-timeout': '5s',
      },
      { kind: 'duration' },
    ),
    ...createSpecs(
      {
        'experimental-distributed-tracing-sampling-rate': '0',
      },
      { kind: 'signed' },
    ),
    createSpec('listen-client-http-urls', { kind: 'urls', exceptions: [''] }, ''),
    choice('v2-deprecation', ['not-yet', 'write-only', 'write-only-drop-data', 'gone']),
    createSpec('logger', { kind: 'text' }, 'zap'),
    createSpec('pre-vote', { kind: 'switch' }, 'true'),
  ],
)

/** Source: etcd v3.6.14, embed/config.go, AddFlags; etcdmain/config.go, newConfig. */
const V3_6 = changeFlags(
  V3_5,
  [
    'enable-v2',
    'experimental-enable-v2v3',
    'proxy',
    'proxy-dial-timeout',
    'proxy-failure-wait',
    'proxy-read-timeout',
    'proxy-refresh-interval',
    'proxy-write-timeout',
  ],
  [
    ...createSpecs(
      {
        'bootstrap-defrag-threshold-megabytes': '0',
        'snapshot-catchup-entries': '5000',
      },
      { kind: 'unsigned' },
    ),
    ...createSpecs(
      {
        'compact-hash-check-time': '1m',
        'compaction-sleep-interval': '0s',
        'corrupt-check-time': '0s',
        'discovery-dial-timeout': '2s',
        'discovery-keepalive-time': '2s',
        'discovery-keepalive-timeout': '6s',
        'discovery-request-timeout': '5s',
        'downgrade-check-time': '5s',
        'experimental-warning-unary-request-duration': '0s',
        'warning-apply-duration': '100ms',
        'warning-unary-request-duration': '0s',
        'watch-progress-notify-interval': '10m',
      },
      { kind: 'duration' },
    ),
    ...createSpecs(
      {
        'compaction-batch-limit': '1000',
        'distributed-tracing-sampling-rate': '0',
        'max-learners': '1',
      },
      { kind: 'signed' },
    ),
    ...createSpecs(
      {
        'discovery-cacert': '',
        'discovery-cert': '',
        'discovery-endpoints': '',
        'discovery-key': '',
        'discovery-password': '',
        'discovery-token': '',
        'discovery-user': '',
        'distributed-tracing-address': '',
        'distributed-tracing-instance-id': '',
        'distributed-tracing-service-name': '',
        'log-format': 'json',
      },
      { kind: 'text' },
    ),
    ...createSpecs(
      {
        'discovery-insecure-skip-tls-verify': 'false',
        'discovery-insecure-transport': 'true',
        'enable-distributed-tracing': 'false',
        'memory-mlock': 'false',
        'peer-skip-client-san-verification': 'false',
      },
      { kind: 'switch' },
    ),
    createSpec('feature-gates', { kind: 'feature-gates' }, ''),
    choice('v2-deprecation', [
      'write-only',
      'write-only-skip-check',
      'write-only-drop-data',
      'gone',
    ]),
    choice('discovery-fallback', ['exit', 'proxy']),
    createSpec('snapshot-count', { kind: 'unsigned' }, '10000'),
  ],
)

const EXPERIMENTAL = [...V3_6.keys()].filter((name) => name.startsWith('experimental-'))
const V3_7 = changeFlags(V3_6, ['discovery', 'discovery-proxy', ...EXPERIMENTAL], [])

const TABLES: Readonly<Record<EtcdVersion, FlagTable>> = {
  '0.4': new Map(),
  '3.4': V3_4,
  '3.5': V3_5,
  '3.6': V3_6,
  '3.7': V3_7,
}

/** Returns the flags of a version of the 3.x server. Returns none for etcd 0.4. */
export const flagsOf = (version: EtcdVersion): FlagTable => TABLES[version]

/** Every flag of any version, with the default of the first version that has it. */
export const ALL_FLAGS: FlagTable = new Map(
  [...V3_VERSIONS].reverse().flatMap((version) => [...TABLES[version]]),
)

/**
 * Says which versions have a flag that `version` lacks: "valid in etcd 3.5 and 3.6; this run
 * simulates 3.4.23". Returns undefined if `version` has the flag, or if none does.
 */
export function describeFlagVersions(name: string, version: EtcdVersion): string | undefined {
  const versions = V3_VERSIONS.filter((other) => flagsOf(other).has(name))
  if (versions.length === 0 || versions.includes(version)) return undefined
  return `valid in etcd ${formatNameList(versions)}; this run simulates ${capabilitiesOf(version).release}`
}
