import { type Fields, isFields } from './json.ts'

const { imul } = Math

/**
 * Spreads 32 bits over 32 bits, bijectively.
 *
 * Two rounds of xor-shift-multiply.
 */
export function mix32(value: number): number {
  let bits = imul(value ^ (value >>> 16), 0x21f0aaad)
  bits = imul(bits ^ (bits >>> 15), 0x735a2d97)
  return bits ^ (bits >>> 15)
}

/** Folds one 32-bit word into a running 32-bit hash; order matters. */
export function fold32(hash: number, word: number): number {
  return mix32((hash ^ word) + 0x9e3779b9)
}

/** 32-bit hash of a text's UTF-16 units; the empty text gives the mixed seed. */
export function hashText(text: string, seed = 0): number {
  let hash = seed ^ text.length
  for (let position = 0; position < text.length; position += 1) {
    hash = imul(hash ^ text.charCodeAt(position), 0x01000193)
  }
  return mix32(hash)
}

/** Lengths of texts that are found sooner than they are hashed; longer ones would take too much room. */
const SHORTEST_KNOWN = 4
const LONGEST_KNOWN = 256
/** Texts with their hashes, each at the place that its length and two letters give: the last one there stays. */
const PLACES = 4096
const knownTexts = new Array<string>(PLACES).fill('')
const knownHashes = new Int32Array(PLACES)

/** The same as `hashText`, for texts of which most come again and again: names of fields, hosts and headers. */
function hashOften(text: string): number {
  const { length } = text
  if (length < SHORTEST_KNOWN || length > LONGEST_KNOWN) return hashText(text)
  const letters = 5 * text.charCodeAt(3) + text.charCodeAt(length - 4)
  const place = (64 * length + letters) & (PLACES - 1)
  if (knownTexts[place] !== text) {
    knownTexts[place] = text
    knownHashes[place] = hashText(text)
  }
  return knownHashes[place] ?? 0
}

/** 32 lowercase hexadecimal digits that follow from a text alone: an id such as that of a machine. */
export function hashDigits(text: string): string {
  const words = [1, 2, 3, 4].map((seed) => hashText(text, seed) >>> 0)
  return words.map((word) => word.toString(16).padStart(8, '0')).join('')
}

/** Folds a number of up to 53 bits into a running hash. */
export function foldNumber(hash: number, value: number): number {
  return fold32(fold32(hash, value | 0), (value / 4294967296) | 0)
}

/** Folds one word of something that is mixed well in the end: half the work of `fold32`. */
function stir(hash: number, word: number): number {
  const bits = imul(hash ^ word, 0x21f0aaad)
  return bits ^ (bits >>> 15)
}

/** The last long list with its hash: a client tells the headers that the network has told right before. */
let lastList: readonly unknown[] = []
let lastHash = 0
const LONG = 4

/**
 * Folds a plain value that never changes with all it holds: texts, numbers, booleans, lists, and fields in their
 * order. Names of fields enter by their lengths and first letters.
 */
export function foldValue(hash: number, value: unknown): number {
  // One question after the other: V8 answers each in place, but makes a call for a `switch` over the type.
  if (typeof value === 'string') return stir(hash, hashOften(value))
  if (typeof value === 'number') return stirNumber(hash, value)
  if (typeof value === 'boolean') return stir(hash, value ? 0x3c6ef372 : 0x1b873593)
  if (!isFields(value)) return stir(hash, value === null ? 0x5bd1e995 : 0x2545f491)
  return Array.isArray(value) ? stir(hash, hashList(value)) : foldFields(hash, value)
}

function stirNumber(hash: number, value: number): number {
  const low = value | 0
  return low === value ? stir(hash, low) : stir(stir(hash, low), (value / 4294967296) | 0)
}

function hashList(list: readonly unknown[]): number {
  if (list === lastList) return lastHash
  let hash = list.length
  for (let place = 0; place < list.length; place += 1) hash = foldValue(hash, list[place])
  if (list.length >= LONG) {
    lastList = list
    lastHash = hash
  }
  return hash
}

function foldFields(hash: number, fields: Fields): number {
  let folded = hash
  // Without a list of the keys, which took a thirtieth of all memory that a write needs.
  for (const name in fields) {
    folded = foldValue(folded + 32 * name.length + name.charCodeAt(0), fields[name])
  }
  return folded
}
