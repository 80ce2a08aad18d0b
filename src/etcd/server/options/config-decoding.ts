import type { YamlValue } from '../../../base/go/yaml-scalar.ts'
import { compareBytes } from '../../v2store/path.ts'

/** What the decoder of a configuration file makes of a field. */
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
  ...['advertise-client-urls', 'auth-token', 'auto-compaction-mode', 'auto-compaction-retention'],
  ...['cors', 'data-dir', 'discovery', 'discovery-proxy', 'discovery-srv', 'discovery-srv-name'],
  ...['experimental-backend-bbolt-freelist-type', 'experimental-enable-v2v3', 'host-whitelist'],
  ...['initial-advertise-peer-urls', 'initial-cluster', 'initial-cluster-state'],
  ...['initial-cluster-token', 'listen-client-urls', 'listen-metrics-urls', 'listen-peer-urls'],
  ...['log-level', 'log-package-levels', 'logger', 'metrics', 'name', 'wal-dir'],
]

const SWITCHES = [
  ...['debug', 'enable-grpc-gateway', 'enable-pprof', 'enable-v2', 'force-new-cluster'],
  ...['experimental-enable-lease-checkpoint', 'experimental-enable-lease-checkpoint-persist'],
  'experimental-initial-corrupt-check',
  ...['initial-election-tick-advance', 'pre-vote', 'strict-reconfig-check', 'unsafe-no-fsync'],
]

const UNSIGNED = [
  ...['auth-token-ttl', 'bcrypt-cost', 'election-timeout', 'heartbeat-interval'],
  ...['max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals'],
]

const SPANS = [
  ...['backend-batch-interval', 'experimental-corrupt-check-time', 'grpc-keepalive-interval'],
  ...['experimental-warning-apply-duration', 'experimental-watch-progress-notify-interval'],
  ...['grpc-keepalive-min-time', 'grpc-keepalive-timeout'],
]

function fieldsOf(type: GoType, names: readonly string[]): readonly [string, GoType][] {
  return names.map((name) => [name, type])
}

/**
 * The keys of a configuration file that a server knows. Not all flags are among them: those about
 * certificates stand in sections of their own.
 *
 * Source: etcd v3.4.23, embed/config.go, Config and configJSON; measured with wrong values for each flag.
 */
export const SERVER_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', STRINGS),
  ...fieldsOf('[]string', ['cipher-suites', 'log-output', 'log-outputs']),
  ...fieldsOf('bool', SWITCHES),
  ...fieldsOf('uint', UNSIGNED),
  ...fieldsOf('time.Duration', SPANS),
  ...fieldsOf('int', ['backend-batch-limit', 'experimental-compaction-batch-limit']),
  ...fieldsOf('int64', ['quota-backend-bytes']),
  ...fieldsOf('uint32', ['max-concurrent-streams']),
  ...fieldsOf('uint64', ['snapshot-count']),
  ...fieldsOf('embed.securityConfig', ['client-transport-security', 'peer-transport-security']),
])

/** The keys of a section about certificates. Source: embed/config.go, securityConfig. */
const SECURITY_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', ['cert-file', 'key-file', 'trusted-ca-file']),
  ...fieldsOf('bool', ['auto-tls', 'client-cert-auth']),
])

/** The keys that are read when a server's are in order. Source: etcdmain/config.go, configProxy. */
export const PROXY_FIELDS: ReadonlyMap<string, GoType> = new Map([
  ...fieldsOf('string', ['discovery-fallback', 'proxy']),
  ...fieldsOf('uint', ['proxy-dial-timeout', 'proxy-failure-wait', 'proxy-read-timeout']),
  ...fieldsOf('uint', ['proxy-refresh-interval', 'proxy-write-timeout']),
])

/** Fields in their plain form, and the first complaint about one, in Go's words. */
export interface Decoded {
  readonly settings: ReadonlyMap<string, string>
  readonly complaint: string | undefined
}

/** A Go structure that a document is decoded into. */
export interface Structure {
  readonly name: string
  readonly fields: ReadonlyMap<string, GoType>
  /** Scalars where a text is wanted are taken for texts. */
  readonly isLenient: boolean
}

type Entries = ReadonlyMap<string, YamlValue>

/**
 * Decodes a document as Go decodes its JSON form: keys in byte order, whatever their case; others are
 * passed over. All fields are read, and the first that does not fit is told.
 *
 * Source: Go 1.19, encoding/json/decode.go, object and literalStore; sigs.k8s.io/yaml, Unmarshal.
 */
export function decodeFields(entries: Entries, structure: Structure): Decoded {
  const settings = new Map<string, string>()
  let complaint: string | undefined
  for (const [key, value] of inByteOrder(entries)) {
    const name = key.toLowerCase()
    const type = structure.fields.get(name)
    if (type === undefined || value.kind === 'null') continue
    if (type === 'embed.securityConfig' && value.kind === 'map') {
      const fields = { name: 'securityConfig', fields: SECURITY_FIELDS, isLenient: false }
      const inner = decodeFields(value.entries, { ...fields, name: `securityConfig.${name}` })
      complaint ??= inner.complaint
      const prefix = name.startsWith('peer') ? 'peer-' : ''
      for (const [field, text] of inner.settings) settings.set(`${prefix}${field}`, text)
      continue
    }
    const reading = decode(value, type, structure.isLenient)
    if (reading.kind === 'text') settings.set(name, reading.text)
    else complaint ??= mismatch(reading, `struct field ${structure.name}.${name}`)
  }
  return { settings, complaint }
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

/** The complaint of Go's decoder. `where`: `value`, or a field of a structure. */
export function mismatch({ found, type }: Omit<Mismatch, 'kind'>, where: string): string {
  const what = `cannot unmarshal ${found} into Go ${where} of type ${type}`
  return `error unmarshaling JSON: while decoding JSON: json: ${what}`
}

/** What the decoder calls a value. */
export function nameOfValue(value: YamlValue): string {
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
  const wrong: Mismatch = { kind: 'mismatch', found: nameOfValue(value), type }
  switch (type) {
    case 'string':
      if (value.kind === 'string') return { kind: 'text', text: value.value }
      if (!isLenient || value.kind === 'list' || value.kind === 'map') return wrong
      return { kind: 'text', text: 'value' in value ? String(value.value) : '' }
    case '[]string': {
      if (value.kind !== 'list') return wrong
      const bad = value.items.find((item) => item.kind !== 'string' && item.kind !== 'null')
      if (bad !== undefined) return { ...wrong, found: nameOfValue(bad), type: 'string' }
      const texts = value.items.map((item) => (item.kind === 'string' ? item.value : ''))
      return { kind: 'text', text: texts.join(',') }
    }
    case 'bool':
      return value.kind === 'bool' ? { kind: 'text', text: String(value.value) } : wrong
    case 'embed.securityConfig':
      return wrong
    default:
      if (value.kind !== 'int' && value.kind !== 'float') return wrong
      if (fits(value.value, type)) return { kind: 'text', text: BigInt(value.value).toString() }
      return { ...wrong, found: `number ${value.value}` }
  }
}

function fits(value: number, type: GoType): boolean {
  if (!Number.isInteger(value)) return false
  if (type === 'uint32') return value >= 0 && value < 2 ** 32
  return type.startsWith('uint')
    ? value >= 0 && value <= 2 ** 64
    : value >= -(2 ** 63) && value < 2 ** 63
}
