/** A bucket with its keys and values: bytes, one character each. No key is empty. */
export interface Bucket {
  readonly name: string
  readonly entries: readonly (readonly [key: string, value: string])[]
}

const PAGE_BYTES = 4096
const PAGE_HEAD_BYTES = 16
/** Of an entry's place, length and the like, which stand in front of all keys and values of a page. */
const ITEM_HEAD_BYTES = 16
/** A bucket up to this size stands in the place of its own value. */
const MAX_INLINE_BYTES = PAGE_BYTES / 4

const PAGE_KIND = { branch: 1, leaf: 2, meta: 4 } as const
const MAGIC = 0xed0cdaed
const VERSION = 2
/** Says that the free pages are not listed: whoever opens the file finds them. */
const NO_FREELIST = '\xff'.repeat(8)

/** What a page lists: a value, a bucket's root or, in a branch, the page that begins with the key. */
interface Item {
  readonly key: string
  readonly value: string
  readonly isBucket?: boolean
  readonly page?: number
}

/**
 * Writes a database file of bbolt in one go.
 *
 * @param buckets In any order, and so are their entries.
 * @param leastBytes The file is filled up to this size at least.
 *
 * Source: bbolt v1.3.3, page.go, bucket.go (write, inlineable), db.go (meta), as etcd v3.4.23 opens it.
 */
export function boltFile(buckets: readonly Bucket[], leastBytes: number): string {
  // The first two pages tell where all begins.
  const pages = ['', '']
  const roots = buckets.map(({ name, entries }) => {
    const items = inOrder(entries.map(([key, value]) => ({ key, value })))
    return { key: name, value: bucketValue(pages, items), isBucket: true }
  })
  const root = addTree(pages, inOrder(roots))
  const count = pages.length
  // The later transaction counts, and its number says on which of the two pages it stands.
  pages[0] = metaPage({ id: 0, root, count, transaction: 2 })
  pages[1] = metaPage({ id: 1, root, count, transaction: 1 })
  const file = pages.join('')
  return file.padEnd(Math.ceil(leastBytes / PAGE_BYTES) * PAGE_BYTES, '\0')
}

const inOrder = (items: readonly Item[]): readonly Item[] =>
  [...items].sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))

const sizeOf = ({ key, value }: Item): number => ITEM_HEAD_BYTES + key.length + value.length

function bucketValue(pages: string[], items: readonly Item[]): string {
  const size = items.reduce((sum, item) => sum + sizeOf(item), PAGE_HEAD_BYTES)
  const isInline = size <= MAX_INLINE_BYTES
  const root = isInline ? 0 : addTree(pages, items)
  return `${little(root, 8)}${little(0, 8)}${isInline ? pageOf(0, items) : ''}`
}

/** Adds pages with these items, and pages that list those, up to a single one. @returns Its number. */
function addTree(pages: string[], items: readonly Item[]): number {
  let level = items
  for (;;) {
    const above = cut(level).map((piece) => ({
      key: piece[0]?.key ?? '',
      value: '',
      page: addPage(pages, piece),
    }))
    const [first] = above
    if (first !== undefined && above.length === 1) return first.page
    level = above
  }
}

/** Cuts a level into what fits into a page; two items at least, or there would be no end of levels. */
function cut(items: readonly Item[]): readonly (readonly Item[])[] {
  let piece: Item[] = []
  const pieces = [piece]
  let size = PAGE_HEAD_BYTES
  for (const item of items) {
    if (piece.length >= 2 && size + sizeOf(item) > PAGE_BYTES) {
      piece = []
      pieces.push(piece)
      size = PAGE_HEAD_BYTES
    }
    piece.push(item)
    size += sizeOf(item)
  }
  return pieces
}

/** A page with much in it goes on over the numbers behind its own. */
function addPage(pages: string[], items: readonly Item[]): number {
  const id = pages.length
  const page = pageOf(id, items)
  const count = Math.ceil(page.length / PAGE_BYTES)
  pages.push(page.padEnd(count * PAGE_BYTES, '\0'))
  for (let further = 1; further < count; further += 1) pages.push('')
  return id
}

function pageOf(id: number, items: readonly Item[]): string {
  const heads: string[] = []
  const contents: string[] = []
  let at = items.length * ITEM_HEAD_BYTES
  let size = PAGE_HEAD_BYTES
  for (const item of items) {
    const { key, value, isBucket = false, page } = item
    const place = little(at - heads.length * ITEM_HEAD_BYTES, 4) + little(key.length, 4)
    if (page !== undefined) heads.push(place + little(page, 8))
    else heads.push(little(isBucket ? 1 : 0, 4) + place + little(value.length, 4))
    contents.push(key, value)
    at += key.length + value.length
    size += sizeOf(item)
  }
  const kind = items[0]?.page === undefined ? 'leaf' : 'branch'
  const further = Math.ceil(size / PAGE_BYTES) - 1
  return `${pageHead({ id, kind, count: items.length, further })}${heads.join('')}${contents.join('')}`
}

interface PageHead {
  readonly id: number
  readonly kind: keyof typeof PAGE_KIND
  readonly count: number
  /** Pages that it goes on over. */
  readonly further: number
}

const pageHead = ({ id, kind, count, further }: PageHead): string =>
  little(id, 8) + little(PAGE_KIND[kind], 2) + little(count, 2) + little(further, 4)

interface Meta {
  readonly id: number
  readonly root: number
  /** Pages in use. */
  readonly count: number
  readonly transaction: number
}

function metaPage({ id, root, count, transaction }: Meta): string {
  const start = little(MAGIC, 4) + little(VERSION, 4) + little(PAGE_BYTES, 4) + little(0, 4)
  const places = little(root, 8) + little(0, 8) + NO_FREELIST + little(count, 8)
  const meta = start + places + little(transaction, 8)
  const page = pageHead({ id, kind: 'meta', count: 0, further: 0 }) + meta + checksum(meta)
  return page.padEnd(PAGE_BYTES, '\0')
}

/** FNV-1a of 64 bits. */
function checksum(bytes: string): string {
  let hash = 0xcbf29ce484222325n
  for (let place = 0; place < bytes.length; place += 1) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(bytes.charCodeAt(place))) * 0x100000001b3n)
  }
  return little(Number(hash & 0xffffffffn), 4) + little(Number(hash >> 32n), 4)
}

/** A whole number, lowest byte first. */
function little(value: number, length: number): string {
  let bytes = ''
  let rest = value
  for (let place = 0; place < length; place += 1) {
    bytes += String.fromCharCode(rest % 256)
    rest = Math.floor(rest / 256)
  }
  return bytes
}
