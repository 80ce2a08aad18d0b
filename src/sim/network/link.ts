import type { SimTime } from '../../base/time.ts'
import type { Prng } from '../kernel/prng.ts'
import { type FaultyLink, NO_FAULTS } from './link-faults.ts'
import { type DropReason, fateCode } from './packet.ts'

/** One direction between two hosts, with its faults. Owned by the network; mutable. */
export interface Link extends FaultyLink {
  readonly from: number
  readonly to: number
  /** Rank of the arrivals of its packets in the event queue. */
  readonly rank: number
  /** "m1->m2": part of the names of its chance streams. */
  readonly label: string
  /** Latency range in whole microseconds, both ends included. */
  readonly lowUs: number
  readonly highUs: number
  /** Number of its latency stream. */
  readonly latencyStream: number
  /** Packets sent so far: the identity of the next one. */
  sent: number
  /** Packets dropped in the present row of drops; 0 when there is none. */
  dropped: number
  /** When the last one was dropped. */
  droppedAt: SimTime
  /** Why packets of the present row were dropped: a bit for each fate. */
  droppedFor: number
}

/** A link without faults. */
export function createLink(options: {
  from: number
  to: number
  rank: number
  label: string
  lowUs: number
  highUs: number
  latencyStream: number
}): Link {
  // Written out: a group of a thousand machines makes a hundred thousand of them.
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
    blockedPorts: 'none',
    slowUs: 0,
    losePerMillion: 0,
    duplicatePerMillion: 0,
    reorderPerMillion: 0,
    reorderUs: 0,
    dropped: 0,
    droppedAt: 0,
    droppedFor: 0,
  }
}

/** Whether chance decides more on this link than how long packets travel. */
export function isUnsure({
  losePerMillion,
  duplicatePerMillion,
  reorderPerMillion,
}: Link): boolean {
  return losePerMillion > 0 || duplicatePerMillion > 0 || reorderPerMillion > 0
}

/** Draws how long the next packet travels: latency, slowness and now and then a detour. */
export function drawTravel(link: Link, chance: Prng): number {
  let travel = chance.between(link.latencyStream, link.lowUs, link.highUs) + link.slowUs
  if (
    link.reorderPerMillion > 0 &&
    happens(chance, `reorder ${link.label}`, link.reorderPerMillion)
  ) {
    travel += chance.between(chance.stream(`detour ${link.label}`), 1, Math.max(1, link.reorderUs))
  }
  return travel
}

/** Draws whether a packet is sent twice, on a link that may do so. */
export function drawsDuplicate(link: Link, chance: Prng): boolean {
  return happens(chance, `duplicate ${link.label}`, link.duplicatePerMillion)
}

/** In place of the port that a packet dials: it is no dial. */
export const NO_DIAL = -1

/**
 * Why a packet that is due on this link does not arrive; undefined when it does.
 *
 * @param dialledPort `NO_DIAL` for a packet of a connection that stands.
 */
export function dropReason(
  link: Link,
  chance: Prng,
  dialledPort: number,
): DropReason | undefined {
  if (link.cut) return 'cut'
  if (dialledPort !== NO_DIAL && blocks(link, dialledPort)) return 'blocked'
  if (link.losePerMillion > 0 && happens(chance, `loss ${link.label}`, link.losePerMillion)) {
    return 'lost'
  }
  return undefined
}

/** A blocked port still lets others through: its row ends when it was not dialled for so long. */
const BLOCKED_ROW_US = 1_000_000

/** Notes a drop; true when the row of drops had none for this reason yet. */
export function noteDrop(link: Link, reason: DropReason, now: SimTime): boolean {
  const bit = 1 << fateCode(reason)
  const isNews = (link.droppedFor & bit) === 0
  link.dropped += 1
  link.droppedAt = now
  link.droppedFor |= bit
  return isNews
}

/** Whether a packet that passes ends the row of drops: not while packets pass only now and then. */
export function endsRow(link: Link, now: SimTime): boolean {
  const mayLose = link.losePerMillion > 0 && (link.droppedFor & (1 << fateCode('lost'))) !== 0
  if (mayLose) return false
  const isBlocked = (link.droppedFor & (1 << fateCode('blocked'))) !== 0
  return !isBlocked || now - link.droppedAt >= BLOCKED_ROW_US
}

/** Whether dials to a port get no answer on this link. */
export function blocks(link: Link, port: number): boolean {
  if (link.blockedPorts === 'none') return false
  return link.blockedPorts === 'all' || link.blockedPorts.includes(port)
}

function happens(chance: Prng, stream: string, perMillion: number): boolean {
  return chance.between(chance.stream(stream), 1, 1_000_000) <= perMillion
}

const DIAL_TRIES = 6
const DATA_TRIES = 15
const MAX_PAUSE_US = 120_000_000

/** How many more times a packet is sent again if it is always dropped. */
export function triesLeft(isDial: boolean, attempt: number): number {
  return (isDial ? DIAL_TRIES : DATA_TRIES) - attempt
}

/**
 * When the next attempt of a dropped packet leaves, counted from the first one.
 *
 * Dials and their answers after 1, 3, 7 ... s, everything else after 0.2, 0.6, 1.4 ... s with
 * pauses of at most two minutes; undefined when the operating system has given up (6 dials, 15
 * other tries).
 *
 * @param evenDials How often a dial is sent again before its pauses begin to double.
 *
 * Source: Linux, net/ipv4/tcp_timer.c, tcp_retransmit_timer.
 */
export function resendAfter(isDial: boolean, attempt: number, evenDials = 0): SimTime | undefined {
  if (triesLeft(isDial, attempt) <= 0) return undefined
  let pause = isDial ? 1_000_000 : 200_000
  let after = pause
  for (let tried = 0; tried < attempt; tried += 1) {
    if (!isDial || tried >= evenDials) pause = Math.min(pause * 2, MAX_PAUSE_US)
    after += pause
  }
  return after
}
