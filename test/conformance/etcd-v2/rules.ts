import { type Micros, ms, seconds } from '../../../src/base/time.ts'

/**
 * How a recorded run becomes comparable with a simulated one. Each rule has its reason; none names a
 * recording. Numbers (E1 ...) refer to docs/internals/conformance.md.
 */

/** E4: the registry was up and had a leader when a recording began: the world begins earlier. */
export const LEAD_US: Micros = seconds(8)

/** A time of the recording in the world, in microseconds. */
export function worldTime(recordedMs: number): Micros {
  return Math.round(ms(recordedMs) + LEAD_US)
}

/** A time of the world in the recording, in milliseconds. */
export function recordingMs(worldUs: Micros): number {
  return (worldUs - LEAD_US) / 1000
}

/** E5: requests reach the registry in the recorded order: one that comes earlier by less waits. */
export const ARRIVAL_PIN_US: Micros = ms(100)

/** E1: a recorded answer may take longer than the limit, which is one of silence. */
export const LIMIT_SLACK_MS = 2000

/** E2: a command line takes this long to begin and again from one request to the next. */
export const COMMAND_START_MS = 10
export const COMMAND_PACE_MS = 8

/** E15: the last reads were made one after the other right before the end, within this time. */
export const FINAL_READS_MS = 60

/** E3: the last round of a poll began about this long before the poll was over. */
export const POLL_LEAD_MS = 6

/** The last moments of a recording: what is under way then is on one side of its end or the other. */
export const END_WINDOW_MS = 25

/** E7: headers of answers that are the software's; all others are its library's or the recorder's. */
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

/** E7: the clock of a simulated machine is the recorded one's, cut to whole seconds. */
export const DATE_TOLERANCE_MS = 2000

/** E7: headers of requests to the registry that are the software's. */
export const COMPARED_REQUEST_HEADERS: readonly string[] = [
  'Host',
  'User-Agent',
  'Accept-Encoding',
  'Content-Type',
]

/** E10: members of JSON objects that are measured, not decided. */
export const MEASURED: ReadonlySet<string> = new Set([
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
 * E10: by how much counts of appends may differ. A leader that is busy sends several entries at once: one follower
 * gets up to five fewer while a cluster begins.
 */
export const APPENDS_TOLERANCE: ReadonlyMap<string, number> = new Map([
  ['recvAppendRequestCnt', 5],
  ['sendAppendRequestCnt', 10],
])

/** E11: seconds by which lifetimes may differ: both are cut to whole ones. */
export const TTL_TOLERANCE_S = 1
/** E11: seconds by which times of expiry may differ, counted from the request. */
export const EXPIRATION_TOLERANCE_S = 1

/** E13: how much later or earlier a step of a chain may come: latencies of the recording machine. */
export function gapTolerance(gapMs: number): number {
  return 150 + 0.02 * gapMs
}

/** E14: packages whose lines are compared, and how. */
export function linePart(source: string): 'sequence' | 'counted' | 'raft' | 'transport' | 'none' {
  if (source === 'discovery' || source === 'etcdmain') return 'sequence'
  if (source === 'raft') return 'raft'
  if (source === 'rafthttp') return 'transport'
  const isCounted =
    ['proxy/httpproxy', 'etcdserver', 'etcdserver/membership', 'pkg/osutil', 'embed'].includes(
      source,
    ) || source.startsWith('etcdserver/api')
  return isCounted ? 'counted' : 'none'
}

/** E14: what a process was about to print when it was killed is lost with its pipe. */
export const LOST_BEFORE_KILL_MS = 25

/** E14: lines about the recording machine and the build, and those that a port's opening prints. */
const IGNORED = [
  /^(etcd Version|Git SHA|Go Version|Go OS\/Arch): /,
  /^setting maximum number of CPUs/,
  /default host/,
  /Deprecated/,
  /^simple token/,
  /^failed to send out heartbeat on time/,
  /^server is likely overloaded$/,
]

/** E14: of the opening of ports only these lines are compared. */
const OPENING = /^(listening for peers|ready to serve|serving )/

/**
 * E14: of the transport what says that a peer is there, does not fit, or is no member, and what a member found out
 * by asking. How its own side of a stream ends is chance after a cut, and so is a probe without an answer.
 */
const TRANSPORT =
  /became (in)?active|mismatch|removed|^established a .* reader\)$|^lost the .* reader\)|^health check for peer \w+ could not connect: (?!<nil>)/

/** Whether a line of a compared package is compared. */
export function isComparedLine(source: string, text: string): boolean {
  if (IGNORED.some((pattern) => pattern.test(text))) return false
  if (source === 'embed') return OPENING.test(text)
  return source !== 'rafthttp' || TRANSPORT.test(text)
}

/** E14: text of a line without what a clock or an unordered listing decided. */
export function normalLine(text: string): string {
  return (
    text
      .replace(/ \[merged \d+ repeated lines in [\d.]+m?s\]$/, '')
      // Which peer refuses a removed member, and on which stream, before its process ends: chance, too.
      .replace(
        /^failed to dial \w+ on stream [\w ]+ (?=\(the member has been)/,
        'failed to dial <a peer> on <a stream> ',
      )
      // Who is connected at one of the looks, 50 ms apart, is the recording machine's doing; so is
      // whether a restarted member, which reads the others back from its log, has read them by then.
      .replace(/ as single-node; fast-forwarding 9 ticks.*$/, ' <some>; fast-forwarding ticks')
      .replace(/ initialized peer connection; fast-forwarding.*$/, ' <some>; fast-forwarding ticks')
      // What resolves names, and what it says of an unknown one, is the recording machine's.
      .replace(/(lookup [\w.-]+)( on [\d.:]+)?: .*$/, '$1: <no answer>')
      // Which of several voters answers first is the network's doing.
      .replace(
        /^(\w+) received (Msg(?:Pre)?VoteResp)( rejection)? from (\w+)/,
        (all, own: string, kind: string, refusal: string | undefined, from: string) =>
          own === from ? all : `${own} received ${kind}${refusal ?? ''} from <a peer>`,
      )
      // A vote that its term's leader has already written over: how far the log has grown is latency.
      .replace(
        /(\[logterm: (\d+), index: )\d+(, vote: \w+\] rejected MsgVote from .* at term \2)$/,
        '$1<some>$3',
      )
      // A value of two clocks: the instants of heartbeats and ticks are not recorded.
      .replace(/\(remaining ticks: \d+\)$/, '(remaining ticks: <some>)')
      .replace(/\(took [\d.]+[mµ]?s\)/, '(took <duration>)')
      // A map of Go's, printed in no order.
      .replace(/(?<=Members:\[)&.*(?=\] RemovedMemberIDs:)/, (list) =>
        list
          .split(/ (?=&)/)
          .sort()
          .join(' '),
      )
  )
}

/** E14: a line has one of the same text on the other side within this time. */
export const LINE_TOLERANCE_MS = 400
/** E14: what a silent cut is noticed by: peers say nothing for up to a third of the limit, and that is chance. */
export const SILENCE_TOLERANCE_MS = 1700
/** E14: after a heal a dial that the cut has swallowed is sent again a second later; R3: it may come early. */
export const AFTER_HEAL_MS = 1500
export const BEFORE_HEAL_MS = 100

/** E14: whether a line tells that nothing is heard of a peer. */
export function tellsOfSilence(text: string): boolean {
  return / lost the TCP streaming connection | became inactive /.test(text)
}

/** E14: messages that come within this time come in any order. */
export const ARRIVAL_WINDOW_MS = 50

/**
 * E14: whether a line of Raft tells of a message as it found the member. Of two
 * that cross, one finds the older term: which one is the network's doing.
 */
export function tellsOfArrival(text: string): boolean {
  return ARRIVALS.some((pattern) => pattern.test(text))
}

const ARRIVALS = [
  /\] (received|ignored) a Msg\w+ message with (higher|lower) term from /,
  /\] (cast|rejected|ignored) Msg(Pre)?Vote (for|from) /,
  / received Msg(Pre)?VoteResp( rejection)? from <a peer> /,
  / has received \d+ Msg(Pre)?VoteResp votes and \d+ vote rejections$/,
]

/** E5: a member turns at a tick of its own; less than this is the recording machine's delay. */
export const TURN_TOLERANCE_MS = 75

/**
 * E13: a heartbeat or the change of a packet filter that came just before a tick in one world and
 * just after it in the other moves a turn by one of them; nothing moves it by more.
 */
export const MAX_UNTIMELY_MS = 100 + TURN_TOLERANCE_MS

/** E5: whether a line tells of a turn that a member made by itself, at a tick. */
export function tellsOfTurn(text: string): boolean {
  return / is starting a new election at | stepped down to follower since /.test(text)
}

/** E14: lines without a level that are compared: why the program did not run at all, or fell. */
export function isComparedRawLine(text: string): boolean {
  return /^(panic: |invalid value |flag |error verifying flags|conflicting )/.test(text)
}
