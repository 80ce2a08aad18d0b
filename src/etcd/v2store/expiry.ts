import { compareStrings, partitionPoint } from '../../base/sorted.ts'
import type { Owner, StoreNode } from './node.ts'
import type { VersionTraits } from './version-profile.ts'

/** The expiration time of a key or directory with a TTL. */
export interface Expiry {
  readonly expirationUs: number
  readonly modifiedIndex: number
  readonly path: string
}

/** All nodes with a TTL, ordered by expiration time (upstream's `ttlKeyHeap`). */
export interface ExpiryList {
  readonly owner: Owner
  readonly entries: readonly Expiry[]
}

interface MutableExpiryList {
  readonly owner: Owner
  readonly entries: Expiry[]
}

export function createExpiryList(owner: Owner): ExpiryList {
  return { owner, entries: [] }
}

/** Copy-on-write: returns the list if `owner` owns it, otherwise a copy owned by `owner`. */
export function toMutableExpiries(list: ExpiryList, owner: Owner): MutableExpiryList {
  // A matching owner token means that the list is not shared.
  if (list.owner === owner) return list as MutableExpiryList
  return { owner, entries: [...list.entries] }
}

/** Adds the node to the list if it has a TTL. */
export function addExpiry(list: MutableExpiryList, node: StoreNode, traits: VersionTraits): void {
  const expiry = expiryOf(node)
  if (expiry !== null) list.entries.splice(lowerBound(list, expiry, traits), 0, expiry)
}

/** Removes the node from the list if it has a TTL. */
export function removeExpiry(
  list: MutableExpiryList,
  node: StoreNode,
  traits: VersionTraits,
): void {
  const expiry = expiryOf(node)
  if (expiry === null) return
  const index = lowerBound(list, expiry, traits)
  if (list.entries[index]?.path === expiry.path) list.entries.splice(index, 1)
}

function expiryOf(node: StoreNode): Expiry | null {
  const { expirationUs, modifiedIndex, path } = node
  return expirationUs === null ? null : { expirationUs, modifiedIndex, path }
}

/** Binary search for the index of the first entry that does not sort before `expiry`. */
function lowerBound(list: ExpiryList, expiry: Expiry, traits: VersionTraits): number {
  return partitionPoint(list.entries, (entry) => compareExpiries(entry, expiry, traits) < 0)
}

function compareExpiries(a: Expiry, b: Expiry, traits: VersionTraits): number {
  const sooner = a.expirationUs - b.expirationUs
  if (sooner !== 0) return sooner
  const older = traits.expiryTie === 'modified-index' ? a.modifiedIndex - b.modifiedIndex : 0
  return older || compareStrings(a.path, b.path)
}
