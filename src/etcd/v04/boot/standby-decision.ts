import { numberField, parseJsonObject } from '../../../base/json.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { decideJoin, decideVersion, type ListedMachine } from './join-decision.ts'
import type { PeerResponse } from './peer-query.ts'

/** A standby's next step after syncing with the cluster. */
export type StandbySyncDecision =
  | { readonly kind: 'no-leader' }
  /** The member list already has this machine's peer URL. */
  | { readonly kind: 'is-member' }
  | { readonly kind: 'join'; readonly peerUrl: string }

/** Source: etcd v0.4.9, server/standby_server.go, monitorCluster and join. */
export function decideAfterSync(
  cluster: readonly ListedMachine[],
  ownPeerUrl: string,
): StandbySyncDecision {
  const leader = cluster.find(({ isLeader }) => isLeader)
  if (leader === undefined) return { kind: 'no-leader' }
  if (cluster.some(({ peerUrl }) => peerUrl === ownPeerUrl)) return { kind: 'is-member' }
  return { kind: 'join', peerUrl: leader.peerUrl }
}

/** A standby's next step after a response from the leader that it is trying to join. */
export type PromotionDecision =
  | { readonly kind: 'continue' }
  | { readonly kind: 'joined'; readonly index: number }
  /** Give up silently until the next sync. */
  | { readonly kind: 'wait' }

/**
 * Checks the leader's response to one of the three requests before a promotion.
 *
 * @param memberCount - Size of the member list at the last sync. It may be out of date, but the
 *   check against the active size uses it.
 *
 * Source: etcd v0.4.9, server/standby_server.go, join.
 */
export function decidePromotion(
  kind: 'version' | 'config' | 'join',
  response: PeerResponse,
  memberCount: number,
): PromotionDecision {
  switch (kind) {
    case 'version':
      return decideVersion(response).kind === 'continue' ? { kind: 'continue' } : { kind: 'wait' }
    case 'config': {
      const activeSize = parseConfigResponse(response)?.activeSize ?? 0
      return activeSize > memberCount ? { kind: 'continue' } : { kind: 'wait' }
    }
    case 'join': {
      const decision = decideJoin(response)
      return decision.kind === 'joined' ? decision : { kind: 'wait' }
    }
  }
}

/**
 * Parses the response to `GET /v2/admin/config`. Missing fields are 0. Returns undefined for
 * invalid JSON.
 */
export function parseConfigResponse(response: PeerResponse): Settings | undefined {
  return parseSettings(response.body)
}

interface Settings {
  readonly activeSize: number
  readonly syncInterval: number
}

/** Memoized, because every standby parses the same text at every sync. */
const parseSettings = memoizeLast((body: string): Settings | undefined => {
  const fields = parseJsonObject(body)
  if (fields === undefined) return undefined
  return {
    activeSize: numberField(fields, 'activeSize'),
    syncInterval: numberField(fields, 'syncInterval'),
  }
})
