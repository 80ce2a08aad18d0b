import { parseRfc3339 } from '../../../base/date.ts'
import { formatGoDuration } from '../../../base/go/duration.ts'
import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { logEvent } from '../logger.ts'
import { routeToPeer } from '../options/peer-dialer.ts'
import { formatPeerFailure } from './failure.ts'
import { RAFTHTTP } from './peer-status.ts'
import {
  CONNECTION_CLOSE,
  currentPeerTarget,
  EMPTY_PEER_BODY,
  peerRequestHeaders,
} from './request.ts'
import {
  findPeerByNumber,
  type PeerLink,
  PROBER_KINDS,
  type ProberKind,
  type Transport,
  type TransportCall,
} from './state.ts'
import { streamTimeouts } from './stream-reader.ts'

/** Timer for the next probes of a peer. */
export const PROBE_TIMER = 'peer-probe'
/** Timer for the next check of a prober's status. */
export const PEER_HEALTH_TIMER = 'peer-health'

/** Source: etcd v3.4.23, api/rafthttp/probing_status.go, proberInterval. */
const PROBE_INTERVAL_US = seconds(4)
/**
 * Interval between status checks, after a healthy and an unhealthy result.
 *
 * Source: etcd v3.4.23, api/rafthttp/probing_status.go.
 */
const HEALTHY_INTERVAL_US = seconds(30)
const UNHEALTHY_INTERVAL_US = seconds(5)

/**
 * Starts probing a peer. The first probe is sent after 4 s and the first status check follows 1 s
 * later.
 */
export function startProbing(link: PeerLink, system: System): void {
  system.setTimer(PROBE_TIMER, link.number, PROBE_INTERVAL_US)
  for (const kind of PROBER_KINDS)
    system.setTimer(PEER_HEALTH_TIMER, proberKey(link, kind), UNHEALTHY_INTERVAL_US)
}

/** Stops probing a peer and resets its probe status. */
export function stopProbing(transport: Transport, link: PeerLink, system: System): void {
  system.clearTimer(PROBE_TIMER, link.number)
  for (const kind of PROBER_KINDS) {
    system.clearTimer(PEER_HEALTH_TIMER, proberKey(link, kind))
    const prober = link.probers[kind]
    if (prober.exchange !== 0) system.abort(prober.exchange)
    transport.calls.delete(prober.exchange)
    prober.exchange = 0
    prober.isHealthy = false
    prober.lastError = null
    prober.clockDifferenceUs = 0
  }
}

function proberKey(link: PeerLink, kind: ProberKind): number {
  return link.number * 2 + PROBER_KINDS.indexOf(kind)
}

/** Sends a probe from each of the peer's probers that has none in flight. */
export function onProbeTimer(transport: Transport, link: PeerLink, system: System): void {
  for (const kind of PROBER_KINDS) {
    if (link.probers[kind].exchange === 0) probe(transport, { link, kind }, system)
  }
  system.setTimer(PROBE_TIMER, link.number, PROBE_INTERVAL_US)
}

function probe(
  transport: Transport,
  { link, kind }: { readonly link: PeerLink; readonly kind: ProberKind },
  system: System,
): void {
  const path = '/raft/probing'
  const target = currentPeerTarget(link)
  if (target === undefined) return
  const common = peerRequestHeaders(target.authority, transport.view)
  const headers: Headers = kind === 'stream' ? [...common, ...CONNECTION_CLOSE] : common
  const timeouts =
    kind === 'stream'
      ? streamTimeouts(transport.view, system)
      : { dial: transport.view.dialer.timeoutUs, header: NEVER, total: NEVER, hasKeepAlive: true }
  const request = { method: 'GET', path, headers, body: EMPTY_PEER_BODY } as const
  const exchange = system.request(
    routeToPeer(transport.view.dialer, target.endpoint),
    request,
    timeouts,
  )
  link.probers[kind].exchange = exchange
  transport.calls.set(exchange, { kind: 'probe', link: link.number, prober: kind })
}

export function handleProbeInput(
  transport: Transport,
  call: Extract<TransportCall, { kind: 'probe' }>,
  input: NetworkInput,
  system: System,
): void {
  const link = findPeerByNumber(transport, call.link)
  if (link === undefined || input.kind === 'head' || input.kind === 'chunk') return
  const prober = link.probers[call.prober]
  transport.calls.delete(input.exchange)
  prober.exchange = 0
  prober.isHealthy = input.kind !== 'failed'
  prober.lastError =
    input.kind === 'failed'
      ? formatPeerFailure(link, input.exchange, input.failure, transport.view)
      : null
  if (input.kind === 'response' && typeof input.body === 'string') {
    prober.clockDifferenceUs = measureClockDifference(input.body, system)
  }
}

const MAX_CLOCK_DIFFERENCE_US = seconds(1)

/**
 * Returns how far the peer's clock is behind the local clock, or 0 if it is within the tolerance.
 * The difference is signed, so only the member whose clock is ahead notices it (measured with
 * 3.4.23 and 3.5.16).
 *
 * Departure: upstream subtracts half of the round-trip time.
 * Source: xiang90/probing, status.go, record.
 */
function measureClockDifference(body: string, system: System): Micros {
  const nowUs = system.wallClock()
  const differenceUs = nowUs - (parseRfc3339(/"Now":"(.*)"/.exec(body)?.[1] ?? '') ?? nowUs)
  return differenceUs > MAX_CLOCK_DIFFERENCE_US ? differenceUs : 0
}

/**
 * Logs a warning if a prober cannot reach its peer, and schedules the next check.
 *
 * Source: api/rafthttp/probing_status.go.
 */
export function onPeerHealthTimer(transport: Transport, key: number, system: System): void {
  const kind = PROBER_KINDS[key % 2]
  const link = findPeerByNumber(transport, Math.floor(key / 2))
  if (link === undefined || kind === undefined) return
  const { isHealthy, lastError, clockDifferenceUs } = link.probers[kind]
  const tripper = kind === 'stream' ? 'ROUND_TRIPPER_RAFT_MESSAGE' : 'ROUND_TRIPPER_SNAPSHOT'
  const fields = { 'round-tripper-name': tripper, 'remote-peer-id': link.id }
  if (!isHealthy) {
    const reason = lastError ?? '<nil>'
    logEvent(system, {
      level: 'warn',
      msg: 'prober detected unhealthy status',
      fields: { ...fields, rtt: '0s', error: reason },
      capnslog: [['W', RAFTHTTP, `health check for peer ${link.id} could not connect: ${reason}`]],
    })
  }
  if (clockDifferenceUs > 0) {
    const drift = formatGoDuration(clockDifferenceUs)
    const text = `the clock difference against peer ${link.id} is too high [${drift} > 1s]`
    logEvent(system, {
      level: 'warn',
      msg: 'prober found high clock drift',
      fields: { ...fields, 'clock-drift': drift },
      capnslog: [['W', RAFTHTTP, text]],
    })
  }
  system.setTimer(PEER_HEALTH_TIMER, key, isHealthy ? HEALTHY_INTERVAL_US : UNHEALTHY_INTERVAL_US)
}
