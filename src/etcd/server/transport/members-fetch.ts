import type { Micros } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type ExchangeId,
  getHeader,
  type Headers,
  type ResponseHead,
} from '../../../sim/network/http.ts'
import type { HexId } from '../ids.ts'
import { logLine } from '../logger.ts'
import type { Member } from '../member.ts'
import type { PeerDialer } from '../options/peer-dialer.ts'
import { formatRequestFailure } from './failure.ts'
import { sendPeerRequest } from './request.ts'

/**
 * Fetches the member list with `GET /members`, trying one peer URL after another until one
 * responds.
 */
export interface MembersFetch {
  readonly urls: readonly string[]
  /** Timeout of each request, from the dial to the end of the response. */
  readonly timeoutUs: Micros
  readonly logsErrors: boolean
  readonly dialer: PeerDialer
  readonly headers?: Headers
  /** Index of the URL that is being tried. */
  position: number
  exchange: ExchangeId
  head: ResponseHead | null
  body: string
}

export type MembersFetchResult =
  | {
      readonly kind: 'found'
      readonly clusterId: HexId
      readonly members: readonly Member[]
    }
  /** `reason` is etcd's error message. */
  | { readonly kind: 'failed'; readonly reason: string }

const ALL_URLS_FAILED = 'could not retrieve cluster information from the given URLs'

/**
 * Starts a fetch. Returns undefined if there are no URLs.
 *
 * Source: etcd v3.4.23, etcdserver/cluster_util.go, getClusterFromRemotePeers.
 */
export function startMembersFetch(
  options: Pick<MembersFetch, 'urls' | 'timeoutUs' | 'logsErrors' | 'dialer' | 'headers'>,
  system: System,
): MembersFetch | undefined {
  if (options.urls.length === 0) return undefined
  const fetch = { ...options, position: 0, exchange: 0, head: null, body: '' }
  sendRequest(fetch, system)
  return fetch
}

function sendRequest(fetch: MembersFetch, system: System): void {
  const request = {
    method: 'GET',
    path: '/members',
    body: '',
    headers: fetch.headers ?? [],
  } as const
  fetch.head = null
  fetch.body = ''
  const peer = { url: fetch.urls[fetch.position] ?? '', dialer: fetch.dialer }
  fetch.exchange = sendPeerRequest(peer, request, { total: fetch.timeoutUs }, system)
}

/** Returns true if the input belongs to the fetch's current request. */
export function isMembersFetchInput(fetch: MembersFetch, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && input.exchange === fetch.exchange
}

/** Handles an input. Returns undefined until the fetch has finished. */
export function advanceMembersFetch(
  fetch: MembersFetch,
  input: ProgramInput,
  system: System,
): MembersFetchResult | undefined {
  if (!isMembersFetchInput(fetch, input)) return undefined
  switch (input.kind) {
    case 'head':
      fetch.head = input.head
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') fetch.body += input.body
      return undefined
    case 'ended':
      return handleResponse(fetch, system)
    case 'failed': {
      const url = fetch.urls[fetch.position] ?? ''
      const reason = formatRequestFailure('GET', `${url}/members`, input.failure, fetch.dialer)
      return tryNextUrl(fetch, `could not get cluster response from ${url}: ${reason}`, system)
    }
    default:
      return undefined
  }
}

function tryNextUrl(
  fetch: MembersFetch,
  error: string,
  system: System,
): MembersFetchResult | undefined {
  if (fetch.logsErrors) logLine(system, 'W', 'etcdserver', error)
  fetch.position += 1
  if (fetch.position >= fetch.urls.length) return { kind: 'failed', reason: ALL_URLS_FAILED }
  sendRequest(fetch, system)
  return undefined
}

function handleResponse(fetch: MembersFetch, system: System): MembersFetchResult | undefined {
  const url = fetch.urls[fetch.position] ?? ''
  const members = parseMembers(fetch.body)
  if (members === undefined) {
    const error = `could not unmarshal cluster response from ${url}: invalid character`
    return tryNextUrl(fetch, error, system)
  }
  const clusterId = getHeader(fetch.head?.headers ?? [], 'X-Etcd-Cluster-Id') ?? ''
  if (!/^[0-9a-f]{1,16}$/.test(clusterId)) {
    return tryNextUrl(fetch, `could not parse the cluster ID from cluster res`, system)
  }
  if (members.length > 0) return { kind: 'found', clusterId, members }
  return { kind: 'failed', reason: 'failed to get raft cluster member(s) from the given URLs' }
}

/**
 * Parses a `/members` response, in which IDs are 64-bit numbers. Returns undefined if it is
 * invalid.
 */
function parseMembers(body: string): readonly Member[] | undefined {
  // Quote the IDs first, because JSON.parse loses precision above 2^53.
  const quoted = body.replace(/"id":\s*(\d+)/g, '"id":"$1"')
  try {
    const list: unknown = JSON.parse(quoted)
    return Array.isArray(list) ? list.map(toMember) : undefined
  } catch {
    return undefined
  }
}

function toMember(json: {
  id?: string
  peerURLs?: string[]
  name?: string
  clientURLs?: string[]
  isLearner?: boolean
}): Member {
  return {
    id: BigInt(json.id ?? '0').toString(16),
    peerUrls: json.peerURLs ?? [],
    name: json.name ?? '',
    clientUrls: json.clientURLs ?? [],
    isLearner: json.isLearner === true,
  }
}
