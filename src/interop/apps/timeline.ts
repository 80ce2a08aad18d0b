import { foldNumber, hashText } from '../../base/hash.ts'
import type { SimTime } from '../../base/time.ts'
import type { ClientRow } from '../../harness/report/calls.ts'
import { SlowCalls } from './slow-calls.ts'
import type { TimelineRow } from './timeline-row.ts'

/** Records what the applications of one world saw and did, for failure reports. */
export class Timeline {
  readonly rows: TimelineRow[] = []
  /** The rows that explain nothing, and appear only in the saved trace. */
  readonly irrelevant = new Set<TimelineRow>()
  readonly calls: SlowCalls
  /** The time from which the times of rows and faults are measured. */
  origin: SimTime = 0
  private hash = 0
  private isRecording = false
  private readonly clock: { readonly now: SimTime }

  constructor(clock: { readonly now: SimTime }) {
    this.clock = clock
    this.calls = new SlowCalls(clock)
  }

  /** A hash of all rows and of the times of all packets. */
  get fingerprint(): string {
    return (this.hash >>> 0).toString(16).padStart(8, '0')
  }

  get hasFaults(): boolean {
    return this.rows.some(({ kind }) => kind === 'fault')
  }

  /** Starts recording, and makes the current time the origin. */
  start(): void {
    this.origin = this.clock.now
    this.isRecording = true
  }

  stop(): void {
    this.isRecording = false
  }

  add(
    kind: TimelineRow['kind'],
    host: string,
    text: string,
    facts: Pick<TimelineRow, 'call' | 'lease' | 'state'> = {},
  ): TimelineRow {
    const row = { at: this.clock.now, host, kind, text, ...facts }
    if (!this.isRecording) return row
    this.rows.push(row)
    // Hash the text of log rows only. The text of other rows is our own wording, which must not
    // affect the fingerprint.
    // Only some versions of a client library reveal an unsent call.
    if (!facts.call?.isUnsent) this.mark(kind === 'log' ? `${host} ${text}` : host)
    return row
  }

  /** Adds a host name and the current time to the fingerprint. */
  mark(host: string): void {
    this.hash = foldNumber(hashText(host, this.hash), this.clock.now)
  }

  /**
   * Returns what the clients did and saw, in order. The trace has the faults.
   * @param which With `all`, includes the irrelevant rows and the frames of logged stack traces.
   */
  list(which?: 'all'): readonly ClientRow[] {
    return this.calls
      .explain(this.rows)
      .filter((row) => which === 'all' || !(isStackFrame(row) || this.irrelevant.has(row)))
      .filter((row): row is ClientRow => row.kind !== 'fault')
      .sort((a, b) => a.at - b.at)
  }
}

const isStackFrame = ({ kind, text }: TimelineRow): boolean =>
  kind === 'log' && /^ {4}at /.test(text)
