import type { Message } from '../../../src/etcd/raft/message.ts'
import { loadToleranceMs } from './recorded-facts.ts'
import type { LogRecord, Recording } from './recording.ts'

/**
 * Maximum time to hold back a message, extended for busy recordings. Latency cannot explain a
 * larger difference.
 */
const MAX_HOLD_MS = 150

/** Delay from a message's arrival to the log line about it. */
const LINE_DELAY_MS = 2
/**
 * Extra delay for a vote request that was overtaken by the same candidate's first message as
 * leader.
 */
const OVERTAKEN_MS = 20
/** A message that was ignored for its stale term is held back by at most this long. */
const CROSSING_MS = 20
/** Keeps lines with the same timestamp in order. */
const LINE_ORDER_MS = 0.001

const TERM = / became \w+ at term (\d+)$/
const CANDIDATE = /^(\w+) became (pre-)?candidate at term (\d+)$/
const VOTE = /Msg(Pre)?Vote (?:message with \w+ term )?(?:from|for) (\w+) \[(?:term: (\d+))?/
/** Matches a vote decision. By then the voter is in the candidate's term. */
const DECIDED = /(?:cast|rejected) MsgVote (?:from|for) .* at term (\d+)$/
const LEADER = /^raft\.node: \w+ (?:elected leader|changed leader from \w+ to) (\w+) at term (\d+)$/
const LEADER_MESSAGE_KINDS: ReadonlySet<string> = new Set(['app', 'heartbeat', 'snap'])
const SENT = / sent Msg/
/** Matches a message that was ignored for its stale term. */
const IGNORED = / ignored a Msg(\w+) message with lower term from (\w+) \[term: (\d+)\]$/
const STARTED = /^newRaft \w+ \[/
const OVERWRITTEN = /^found conflict at index \d+ \[existing term: \d+, conflicting term: (\d+)\]$/

/**
 * E5: reconstructs from the logs when Raft messages reached each member, where that affected the
 * outcome. The recording machine was loaded and read messages late, so the replay holds them back:
 * a vote request arrives when its receiver logged it, and no member learns of a term earlier than
 * recorded.
 */
export class MessageArrivals {
  private readonly maxHoldMs: number
  private readonly votes = new Map<string, readonly number[]>()
  /** When a member first learned of a leader, keyed by machine, leader and term. */
  private readonly leaders = new Map<string, number>()
  /** Recorded campaigns, keyed by candidate, kind of vote and term. */
  private readonly campaigns: ReadonlySet<string>
  private readonly terms = new Map<string, readonly TermAt[]>()
  /** When entries of a term overwrote conflicting entries, by machine. */
  private readonly overwritten = new Map<string, readonly TermAt[]>()
  private readonly starts = new Map<string, readonly number[]>()
  private readonly ignored = new Map<string, readonly number[]>()

  constructor(recording: Recording) {
    const { logs } = recording
    this.maxHoldMs = MAX_HOLD_MS + loadToleranceMs(recording)
    const lines = Object.entries(logs).flatMap(([machine, records]) =>
      records
        .filter(({ pkg }) => pkg === 'raft')
        .map((record, position) => {
          const dueMs = record.t_ms - LINE_DELAY_MS + (position % 1000) * LINE_ORDER_MS
          return { ...record, machine, dueMs }
        }),
    )
    const candidacies = lines.flatMap(({ t_ms: atMs, msg = '' }) => {
      const [, id, pre = '', term] = CANDIDATE.exec(msg) ?? []
      // A pre-candidate requests votes for its term plus one.
      const voteTerm = `${Number(term) + (pre === '' ? 0 : 1)}`
      return id === undefined
        ? []
        : [{ atMs, id, kind: pre === '' ? 'vote' : 'pre-vote', voteTerm }]
    })
    this.campaigns = new Set(
      candidacies.map(({ id, kind, voteTerm }) => `${id} ${kind} ${voteTerm}`),
    )
    for (const { machine, t_ms: atMs, dueMs, msg = '' } of lines) {
      const [, leader, term] = LEADER.exec(msg) ?? []
      const leaderKey = `${machine} ${leader} ${term}`
      if (leader !== undefined && !this.leaders.has(leaderKey)) this.leaders.set(leaderKey, dueMs)
      const [, ignored = '', sender, staleTerm] = IGNORED.exec(msg) ?? []
      if (sender !== undefined) {
        const key = `${machine} ${sender} ${toMessageKind(ignored)} ${staleTerm}`
        this.ignored.set(key, [...(this.ignored.get(key) ?? []), dueMs + LINE_DELAY_MS])
      }
      const [, pre, from, loggedTerm] = SENT.test(msg) ? [] : (VOTE.exec(msg) ?? [])
      if (from === undefined) continue
      const kind = pre === undefined ? 'vote' : 'pre-vote'
      const last = candidacies.findLast((entry) => {
        return entry.id === from && entry.kind === kind && entry.atMs <= atMs + LOG_SKEW_MS
      })
      const voteTerm = loggedTerm ?? DECIDED.exec(msg)?.[1] ?? last?.voteTerm
      const key = `${machine} ${from} ${kind} ${voteTerm}`
      const isOvertaken = this.leaders.has(`${machine} ${from} ${voteTerm}`)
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

  /** Returns when Raft next starts on a machine. No messages are read before then. */
  nextStartMs(machine: string, nowMs: number): number {
    return this.starts.get(machine)?.find((startMs) => startMs > nowMs) ?? nowMs
  }

  private within(earlyMs: number): number {
    return earlyMs > 0 && earlyMs < this.maxHoldMs ? earlyMs : 0
  }

  /**
   * Returns how many milliseconds earlier than recorded a message has arrived, or 0 if it is not
   * early. Returns Infinity if it never arrived in the recording: whether data written to a
   * partitioned connection is lost depended on the recording machine's timers.
   */
  earlyMs(machine: string, from: string, message: Message, nowMs: number): number {
    const { kind, term, isRejected } = message
    if (kind === 'vote' || kind === 'pre-vote') {
      const loggedTimes = this.votes.get(`${machine} ${from} ${kind} ${term}`)
      // Successive pre-vote rounds use the same term.
      const dueMs = loggedTimes?.find((atMs) => atMs > nowMs) ?? nowMs
      if (loggedTimes !== undefined) return this.within(dueMs - nowMs)
      return this.campaigns.has(`${from} ${kind} ${term}`) ? Number.POSITIVE_INFINITY : 0
    }
    const ignoredMs = this.ignored
      .get(`${machine} ${from} ${kind} ${term}`)
      ?.find((atMs) => atMs > nowMs && atMs <= nowMs + CROSSING_MS)
    if (ignoredMs !== undefined) return ignoredMs - nowMs
    // A granted pre-vote carries a future term and does not advance the receiver's term.
    if (kind === 'pre-vote-resp' && !isRejected) return 0
    const leaderKnownMs = LEADER_MESSAGE_KINDS.has(kind)
      ? this.leaders.get(`${machine} ${from} ${term}`)
      : undefined
    if (leaderKnownMs !== undefined) {
      const overwrittenMs = kind === 'app' ? this.overwriteMs(machine, term, nowMs) : nowMs
      return Math.max(this.within(leaderKnownMs - nowMs), this.within(overwrittenMs - nowMs))
    }
    const termChange = this.terms.get(machine)?.find((entry) => entry.term >= term)
    const earlyMs = this.within((termChange?.atMs ?? nowMs) - nowMs)
    return earlyMs > 0 && termChange?.term !== term ? Number.POSITIVE_INFINITY : earlyMs
  }

  /**
   * Returns when entries of a term next overwrite conflicting entries, or `nowMs` if they never do.
   */
  private overwriteMs(machine: string, term: number, nowMs: number): number {
    const later = this.overwritten.get(machine)?.find((entry) => {
      return entry.term === term && entry.atMs > nowMs
    })
    return later?.atMs ?? nowMs
  }
}

/** Converts a message type such as "AppResp" to its kind, "app-resp". */
function toMessageKind(name: string): string {
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase()
}

/**
 * Clock slack between two machines' lines about the same message, which may be logged in either
 * order.
 */
const LOG_SKEW_MS = 20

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
