import { hostOf } from '../../base/address.ts'
import { isJsonObject, type JsonObject, parseJsonObject, stringField } from '../../base/json.ts'
import type { Micros } from '../../base/time.ts'
import { type ClientRequest, curlRequest } from './v2-requests.ts'

/** A membership change. Source: etcd 3.4, the v2 members API. */
export type MemberChange =
  | { readonly kind: 'add'; readonly member: string; readonly peerUrls: readonly string[] }
  | (ExistingMember & { readonly kind: 'remove' })
  | (ExistingMember & { readonly kind: 'update'; readonly peerUrls: readonly string[] })
  /** Promotes a learner to a voting member. */
  | (ExistingMember & { readonly kind: 'promote' })

/**
 * An existing member. It is identified by the host of its peer URLs, because an unstarted member
 * has no name in the member list.
 */
interface ExistingMember {
  readonly member: string
  /** The addresses of the member's machine. */
  readonly hosts: readonly string[]
}

/** Returns the `etcdctl` arguments for a change. `$NAME` stands for the member ID of a machine. */
export const toEtcdctlArgs = (change: MemberChange): readonly string[] => [
  'member',
  change.kind,
  change.kind === 'add' ? change.member : `$${change.member}`,
  ...('peerUrls' in change ? [`--peer-urls=${change.peerUrls.join()}`] : []),
]

/** A query that must precede a membership change. */
export type MemberQuery = 'members' | 'leader'

/** The results of the queries so far. */
export interface MemberQueryResults {
  /** The member's ID in hex; undefined if no listed member has its address. */
  readonly id?: string
  /** Peer URL of the leader. */
  readonly leader?: string
}

/** The endpoint and timeout for requests to the members API. */
export interface MembersApiOptions {
  /** Client URL of a member, without a trailing slash. */
  readonly endpoint: string
  readonly timeoutUs: Micros
}

const REQUIRED_QUERIES: Readonly<Record<MemberChange['kind'], readonly MemberQuery[]>> = {
  add: [],
  remove: ['members'],
  update: ['members'],
  promote: ['members', 'leader'],
}

/** Returns the queries that a change needs, in order. */
export const requiredMemberQueries = ({ kind }: MemberChange): readonly MemberQuery[] =>
  REQUIRED_QUERIES[kind]

export function memberQueryRequest(
  query: MemberQuery,
  { endpoint, timeoutUs }: MembersApiOptions,
): ClientRequest {
  const path = query === 'members' ? '/v2/members' : '/v2/members/leader'
  return curlRequest({ url: `${endpoint}${path}`, timeoutUs })
}

/**
 * Extracts the member ID or the leader's peer URL from a response body. Tolerates malformed bodies.
 */
export function parseMemberQueryResponse(
  query: MemberQuery,
  body: string,
  change: MemberChange,
): MemberQueryResults {
  const response = parseJsonObject(body)
  if (query === 'leader') return { leader: peerUrlsOf(response)[0] ?? '' }
  const hosts = change.kind === 'add' ? [] : change.hosts
  const found = toObjectArray(response?.members).find((member) =>
    peerUrlsOf(member).some((url) => hosts.includes(hostOf(url))),
  )
  return found === undefined ? {} : { id: stringField(found, 'id') }
}

/**
 * Builds the request for the change itself. If the member is not listed, its machine name is sent
 * as the ID, so the API reports the error. The v2 API cannot promote, so a promotion goes to the
 * leader's peer port, where members forward promotions.
 */
export function memberChangeRequest(
  change: MemberChange,
  { id, leader = '' }: MemberQueryResults,
  { endpoint, timeoutUs }: MembersApiOptions,
): ClientRequest {
  const members = `${endpoint}/v2/members`
  const url = `${members}/${id ?? change.member}`
  switch (change.kind) {
    case 'add':
      return curlRequest({
        url: members,
        method: 'POST',
        timeoutUs,
        ...peerUrlsBody(change.peerUrls),
      })
    case 'remove':
      return curlRequest({ url, method: 'DELETE', timeoutUs })
    case 'update':
      return curlRequest({ url, method: 'PUT', timeoutUs, ...peerUrlsBody(change.peerUrls) })
    case 'promote': {
      const number = id === undefined ? change.member : BigInt(`0x${id}`).toString()
      return curlRequest({ url: `${leader}/members/promote/${number}`, method: 'POST', timeoutUs })
    }
  }
}

function peerUrlsBody(peerURLs: readonly string[]) {
  const headers = [['Content-Type', 'application/json']] as const
  return { headers, body: JSON.stringify({ peerURLs }) }
}

const toObjectArray = (value: unknown): readonly JsonObject[] =>
  Array.isArray(value) ? value.filter(isJsonObject) : []

const peerUrlsOf = (member: JsonObject | undefined): readonly string[] =>
  Array.isArray(member?.peerURLs) ? member.peerURLs.map(String) : []
