import type { System } from '../../../sim/host/system.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import { storageVersionOf } from '../apply/cluster-version.ts'
import type { Membership } from '../apply/membership.ts'
import type { Replica } from '../apply/state-machine.ts'
import { formatDecimalId } from '../ids.ts'
import { type Member, sortedMembers } from '../member.ts'
import { profileOf } from '../profile.ts'
import {
  type ApiResponse,
  jsonResponse,
  methodNotAllowed,
  type ResponseRecipient,
  sendResponse,
  withHeaders,
} from './responses.ts'

interface HasMembership {
  readonly membership: Membership
}

export function clusterIdHeader({ membership }: HasMembership): Headers[number] {
  return ['X-Etcd-Cluster-Id', membership.clusterId]
}

/** Sends a response with the `X-Etcd-Cluster-Id` header. */
export function sendWithClusterId(
  server: HasMembership,
  recipient: ResponseRecipient,
  response: ApiResponse,
  system: System,
): void {
  sendResponse(system, recipient, withHeaders(response, [clusterIdHeader(server)]))
}

/**
 * Handles `/version` on both the client port and the peer port.
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/base.go, serveVersion.
 */
export function versionResponse(server: Replica, method: string): ApiResponse {
  if (method !== 'GET') return methodNotAllowed('GET')
  const etcdserver = profileOf(server.config).release
  const etcdcluster = server.membership.version ?? 'not_decided'
  return jsonResponse(
    JSON.stringify({ etcdserver, etcdcluster, storage: storageVersionOf(server) }),
  )
}

/**
 * Formats a member as JSON for the v2 members API. Source: etcd v3.4.23,
 * v2http/httptypes/member.go.
 */
export function renderMemberJson({ id, name, peerUrls, clientUrls }: Member): string {
  const urls = `"peerURLs":${renderList(peerUrls)},"clientURLs":${renderList(clientUrls)}`
  return `{"id":"${id}","name":${quoteJson(name)},${urls}}`
}

/** Formats the member list, sorted by ID, for the v2 members API. */
export function renderMembersJson({ membership }: HasMembership): string {
  const members = sortedMembers(membership.members.values()).map(renderMemberJson)
  return `{"members":[${members.join(',')}]}`
}

/**
 * Formats the member list, sorted by ID, for the peer port, where IDs are 64-bit JSON numbers.
 * Source: etcd v3.4.23, etcdserver/api/membership/member.go, Member.
 */
export function renderPeerMembersJson({ membership }: HasMembership): string {
  const { members: applied, initialMembers } = membership
  const known = applied.size > 0 ? applied.values() : initialMembers
  const members = sortedMembers(known).map(renderPeerMember)
  return `[${members.join(',')}]`
}

function renderPeerMember({ id, name, peerUrls, clientUrls, isLearner }: Member): string {
  const parts = [`"id":${formatDecimalId(id)}`, `"peerURLs":${renderList(peerUrls)}`]
  if (isLearner) parts.push('"isLearner":true')
  if (name !== '') parts.push(`"name":${quoteJson(name)}`)
  if (clientUrls.length > 0) parts.push(`"clientURLs":${renderList(clientUrls)}`)
  return `{${parts.join(',')}}`
}

const renderList = (items: readonly string[]): string => `[${items.map(quoteJson).join(',')}]`
