/** The value type of an etcd 3.4.23 flag. */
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
  return { name, type, defaultValue, variable: `ETCD_${name.toUpperCase().replaceAll('-', '_')}` }
}

function createSpecs(flags: Readonly<Record<string, string>>, type: FlagType): readonly FlagSpec[] {
  return Object.entries(flags).map(([name, defaultValue]) => createSpec(name, type, defaultValue))
}

const ALL: readonly FlagSpec[] = [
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

/**
 * All etcd 3.4.23 flags by name, in the byte order in which Go's `FlagSet` visits them.
 *
 * Source: etcd v3.4.23, etcdmain/config.go, newConfig; Go, flag/flag.go, VisitAll.
 */
export const ETCD_FLAGS: ReadonlyMap<string, FlagSpec> = new Map(
  [...ALL].sort((a, b) => (a.name < b.name ? -1 : 1)).map((spec) => [spec.name, spec]),
)
