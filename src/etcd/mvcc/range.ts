import { type Int64Text, type KeyValue, NONE, type Version } from './event.ts'
import { placeOf, sortedKeys } from './key-index.ts'
import { type KeyRange, TO_THE_END } from './key-range.ts'
import type { Mvcc } from './mvcc.ts'
import { type RangeRequest, SORT_ORDER, SORT_TARGET } from './request.ts'
import type { RangeResponse, Refused } from './response.ts'

/** How a key stood at a revision; undefined when it was not there. */
export function keyAt({ latest }: Mvcc, key: string, revision: number): KeyValue | undefined {
  let version: Version | null = latest.get(key) ?? null
  while (version !== null && version.change.modRevision > revision) version = version.before
  return version === null || version.change.isDelete ? undefined : version.change
}

/** How many keys there are now. */
export function countKeys({ latest }: Mvcc): number {
  let count = 0
  for (const { change } of latest.values()) if (!change.isDelete) count += 1
  return count
}

/** The keys of a range as they stood at a revision, in byte order. */
export function keysAt(store: Mvcc, range: KeyRange, revision: number): readonly KeyValue[] {
  const { key, rangeEnd } = range
  if (rangeEnd === '') {
    const found = keyAt(store, key, revision)
    return found === undefined ? [] : [found]
  }
  const sorted = sortedKeys(store.order)
  const end = rangeEnd === TO_THE_END ? sorted.length : placeOf(sorted, rangeEnd)
  const found: KeyValue[] = []
  for (let place = placeOf(sorted, key); place < end; place += 1) {
    const kept = keyAt(store, sorted[place] ?? '', revision)
    if (kept !== undefined) found.push(kept)
  }
  return found
}

/**
 * Reads a range.
 *
 * @param present The revision that counts as the present one: within a transaction that has written, the
 * next.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Range.
 */
export function readRange(
  store: Mvcc,
  request: RangeRequest,
  present = store.revision,
): RangeResponse | Refused {
  const { revision, countOnly, keysOnly, limit, sortOrder } = request
  if (revision > present) return { refused: 'future-revision' }
  const wanted = revision > 0 ? revision : present
  if (wanted < store.compacted) return { refused: 'compacted' }
  const header = { revision: present }
  const all = keysAt(store, request, wanted)
  const count = all.length
  if (countOnly) return { header, kvs: [], more: false, count }
  // Without order and filters the limit comes first, and leaves one more to show that there are more.
  const isCutFirst = limit > 0 && sortOrder === SORT_ORDER.NONE && !hasFilter(request)
  const fetched = isCutFirst ? all.slice(0, limit + 1) : all
  const sorted = sortKeys(fetched.filter(filterOf(request)), request)
  const more = limit > 0 && sorted.length > limit
  const kvs = more ? sorted.slice(0, limit) : sorted
  return { header, kvs: keysOnly ? kvs.map(withoutValue) : kvs, more, count }
}

function hasFilter(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  return [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some(
    (revision) => revision !== 0,
  )
}

function filterOf(request: RangeRequest): (found: KeyValue) => boolean {
  if (!hasFilter(request)) return () => true
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  return ({ modRevision, createRevision }) =>
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision)
}

function withoutValue(found: KeyValue): KeyValue {
  const { key, createRevision, modRevision, version, lease } = found
  return { key, createRevision, modRevision, version, value: '', lease }
}

type Comparison = (one: KeyValue, other: KeyValue) => number

const COMPARISONS: ReadonlyMap<number, Comparison> = new Map([
  [SORT_TARGET.KEY, (one, other) => compareTexts(one.key, other.key)],
  [SORT_TARGET.VERSION, (one, other) => one.version - other.version],
  [SORT_TARGET.CREATE, (one, other) => one.createRevision - other.createRevision],
  [SORT_TARGET.MOD, (one, other) => one.modRevision - other.modRevision],
  [SORT_TARGET.VALUE, (one, other) => compareTexts(one.value, other.value)],
] as readonly (readonly [number, Comparison])[])

/** Equal ones keep their order, also when it is turned round, as Go's sort does with up to 12. */
function sortKeys(
  found: readonly KeyValue[],
  { sortOrder, sortTarget }: RangeRequest,
): readonly KeyValue[] {
  const isByKey = sortTarget === SORT_TARGET.KEY
  const order = sortOrder === SORT_ORDER.NONE && !isByKey ? SORT_ORDER.ASCEND : sortOrder
  const compare = COMPARISONS.get(sortTarget)
  if (compare === undefined) return found
  if (order === SORT_ORDER.ASCEND) return isByKey ? found : [...found].sort(compare)
  if (order !== SORT_ORDER.DESCEND) return found
  return [...found].sort((one, other) => compare(other, one))
}

/** Order of texts by their bytes: negative, zero or positive. */
export function compareTexts(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0
}

/** Order of 64-bit numbers: negative, zero or positive. */
export function compareInt64(one: Int64Text, other: Int64Text): number {
  if (one === other) return 0
  // Nearly all keys have no lease, and then the sign of the other tells.
  if (one === NONE) return other.startsWith('-') ? 1 : -1
  return BigInt(one) < BigInt(other) ? -1 : 1
}
