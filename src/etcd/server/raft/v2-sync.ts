import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { encodeRequest, logRequest } from '../apply/v2.ts'
import { nextRequestId } from './pending-requests.ts'
import { submit } from './raft-node.ts'
import type { RaftMember } from './state.ts'

/** The timer of the next look for keys whose time is over. */
export const SWEEP_TIMER = 'sweep'

const PERIOD_US = ms(500)

/** The part of a member that lets keys expire. */
export interface SweepingMember extends RaftMember {
  readonly sweep: Sweep
}

/** The leader's regular look for keys whose time is over. */
export interface Sweep {
  isArmed: boolean
  /** Monotonic clock since which the ticks are not read; null while this member leads. */
  unreadSinceUs: Micros | null
}

/**
 * Arms the sweep of a leader whose store holds lifetimes; its ticks are counted from the start of
 * the member. Followers need none. Ticks that are not read do not add up, but one waits: a member that
 * begins to lead sweeps at once.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, run, SyncTicker; time.Ticker of Go.
 */
export function armSweep(server: SweepingMember, system: System): void {
  const { sweep, leadership } = server
  const { isOwn: isLeading } = leadership
  const isReading = sweep.unreadSinceUs === null
  const isTickWaiting = isLeading !== isReading && readTicks(server, system)
  const isNeeded = isLeading && server.store.expiries.entries.length > 0
  if (isNeeded === sweep.isArmed) return
  sweep.isArmed = isNeeded
  if (!isNeeded) system.clearTimer(SWEEP_TIMER, 0)
  else system.setTimer(SWEEP_TIMER, 0, isTickWaiting ? 0 : untilTick(server, system))
}

function untilTick({ driver }: SweepingMember, system: System): Micros {
  return PERIOD_US - ((system.monotonic() - driver.ticker.startUs) % PERIOD_US)
}

/** This member has begun to lead, or ceased to: whether a tick waits for it. */
function readTicks(server: SweepingMember, system: System): boolean {
  const { sweep, leadership, driver } = server
  const { unreadSinceUs } = sweep
  const now = system.monotonic()
  sweep.unreadSinceUs = leadership.isOwn ? null : now
  if (unreadSinceUs === null) return false
  const ticksAt = (us: Micros) => Math.floor((us - driver.ticker.startUs) / PERIOD_US)
  return ticksAt(now) > ticksAt(unreadSinceUs)
}

/** The leader puts its clock into the log: what is due then goes everywhere. */
export function onSweep(server: SweepingMember, system: System): void {
  server.sweep.isArmed = false
  if (server.leadership.isOwn && server.store.expiries.entries.length > 0) {
    const id = nextRequestId(server.requests)
    const request = logRequest({ method: 'SYNC', path: '', timeUs: system.wallClock() })
    submit(server, { kind: 'request', id, data: encodeRequest({ id, request }) }, system)
  }
  armSweep(server, system)
}
