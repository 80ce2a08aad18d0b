// The rules that v2 and v3 discovery share.

import { type Micros, seconds } from '../../base/time.ts'

/** A member's entry in the discovery registry. */
export interface Registration {
  /** The member ID, which is the last segment of the key. */
  readonly id: string
  /** The member's name and peer URLs: `name=url,name=url`. */
  readonly value: string
  /** The v2 index or v3 revision at which the key was created. */
  readonly createdIndex: number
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

const MAX_BACKOFF_EXPONENT = 8

/**
 * Returns the delay before a retry: 2 s, 4 s, 8 s and so on, up to 256 s.
 *
 * @param retry - The number of this retry, starting at 1.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, logAndBackoffForRetry.
 */
export function backoffDelayUs(retry: number): Micros {
  return seconds(2 ** Math.min(retry, MAX_BACKOFF_EXPONENT))
}

/** Returns the name and the first peer URL in the value of a registration. */
export function parseRegistrationValue(value: string): { name: string; peerUrl: string } {
  const [, name = '', peerUrl = ''] = /^([^=]*)=([^,]*)/.exec(value) ?? []
  return { name, peerUrl }
}
