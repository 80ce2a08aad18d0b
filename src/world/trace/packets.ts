import type { SimTime } from '../../base/time.ts'

/** Packets per block. A full block is sealed and can be shared by forks. */
const BLOCK_SIZE = 4096
/** Maximum number of sealed blocks, which retains at least the last 2^20 packets. */
const MAX_SEALED = 256

/** A logged packet. The codes are those of `packetKindCode` and `packetFateCode`. */
export interface Packet {
  /** Virtual time at which the packet was sent, in microseconds. */
  readonly at: SimTime
  /** Host number of the sender, 0..65535. */
  readonly from: number
  /** Host number of the receiver, 0..65535. */
  readonly to: number
  /** Code of the packet kind, 0..255. */
  readonly kind: number
  /** Exchange ID, or 0 for none. */
  readonly exchange: number
  /** Body length in bytes. Always 0 for messages between Raft peers. */
  readonly size: number
  /** 0 if the packet was delivered, otherwise the code of the drop reason (up to 255). */
  readonly outcome: number
}

/** A fast-forwarded period. Its packets repeat those before it and are not logged. */
export interface IdlePeriod {
  /** Virtual time at which the period starts, in microseconds. */
  readonly from: SimTime
  /** Virtual time at which the period ends, in microseconds. */
  readonly to: SimTime
}

/** Columnar storage for `BLOCK_SIZE` packets, at 22 bytes each. */
interface Block {
  readonly at: Float64Array
  readonly link: Uint32Array
  readonly exchange: Uint32Array
  readonly size: Uint32Array
  readonly code: Uint16Array
}

/** Packet retention: at least the last 2^20 packets, or all of them (22 bytes each). */
export type PacketLevel = 'last' | 'all'

/**
 * A log of the packets of a run, stored in fixed-width columns.
 *
 * `record` allocates only one block per 4096 packets. Once the retention limit is reached it reuses
 * the oldest block, unless a fork shares it.
 */
export class PacketLog {
  private sealed: Block[] = []
  /** The number of sealed blocks, from the oldest, that may be shared with a fork. */
  private shared = 0
  private active: Block | undefined
  private filled = 0
  private evicted = 0
  private skipped: readonly IdlePeriod[] = []
  private readonly level: PacketLevel

  /** @internal */
  constructor(level: PacketLevel = 'last') {
    this.level = level
  }

  /** The number of packets recorded since the start of the run, including evicted ones. */
  get total(): number {
    return this.evicted + this.length
  }

  /** The number of retained packets. */
  get length(): number {
    return this.sealed.length * BLOCK_SIZE + this.filled
  }

  /**
   * The fast-forwarded periods since the oldest retained packet, in order. Empty if the run logs
   * all packets.
   */
  get idlePeriods(): readonly IdlePeriod[] {
    const first = this.at(0)?.at ?? 0
    return this.skipped.filter(({ to }) => to > first)
  }

  /** @internal */
  packet(
    at: SimTime,
    from: number,
    to: number,
    kind: number,
    exchange: number,
    fate: number,
    size: number,
  ): void {
    this.record(at, from, to, kind, exchange, fate, size)
  }

  /**
   * Records a fast-forwarded period, merging it with an adjacent previous one.
   *
   * @internal
   */
  skip(from: SimTime, to: SimTime): void {
    const last = this.skipped.at(-1)
    const isAdjacent = last?.to === from
    const before = isAdjacent ? this.skipped.slice(0, -1) : this.idlePeriods
    this.skipped = [...before, { from: isAdjacent ? last.from : from, to }]
  }

  /**
   * Appends a packet. Values outside the ranges documented on `Packet` are truncated to their low
   * bits.
   *
   * @internal
   */
  record(
    at: SimTime,
    from: number,
    to: number,
    kind: number,
    exchange: number,
    outcome: number,
    size = 0,
  ): void {
    const block = this.active ?? this.open()
    const index = this.filled
    block.at[index] = at
    block.link[index] = ((from & 0xffff) << 16) | (to & 0xffff)
    block.exchange[index] = exchange
    block.size[index] = size
    block.code[index] = ((kind & 0xff) << 8) | (outcome & 0xff)
    this.filled = index + 1
    if (this.filled === BLOCK_SIZE) this.seal(block)
  }

  /** Returns the packet at an index (0 is the oldest retained), or undefined if out of range. */
  at(index: number): Packet | undefined {
    const number = Math.floor(index / BLOCK_SIZE)
    const block = number < this.sealed.length ? this.sealed[number] : this.active
    if (block === undefined || index < 0 || index >= this.length) return undefined
    return readPacket(block, index % BLOCK_SIZE)
  }

  /** Iterates over the retained packets, oldest first. */
  *[Symbol.iterator](): Generator<Packet> {
    for (let index = 0; index < this.length; index += 1) {
      const packet = this.at(index)
      if (packet !== undefined) yield packet
    }
  }

  /**
   * Returns an independent copy. Sealed blocks are shared, so at most one block is copied.
   *
   * @internal
   */
  fork(): PacketLog {
    const copy = new PacketLog(this.level)
    copy.sealed = [...this.sealed]
    copy.active = this.active === undefined ? undefined : copyBlock(this.active)
    copy.filled = this.filled
    copy.evicted = this.evicted
    copy.skipped = this.skipped
    this.shared = this.sealed.length
    copy.shared = this.sealed.length
    return copy
  }

  private open(): Block {
    this.active = createBlock()
    return this.active
  }

  private seal(full: Block): void {
    this.sealed.push(full)
    this.filled = 0
    const isFull = this.level === 'last' && this.sealed.length > MAX_SEALED
    this.active = isFull ? this.evict() : undefined
  }

  /** Drops the oldest block, and returns it for reuse unless a fork shares it. */
  private evict(): Block | undefined {
    const oldest = this.sealed.shift()
    this.evicted += BLOCK_SIZE
    if (this.shared === 0) return oldest
    this.shared -= 1
    return undefined
  }
}

function createBlock(): Block {
  return {
    at: new Float64Array(BLOCK_SIZE),
    link: new Uint32Array(BLOCK_SIZE),
    exchange: new Uint32Array(BLOCK_SIZE),
    size: new Uint32Array(BLOCK_SIZE),
    code: new Uint16Array(BLOCK_SIZE),
  }
}

function copyBlock(block: Block): Block {
  return {
    at: block.at.slice(),
    link: block.link.slice(),
    exchange: block.exchange.slice(),
    size: block.size.slice(),
    code: block.code.slice(),
  }
}

function readPacket(block: Block, index: number): Packet {
  const link = block.link[index] ?? 0
  const code = block.code[index] ?? 0
  return {
    at: block.at[index] ?? 0,
    from: link >>> 16,
    to: link & 0xffff,
    kind: code >>> 8,
    exchange: block.exchange[index] ?? 0,
    size: block.size[index] ?? 0,
    outcome: code & 0xff,
  }
}
