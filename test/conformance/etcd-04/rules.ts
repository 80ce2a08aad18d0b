/**
 * Normalization rules and tolerances for comparing a recorded run with a simulated one. Every rule
 * applies to all recordings. R1 to R17 refer to docs/internals/conformance.md.
 */

/** R1: median time from a start to the first journal line. Used if none was recorded. */
export const TYPICAL_START_MS = 6

// R2 (randomness) is implemented in recorded-draws.ts and listing-order.ts.

/**
 * R3: a partition took effect before its recorded step, because each packet filter rule took up to
 * 12 ms to install.
 */
export function partitionStartMs(entry: { t_ms: number; begin_ms?: number }): number {
  return entry.begin_ms === undefined ? entry.t_ms - 15 : entry.begin_ms - 1
}

/**
 * R3: a partition healed before its recorded step, because the filter rules were removed one by
 * one.
 */
export function healStartMs(entry: { t_ms: number; begin_ms?: number }): number {
  return entry.begin_ms === undefined ? entry.t_ms - 35 : entry.begin_ms - 1
}

/** R4: typical start-up time of a recorded client process. */
export const CLIENT_START_UP_MS = 8

/**
 * R4: if a client took longer than this to start, the time of its request on the wire is used
 * instead.
 */
export const LATE_CLIENT_MS = 15

// R5 (comments and final kills) needs no code: neither is in the list of operations.

/** R6: strips the timestamp from a journal line and masks measured durations. */
export function normalizeLine(line: string): string {
  return line
    .replace(/^\[etcd\] \w{3} [ \d]\d \d\d:\d\d:\d\d\.\d{3} /, '')
    .replace(/heartbeat near election timeout: .*$/, 'heartbeat near election timeout: <duration>')
    .replace(/last activity .* ago/, 'last activity <duration> ago')
    .replace(/missed=\d+/, 'missed=<n>')
}

/**
 * R6: returns the `missed=` heartbeat count of a line, if it has one. The count depends on timing.
 */
export function parseMissedCount(line: string): number | undefined {
  const count = /missed=(\d+)/.exec(line)?.[1]
  return count === undefined ? undefined : Number(count)
}

/** R6: allowed difference in the count of missed heartbeats. */
export const MISSED_TOLERANCE = 3

/** R6: masks dates and measured values in JSON, so that only their presence is compared. */
export function normalizeJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalizeJson)
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [key, normalizeField(key, inner)]),
  )
}

/** R6: statistics that vary between runs, partly because of the recorder's own reads. */
const MEASURED = /^(startTime|uptime|\w+Cnt|\w+Rate|getsSuccess|getsFail)$/

function normalizeField(key: string, value: unknown): unknown {
  // Year 1 is Go's zero time and means no expiration. Other dates depend on the clock.
  if (key === 'expiration') return String(value).startsWith('0001-') ? value : '<date>'
  return MEASURED.test(key) ? '<measured>' : normalizeJson(value)
}

/** R6: TTLs may differ by one second, depending on when within a second the response was sent. */
export const TTL_TOLERANCE = 1

/** R6: the other headers come from the HTTP library, the clock or the transport. */
export const COMPARED_HEADERS = ['X-Etcd-Index', 'X-Raft-Term', 'Location'] as const

/** R7: lines from independent goroutines may be reordered within this window. */
export const SWAP_WINDOW_MS = 100

/** R7: returns true if two lines come from goroutines that do not synchronize with each other. */
export function areIndependent(line: string, other: string): boolean {
  const peers = [timedOutPeer(line), timedOutPeer(other)] as const
  return peers[0] !== peers[1]
}

/** R7, R8: returns the peer named in a `heartbeat time out` line, or undefined for other lines. */
export function timedOutPeer(line: string): string | undefined {
  return /heartbeat time out peer="([^"]*)"/.exec(line)?.[1]
}

/**
 * R8: returns true for lines that depend on the OS scheduler and may be missing from either run.
 */
export function isOptionalLine(line: string): boolean {
  return line.includes('heartbeat near election timeout')
}

/**
 * R8: a `heartbeat time out` line may be missing if the peer becomes reachable within this window.
 */
export const RETURN_WINDOW_MS = 100

/** R9: the phase of the SYNC ticker shifts the Raft index by 1, plus 1 per 10 s of leadership. */
export function raftIndexTolerance(sinceLeaderMs: number): number {
  return 1 + Math.floor(Math.max(0, sinceLeaderMs) / 10_000)
}

/**
 * R10: JSON fields of discovery responses that are compared relative to the index of the token's
 * directory.
 */
export const STORAGE_INDEXES: ReadonlySet<string> = new Set([
  'modifiedIndex',
  'createdIndex',
  'index',
])

/** R11: a join attempt is a race if another machine changed state within this window. */
export const JOIN_RACE_WINDOW_MS = 50

const JOIN_LINE =
  /attempted to join via|Send Join Request|joined the cluster via|unable to join|cannot connect to previous/

/** R11: returns true for journal lines about a join attempt. */
export function isJoinLine(line: string): boolean {
  return JOIN_LINE.test(line)
}

// R12 (elections) needs no tolerance: with timeouts pinned by R2, terms and leaders match exactly.

/**
 * R13: sleeps and timeouts may differ by 1%, plus 30 ms of noise, plus up to 100 ms that a join
 * waits.
 */
export function durationTolerance(recordedMs: number): number {
  return recordedMs * 0.01 + 30 + 100
}

/** R13: client latency is compared only if it exceeds this in either run. */
export const CLIENT_TIMED_FROM_MS = 100

/** R13: on a busy recording machine, an immediate response could take this long. */
export const CLIENT_NOISE_MS = 125

/** R13: allowed difference in client latency. */
export const CLIENT_TOLERANCE_MS = 60

/** R13: maximum time that a write waits for the next append tick, including noise. */
export const WRITE_LATENCY_MS = 90

/** R14: the number of appends in a term may differ by 5% plus 3. */
export function trafficTolerance(recorded: number): number {
  return recorded * 0.05 + 3
}

/** R14: allowed difference in the number of rejected appends. */
export const REJECTED_TOLERANCE = 2

/** R14: returns true for commands that a timer proposes, not a client or member. */
export function isPeriodicCommand(command: string): boolean {
  return command === 'etcd:sync'
}

/**
 * R14: an append whose response took longer than this was retransmitted by TCP across a partition.
 */
export const RESENT_AFTER_MS = 400

// R15 (loopback and operator probes) needs no code: only exchanges between different machines are
// compared.

/** R16: differences this close to the end of the recording are timing noise. */
export const END_WINDOW_MS = 30

/** R17: the number of failed dials may differ by 5% plus 2. */
export function failedDialTolerance(recorded: number): number {
  return recorded * 0.05 + 2
}
