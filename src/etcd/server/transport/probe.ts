import { NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { NetworkInput } from '../../../sim/network/environment.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { say } from '../logger.ts'
import { callFailure } from './failure.ts'
import { RAFTHTTP } from './peer-status.ts'
import { ASKING, memberHeaders, ON_ITS_OWN, targetFor } from './request.ts'
import {
  type PeerLink,
  PROBER_KINDS,
  type ProberKind,
  peerAt,
  type Transport,
  type TransportCall,
} from './state.ts'
import { READ_LIMIT_US } from './stream-reader.ts'

/** The timer of the next probes of a peer. */
export const PROBE_TIMER = 'peer-probe'
/** The timer of the next look at what a prober found. */
export const HEALTH_TIMER = 'peer-health'

/** Source: etcd v3.4.23, api/rafthttp/probing_status.go, proberInterval. */
const PROBE_US = seconds(4)
/** Between two looks: after a good one, and after a bad one. Source: the same. */
const HEALTHY_US = seconds(30)
const SICK_US = seconds(5)

/** Begins to probe a peer: 4 s from now for the first time, with a first look a second later. */
export function startProbing(link: PeerLink, system: System): void {
  system.setTimer(PROBE_TIMER, link.number, PROBE_US)
  for (const kind of PROBER_KINDS) system.setTimer(HEALTH_TIMER, proberKey(link, kind), SICK_US)
}

/** Ends the probing of a peer; what was found is forgotten. */
export function stopProbing(transport: Transport, link: PeerLink, system: System): void {
  system.clearTimer(PROBE_TIMER, link.number)
  for (const kind of PROBER_KINDS) {
    system.clearTimer(HEALTH_TIMER, proberKey(link, kind))
    const prober = link.probers[kind]
    if (prober.exchange !== 0) system.abort(prober.exchange)
    transport.calls.delete(prober.exchange)
    prober.exchange = 0
    prober.isHealthy = false
    prober.trouble = null
  }
}

function proberKey(link: PeerLink, kind: ProberKind): number {
  return link.number * 2 + PROBER_KINDS.indexOf(kind)
}

/** Probes a peer, by each prober that is not at it still. */
export function onProbe(transport: Transport, link: PeerLink, system: System): void {
  for (const kind of PROBER_KINDS) {
    if (link.probers[kind].exchange === 0) probe(transport, { link, kind }, system)
  }
  system.setTimer(PROBE_TIMER, link.number, PROBE_US)
}

function probe(
  transport: Transport,
  { link, kind }: { readonly link: PeerLink; readonly kind: ProberKind },
  system: System,
): void {
  const path = '/raft/probing'
  const target = targetFor(link)
  if (target === undefined) return
  const common = memberHeaders(target.authority, transport.view)
  const headers: Headers = kind === 'stream' ? [...common, ...ON_ITS_OWN] : common
  const header = kind === 'stream' ? READ_LIMIT_US : NEVER
  const limits = { dial: transport.view.dialLimitUs, header, total: NEVER }
  const request = { method: 'GET', path, headers, body: ASKING } as const
  const exchange = system.request(target.endpoint, request, limits)
  link.probers[kind].exchange = exchange
  transport.calls.set(exchange, { kind: 'probe', link: link.number, prober: kind })
}

/** Takes an input of a probe; only its end counts. */
export function takeProbeInput(
  transport: Transport,
  call: Extract<TransportCall, { kind: 'probe' }>,
  input: NetworkInput,
): void {
  const link = peerAt(transport, call.link)
  if (link === undefined || input.kind === 'head' || input.kind === 'chunk') return
  const prober = link.probers[call.prober]
  transport.calls.delete(input.exchange)
  prober.exchange = 0
  prober.isHealthy = input.kind !== 'failed'
  prober.trouble =
    input.kind === 'failed'
      ? callFailure(link, input.exchange, input.failure, transport.view)
      : null
}

/** Tells of a peer that a prober does not reach. Source: api/rafthttp/probing_status.go. */
export function onHealth(transport: Transport, key: number, system: System): void {
  const kind = PROBER_KINDS[key % 2]
  const link = peerAt(transport, Math.floor(key / 2))
  if (link === undefined || kind === undefined) return
  const { isHealthy, trouble } = link.probers[kind]
  if (!isHealthy) {
    const why = trouble ?? '<nil>'
    say(system, 'W', RAFTHTTP, `health check for peer ${link.id} could not connect: ${why}`)
  }
  system.setTimer(HEALTH_TIMER, key, isHealthy ? HEALTHY_US : SICK_US)
}
