// The keys of the configuration file. Most are the names of flags, so they are derived from the flag
// table. This file lists the exceptions.
//
// Source: the JSON tags of embed.Config, configJSON and securityConfig in embed/config.go, and of
// configProxy in etcdmain/config.go, at each simulated tag.

import { memoize } from '../../../base/memoize.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { type FlagSpec, type FlagTable, flagsOf } from './flag-table.ts'

/** The Go type of a key that is not a section. */
export type GoType =
  | 'string'
  | '[]string'
  | 'bool'
  | 'int'
  | 'int64'
  | 'uint'
  | 'uint32'
  | 'uint64'
  | 'time.Duration'

export type ConfigField =
  | { readonly kind: 'flag'; readonly flag: string; readonly type: GoType }
  /** `type` is the qualified name of a Go struct. */
  | { readonly kind: 'section'; readonly type: string; readonly fields: ConfigFields }
  /** A key that etcd reads, but that has no flag. */
  | { readonly kind: 'not-simulated' }

/** Fields by their keys, in lower case. */
export type ConfigFields = ReadonlyMap<string, ConfigField>

type Entry = readonly [key: string, field: ConfigField]

/** The flags that have no key of the same name at the top level. */
const WITHOUT_OWN_KEY =
  /^(version|config-file|experimental-snapshot-catchup-entries|(raft|socket|peer|client)-.*|(cert|key|trusted-ca)-file|auto-tls|discovery-(?!srv|proxy).*)$/

const PROXY_FLAG = /^(proxy|discovery-fallback)/

/** Fields that are meant for programs that embed etcd. Go also reads those that have no JSON tag. */
const EMBEDDING_FIELDS =
  'ClientTLSInfo PeerTLSInfo HostWhitelist ListenMetricsUrls grpc-additional-server-options ' +
  'LPUrls LCUrls APUrls ACUrls ListenPeerUrls ListenClientUrls ListenClientHttpUrls ' +
  'AdvertisePeerUrls AdvertiseClientUrls SnapshotCatchUpEntries'

/**
 * Keys that can set something that is not simulated, and whose names do not contain a flag's name.
 * `mentionsNotSimulated` therefore searches for them separately.
 */
export const KEYS_UNLIKE_FLAGS: readonly string[] = [
  ...EMBEDDING_FIELDS.split(' '),
  'socket-options',
  'discovery-config',
  'allowed-cn',
]

const GO_TYPES: Partial<Record<FlagSpec['type']['kind'], GoType>> = {
  switch: 'bool',
  unsigned: 'uint',
  'unsigned-32': 'uint32',
  signed: 'int',
  duration: 'time.Duration',
}

function goTypeOf({ name, type }: FlagSpec): GoType {
  if (/^(cipher-suites|log-outputs?|discovery-endpoints)$|-allowed-/.test(name)) return '[]string'
  if (/snapshot-(count|catchup)/.test(name)) return 'uint64'
  return name === 'quota-backend-bytes' ? 'int64' : (GO_TYPES[type.kind] ?? 'string')
}

/** Returns the entry of a key that sets `flag`. If this version lacks the flag, the key is not simulated. */
function keyFor(flags: FlagTable, key: string, flag: string): Entry {
  const spec = flags.get(flag)
  return [key, spec ? { kind: 'flag', flag, type: goTypeOf(spec) } : { kind: 'not-simulated' }]
}

const section = (key: string, type: string, entries: readonly Entry[]): Entry => [
  key,
  { kind: 'section', type, fields: new Map(entries) },
]

function securitySection(flags: FlagTable, side: 'client' | 'peer'): Entry {
  const prefix = side === 'peer' ? 'peer-' : ''
  const plain = (key: string) => keyFor(flags, key, prefix + key)
  const allowed = (key: string) => keyFor(flags, key, `${side}-cert-${key}`)
  return section(`${side}-transport-security`, 'embed.securityConfig', [
    ...['cert-file', 'key-file', 'trusted-ca-file', 'auto-tls', 'client-cert-auth'].map(plain),
    ...(flags.has('client-cert-file')
      ? [
          ...['client-cert-file', 'client-key-file'].map(plain),
          ...['allowed-cn', 'allowed-hostname'].map(allowed),
        ]
      : []),
    ...(flags.has('peer-skip-client-san-verification')
      ? [plain('skip-client-san-verification')]
      : []),
  ])
}

/** Source: etcd v3.6.14, etcdserver/api/v3discovery, DiscoveryConfig; client/v3/config.go, ConfigSpec. */
function discoverySection(flags: FlagTable): Entry {
  const keys = (...names: string[]) => names.map((key) => keyFor(flags, key, `discovery-${key}`))
  return section('discovery-config', 'v3discovery.DiscoveryConfig', [
    ...keys('token'),
    section('client', 'clientv3.ConfigSpec', [
      ...keys('endpoints', 'request-timeout', 'dial-timeout', 'keepalive-time'),
      ...keys('keepalive-timeout', 'max-request-bytes', 'max-recv-bytes'),
      section('secure', 'clientv3.SecureConfig', [
        ...keys('cert', 'key', 'cacert', 'server-name'),
        ...keys('insecure-transport', 'insecure-skip-tls-verify'),
      ]),
      section('auth', 'clientv3.AuthConfig', [
        keyFor(flags, 'username', 'discovery-user'),
        ...keys('password'),
      ]),
    ]),
  ])
}

/** Returns the keys of the server, and those of the proxy, which etcd decodes afterwards. */
export const configFieldsOf = memoize(
  (version: EtcdVersion): { readonly server: ConfigFields; readonly proxy: ConfigFields } => {
    const flags = flagsOf(version)
    const names = [...flags.values()].flatMap(({ name, type }) =>
      type.kind === 'ignored' ? [] : name,
    )
    const own = (name: string) => keyFor(flags, name, name)
    const catchUp = 'experimental-snapshot-catchup-entries'
    const socketKeys = ['reuse-port', 'reuse-address'].map((key) =>
      keyFor(flags, key, `socket-${key}`),
    )
    const server = new Map([
      ...names.filter((name) => !WITHOUT_OWN_KEY.test(name) && !PROXY_FLAG.test(name)).map(own),
      ...EMBEDDING_FIELDS.split(' ').map((name) => own(name.toLowerCase())),
      securitySection(flags, 'client'),
      securitySection(flags, 'peer'),
      ...(flags.has(catchUp)
        ? [keyFor(flags, 'experimental-snapshot-catch-up-entries', catchUp)]
        : []),
      ...(flags.has('socket-reuse-port')
        ? [section('socket-options', 'transport.SocketOpts', socketKeys)]
        : []),
      ...(flags.has('discovery-token') ? [discoverySection(flags)] : []),
    ])
    // The configuration file accepts this key only in releases that also have the flag without the
    // `experimental-` prefix.
    if (!flags.has('peer-skip-client-san-verification'))
      server.delete('experimental-peer-skip-client-san-verification')
    const proxyNames = flags.has('proxy') ? names.filter((name) => PROXY_FLAG.test(name)) : []
    return { server, proxy: new Map(proxyNames.map(own)) }
  },
)
