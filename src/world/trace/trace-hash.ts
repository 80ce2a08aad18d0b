import { hashCombine, hashText } from '../../base/hash.ts'

/**
 * A hash of the serialized events of a trace. Unlike the fingerprint, it is not affected by
 * packets, timers and PRNG draws that leave no record in the trace.
 */
export class TraceHash {
  private left = 0x243f6a88
  private right = 0x85a308d3

  /** Adds a serialized event. Order matters. */
  add(line: string): void {
    this.left = hashCombine(this.left, hashText(line))
    this.right = hashCombine(this.right, hashText(line, this.left))
  }

  /** The hash as 16 lowercase hex digits. */
  get text(): string {
    return [this.left, this.right]
      .map((lane) => (lane >>> 0).toString(16).padStart(8, '0'))
      .join('')
  }
}
