import { type Micros, ms } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { createV2LogRequest, encodeV2Proposal } from '../apply/v2.ts'
import { nextRequestId } from './pending-requests.ts'
import { submitProposal } from './raft-node.ts'
import type { RaftMember } from './state.ts'

/** Timer for the leader's next SYNC request. */
export const V2_SYNC_TIMER = 'v2-sync'

const SYNC_INTERVAL_US = ms(500)

/** The member state needed to expire v2 keys. */
export interface V2SyncMember extends RaftMember {
  readonly v2Sync: V2SyncTicker
}

/** The ticker on which the leader proposes SYNC requests to expire v2 keys. */
export interface V2SyncTicker {
  isArmed: boolean
  /**
   * Monotonic time since which no ticks have been consumed, or null while this member is the
   * leader.
   */
  unreadSinceUs: Micros | null
}

/**
 * Sets or clears the SYNC timer, which runs only on a leader whose store has keys with a TTL. Ticks
 * are counted from the member's start. Like a Go ticker, it buffers one unconsumed tick, so a new
 * leader proposes a SYNC immediately.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, run, SyncTicker; Go's time.Ticker.
 */
export function updateV2SyncTimer(server: V2SyncMember, system: System): void {
  const { v2Sync, leadership } = server
  const { isLeader } = leadership
  const wasLeader = v2Sync.unreadSinceUs === null
  const isTickWaiting = isLeader !== wasLeader && handleRoleChange(server, system)
  const isNeeded = isLeader && server.store.expiries.entries.length > 0
  if (isNeeded === v2Sync.isArmed) return
  v2Sync.isArmed = isNeeded
  if (!isNeeded) system.clearTimer(V2_SYNC_TIMER, 0)
  else system.setTimer(V2_SYNC_TIMER, 0, isTickWaiting ? 0 : timeUntilTick(server, system))
}

function timeUntilTick({ driver }: V2SyncMember, system: System): Micros {
  return SYNC_INTERVAL_US - ((system.monotonic() - driver.ticker.startUs) % SYNC_INTERVAL_US)
}

/** Records that this member gained or lost leadership. Returns true if a tick is buffered. */
function handleRoleChange(server: V2SyncMember, system: System): boolean {
  const { v2Sync, leadership, driver } = server
  const { unreadSinceUs } = v2Sync
  const now = system.monotonic()
  v2Sync.unreadSinceUs = leadership.isLeader ? null : now
  if (unreadSinceUs === null) return false
  const ticksAt = (us: Micros) => Math.floor((us - driver.ticker.startUs) / SYNC_INTERVAL_US)
  return ticksAt(now) > ticksAt(unreadSinceUs)
}

/**
 * Proposes a SYNC request with the leader's wall clock. Each member expires the keys that are due
 * when it applies the entry.
 */
export function onV2SyncTimer(server: V2SyncMember, system: System): void {
  server.v2Sync.isArmed = false
  if (server.leadership.isLeader && server.store.expiries.entries.length > 0) {
    const id = nextRequestId(server.requests)
    const request = createV2LogRequest({ method: 'SYNC', path: '', timeUs: system.wallClock() })
    submitProposal(server, { kind: 'request', id, data: encodeV2Proposal({ id, request }) }, system)
  }
  updateV2SyncTimer(server, system)
}
