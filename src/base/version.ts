// The simulated etcd releases, and what the rest of the simulator needs to know about each. Code
// tests a capability, never a version number. The differences that only the server reads are in
// `etcd/server/profile.ts`.

import { throwIssue } from './errors.ts'

/** The simulated minor versions of etcd, oldest first. */
export const ETCD_VERSIONS = ['0.4', '3.4', '3.5', '3.6', '3.7'] as const

/**
 * A simulated minor version of etcd. The simulated patch releases are 0.4.9, 3.4.23, 3.5.30, 3.6.14
 * and 3.7.1.
 */
export type EtcdVersion = '0.4' | '3.4' | '3.5' | '3.6' | '3.7'

/** The version that is simulated unless another one is chosen. */
export const DEFAULT_ETCD_VERSION: EtcdVersion = '3.6'

/** The capabilities and defaults of one etcd release. */
export interface EtcdCapabilities {
  /** The patch release that is simulated, such as `3.5.30`. */
  readonly release: string
  /** The default ports for clients and for peers. */
  readonly clientPort: number
  readonly peerPort: number
  /** Whether this is the 3.x server: gRPC, etcdctl, the members API and etcd-io/raft. */
  readonly hasV3Api: boolean
  /** Whether `/v2/keys` can be served. The 3.x server needs `--enable-v2` for it. */
  readonly hasV2Api: boolean
  /** Whether the process can run as a v2 proxy. */
  readonly hasProxy: boolean
  /** Whether `--discovery` takes the URL of a token with a cluster size. */
  readonly hasV2Discovery: boolean
  /** Whether `--discovery-token` and `--discovery-endpoints` exist. */
  readonly hasV3Discovery: boolean
  /** Whether each log line is a JSON object. */
  readonly hasJsonLogs: boolean
  /**
   * Whether SRV discovery uses the plain-text `_etcd-server` records in addition to
   * `_etcd-server-ssl`.
   */
  readonly usesPlainSrvRecords: boolean
  /**
   * How many voters must be connected for `member add` to succeed: `all` of them, or a `quorum` of
   * the cluster as it will be with the new member.
   */
  readonly memberAddNeeds: 'all' | 'quorum'
}

const V0_4: EtcdCapabilities = {
  release: '0.4.9',
  clientPort: 4001,
  peerPort: 7001,
  hasV3Api: false,
  hasV2Api: true,
  hasProxy: false,
  hasV2Discovery: false,
  hasV3Discovery: false,
  hasJsonLogs: false,
  usesPlainSrvRecords: false,
  memberAddNeeds: 'all',
}
const V3_4: EtcdCapabilities = {
  ...V0_4,
  release: '3.4.23',
  clientPort: 2379,
  peerPort: 2380,
  hasV3Api: true,
  hasProxy: true,
  hasV2Discovery: true,
}
const V3_5: EtcdCapabilities = {
  ...V3_4,
  release: '3.5.30',
  hasJsonLogs: true,
  usesPlainSrvRecords: true,
  memberAddNeeds: 'quorum',
}
const V3_6: EtcdCapabilities = {
  ...V3_5,
  release: '3.6.14',
  hasV2Api: false,
  hasProxy: false,
  hasV3Discovery: true,
}
const V3_7: EtcdCapabilities = { ...V3_6, release: '3.7.1', hasV2Discovery: false }

const CAPABILITIES: Readonly<Record<EtcdVersion, EtcdCapabilities>> = {
  '0.4': V0_4,
  '3.4': V3_4,
  '3.5': V3_5,
  '3.6': V3_6,
  '3.7': V3_7,
}

export const capabilitiesOf = (version: EtcdVersion): EtcdCapabilities => CAPABILITIES[version]

/** Returns true for the 3.x server, and false for etcd 0.4. */
export const hasV3Api = (version: EtcdVersion): boolean => CAPABILITIES[version].hasV3Api

/** The versions of the 3.x server, oldest first. */
export const V3_VERSIONS: readonly EtcdVersion[] = ETCD_VERSIONS.filter(hasV3Api)

/** Returns the simulated version from which a cluster can be upgraded to this one, if there is one. */
export const previousVersionOf = (version: EtcdVersion): EtcdVersion | undefined =>
  V3_VERSIONS[V3_VERSIONS.indexOf(version) - 1]

/**
 * Returns the simulated version for `3.5`, `3.5.16` or `v3.5.16-arm64`, or undefined if that minor
 * version is not simulated.
 */
export function parseEtcdVersion(text: string): EtcdVersion | undefined {
  const minor = /^v?(\d+\.\d+)(?:\.\d+(?:-[\w.-]+)?)?$/.exec(text)?.[1]
  return ETCD_VERSIONS.find((version) => version === minor)
}

export const OTHER_RELEASE_HINT = 'Bugs and behaviour of other patch releases are not simulated.'

/**
 * Returns a note such as "etcd 3.5.16 is simulated as 3.5.30." Returns undefined if `text` has no
 * patch number, is exactly the simulated release, or has a minor version that is not simulated.
 */
export function describeSubstitution(text: string): string | undefined {
  const version = parseEtcdVersion(text)
  const [named] = /\d+\.\d+\.\d+/.exec(text) ?? []
  if (version === undefined || named === undefined) return undefined
  const { release } = CAPABILITIES[version]
  return named === release ? undefined : `etcd ${named} is simulated as ${release}.`
}

/**
 * Parses a version given as a command-line or library option. Unlike `parseEtcdVersion`, throws if
 * the version is not simulated.
 *
 * @throws {SimError} UNSUPPORTED_ETCD_VERSION.
 */
export function requireEtcdVersion(text: string): EtcdVersion {
  return (
    parseEtcdVersion(text) ??
    throwIssue({
      code: 'UNSUPPORTED_ETCD_VERSION',
      message: `Unsupported etcd version "${text}".`,
      hint: `Use one of ${ETCD_VERSIONS.join(', ')}.`,
    })
  )
}

/** Returns the numbers at the start of a release or an image tag: 3, 5 and 16 for `v3.5.16-arm64`. */
const numbersOf = (release: string): readonly number[] =>
  /^v?(\d+(\.\d+)*)/.exec(release)?.[1]?.split('.').map(Number) ?? []

/** Whether a release has a higher number than another. `3.4` is not higher than `3.4.23`. */
export function isNewer(release: string, other: string): boolean {
  const [numbers, others] = [numbersOf(release), numbersOf(other)]
  const at = numbers.findIndex((number, position) => number !== others[position])
  return at >= 0 && (numbers[at] ?? 0) > (others[at] ?? -1)
}

/**
 * Returns the simulated version that runs in place of a release or an image tag, or undefined if
 * that names no minor version, as `latest` does.
 *
 * Departure: etcd 2.0 to 3.3 is simulated by etcd 3.4. See `etcd-2` in docs/fidelity.md.
 */
export function findNearestVersion(release: string): EtcdVersion | undefined {
  const [major, minor] = numbersOf(release)
  if (minor === undefined) return undefined
  if (major === 0) return '0.4'
  return V3_VERSIONS.find((one) => !isNewer(`${major}.${minor}`, one)) ?? V3_VERSIONS.at(-1)
}

/** The last release of etcd 2, which CoreOS shipped as `etcd2`. */
export const ETCD2_RELEASE = '2.3.8'

/** Returns true for an executable that runs etcd. Its name is also the source of etcd's journal lines. */
export const isEtcdExecutable = (name: string): boolean =>
  name === 'etcd' || name === 'etcd2' || name === 'etcd-wrapper'
