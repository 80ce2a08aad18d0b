import { type Micros, ms, seconds } from '../../../src/base/time.ts'

/**
 * Normalization rules and tolerances for comparing a recorded run with a simulated one. Every rule
 * applies to all recordings. E1 to E15 refer to docs/internals/conformance.md.
 */

/**
 * E4: the simulation starts this long before the recording, so that the registry already has a
 * leader.
 */
export const WARM_UP_US: Micros = seconds(8)

/** Converts recording time (ms) to simulation time (µs). */
export function worldTime(recordedMs: number): Micros {
  return Math.round(ms(recordedMs) + WARM_UP_US)
}

/** Converts simulation time (µs) to recording time (ms). */
export function recordingMs(worldUs: Micros): number {
  return (worldUs - WARM_UP_US) / 1000
}

/**
 * E5: a request that reaches the registry up to this much too early is held, to preserve the
 * recorded order.
 */
export const MAX_ARRIVAL_HOLD_US: Micros = ms(100)

/**
 * E1: added to a recorded duration to get a request timeout. The recorder used idle timeouts, which
 * a slow response can outlast.
 */
export const TIMEOUT_SLACK_MS = 2000

/** E2: start-up time of etcdctl, and the interval between its requests. */
export const COMMAND_START_MS = 10
export const COMMAND_REQUEST_INTERVAL_MS = 8

/** E15: the final-state reads were made sequentially within this time before the end. */
export const FINAL_READS_MS = 60

/** E3: the last round of a poll started about this long before the poll ended. */
export const POLL_LEAD_MS = 6

/** Differences this close to the end of the recording are timing noise. */
export const END_WINDOW_MS = 25

/** E7: response headers that etcd sets. The others come from its HTTP library or the recorder. */
export const COMPARED_HEADERS: readonly string[] = [
  'Content-Type',
  'Allow',
  'Location',
  'Access-Control-Allow-Headers',
  'Access-Control-Allow-Methods',
  'Access-Control-Allow-Origin',
  'X-Content-Type-Options',
  'X-Etcd-Cluster-Id',
  'X-Etcd-Index',
  'X-Raft-Term',
]

/**
 * E7: the simulated clock follows the recorded one, and the Date header is truncated to seconds.
 */
export const DATE_TOLERANCE_MS = 2000

/** E7: headers that etcd sets on requests to the registry. */
export const COMPARED_REQUEST_HEADERS: readonly string[] = [
  'Host',
  'User-Agent',
  'Accept-Encoding',
  'Content-Type',
]

/** E10: JSON fields that hold measurements and are ignored. */
export const MEASURED_FIELDS: ReadonlySet<string> = new Set([
  'startTime',
  'uptime',
  'recvPkgRate',
  'recvBandwidthRate',
  'sendPkgRate',
  'sendBandwidthRate',
  'latency',
  'counts',
])

/**
 * E10: allowed difference in append counts. A busy leader batches entries, so a follower may
 * receive up to five fewer appends during bootstrap.
 */
export const APPENDS_TOLERANCE: ReadonlyMap<string, number> = new Map([
  ['recvAppendRequestCnt', 5],
  ['sendAppendRequestCnt', 10],
])

/** E11: allowed difference in TTLs, which both runs round to whole seconds. */
export const TTL_TOLERANCE_S = 1
/** E11: allowed difference in expiration times, relative to the request. */
export const EXPIRATION_TOLERANCE_S = 1

/**
 * E13: allowed difference in the gap between consecutive requests, due to the recording machine's
 * latency.
 */
export function gapTolerance(gapMs: number): number {
  return 150 + 0.02 * gapMs
}

/** E14: returns how the lines of a log package are compared, or 'none' if they are ignored. */
export function lineCategory(
  source: string,
): 'sequence' | 'counted' | 'raft' | 'transport' | 'none' {
  if (source === 'discovery' || source === 'etcdmain') return 'sequence'
  if (source === 'raft') return 'raft'
  if (source === 'rafthttp') return 'transport'
  const isCounted =
    ['proxy/httpproxy', 'etcdserver', 'etcdserver/membership', 'pkg/osutil', 'embed'].includes(
      source,
    ) || source.startsWith('etcdserver/api')
  return isCounted ? 'counted' : 'none'
}

/** E14: output from this long before a SIGKILL may have been lost in the pipe. */
export const LOST_BEFORE_KILL_MS = 25

/** E14: lines about the build, the recording machine and its load, and start-up notices. */
const IGNORED = [
  /^(etcd Version|Git SHA|Go Version|Go OS\/Arch): /,
  /^setting maximum number of CPUs/,
  /default host/,
  /Deprecated/,
  /^simple token/,
  /^failed to send out heartbeat on time/,
  /^server is likely overloaded$/,
]

/** E14: the only lines of the `embed` package that are compared. */
const OPENING = /^(listening for peers|ready to serve|serving )/

/**
 * E14: the `rafthttp` lines that are compared: peer status, ID mismatches, removals, stream readers
 * and failed probes. How a stream writer ends after a partition is a race, as is a probe that gets
 * no response.
 */
const TRANSPORT =
  /became (in)?active|mismatch|removed|^established a .* reader\)$|^lost the .* reader\)|^health check for peer \w+ could not connect: (?!<nil>)/

/** Filters the lines of a compared package. */
export function isComparedLine(source: string, text: string): boolean {
  if (IGNORED.some((pattern) => pattern.test(text))) return false
  if (source === 'embed') return OPENING.test(text)
  return source !== 'rafthttp' || TRANSPORT.test(text)
}

/** E14: masks the parts of a line that depend on timing or on map iteration order. */
export function normalizeLine(text: string): string {
  return (
    text
      .replace(/ \[merged \d+ repeated lines in [\d.]+m?s\]$/, '')
      // Which peer first rejects a removed member, and on which stream, is a race.
      .replace(
        /^failed to dial \w+ on stream [\w ]+ (?=\(the member has been)/,
        'failed to dial <a peer> on <a stream> ',
      )
      // Which variant is logged depends on timing: on the peers connected at a 50 ms poll, and on
      // whether a restarted member has replayed its membership from the log yet.
      .replace(/ as single-node; fast-forwarding 9 ticks.*$/, ' <some>; fast-forwarding ticks')
      .replace(/ initialized peer connection; fast-forwarding.*$/, ' <some>; fast-forwarding ticks')
      // The resolver's address and error text are specific to the recording machine.
      .replace(/(lookup [\w.-]+)( on [\d.:]+)?: .*$/, '$1: <error>')
      // The order of vote responses depends on network latency.
      .replace(
        /^(\w+) received (Msg(?:Pre)?VoteResp)( rejection)? from (\w+)/,
        (all, own: string, kind: string, rejection: string | undefined, from: string) =>
          own === from ? all : `${own} received ${kind}${rejection ?? ''} from <a peer>`,
      )
      // When a vote request arrives after its term's leader has appended entries, the last index
      // depends on latency.
      .replace(
        /(\[logterm: (\d+), index: )\d+(, vote: \w+\] rejected MsgVote from .* at term \2)$/,
        '$1<some>$3',
      )
      // The remaining ticks depend on heartbeat and tick times, which are not recorded.
      .replace(/\(remaining ticks: \d+\)$/, '(remaining ticks: <some>)')
      .replace(/\(took [\d.]+[mµ]?s\)/, '(took <duration>)')
      // Members come from a Go map and are printed in random order.
      .replace(/(?<=Members:\[)&.*(?=\] RemovedMemberIDs:)/, (list) =>
        list
          .split(/ (?=&)/)
          .sort()
          .join(' '),
      )
  )
}

/** E14: allowed time difference between matching lines. */
export const LINE_TOLERANCE_MS = 400
/**
 * E14: allowed time difference for lines about a read timeout. An idle stream carries a heartbeat
 * only every third of the timeout, in unknown phase.
 */
export const PEER_LOST_TOLERANCE_MS = 1700
/**
 * E14: transport lines are not timed in this window around a heal. A dropped SYN is retransmitted a
 * second later, and the heal itself may come early (R3).
 */
export const AFTER_HEAL_MS = 1500
export const BEFORE_HEAL_MS = 100

/** E14: returns true for lines that report a lost connection to a peer. */
export function isPeerLostLine(text: string): boolean {
  return / lost the TCP streaming connection | became inactive /.test(text)
}

/** E14: messages that arrive within this window may be reordered. */
export const ARRIVAL_WINDOW_MS = 50

/**
 * E14: returns true for Raft lines that depend on the receiver's state when a message arrived. If
 * two messages cross, latency decides which one sees the older term.
 */
export function isMessageArrivalLine(text: string): boolean {
  return ARRIVALS.some((pattern) => pattern.test(text))
}

const ARRIVALS = [
  /\] (received|ignored) a Msg\w+ message with (higher|lower) term from /,
  /\] (cast|rejected|ignored) Msg(Pre)?Vote (for|from) /,
  / received Msg(Pre)?VoteResp( rejection)? from <a peer> /,
  / has received \d+ Msg(Pre)?VoteResp votes and \d+ vote rejections$/,
]

/**
 * E5: campaigns and step-downs happen at ticks. A smaller time difference than this is logging
 * delay.
 */
export const TICK_TOLERANCE_MS = 75

/**
 * E13: maximum time difference of a campaign or step-down. A heartbeat or filter change that falls
 * on the other side of a tick shifts it by one tick.
 */
export const MAX_TICK_SHIFT_MS = 100 + TICK_TOLERANCE_MS

/** E5: returns true for a line about a campaign or step-down, which a tick triggers. */
export function isTickDrivenLine(text: string): boolean {
  return / is starting a new election at | stepped down to follower since /.test(text)
}

/** E14: returns true for the raw output that is compared: flag errors and panics. */
export function isComparedRawLine(text: string): boolean {
  return /^(panic: |invalid value |flag |error verifying flags|conflicting )/.test(text)
}
