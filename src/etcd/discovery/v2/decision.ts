import { baseName, compareBytes } from '../../v2store/path.ts'
import type { RegistryNode } from './response.ts'

/** A member's entry in the discovery registry. */
export interface Registration {
  /** The member ID, which is the last segment of the key. */
  readonly id: string
  /** `name=url,name=url`. */
  readonly value: string
  readonly createdIndex: number
}

/** The maximum backoff is 2 to this power, in seconds. */
const MAX_BACKOFF_EXPONENT = 8

/**
 * Parses `_config/size`. Returns undefined if Go's `strconv.ParseUint` would reject it.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function parseClusterSize(text: string): number | undefined {
  if (!/^\d+$/.test(text) || BigInt(text) >= 2n ** 64n) return undefined
  return Number(text)
}

/**
 * Returns the registrations in a token's directory, oldest first: every child except `_config`.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function listRegistrations(node: RegistryNode): readonly Registration[] {
  return node.nodes
    .filter(({ key }) => baseName(key) !== '_config')
    .map(toRegistration)
    .sort((a, b) => a.createdIndex - b.createdIndex || compareBytes(a.id, b.id))
}

export function toRegistration({ key, value, createdIndex }: RegistryNode): Registration {
  return { id: baseName(key), value, createdIndex }
}

/**
 * Returns true if there are at least `size` registrations and this machine is not among the first
 * `size`.
 *
 * Those registrations form the cluster permanently. A later member is rejected even if all of them
 * are gone (a stale token), because a dead cluster and a partitioned one look the same from here. A
 * cluster of size 0 is never full, because upstream's unsigned `size - 1` wraps around.
 *
 * @param registrations - Sorted oldest first.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function isClusterFull(
  registrations: readonly Registration[],
  size: number,
  ownId: string,
): boolean {
  if (size === 0 || registrations.length < size) return false
  return !registrations.slice(0, size).some(({ id }) => id === ownId)
}

/**
 * Returns the delay before a retry, in seconds: 2, 4, 8 and so on, capped at 256.
 *
 * @param attempt - The number of this retry, starting at 1.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, logAndBackoffForRetry.
 */
export function backoffSeconds(attempt: number): number {
  return 2 ** Math.min(attempt, MAX_BACKOFF_EXPONENT)
}

/** Formats a delay as a Go duration: `2s`, `1m4s`, `4m16s`. */
export function formatBackoff(seconds: number): string {
  const minutes = Math.floor(seconds / 60)
  return minutes === 0 ? `${seconds}s` : `${minutes}m${seconds % 60}s`
}

export type InitialClusterResult =
  /** `text` is the initial cluster string: all registration values, joined by commas. */
  | { readonly kind: 'cluster'; readonly text: string }
  | { readonly kind: 'invalid-url' }
  | { readonly kind: 'duplicate-name' }

/**
 * Joins the registrations into an initial cluster string and validates it.
 *
 * @param countNames - Counts the distinct names in a list of `name=url` pairs, or returns undefined
 *   if the list is invalid.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, nodesToCluster.
 */
export function registrationsToCluster(
  registrations: readonly Registration[],
  size: number,
  countNames: (text: string) => number | undefined,
): InitialClusterResult {
  const text = registrations.map(({ value }) => value).join(',')
  const names = countNames(text)
  if (names === undefined) return { kind: 'invalid-url' }
  return names === size ? { kind: 'cluster', text } : { kind: 'duplicate-name' }
}
