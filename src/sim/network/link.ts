import type { SimTime } from '../../base/time.ts'
import type { Prng } from '../kernel/prng.ts'
import { type FaultyLink, NO_FAULTS } from './link-faults.ts'
import { type DropReason, packetFateCode } from './packet.ts'

/** One direction between two hosts, with its faults. Mutable and owned by the network. */
export interface Link extends FaultyLink {
  readonly from: number
  readonly to: number
  /** The event queue rank of this link's packet arrivals. */
  readonly rank: number
  /** Such as "m1->m2". Part of the names of the link's PRNG streams. */
  readonly label: string
  /** The inclusive latency range in microseconds. */
  readonly lowUs: number
  readonly highUs: number
  /** ID of the PRNG stream for latencies. */
  readonly latencyStream: number
  /** The number of packets sent, which is the serial of the next one. */
  sent: number
  /** Packets dropped in the current drop period; 0 outside of one. */
  dropped: number
  /** Time of the most recent drop. */
  droppedAt: SimTime
  /** The drop reasons seen in the current drop period, as a bit set indexed by `packetFateCode`. */
  dropReasons: number
}

export function createLink(options: {
  from: number
  to: number
  rank: number
  label: string
  lowUs: number
  highUs: number
  latencyStream: number
}): Link {
  // Fields are listed instead of spread, for speed: a thousand machines create 100,000 links.
  return {
    from: options.from,
    to: options.to,
    rank: options.rank,
    label: options.label,
    lowUs: options.lowUs,
    highUs: options.highUs,
    latencyStream: options.latencyStream,
    sent: 0,
    faults: NO_FAULTS,
    cut: false,
    isHeld: false,
    slowUs: 0,
    losePerMillion: 0,
    duplicatePerMillion: 0,
    reorderPerMillion: 0,
    reorderUs: 0,
    dropped: 0,
    droppedAt: 0,
    dropReasons: 0,
  }
}

/** Returns true if no packet gets through the link, not even an acknowledgement. */
export const dropsEverything = ({ cut, losePerMillion }: Link): boolean =>
  cut || losePerMillion === 1_000_000

/** Returns true if the link randomly drops, duplicates or reorders packets. */
export function hasRandomFaults({
  losePerMillion,
  duplicatePerMillion,
  reorderPerMillion,
}: Link): boolean {
  return losePerMillion > 0 || duplicatePerMillion > 0 || reorderPerMillion > 0
}

/** The source of a link's random draws. The packets of a test's applications have their own. */
export type LinkPrng = Pick<Prng, 'stream' | 'between'>

/**
 * Draws the transit time of the next packet: base latency, injected delay and any reordering delay.
 */
export function drawTransitTime(link: Link, prng: LinkPrng): number {
  let transitUs = prng.between(link.latencyStream, link.lowUs, link.highUs) + link.slowUs
  if (
    link.reorderPerMillion > 0 &&
    drawWithProbability(prng, `reorder ${link.label}`, link.reorderPerMillion)
  ) {
    transitUs += prng.between(prng.stream(`detour ${link.label}`), 1, Math.max(1, link.reorderUs))
  }
  return transitUs
}

export function shouldDuplicate(link: Link, prng: Prng): boolean {
  return drawWithProbability(prng, `duplicate ${link.label}`, link.duplicatePerMillion)
}

/** Returns the reason to drop a packet on this link; undefined if it is delivered. */
export function checkLinkDrop(link: Link, prng: LinkPrng): DropReason | undefined {
  if (link.cut) return 'partition'
  if (
    link.losePerMillion > 0 &&
    drawWithProbability(prng, `loss ${link.label}`, link.losePerMillion)
  ) {
    return 'lost'
  }
  return undefined
}

/**
 * Traffic to other ports still flows while one is blocked, so the drop period ends only after this
 * long without a drop.
 */
const BLOCKED_PERIOD_TIMEOUT_US = 1_000_000

/** Records a drop. Returns true if it is the first with this reason in the current drop period. */
export function recordDrop(link: Link, reason: DropReason, now: SimTime): boolean {
  const bit = 1 << packetFateCode(reason)
  const isNewReason = (link.dropReasons & bit) === 0
  link.dropped += 1
  link.droppedAt = now
  link.dropReasons |= bit
  return isNewReason
}

/**
 * Returns true if a delivered packet ends the drop period. It does not while drops are
 * intermittent.
 */
export function endsDropPeriod(link: Link, now: SimTime): boolean {
  const mayLose =
    link.losePerMillion > 0 && (link.dropReasons & (1 << packetFateCode('lost'))) !== 0
  if (mayLose) return false
  const isBlocked = (link.dropReasons & (1 << packetFateCode('blocked'))) !== 0
  return !isBlocked || now - link.droppedAt >= BLOCKED_PERIOD_TIMEOUT_US
}

function drawWithProbability(prng: LinkPrng, stream: string, perMillion: number): boolean {
  return prng.between(prng.stream(stream), 1, 1_000_000) <= perMillion
}

const MAX_SYN_RETRIES = 6
const MAX_DATA_RETRIES = 15
/** The time until the first retransmission. */
export const MIN_RTO_US = 200_000
const MAX_RTO_US = 120_000_000

/** Returns how many retransmissions remain after the given attempt. */
export function retriesLeft(isDial: boolean, attempt: number): number {
  return (isDial ? MAX_SYN_RETRIES : MAX_DATA_RETRIES) - attempt
}

/**
 * Returns the time of a dropped packet's next retransmission, relative to its first transmission.
 *
 * Handshake packets are retransmitted after 1, 3, 7, ... s, and others after 0.2, 0.6, 1.4, ... s,
 * with the interval capped at two minutes. Returns undefined after the last retry (6 for a
 * handshake, otherwise 15).
 *
 * @param linearSynRetries The number of SYN retransmissions before exponential backoff starts.
 *
 * Source: Linux, net/ipv4/tcp_timer.c, tcp_retransmit_timer.
 */
export function retransmitDelay(
  isDial: boolean,
  attempt: number,
  linearSynRetries = 0,
): SimTime | undefined {
  if (retriesLeft(isDial, attempt) <= 0) return undefined
  let rto = isDial ? 1_000_000 : MIN_RTO_US
  let after = rto
  for (let retry = 0; retry < attempt; retry += 1) {
    if (!isDial || retry >= linearSynRetries) rto = Math.min(rto * 2, MAX_RTO_US)
    after += rto
  }
  return after
}

/**
 * Returns the longest time for which a connection can stay stalled after an outage of `outageUs`
 * has ended. The wait for the next retransmission doubles, so it can equal the outage.
 */
export function maxStallAfter(outageUs: number): number {
  return Math.min(outageUs + MIN_RTO_US, MAX_RTO_US)
}
