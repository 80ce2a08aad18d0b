import { baseName, compareBytes } from '../v2store/path.ts'
import type { RegistryNode } from './v2-response.ts'

/** One registration as the registry holds it. */
export interface Registration {
  /** The member's id: the last part of its key. */
  readonly id: string
  /** `name=url,name=url`. */
  readonly value: string
  readonly createdIndex: number
}

/** The longest pause is 2 to this power, in seconds. */
const MAX_DOUBLINGS = 8

/**
 * The cluster size that a text means; undefined for what Go's unsigned parser refuses.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function parseSize(text: string): number | undefined {
  if (!/^\d+$/.test(text) || BigInt(text) >= 2n ** 64n) return undefined
  return Number(text)
}

/**
 * The registrations of a listing, oldest first: all children but `_config`.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function registrationsIn(node: RegistryNode): readonly Registration[] {
  return node.nodes
    .filter(({ key }) => baseName(key) !== '_config')
    .map(registrationOf)
    .sort((a, b) => a.createdIndex - b.createdIndex || compareBytes(a.id, b.id))
}

/** A registration as a node of the registry, or an event about it, shows it. */
export function registrationOf({ key, value, createdIndex }: RegistryNode): Registration {
  return { id: baseName(key), value, createdIndex }
}

/**
 * Whether the cluster is full for this machine: place `size - 1` is taken, and this machine has none
 * of the places up to it.
 *
 * The first `size` registrations are the cluster for good. Anyone later is refused, even if all of
 * them are gone: "gone" and "cut off" look alike from here. A size of 0 is never reached, as the
 * place before the first one wraps around.
 *
 * @param registrations Oldest first.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, checkCluster.
 */
export function isFull(
  registrations: readonly Registration[],
  size: number,
  ownId: string,
): boolean {
  if (size === 0 || registrations.length < size) return false
  return !registrations.slice(0, size).some(({ id }) => id === ownId)
}

/**
 * Whole seconds before the next attempt: 2, 4, 8 and so on to 256, which then repeats.
 *
 * @param attempt Pauses so far, this one included; at least 1.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, logAndBackoffForRetry.
 */
export function pauseSeconds(attempt: number): number {
  return 2 ** Math.min(attempt, MAX_DOUBLINGS)
}

/** A pause as Go prints it: `2s`, `1m4s`, `4m16s`. */
export function pauseText(seconds: number): string {
  const minutes = Math.floor(seconds / 60)
  return minutes === 0 ? `${seconds}s` : `${minutes}m${seconds % 60}s`
}

/** What the registrations of a whole cluster make. */
export type ClusterVerdict =
  /** `text`: the values of all, joined by commas. */
  | { readonly kind: 'cluster'; readonly text: string }
  | { readonly kind: 'invalid-url' }
  | { readonly kind: 'duplicate-name' }

/**
 * Puts the values of all registrations together.
 *
 * @param countNames How many different names a list of `name=url` pairs has; undefined when it
 * cannot be read.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, nodesToCluster.
 */
export function judgeRegistrations(
  registrations: readonly Registration[],
  size: number,
  countNames: (text: string) => number | undefined,
): ClusterVerdict {
  const text = registrations.map(({ value }) => value).join(',')
  const names = countNames(text)
  if (names === undefined) return { kind: 'invalid-url' }
  return names === size ? { kind: 'cluster', text } : { kind: 'duplicate-name' }
}
