import { MAX_DURATION_US } from '../../base/text/duration.ts'
import { type Micros, NEVER } from '../../base/time.ts'

/**
 * The clocks available when a member applies a SYNC entry, in microseconds since the Unix epoch.
 */
export interface ExpiryClocks {
  /** The leader's time, as recorded in the entry. It is identical on all members. */
  readonly loggedUs: number
  /** The wall clock of the member that applies the entry. */
  readonly localUs: number
}

/** Hook for TTL expiry, which an injected bug can replace. */
export interface ExpiryRules {
  /**
   * Returns the cutoff time: keys that are due by then expire. It must not decrease as the clocks
   * advance, because it is also called with future times, to find how much idle time can be skipped.
   */
  dueBy(clocks: ExpiryClocks): number
}

/**
 * All members use the leader's time, so a key expires at the same log index everywhere.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go; etcd v3.4.23, etcdserver/apply_v2.go, Sync.
 */
export const REAL_EXPIRY_RULES: ExpiryRules = { dueBy: ({ loggedUs }) => loggedUs }

/** What a member knows about the expiry of its keys. */
export interface ExpiryState {
  readonly rules: { readonly expiry: ExpiryRules }
  /**
   * How far the local clock was ahead of the time in the last SYNC entry. Kept only if the hook is
   * replaced, since nothing else needs it.
   */
  syncLagUs?: number
}

const isReplaced = ({ rules }: ExpiryState): boolean =>
  rules.expiry.dueBy !== REAL_EXPIRY_RULES.dueBy

/** Notes the clocks of a SYNC entry that is being applied, and returns its cutoff time. */
export function applySyncClocks(member: ExpiryState, clocks: ExpiryClocks): number {
  if (isReplaced(member)) member.syncLagUs = clocks.localUs - clocks.loggedUs
  return member.rules.expiry.dueBy(clocks)
}

/**
 * Returns the microseconds that can be skipped before a SYNC entry may expire a key: one that the
 * member writes itself and, if the hook is replaced, one from the leader's clock. See
 * `Program.fastForwardLimits`.
 */
export function listExpiryLimits(
  member: ExpiryState,
  expirationUs: number | undefined,
  nowUs: number,
): readonly number[] {
  if (expirationUs === undefined || !isReplaced(member))
    return [(expirationUs ?? NEVER) - nowUs - 1]
  return [0, member.syncLagUs ?? 0].map((lagUs) =>
    findLastWait((waitUs) => {
      const localUs = nowUs + waitUs
      return member.rules.expiry.dueBy({ loggedUs: localUs - lagUs, localUs }) < expirationUs
    }),
  )
}

/** Returns the longest wait after which a key is still alive, or -1. A hook need not be linear. */
function findLastWait(isAliveAfter: (waitUs: Micros) => boolean): Micros {
  let [alive, due] = [-1, MAX_DURATION_US]
  while (due - alive > 1) {
    const middle = Math.floor((alive + due) / 2)
    if (isAliveAfter(middle)) alive = middle
    else due = middle
  }
  return alive
}
