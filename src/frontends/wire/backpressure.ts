import type { Writable } from 'node:stream'
import type { Exchange } from './upstream.ts'

/** The output that may wait for a slow client before the member is told to hold back. */
const MAX_BUFFERED_BYTES = 4 * 1024 * 1024

/** Pauses a streamed response in the simulation for as long as its client falls behind. */
export class Backpressure {
  private isPaused = false

  /**
   * Call this after writing to `output`, but not from within an event of the simulation.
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
