import { fold32, hashText } from '../../base/hash.ts'

/**
 * A hash over what a run tells, the lines of its events, and over nothing else. It moves when something told has
 * moved, while a fingerprint also moves with packets, timers and draws that nobody hears of.
 */
export class History {
  private left = 0x243f6a88
  private right = 0x85a308d3

  /** Takes in the line of an event; order matters. */
  add(line: string): void {
    this.left = fold32(this.left, hashText(line))
    this.right = fold32(this.right, hashText(line, this.left))
  }

  /** Sixteen lowercase hexadecimal digits. */
  get text(): string {
    return [this.left, this.right]
      .map((lane) => (lane >>> 0).toString(16).padStart(8, '0'))
      .join('')
  }
}
