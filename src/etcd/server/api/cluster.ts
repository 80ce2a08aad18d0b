import type { System } from '../../../sim/host/system.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { quoteJson } from '../../v2store/go-json-quote.ts'
import type { Membership } from '../apply/membership.ts'
import { decimalId, SERVER_VERSION } from '../ids.ts'
import { type Member, sortedMembers } from '../member.ts'
import {
  type Answer,
  json,
  methodNotAllowed,
  type Recipient,
  sendAnswer,
  withHeaders,
} from './responses.ts'

/** The part of a member that knows its cluster. */
interface Clustered {
  readonly membership: Membership
}

/** The cluster that a member belongs to, as a header. */
export function clusterHeader({ membership }: Clustered): Headers[number] {
  return ['X-Etcd-Cluster-Id', membership.clusterId]
}

/** Sends an answer that names the cluster. */
export function reply(
  server: Clustered,
  recipient: Recipient,
  answer: Answer,
  system: System,
): void {
  sendAnswer(system, recipient, withHeaders(answer, [clusterHeader(server)]))
}

/**
 * Answers `/version`, the same on both ports.
 *
 * Source: etcd v3.4.23, etcdserver/api/etcdhttp/base.go, serveVersion.
 */
export function versionAnswer({ membership }: Clustered, method: string): Answer {
  if (method !== 'GET') return methodNotAllowed('GET')
  const cluster = membership.version ?? 'not_decided'
  return json(`{"etcdserver":"${SERVER_VERSION}","etcdcluster":"${cluster}"}`)
}

/** A member as the client port shows it. Source: etcd v3.4.23, v2http/httptypes/member.go. */
export function renderMember({ id, name, peerUrls, clientUrls }: Member): string {
  const urls = `"peerURLs":${renderList(peerUrls)},"clientURLs":${renderList(clientUrls)}`
  return `{"id":"${id}","name":${quoteJson(name)},${urls}}`
}

/** All members by ascending id. */
export function renderMembers({ membership }: Clustered): string {
  const members = sortedMembers(membership.members.values()).map(renderMember)
  return `{"members":[${members.join(',')}]}`
}

/**
 * All members by ascending id as the peer port shows them: ids are numbers of 64 bits there.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/member.go, Member.
 */
export function renderPeerMembers({ membership }: Clustered): string {
  const { members: applied, listed } = membership
  const known = applied.size > 0 ? applied.values() : listed
  const members = sortedMembers(known).map(renderPeerMember)
  return `[${members.join(',')}]`
}

function renderPeerMember({ id, name, peerUrls, clientUrls, isLearner }: Member): string {
  const parts = [`"id":${decimalId(id)}`, `"peerURLs":${renderList(peerUrls)}`]
  if (isLearner) parts.push('"isLearner":true')
  if (name !== '') parts.push(`"name":${quoteJson(name)}`)
  if (clientUrls.length > 0) parts.push(`"clientURLs":${renderList(clientUrls)}`)
  return `{${parts.join(',')}}`
}

const renderList = (texts: readonly string[]): string => `[${texts.map(quoteJson).join(',')}]`
