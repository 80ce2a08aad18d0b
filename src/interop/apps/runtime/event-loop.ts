import { setImmediate as realSetImmediate, setTimeout as realSetTimeout } from 'node:timers'
import type { Micros } from '../../../base/time.ts'
import { outsideSandbox } from './context.ts'

// Save the real functions at load time, because a test's fake timers replace these exports.
const [nextTurn, afterRealMs] = [realSetImmediate, realSetTimeout]

/**
 * The number of event loop turns without a new async resource after which the loop counts as quiet.
 * One is not enough, because Node's HTTP/2 code defers work to the next turn without creating a
 * resource.
 */
const QUIET_TURNS = 2
/** Code that keeps the event loop busy for more turns than this starts to take virtual time. */
const FREE_TURNS = 100
/**
 * The number of turns to poll for real I/O without sleeping. Later polls sleep, so that the thread
 * pool gets the CPU.
 */
const FAST_POLLS = 50
/**
 * The number of polls, of at least a millisecond each, after which real I/O is considered stuck.
 */
const MAX_POLLS = 20_000

/** Work of an application that takes real time but no virtual time, such as reading a file. */
export interface RealWork {
  readonly description: string
  readonly isDone: () => boolean
}

/**
 * Detects when the applications of one world have nothing left to do at the current virtual time.
 */
export class EventLoopMonitor {
  /** Incremented whenever an application starts something asynchronous. */
  activity = 0
  /**
   * The number of clock reads since the last event loop turn. A very high number indicates a
   * busy-wait.
   */
  clockReads = 0
  readonly work = new Set<RealWork>()
  private busyTurns = 0

  /**
   * The virtual time that the last turn took, or 0 if the event loop is quiet. The value grows
   * while the loop stays busy, so that code that polls with `setImmediate` reaches any deadline in
   * a reasonable number of turns.
   */
  get busyUs(): Micros {
    return Math.floor(this.busyTurns / FREE_TURNS)
  }

  /**
   * Resolves when the event loop is quiet, or when it has been busy for too long (see `busyUs`).
   * @throws {Error} If real I/O does not complete.
   */
  settle(): Promise<void> {
    return new Promise((resolve, reject) => {
      let [quietTurns, polls, seen] = [0, 0, this.activity]
      const turn = (): void => {
        this.clockReads = 0
        const pending = this.findPendingWork()
        if (pending !== undefined) {
          polls += 1
          quietTurns = -1
          if (polls > MAX_POLLS) reject(createStuckError(pending))
          else if (polls > FAST_POLLS) afterRealMs(turn, 1)
          else nextTurn(turn)
          return
        }
        const isBusy = seen !== this.activity
        seen = this.activity
        quietTurns = isBusy ? 0 : quietTurns + 1
        if (isBusy && polls === 0) this.busyTurns += 1
        polls = 0
        if (quietTurns >= QUIET_TURNS) this.busyTurns = 0
        if (quietTurns >= QUIET_TURNS || (isBusy && this.busyUs > 0)) resolve()
        else nextTurn(turn)
      }
      outsideSandbox(() => nextTurn(turn))
    })
  }

  private findPendingWork(): RealWork | undefined {
    for (const work of this.work) if (!work.isDone()) return work
    return undefined
  }
}

const createStuckError = ({ description }: RealWork): Error =>
  new Error(`The test is waiting for something outside the simulation: ${description}.`)
