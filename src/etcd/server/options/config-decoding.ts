import type { YamlValue } from '../../../base/go/yaml-v1-scalar.ts'
import { compareBytes } from '../../v2store/path.ts'

/** The Go type of a configuration file field. */
type GoType =
  | 'string'
  | '[]string'
  | 'bool'
  | 'int'
  | 'int64'
  | 'uint'
  | 'uint32'
  | 'uint64'
  | 'time.Duration'
  | 'embed.securityConfig'

const STRINGS = [
  'advertise-client-urls',
  'auth-token',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'cors',
  'data-dir',
  'discovery',
  'discovery-proxy',
  'discovery-srv',
  'discovery-srv-name',
  'experimental-backend-bbolt-freelist-type',
  'experimental-enable-v2v3',
  'host-whitelist',
  'initial-advertise-peer-urls',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'listen-client-urls',
  'listen-metrics-urls',
  'listen-peer-urls',
  'log-level',
  'log-package-levels',
  'logger',
  'metrics',
  'name',
  'wal-dir',
]

const BOOLEANS = [
  'debug',
  'enable-grpc-gateway',
  'enable-pprof',
  'enable-v2',
  'force-new-cluster',
  'experimental-enable-lease-checkpoint',
  'experimental-enable-lease-checkpoint-persist',
  'experimental-initial-corrupt-check',
  'initial-election-tick-advance',
  'pre-vote',
  'strict-reconfig-check',
  'unsafe-no-fsync',
]

const UNSIGNED = [
  'auth-token-ttl',
  'bcrypt-cost',
  'election-timeout',
  'heartbeat-interval',
  'max-request-bytes',
  'max-snapshots',
  'max-txn-ops',
  'max-wals',
]

const DURATIONS = [
  'backend-batch-interval',
  'experimental-corrupt-check-time',
  'grpc-keepalive-interval',
  'experimental-warning-apply-duration',
  'experimental-watch-progress-notify-interval',
  'grpc-keepalive-min-time',
  'grpc-keepalive-timeout',
]

function fieldsOf(type: GoType, names: readonly string[]): readonly [string, GoType][] {
  return names.map((name) => [name, type])
}

/**
 * The server's configuration file keys. They do not match the flags exactly: TLS settings are in
 * nested sections.
 *
 * Source: etcd v3.4.23, embed/config.go, Config and configJSON; verified by giving each flag an
 * invalid value.
 */
export const SERVER_CONFIG_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', STRINGS),
  ...fieldsOf('[]string', ['cipher-suites', 'log-output', 'log-outputs']),
  ...fieldsOf('bool', BOOLEANS),
  ...fieldsOf('uint', UNSIGNED),
  ...fieldsOf('time.Duration', DURATIONS),
  ...fieldsOf('int', ['backend-batch-limit', 'experimental-compaction-batch-limit']),
  ...fieldsOf('int64', ['quota-backend-bytes']),
  ...fieldsOf('uint32', ['max-concurrent-streams']),
  ...fieldsOf('uint64', ['snapshot-count']),
  // Simulated settings that were added after etcd 3.4.
  ...fieldsOf('string', ['feature-gates', 'log-format', 'v2-deprecation']),
  ...fieldsOf('string', ['listen-client-http-urls', 'tls-min-version', 'tls-max-version']),
  ...fieldsOf('string', ['discovery-token', 'discovery-endpoints']),
  ...fieldsOf('int', ['max-learners']),
  ...fieldsOf('uint64', ['experimental-snapshot-catchup-entries', 'snapshot-catchup-entries']),
  ...fieldsOf('time.Duration', ['corrupt-check-time', 'watch-progress-notify-interval']),
  ...fieldsOf('embed.securityConfig', ['client-transport-security', 'peer-transport-security']),
])

/**
 * The keys of a TLS section.
 *
 * Source: embed/config.go, securityConfig.
 */
const SECURITY_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', ['cert-file', 'key-file', 'trusted-ca-file']),
  ...fieldsOf('bool', ['auto-tls', 'client-cert-auth']),
])

/**
 * The proxy's keys, which are decoded after the server's.
 *
 * Source: etcdmain/config.go, configProxy.
 */
export const PROXY_CONFIG_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', ['discovery-fallback', 'proxy']),
  ...fieldsOf('uint', ['proxy-dial-timeout', 'proxy-failure-wait', 'proxy-read-timeout']),
  ...fieldsOf('uint', ['proxy-refresh-interval', 'proxy-write-timeout']),
])

/** The decoded fields as flag values, and Go's message for the first decoding error. */
export interface DecodedFields {
  readonly settings: ReadonlyMap<string, string>
  readonly error: string | undefined
}

/** The Go struct that a document is decoded into. */
export interface GoStruct {
  readonly name: string
  readonly fields: ReadonlyMap<string, GoType>
  /** Whether any scalar is accepted for a string field. */
  readonly isLenient: boolean
  /**
   * Whether a decoding error names the embedded struct that contains the field, as it does since Go
   * 1.24.
   */
  readonly namesEmbeddedStructs: boolean
}

/** The keys of `embed.configJSON`. The server's other keys belong to `embed.Config`. */
const CONFIG_JSON_KEY =
  /^(?:(?:listen-(?:peer|client|client-http)|initial-advertise-peer|advertise-client)-urls|cors|host-whitelist|.*-transport-security)$/

type Entries = ReadonlyMap<string, YamlValue>

/**
 * Decodes a YAML document the way Go decodes its JSON form. Keys are visited in byte order and
 * matched case-insensitively, and unknown keys are ignored. Decoding continues after an error, and
 * the first error is reported.
 *
 * Source: Go 1.19, encoding/json/decode.go, object and literalStore; sigs.k8s.io/yaml, Unmarshal.
 */
export function decodeFields(entries: Entries, struct: GoStruct): DecodedFields {
  const settings = new Map<string, string>()
  let error: string | undefined
  for (const [key, value] of inByteOrder(entries)) {
    const name = key.toLowerCase()
    const type = struct.fields.get(name)
    if (type === undefined || value.kind === 'null') continue
    const embedded = CONFIG_JSON_KEY.test(name) ? 'configJSON' : 'Config'
    const path = struct.namesEmbeddedStructs ? `${embedded}.${name}` : name
    if (type === 'embed.securityConfig' && value.kind === 'map') {
      const inner = decodeFields(value.entries, {
        name: `securityConfig.${path}`,
        fields: SECURITY_FIELDS,
        isLenient: false,
        namesEmbeddedStructs: false,
      })
      error ??= inner.error
      const prefix = name.startsWith('peer') ? 'peer-' : ''
      for (const [field, text] of inner.settings) settings.set(`${prefix}${field}`, text)
      continue
    }
    const decoded = decode(value, type, struct.isLenient)
    if (decoded.kind === 'text') settings.set(name, decoded.text)
    else error ??= formatUnmarshalError(decoded, `struct field ${struct.name}.${path}`)
  }
  return { settings, error }
}

function inByteOrder(entries: Entries): readonly [string, YamlValue][] {
  return [...entries].sort(([a], [b]) => compareBytes(a, b))
}

interface Mismatch {
  readonly kind: 'mismatch'
  readonly found: string
  readonly type: string
}

type DecodedValue = { readonly kind: 'text'; readonly text: string } | Mismatch

/** Formats Go's type mismatch error. `where` is `value` or a struct field. */
export function formatUnmarshalError(
  { found, type }: Omit<Mismatch, 'kind'>,
  where: string,
): string {
  const detail = `cannot unmarshal ${found} into Go ${where} of type ${type}`
  return `error unmarshaling JSON: while decoding JSON: json: ${detail}`
}

/** Returns the JSON type name that Go's decoder uses for a value. */
export function jsonTypeName(value: YamlValue): string {
  switch (value.kind) {
    case 'list':
      return 'array'
    case 'map':
      return 'object'
    case 'int':
    case 'float':
      return 'number'
    default:
      return value.kind
  }
}

function decode(value: YamlValue, type: GoType, isLenient: boolean): DecodedValue {
  const typeError: Mismatch = { kind: 'mismatch', found: jsonTypeName(value), type }
  switch (type) {
    case 'string':
      if (value.kind === 'string') return { kind: 'text', text: value.value }
      if (!isLenient || value.kind === 'list' || value.kind === 'map') return typeError
      return { kind: 'text', text: 'value' in value ? String(value.value) : '' }
    case '[]string': {
      if (value.kind !== 'list') return typeError
      const bad = value.items.find((item) => item.kind !== 'string' && item.kind !== 'null')
      if (bad !== undefined) return { ...typeError, found: jsonTypeName(bad), type: 'string' }
      const strings = value.items.map((item) => (item.kind === 'string' ? item.value : ''))
      return { kind: 'text', text: strings.join(',') }
    }
    case 'bool':
      return value.kind === 'bool' ? { kind: 'text', text: String(value.value) } : typeError
    case 'embed.securityConfig':
      return typeError
    default:
      if (value.kind !== 'int' && value.kind !== 'float') return typeError
      if (!fits(value.value, type)) return { ...typeError, found: `number ${value.value}` }
      return { kind: 'text', text: `${BigInt(value.value)}${type === 'time.Duration' ? 'ns' : ''}` }
  }
}

function fits(value: number, type: GoType): boolean {
  if (!Number.isInteger(value)) return false
  if (type === 'uint32') return value >= 0 && value < 2 ** 32
  return type.startsWith('uint')
    ? value >= 0 && value <= 2 ** 64
    : value >= -(2 ** 63) && value < 2 ** 63
}
