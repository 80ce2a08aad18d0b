import type { Message } from '../../../src/etcd/raft/message.ts'
import { busyMs } from './recorded-facts.ts'
import type { LogRecord, Recording } from './recording.ts'

/** A message is kept back by less than this, or more on a busy machine: what comes later is no latency. */
const MAX_LATE_MS = 150

/** A line arrives after the message it tells of. */
const LINE_DELAY_MS = 2
/** A vote that its own winner's first word overtook waits for that in the simulation, too. */
const OVERTAKEN_MS = 20
/** What crossed the end of its term came at most so long before it. */
const CROSSING_MS = 20
/** Lines of one millisecond keep their order. */
const LINE_ORDER_MS = 0.001

const TERM = / became \w+ at term (\d+)$/
const CANDIDATE = /^(\w+) became (pre-)?candidate at term (\d+)$/
const VOTE = /Msg(Pre)?Vote (?:message with \w+ term )?(?:from|for) (\w+) \[(?:term: (\d+))?/
/** Who decides on a vote is in its term by then. */
const DECIDED = /(?:cast|rejected) MsgVote (?:from|for) .* at term (\d+)$/
const LEADER = /^raft\.node: \w+ (?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)$/
/** What only a leader sends. */
const LEADS: ReadonlySet<string> = new Set(['app', 'heartbeat', 'snap'])
const SENT = / sent Msg/
/** A message that came when its term was over. */
const IGNORED = / ignored a Msg(\w+) message with lower term from (\w+) \[term: (\d+)\]$/
const STARTED = /^newRaft \w+ \[/
const OVERWRITTEN = /^found conflict at index \d+ \[existing term: \d+, conflicting term: (\d+)\]$/

/**
 * E5: when messages of Raft reached members, as far as it decided anything. A loaded machine reads
 * late: a vote is asked for when the member tells of it, and nobody learns of a term before the
 * recording says so.
 */
export class MessageArrivals {
  private readonly mostLateMs: number
  private readonly votes = new Map<string, readonly number[]>()
  /** When a member first heard a leader in its term. */
  private readonly leaders = new Map<string, number>()
  /** Candidates with their terms. */
  private readonly asked: ReadonlySet<string>
  private readonly terms = new Map<string, readonly TermAt[]>()
  /** When entries of a term took the place of others. */
  private readonly overwritten = new Map<string, readonly TermAt[]>()
  private readonly starts = new Map<string, readonly number[]>()
  private readonly ignored = new Map<string, readonly number[]>()

  constructor(recording: Recording) {
    const { logs } = recording
    this.mostLateMs = MAX_LATE_MS + busyMs(recording)
    const lines = Object.entries(logs).flatMap(([machine, records]) =>
      records
        .filter(({ pkg }) => pkg === 'raft')
        .map((record, position) => {
          const dueMs = record.t_ms - LINE_DELAY_MS + (position % 1000) * LINE_ORDER_MS
          return { ...record, machine, dueMs }
        }),
    )
    const stood = lines.flatMap(({ t_ms: atMs, msg = '' }) => {
      const [, id, pre = '', term] = CANDIDATE.exec(msg) ?? []
      // Who asks beforehand asks for the term after its own.
      const asked = `${Number(term) + (pre === '' ? 0 : 1)}`
      return id === undefined ? [] : [{ atMs, id, kind: pre === '' ? 'vote' : 'pre-vote', asked }]
    })
    this.asked = new Set(stood.map(({ id, kind, asked }) => `${id} ${kind} ${asked}`))
    for (const { machine, t_ms: atMs, dueMs, msg = '' } of lines) {
      const [, leader, term] = LEADER.exec(msg) ?? []
      const heard = `${machine} ${leader} ${term}`
      if (leader !== undefined && !this.leaders.has(heard)) this.leaders.set(heard, dueMs)
      const [, ignored = '', sender, over] = IGNORED.exec(msg) ?? []
      if (sender !== undefined) {
        const key = `${machine} ${sender} ${kindNamed(ignored)} ${over}`
        this.ignored.set(key, [...(this.ignored.get(key) ?? []), dueMs + LINE_DELAY_MS])
      }
      const [, pre, from, told] = SENT.test(msg) ? [] : (VOTE.exec(msg) ?? [])
      if (from === undefined) continue
      const kind = pre === undefined ? 'vote' : 'pre-vote'
      const last = stood.findLast((one) => {
        return one.id === from && one.kind === kind && one.atMs <= atMs + SAME_MS
      })
      const asked = told ?? DECIDED.exec(msg)?.[1] ?? last?.asked
      const key = `${machine} ${from} ${kind} ${asked}`
      const isOvertaken = this.leaders.has(`${machine} ${from} ${asked}`)
      const votedMs = dueMs + (isOvertaken ? OVERTAKEN_MS : 0)
      this.votes.set(key, [...(this.votes.get(key) ?? []), votedMs])
    }
    for (const [machine, records] of Object.entries(logs)) {
      this.terms.set(machine, termsIn(records, TERM))
      this.overwritten.set(machine, termsIn(records, OVERWRITTEN))
      const starts = records.filter(({ msg = '' }) => STARTED.test(msg))
      this.starts.set(
        machine,
        starts.map(({ t_ms: atMs }) => atMs),
      )
    }
  }

  /** When the next Raft of a machine starts: nobody reads messages before. */
  nextStartMs(machine: string, nowMs: number): number {
    return this.starts.get(machine)?.find((startMs) => startMs > nowMs) ?? nowMs
  }

  private within(earlyMs: number): number {
    return earlyMs > 0 && earlyMs < this.mostLateMs ? earlyMs : 0
  }

  /**
   * By how much a message that has come is early, in milliseconds; 0 when it is not. Infinite when it
   * never came: what was written to a connection that a partition had broken is lost, or is not, by
   * the timers of the recording machine.
   */
  earlyMs(machine: string, from: string, message: Message, nowMs: number): number {
    const { kind, term, isRejected } = message
    if (kind === 'vote' || kind === 'pre-vote') {
      const told = this.votes.get(`${machine} ${from} ${kind} ${term}`)
      // Rounds of asking beforehand repeat a term.
      const dueMs = told?.find((atMs) => atMs > nowMs) ?? nowMs
      if (told !== undefined) return this.within(dueMs - nowMs)
      return this.asked.has(`${from} ${kind} ${term}`) ? Number.POSITIVE_INFINITY : 0
    }
    const overMs = this.ignored
      .get(`${machine} ${from} ${kind} ${term}`)
      ?.find((atMs) => atMs > nowMs && atMs <= nowMs + CROSSING_MS)
    if (overMs !== undefined) return overMs - nowMs
    // Who grants a vote beforehand names the term that nobody is in yet.
    if (kind === 'pre-vote-resp' && !isRejected) return 0
    const heardMs = LEADS.has(kind) ? this.leaders.get(`${machine} ${from} ${term}`) : undefined
    if (heardMs !== undefined) {
      const overwrittenMs = kind === 'app' ? this.overwriteMs(machine, term, nowMs) : nowMs
      return Math.max(this.within(heardMs - nowMs), this.within(overwrittenMs - nowMs))
    }
    const learnt = this.terms.get(machine)?.find((one) => one.term >= term)
    const earlyMs = this.within((learnt?.atMs ?? nowMs) - nowMs)
    return earlyMs > 0 && learnt?.term !== term ? Number.POSITIVE_INFINITY : earlyMs
  }

  /** When entries of a term take the place of others; now, if they never do after it. */
  private overwriteMs(machine: string, term: number, nowMs: number): number {
    const later = this.overwritten.get(machine)?.find((one) => {
      return one.term === term && one.atMs > nowMs
    })
    return later?.atMs ?? nowMs
  }
}

/** "AppResp" is the kind "app-resp". */
function kindNamed(name: string): string {
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase()
}

/** Lines of two machines about one message may come in either order. */
const SAME_MS = 20

interface TermAt {
  readonly atMs: number
  readonly term: number
}

function termsIn(records: readonly LogRecord[], pattern: RegExp): readonly TermAt[] {
  return records.flatMap(({ t_ms: atMs, pkg, msg = '' }) => {
    const [, term] = pkg === 'raft' ? (pattern.exec(msg) ?? []) : []
    return term === undefined ? [] : [{ atMs, term: Number(term) }]
  })
}
