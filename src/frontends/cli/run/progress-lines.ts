import { formatDuration } from '../../../base/text/duration.ts'

/** Logs of CI are read by people: a line each ten seconds tells them that something goes on. */
const EVERY_MS = 10_000

/** What a long job tells of itself. */
export interface ProgressOptions {
  /** Runs that are planned. */
  readonly all: number
  readonly tell: (line: string) => unknown
  /** Milliseconds of real time. */
  readonly now: () => number
  /** Milliseconds after which the job ends anyway; infinite without a limit. */
  readonly leftMs: () => number
}

/** Tells now and then how far a long job is, each time by a line of its own: where none can be written over. */
export class ProgressLines {
  private readonly options: ProgressOptions
  private readonly begun: number
  private told: number
  private made = 0

  constructor(options: ProgressOptions) {
    this.options = options
    this.begun = options.now()
    this.told = this.begun
  }

  /** One more run is over. */
  count(): void {
    const { all, tell, now, leftMs } = this.options
    this.made += 1
    const at = now()
    if (at - this.told < EVERY_MS || this.made === all) return
    this.told = at
    const rate = (this.made * 1000) / (at - this.begun)
    const seconds = Math.min((all - this.made) / rate, leftMs() / 1000)
    const left = formatDuration(Math.ceil(seconds) * 1_000_000)
    tell(`${this.made} of ${all} runs, ${rate.toFixed(1)} a second, ${left} left\n`)
  }
}
