import type { System } from '../../../sim/host/system.ts'
import { printFatalError } from '../../shared/emit.ts'
import type { HexId } from '../ids.ts'
import { profileOf, type ServerProfile } from '../profile.ts'
import { emitVersionRefused, recordDowngradeTarget, setClusterVersion } from './cluster-version.ts'
import { crashDuringApply } from './fatal.ts'
import { storeDowngradeTarget, updateAttributes } from './membership.ts'
import type { ApplyResult, Replica } from './state-machine.ts'
import { storeMember } from './stored-members.ts'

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
      applyAttributes(replica, request.member, request.value, system)
      break
    case 'cluster-version':
      setClusterVersion(replica, request.version, system)
      break
    case 'downgrade':
      storeDowngradeTarget(membership, store, request.target)
      recordDowngradeTarget(replica, system)
  }
  return { kind: 'done' }
}

/**
 * Applies the attributes that a member has published, and panics if it is neither listed nor removed.
 *
 * Source: etcd v3.4.23 to v3.7.1, api/membership/cluster.go, UpdateAttributes.
 */
export function applyAttributes(replica: Replica, id: HexId, value: string, system: System): void {
  if (updateAttributes(replica.membership, replica.store, { id, value })) {
    storeMember(replica, id)
    return
  }
  const text = profileOf(system).hasJsonLogs
    ? 'failed to update; member unknown'
    : `error updating attributes of unknown member ${id}`
  crashDuringApply(replica, { kind: 'panic', source: 'etcdserver/membership', text }, system)
}

const PANICS = {
  /** Source: etcd v3.4.23, etcdserver/apply.go, Apply. */
  'unknown-request': () => 'not implemented',
  /**
   * Source: etcd v3.6.14, etcdserver/apply_v2.go, v2ToV3Request; v3.7.1, etcdserver/apply/apply.go,
   * Apply, with the error from k0sproject/k0smotron issue 1578.
   */
  'v2-request': ({ v2Requests }: ServerProfile) =>
    v2Requests === 'none'
      ? 'unmarshal should never fail (proto: cannot parse invalid wire-format data)'
      : 'detected disallowed v2 WAL for stage --v2-deprecation=write-only',
} as const

/** Panics on a request that a member of another version proposed and that this one cannot apply. */
export function panicOnRequest(
  replica: Replica,
  reason: keyof typeof PANICS,
  system: System,
): ApplyResult {
  printFatalError(system, `panic: ${PANICS[reason](profileOf(system))}`)
  emitVersionRefused(reason, replica.versions.cluster, system)
  replica.leaving = { kind: 'broken' }
  system.exit(2)
  return { kind: 'done' }
}
