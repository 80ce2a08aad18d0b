/** The PRNG that the Go baseline used, so that both sides do the same work. */
export class Mulberry32 {
  private state: number

  constructor(seed: number) {
    this.state = seed | 0
  }

  /** Returns an integer in [0, count), with the same modulo bias as the baseline. */
  below(count: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0
    let bits = Math.imul(this.state ^ (this.state >>> 15), this.state | 1)
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61)
    return ((bits ^ (bits >>> 14)) >>> 0) % count
  }
}
