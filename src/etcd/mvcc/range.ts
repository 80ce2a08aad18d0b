import { compareStrings } from '../../base/sorted.ts'
import { type Int64Text, type KeyValue, NO_ID, type Version } from './event.ts'
import { lowerBound, sortedKeys } from './key-index.ts'
import { type KeyRange, OPEN_RANGE_END } from './key-range.ts'
import type { Mvcc } from './mvcc.ts'
import { type KvRules, type RangeRequest, SORT_ORDER, SORT_TARGET } from './request.ts'
import type { RangeResponse, Rejected } from './response.ts'

/** Returns a key as of a revision, or undefined if it did not exist then. */
export function keyAt({ latest }: Mvcc, key: string, revision: number): KeyValue | undefined {
  let version: Version | null = latest.get(key) ?? null
  while (version !== null && version.change.modRevision > revision) version = version.before
  return version === null || version.change.isDelete ? undefined : version.change
}

/** Counts the keys that exist at the current revision. */
export function countKeys({ latest }: Mvcc): number {
  let count = 0
  for (const { change } of latest.values()) if (!change.isDelete) count += 1
  return count
}

/** Returns the keys in a range as of a revision, in byte order. */
export function keysAt(store: Mvcc, range: KeyRange, revision: number): readonly KeyValue[] {
  const { key, rangeEnd } = range
  if (rangeEnd === '') {
    const found = keyAt(store, key, revision)
    return found === undefined ? [] : [found]
  }
  const sorted = sortedKeys(store.order)
  const end = rangeEnd === OPEN_RANGE_END ? sorted.length : lowerBound(sorted, rangeEnd)
  const found: KeyValue[] = []
  for (let index = lowerBound(sorted, key); index < end; index += 1) {
    const kv = keyAt(store, sorted[index] ?? '', revision)
    if (kv !== undefined) found.push(kv)
  }
  return found
}

/**
 * Serves a Range request.
 *
 * @param currentRevision The store's revision, or the next one inside a transaction that has
 *   already written.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Range.
 */
export function readRange(
  store: Mvcc,
  request: RangeRequest,
  rules: KvRules,
  currentRevision = store.revision,
): RangeResponse | Rejected {
  const { revision, countOnly, keysOnly, limit, sortOrder } = request
  if (revision > currentRevision) return { error: 'future-revision' }
  const readRevision = revision > 0 ? revision : currentRevision
  if (readRevision < store.compacted) return { error: 'compacted' }
  const header = { revision: currentRevision }
  const all = keysAt(store, request, readRevision)
  const count = all.length
  if (countOnly) return { header, kvs: [], more: false, count }
  // Without sorting or filters, the limit applies first. One extra key is fetched to compute
  // `more`.
  const limitsFirst = limit > 0 && sortOrder === SORT_ORDER.NONE && !hasFilter(request)
  const fetched = limitsFirst ? all.slice(0, limit + 1) : all
  const sorted = sortKeys(fetched.filter(createRevisionFilter(request)), request)
  const more = limit > 0 && sorted.length > limit
  const kvs = more ? sorted.slice(0, limit) : sorted
  if (!keysOnly) return { header, kvs, more, count }
  const omitsLease = rules.omitsLeaseFromKeysOnly && request.sortTarget !== SORT_TARGET.VALUE
  return { header, kvs: kvs.map((kv) => withoutValue(kv, omitsLease)), more, count }
}

function hasFilter(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  return [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some(
    (revision) => revision !== 0,
  )
}

function createRevisionFilter(request: RangeRequest): (found: KeyValue) => boolean {
  if (!hasFilter(request)) return () => true
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  return ({ modRevision, createRevision }) =>
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision)
}

function withoutValue(kv: KeyValue, omitsLease: boolean): KeyValue {
  const { key, createRevision, modRevision, version, lease } = kv
  return { key, createRevision, modRevision, version, value: '', lease: omitsLease ? NO_ID : lease }
}

type Comparator = (a: KeyValue, b: KeyValue) => number

const COMPARATORS: ReadonlyMap<number, Comparator> = new Map([
  [SORT_TARGET.KEY, (a, b) => compareStrings(a.key, b.key)],
  [SORT_TARGET.VERSION, (a, b) => a.version - b.version],
  [SORT_TARGET.CREATE, (a, b) => a.createRevision - b.createRevision],
  [SORT_TARGET.MOD, (a, b) => a.modRevision - b.modRevision],
  [SORT_TARGET.VALUE, (a, b) => compareStrings(a.value, b.value)],
] as readonly (readonly [number, Comparator])[])

/** The sort is stable in both directions, like Go's `sort.Sort` for up to 12 elements. */
function sortKeys(
  kvs: readonly KeyValue[],
  { sortOrder, sortTarget }: RangeRequest,
): readonly KeyValue[] {
  const isByKey = sortTarget === SORT_TARGET.KEY
  const order = sortOrder === SORT_ORDER.NONE && !isByKey ? SORT_ORDER.ASCEND : sortOrder
  const compare = COMPARATORS.get(sortTarget)
  if (compare === undefined) return kvs
  if (order === SORT_ORDER.ASCEND) return isByKey ? kvs : [...kvs].sort(compare)
  if (order !== SORT_ORDER.DESCEND) return kvs
  return [...kvs].sort((a, b) => compare(b, a))
}

/** Compares decimal 64-bit integers numerically. */
export function compareInt64(a: Int64Text, b: Int64Text): number {
  if (a === b) return 0
  // Fast path: most keys have no lease, so the sign of `b` decides.
  if (a === NO_ID) return b.startsWith('-') ? 1 : -1
  return BigInt(a) < BigInt(b) ? -1 : 1
}
