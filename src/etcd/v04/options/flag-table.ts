export type FlagType = 'string' | 'bool' | 'int' | 'float'

export interface FlagSpec {
  readonly name: string
  readonly type: FlagType
  /** The equivalent environment variable, or null if there is none. */
  readonly variable: string | null
}

const STRING_FLAGS = [
  'addr',
  'bind-addr',
  'ca-file',
  'cert-file',
  'config',
  'cors',
  'cpuprofile',
  'data-dir',
  'discovery',
  'graphite-host',
  'http-read-timeout',
  'http-write-timeout',
  'key-file',
  'name',
  'peer-addr',
  'peer-bind-addr',
  'peer-ca-file',
  'peer-cert-file',
  'peer-key-file',
  'peers',
  'peers-file',
  'trace',
] as const
const BOOL_FLAGS = ['f', 'force', 'h', 'help', 'snapshot', 'v', 'version', 'vv', 'vvv'] as const
const INT_FLAGS = [
  'cluster-active-size',
  'max-result-buffer',
  'max-retry-attempts',
  'peer-election-timeout',
  'peer-heartbeat-interval',
  'snapshot-count',
] as const
const FLOAT_FLAGS = ['cluster-remove-delay', 'cluster-sync-interval', 'retry-interval'] as const

/** Flags with no environment variable. */
const WITHOUT_VARIABLE: ReadonlySet<string> = new Set(['config', 'f', 'h', 'help', 'version'])

/**
 * All etcd 0.4.9 flags, by name.
 *
 * Source: etcd v0.4.9, config/config.go, LoadFlags.
 */
export const FLAGS: ReadonlyMap<string, FlagSpec> = new Map([
  ...STRING_FLAGS.map((name) => specOf(name, 'string')),
  ...BOOL_FLAGS.map((name) => specOf(name, 'bool')),
  ...INT_FLAGS.map((name) => specOf(name, 'int')),
  ...FLOAT_FLAGS.map((name) => specOf(name, 'float')),
])

/**
 * The flags that could change what a client or peer sees, but that the simulator ignores. The other
 * flags that it does not read concern only logging, profiling, metrics and a buffer size.
 */
export const NOT_SIMULATED_FLAGS = [
  'ca-file',
  'cert-file',
  'cors',
  'http-read-timeout',
  'http-write-timeout',
  'key-file',
  'peer-ca-file',
  'peer-cert-file',
  'peer-key-file',
] as const

/** Maps each deprecated flag to its replacement. */
export const DEPRECATED_FLAGS: ReadonlyMap<string, string> = new Map([
  ['C', 'peers'],
  ['CF', 'peers-file'],
  ['c', 'addr'],
  ['cl', 'bind-addr'],
  ['clientCAFile', 'ca-file'],
  ['clientCert', 'cert-file'],
  ['clientKey', 'key-file'],
  ['d', 'data-dir'],
  ['m', 'max-result-buffer'],
  ['max-cluster-size', 'cluster-active-size'],
  ['maxsize', 'cluster-active-size'],
  ['n', 'name'],
  ['peer-heartbeat-timeout', 'peer-heartbeat-interval'],
  ['r', 'max-retry-attempts'],
  ['s', 'peer-addr'],
  ['serverCAFile', 'peer-ca-file'],
  ['serverCert', 'peer-cert-file'],
  ['serverKey', 'peer-key-file'],
  ['sl', 'peer-bind-addr'],
  ['snapshotCount', 'snapshot-count'],
])

function specOf(name: string, type: FlagType): [string, FlagSpec] {
  return [name, { name, type, variable: variableOf(name) }]
}

function variableOf(name: string): string | null {
  if (WITHOUT_VARIABLE.has(name)) return null
  // The only variable whose name does not follow from its flag.
  if (name === 'snapshot-count') return 'ETCD_SNAPSHOTCOUNT'
  return `ETCD_${name.toUpperCase().replaceAll('-', '_')}`
}
