import type { Writable } from 'node:stream'
import type { Exchange } from './upstream.ts'

/** The amount of output to buffer for a slow client before the member's response is paused. */
const MAX_BUFFERED_BYTES = 4 * 1024 * 1024

/** Pauses a streamed response in the simulation for as long as its client falls behind. */
export class Backpressure {
  private isPaused = false

  /**
   * Pauses the response if `output` has buffered too much. Call this after writing to `output`, but
   * not from a listener of simulation events.
   * @returns True if the response is paused.
   */
  check(output: Writable, exchange: Exchange): boolean {
    if (this.isPaused || output.writableLength <= MAX_BUFFERED_BYTES) return this.isPaused
    const setPaused = (isPaused: boolean): void => {
      this.isPaused = isPaused
      exchange.send({ kind: 'flow-control', isPaused })
    }
    output.once('drain', () => setPaused(false))
    setPaused(true)
    return true
  }
}
