import { compareStrings } from '../../../../base/sorted.ts'
import { encodeLittleEndian } from '../../../../base/text/bytes.ts'

/** A bbolt bucket. Keys and values are byte strings, and keys must not be empty. */
export interface Bucket {
  readonly name: string
  readonly entries: readonly (readonly [key: string, value: string])[]
}

const PAGE_BYTES = 4096
const PAGE_HEADER_BYTES = 16
/**
 * Size of an element header (offset and lengths). A page has all its headers before its keys and
 * values.
 */
const ITEM_HEADER_BYTES = 16
/** A bucket up to this size is stored inline in its parent's value. */
const MAX_INLINE_BYTES = PAGE_BYTES / 4

const PAGE_KIND = { branch: 1, leaf: 2, meta: 4 } as const
const MAGIC = 0xed0cdaed
const VERSION = 2
/** Marks the freelist as not persisted, so bbolt rebuilds it when it opens the file. */
const NO_FREELIST = '\xff'.repeat(8)

/**
 * A page element: a key-value pair, a nested bucket or, in a branch page, the child page that
 * starts at `key`.
 */
interface Item {
  readonly key: string
  readonly value: string
  readonly isBucket?: boolean
  readonly page?: number
}

/**
 * Builds a complete bbolt database file.
 * @param buckets The buckets and their entries, in any order.
 * @param minBytes The file is padded to at least this size.
 * Source: bbolt v1.3.3, page.go, bucket.go (write, inlineable), db.go (meta), as etcd v3.4.23 opens
 * it.
 */
export function buildBoltFile(buckets: readonly Bucket[], minBytes: number): string {
  // Pages 0 and 1 are reserved for the meta pages.
  const pages = ['', '']
  const roots = buckets.map(({ name, entries }) => {
    const items = sortByKey(entries.map(([key, value]) => ({ key, value })))
    return { key: name, value: bucketValue(pages, items), isBucket: true }
  })
  const root = addTree(pages, sortByKey(roots))
  const count = pages.length
  // bbolt uses the meta page with the higher txid, and stores txid n on page n % 2.
  pages[0] = metaPage({ id: 0, root, count, transaction: 2 })
  pages[1] = metaPage({ id: 1, root, count, transaction: 1 })
  const file = pages.join('')
  return file.padEnd(Math.ceil(minBytes / PAGE_BYTES) * PAGE_BYTES, '\0')
}

const sortByKey = (items: readonly Item[]): readonly Item[] =>
  [...items].sort((a, b) => compareStrings(a.key, b.key))

const sizeOf = ({ key, value }: Item): number => ITEM_HEADER_BYTES + key.length + value.length

function bucketValue(pages: string[], items: readonly Item[]): string {
  const size = items.reduce((sum, item) => sum + sizeOf(item), PAGE_HEADER_BYTES)
  const isInline = size <= MAX_INLINE_BYTES
  const root = isInline ? 0 : addTree(pages, items)
  return `${encodeLittleEndian(root, 8)}${encodeLittleEndian(0, 8)}${isInline ? encodePage(0, items) : ''}`
}

/** Builds a B+tree over the items, bottom up, and returns the ID of its root page. */
function addTree(pages: string[], items: readonly Item[]): number {
  let level = items
  for (;;) {
    const parents = splitIntoPages(level).map((group) => ({
      key: group[0]?.key ?? '',
      value: '',
      page: addPage(pages, group),
    }))
    const [first] = parents
    if (first !== undefined && parents.length === 1) return first.page
    level = parents
  }
}

/**
 * Splits one tree level into pages. Each page but the last gets at least two items, so that the
 * levels converge to a root.
 */
function splitIntoPages(items: readonly Item[]): readonly (readonly Item[])[] {
  let group: Item[] = []
  const groups = [group]
  let size = PAGE_HEADER_BYTES
  for (const item of items) {
    if (group.length >= 2 && size + sizeOf(item) > PAGE_BYTES) {
      group = []
      groups.push(group)
      size = PAGE_HEADER_BYTES
    }
    group.push(item)
    size += sizeOf(item)
  }
  return groups
}

/** Appends a page and returns its ID. An oversized page overflows into the following IDs. */
function addPage(pages: string[], items: readonly Item[]): number {
  const id = pages.length
  const page = encodePage(id, items)
  const count = Math.ceil(page.length / PAGE_BYTES)
  pages.push(page.padEnd(count * PAGE_BYTES, '\0'))
  for (let overflow = 1; overflow < count; overflow += 1) pages.push('')
  return id
}

function encodePage(id: number, items: readonly Item[]): string {
  const headers: string[] = []
  const contents: string[] = []
  let offset = items.length * ITEM_HEADER_BYTES
  let size = PAGE_HEADER_BYTES
  for (const item of items) {
    const { key, value, isBucket = false, page } = item
    const location =
      encodeLittleEndian(offset - headers.length * ITEM_HEADER_BYTES, 4) +
      encodeLittleEndian(key.length, 4)
    if (page !== undefined) headers.push(location + encodeLittleEndian(page, 8))
    else
      headers.push(
        encodeLittleEndian(isBucket ? 1 : 0, 4) + location + encodeLittleEndian(value.length, 4),
      )
    contents.push(key, value)
    offset += key.length + value.length
    size += sizeOf(item)
  }
  const kind = items[0]?.page === undefined ? 'leaf' : 'branch'
  const overflow = Math.ceil(size / PAGE_BYTES) - 1
  return `${encodePageHeader({ id, kind, count: items.length, overflow })}${headers.join('')}${contents.join('')}`
}

interface PageHeader {
  readonly id: number
  readonly kind: keyof typeof PAGE_KIND
  readonly count: number
  /** Number of overflow pages. */
  readonly overflow: number
}

const encodePageHeader = ({ id, kind, count, overflow }: PageHeader): string =>
  encodeLittleEndian(id, 8) +
  encodeLittleEndian(PAGE_KIND[kind], 2) +
  encodeLittleEndian(count, 2) +
  encodeLittleEndian(overflow, 4)

interface Meta {
  readonly id: number
  readonly root: number
  /** Number of pages in use. */
  readonly count: number
  readonly transaction: number
}

function metaPage({ id, root, count, transaction }: Meta): string {
  const start =
    encodeLittleEndian(MAGIC, 4) +
    encodeLittleEndian(VERSION, 4) +
    encodeLittleEndian(PAGE_BYTES, 4) +
    encodeLittleEndian(0, 4)
  const locations =
    encodeLittleEndian(root, 8) +
    encodeLittleEndian(0, 8) +
    NO_FREELIST +
    encodeLittleEndian(count, 8)
  const meta = start + locations + encodeLittleEndian(transaction, 8)
  const page = encodePageHeader({ id, kind: 'meta', count: 0, overflow: 0 }) + meta + checksum(meta)
  return page.padEnd(PAGE_BYTES, '\0')
}

/** 64-bit FNV-1a. */
function checksum(bytes: string): string {
  let hash = 0xcbf29ce484222325n
  for (let index = 0; index < bytes.length; index += 1) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(bytes.charCodeAt(index))) * 0x100000001b3n)
  }
  return (
    encodeLittleEndian(Number(hash & 0xffffffffn), 4) + encodeLittleEndian(Number(hash >> 32n), 4)
  )
}
