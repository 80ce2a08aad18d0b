import type { System } from '../../../sim/host/system.ts'
import { printFatalError } from '../../shared/emit.ts'
import type { HexId } from '../ids.ts'
import { emitVersionRefused, setClusterVersion } from './cluster-version.ts'
import { storeDowngradeTarget, updateAttributes } from './membership.ts'
import type { ApplyResult, Replica } from './state-machine.ts'

/**
 * A change to the cluster's metadata, in the form that etcd 3.5 added to the log. Older versions
 * write member attributes and the cluster version as v2 requests.
 *
 * Source: etcd v3.5.30, api/membershippb/membership.proto.
 */
export type ClusterRequest =
  /** `value` is the encoded name and client URLs. */
  | { readonly kind: 'member-attributes'; readonly member: HexId; readonly value: string }
  | { readonly kind: 'cluster-version'; readonly version: string }
  /** A null target cancels the downgrade. */
  | { readonly kind: 'downgrade'; readonly target: string | null }

interface ClusterProposal {
  readonly cluster: ClusterRequest
  readonly id: string
}

export const encodeClusterProposal = ({ cluster, id }: ClusterProposal): string =>
  JSON.stringify({ cluster, id })

/** Returns undefined if the entry payload is another kind of request. */
export const decodeClusterProposal = (data: string): ClusterProposal | undefined =>
  data.startsWith('{"cluster":') ? JSON.parse(data) : undefined

export function applyClusterRequest(
  replica: Replica,
  request: ClusterRequest,
  system: System,
): ApplyResult {
  const { membership, store } = replica
  switch (request.kind) {
    case 'member-attributes':
      updateAttributes(membership, store, { id: request.member, value: request.value })
      break
    case 'cluster-version':
      setClusterVersion(replica, request.version, system)
      break
    case 'downgrade':
      storeDowngradeTarget(membership, store, request.target)
  }
  return { kind: 'done' }
}

/**
 * Panics on a request that a member of a newer version proposed and that this version cannot apply.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, Apply.
 */
export function panicOnUnknownRequest(replica: Replica, system: System): ApplyResult {
  printFatalError(system, 'panic: not implemented')
  emitVersionRefused('unknown-request', replica.membership.version, system)
  replica.leaving = { kind: 'broken' }
  system.exit(2)
  return { kind: 'done' }
}
