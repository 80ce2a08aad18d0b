import { hashCombine } from '../../base/hash.ts'

/** Maximum number of entries retained individually. Must be a power of two. */
const MAX_WINDOW = 8192
const INITIAL_CAPACITY = 64
/** Number of entries between checkpoints, which are retained permanently. */
const CHECKPOINT_INTERVAL = 4096

/**
 * A Raft log in bounded memory: the last 8192 entries, plus a checkpoint with the hash of the log
 * prefix at each multiple of 4096. Logs that differ anywhere also differ at every later checkpoint,
 * so an old difference is still detected, only at a less precise index.
 */
export interface LogWindow {
  /** Lowest retained index; greater than `last` if no entry is retained. */
  first: number
  /** Highest index; 0 for an empty log. */
  last: number
  terms: Float64Array
  digests: Int32Array
  /** Hash of the log up to each index; NaN if the start of the log is unknown. */
  chains: Float64Array
  /** Sequence number of the event that reported each entry. */
  seqs: Float64Array
  /** Term and prefix hash at each multiple of 4096, stored in pairs. */
  checkpoints: number[]
}

export interface WindowEntry {
  readonly term: number
  readonly digest: number
  readonly seq: number
}

export function createWindow(): LogWindow {
  return { first: 1, last: 0, ...createColumns(INITIAL_CAPACITY), checkpoints: [] }
}

export function cloneWindow(window: LogWindow): LogWindow {
  return {
    first: window.first,
    last: window.last,
    terms: window.terms.slice(),
    digests: window.digests.slice(),
    chains: window.chains.slice(),
    seqs: window.seqs.slice(),
    checkpoints: [...window.checkpoints],
  }
}

/**
 * Stores an entry, truncating any entries at or after its index. A gap before it makes the prefix
 * hash unknown.
 */
export function putEntry(window: LogWindow, index: number, entry: WindowEntry): void {
  if (index <= window.last) truncateWindow(window, index)
  const before = index === window.last + 1 ? prefixHashAt(window, window.last) : Number.NaN
  if (index !== window.last + 1) window.first = index
  if (index - window.first >= window.terms.length) makeRoom(window)
  const slot = index & (window.terms.length - 1)
  const chain = hashCombine(before, entry.digest)
  window.terms[slot] = entry.term
  window.digests[slot] = entry.digest
  window.chains[slot] = Number.isNaN(before) ? Number.NaN : chain
  window.seqs[slot] = entry.seq
  window.last = index
  if (index % CHECKPOINT_INTERVAL === 0)
    saveCheckpoint(window, index, entry.term, window.chains[slot] ?? Number.NaN)
}

/** Removes the entries at and after `from`, if any. */
export function truncateWindow(window: LogWindow, from: number): void {
  if (from > window.last) return
  window.last = Math.max(0, from - 1)
  if (window.first > window.last) window.first = window.last + 1
  const kept = Math.floor(window.last / CHECKPOINT_INTERVAL) * 2
  if (window.checkpoints.length > kept) window.checkpoints.length = kept
}

/** Returns true if the entry is retained individually. */
export function retainsEntry(window: LogWindow, index: number): boolean {
  return index >= window.first && index <= window.last
}

/** Returns the term of a retained entry or a checkpoint, or else NaN. */
export function termAt(window: LogWindow, index: number): number {
  if (retainsEntry(window, index)) return window.terms[slotOf(window, index)] ?? Number.NaN
  return readCheckpoint(window, index, 0)
}

/** Returns the digest of an entry, which must be retained. */
export function digestAt(window: LogWindow, index: number): number {
  return window.digests[slotOf(window, index)] ?? 0
}

/** Returns the event sequence number of a retained entry, or else 0. */
export function seqAt(window: LogWindow, index: number): number {
  return retainsEntry(window, index) ? (window.seqs[slotOf(window, index)] ?? 0) : 0
}

/** Returns the hash of the log up to and including `index`: 0 for index 0, NaN if unknown. */
export function prefixHashAt(window: LogWindow, index: number): number {
  if (index === 0) return 0
  if (retainsEntry(window, index)) return window.chains[slotOf(window, index)] ?? Number.NaN
  return readCheckpoint(window, index, 1)
}

const slotOf = (window: LogWindow, index: number): number => index & (window.terms.length - 1)

function saveCheckpoint(window: LogWindow, index: number, term: number, chain: number): void {
  const offset = (index / CHECKPOINT_INTERVAL - 1) * 2
  while (window.checkpoints.length < offset) window.checkpoints.push(Number.NaN)
  window.checkpoints[offset] = term
  window.checkpoints[offset + 1] = chain
}

function readCheckpoint(window: LogWindow, index: number, field: 0 | 1): number {
  if (index % CHECKPOINT_INTERVAL !== 0 || index > window.last) return Number.NaN
  return window.checkpoints[(index / CHECKPOINT_INTERVAL - 1) * 2 + field] ?? Number.NaN
}

/** Doubles the capacity, or evicts the oldest entry at `MAX_WINDOW`. */
function makeRoom(window: LogWindow): void {
  const length = window.terms.length
  if (length === MAX_WINDOW) {
    window.first += 1
    return
  }
  const columns = createColumns(length * 2)
  for (let index = window.first; index <= window.last; index += 1) {
    const from = index & (length - 1)
    const to = index & (length * 2 - 1)
    columns.terms[to] = window.terms[from] ?? 0
    columns.digests[to] = window.digests[from] ?? 0
    columns.chains[to] = window.chains[from] ?? 0
    columns.seqs[to] = window.seqs[from] ?? 0
  }
  Object.assign(window, columns)
}

function createColumns(length: number): Pick<LogWindow, 'terms' | 'digests' | 'chains' | 'seqs'> {
  return {
    terms: new Float64Array(length),
    digests: new Int32Array(length),
    chains: new Float64Array(length),
    seqs: new Float64Array(length),
  }
}
