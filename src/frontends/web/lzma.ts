// How LZMA works is written down in "LZMA specification" (7-Zip's LZMA SDK). The libraries that read it weigh eight
// kilobytes more, or take ten times as long.

/** Bits of a model that have no other place: their offsets in the list of chances. */
const [IS_MATCH, IS_REPEAT, IS_LAST, IS_SECOND, IS_THIRD, IS_LONG] = [0, 192, 204, 216, 228, 240]
const [SLOTS, DISTANCES, ALIGN, LENGTHS, REPEAT_LENGTHS, LITERALS] = [
  432, 688, 803, 819, 1333, 1847,
]
/** Offsets within what reads lengths. */
const [MIDDLE, LOW_TREE, MIDDLE_TREE, HIGH_TREE] = [1, 2, 130, 258]

/** Reads bits whose chances it learns on the way. */
class Bits {
  private place = 18
  private range = 0xffffffff
  private code: number
  private readonly packed: Uint8Array
  private readonly chances: Uint16Array

  constructor(packed: Uint8Array, count: number) {
    this.packed = packed
    this.chances = new Uint16Array(count).fill(1024)
    this.code = new DataView(packed.buffer, packed.byteOffset).getUint32(14)
  }

  private refill(): void {
    if (this.range >= 0x1000000) return
    this.range = (this.range << 8) >>> 0
    this.code = ((this.code << 8) | (this.packed[this.place++] ?? 0)) >>> 0
  }

  bit(at: number): number {
    const chance = this.chances[at] ?? 0
    const bound = (this.range >>> 11) * chance
    const bit = this.code < bound ? 0 : 1
    if (bit === 0) {
      this.range = bound
      this.chances[at] = chance + ((2048 - chance) >> 5)
    } else {
      this.range -= bound
      this.code -= bound
      this.chances[at] = chance - (chance >> 5)
    }
    this.refill()
    return bit
  }

  /** A number whose highest bit comes first. */
  tree(at: number, count: number): number {
    let node = 1
    for (let left = count; left > 0; left -= 1) node = node * 2 + this.bit(at + node)
    return node - (1 << count)
  }

  /** A number whose lowest bit comes first. */
  reversed(at: number, count: number): number {
    let [node, number] = [1, 0]
    for (let place = 0; place < count; place += 1) {
      const bit = this.bit(at + node)
      node = node * 2 + bit
      number |= bit << place
    }
    return number
  }

  /** Bits that are as often set as not. */
  plain(count: number): number {
    let number = 0
    for (let left = count; left > 0; left -= 1) {
      this.range >>>= 1
      const bit = this.code < this.range ? 0 : 1
      if (bit === 1) this.code -= this.range
      number = number * 2 + bit
      this.refill()
    }
    return number
  }

  /** Which of the last four distances is taken again: 0 for the latest. */
  which(state: number): number {
    if (this.bit(IS_LAST + state) === 0) return 0
    if (this.bit(IS_SECOND + state) === 0) return 1
    return 2 + this.bit(IS_THIRD + state)
  }

  /** How much is copied, less two. */
  length(at: number, turn: number): number {
    if (this.bit(at) === 0) return this.tree(at + LOW_TREE + turn * 8, 3)
    if (this.bit(at + MIDDLE) === 0) return 8 + this.tree(at + MIDDLE_TREE + turn * 8, 3)
    return 16 + this.tree(at + HIGH_TREE, 8)
  }

  /** How far back it is copied from, less one. */
  distance(length: number): number {
    const slot = this.tree(SLOTS + Math.min(length, 3) * 64, 6)
    if (slot < 4) return slot
    const count = (slot >> 1) - 1
    const base = (2 | (slot & 1)) << count
    if (slot < 14) return base + this.reversed(DISTANCES + base - slot, count)
    return base + this.plain(count - 4) * 16 + this.reversed(ALIGN, 4)
  }

  /** A byte that is not copied. `expected`: what a copy would have gone on with; -1 for none. */
  literal(at: number, expected: number): number {
    let node = 1
    for (let place = 7; node < 256; place -= 1) {
      const guess = expected < 0 ? 0 : ((expected >> place) & 1) + 1
      const bit = this.bit(at + guess * 256 + node)
      node = node * 2 + bit
      if (guess - 1 !== bit) expected = -1
    }
    return node & 255
  }
}

/**
 * Unpacks a file of the `.lzma` format.
 *
 * @param packed Its header must say how long the text is.
 */
export function unpackLzma(packed: Uint8Array): Uint8Array<ArrayBuffer> {
  const [settings = 0] = packed
  const [literalBits, turns] = [settings % 9, (1 << Math.floor(settings / 45)) - 1]
  const bits = new Bits(packed, LITERALS + (0x300 << literalBits))
  const out = new Uint8Array(new DataView(packed.buffer, packed.byteOffset).getUint32(5, true))
  const last = [0, 0, 0, 0]
  let state = 0
  for (let place = 0; place < out.length; ) {
    const turn = place & turns
    if (bits.bit(IS_MATCH + state * 16 + turn) === 0) {
      const before = (out[place - 1] ?? 0) >> (8 - literalBits)
      const expected = state < 7 ? -1 : (out[place - (last[0] ?? 0) - 1] ?? 0)
      out[place++] = bits.literal(LITERALS + before * 0x300, expected)
      state = state < 4 ? 0 : state < 10 ? state - 3 : state - 6
      continue
    }
    let length = 1
    if (bits.bit(IS_REPEAT + state) === 0) {
      length = bits.length(LENGTHS, turn)
      last.unshift(bits.distance(length))
      last.pop()
      length += 2
      state = state < 7 ? 7 : 10
    } else {
      const which = bits.which(state)
      if (which === 0 && bits.bit(IS_LONG + state * 16 + turn) === 0) {
        state = state < 7 ? 9 : 11
      } else {
        last.unshift(...last.splice(which, 1))
        length = bits.length(REPEAT_LENGTHS, turn) + 2
        state = state < 7 ? 8 : 11
      }
    }
    for (const end = place + length; place < end; place += 1) {
      out[place] = out[place - (last[0] ?? 0) - 1] ?? 0
    }
  }
  return out
}
