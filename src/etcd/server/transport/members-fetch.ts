import { type Micros, NEVER } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { type ExchangeId, type Head, headerOf } from '../../../sim/network/http.ts'
import type { HexId } from '../ids.ts'
import { say } from '../logger.ts'
import type { Member } from '../member.ts'
import { requestFailure } from './failure.ts'
import { askMember } from './request.ts'

/** A round of `GET PEER/members`, one peer after the other until one answers. */
export interface MembersFetch {
  readonly urls: readonly string[]
  /** Of one request, from its dial to the end of the answer. */
  readonly limitUs: Micros
  /** Whether failures are worth a line. */
  readonly isTold: boolean
  /** Of the URL asked now. */
  position: number
  exchange: ExchangeId
  head: Head | null
  body: string
}

/** How a round ends. */
export type MembersFound =
  | { readonly kind: 'found'; readonly clusterId: HexId; readonly members: readonly Member[] }
  /** Why is one of the texts of etcd. */
  | { readonly kind: 'failed'; readonly why: string }

/** No URL answered. */
const NO_ANSWER = 'could not retrieve cluster information from the given URLs'

/**
 * Begins a round; undefined when there is no URL to ask.
 *
 * Source: etcd v3.4.23, etcdserver/cluster_util.go, getClusterFromRemotePeers.
 */
export function beginFetch(
  { urls, limitUs, isTold }: Pick<MembersFetch, 'urls' | 'limitUs' | 'isTold'>,
  system: System,
): MembersFetch | undefined {
  if (urls.length === 0) return undefined
  const fetch = { urls, limitUs, isTold, position: 0, exchange: 0, head: null, body: '' }
  ask(fetch, system)
  return fetch
}

function ask(fetch: MembersFetch, system: System): void {
  const limits = { dial: NEVER, header: NEVER, total: fetch.limitUs }
  const request = { method: 'GET', path: '/members', body: '' } as const
  fetch.head = null
  fetch.body = ''
  fetch.exchange = askMember(fetch.urls[fetch.position] ?? '', request, limits, system)
}

/** Whether an input is about the round. */
export function isFetchInput(fetch: MembersFetch, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && input.exchange === fetch.exchange
}

/** Takes an input; undefined while the round goes on. */
export function advanceFetch(
  fetch: MembersFetch,
  input: ProgramInput,
  system: System,
): MembersFound | undefined {
  if (!isFetchInput(fetch, input)) return undefined
  switch (input.kind) {
    case 'head':
      fetch.head = input.head
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') fetch.body += input.body
      return undefined
    case 'ended':
      return conclude(fetch, system)
    case 'failed': {
      const url = fetch.urls[fetch.position] ?? ''
      const why = requestFailure('GET', `${url}/members`, input.failure)
      return goOn(fetch, `could not get cluster response from ${url}: ${why}`, system)
    }
    default:
      return undefined
  }
}

function goOn(fetch: MembersFetch, trouble: string, system: System): MembersFound | undefined {
  if (fetch.isTold) say(system, 'W', 'etcdserver', trouble)
  fetch.position += 1
  if (fetch.position >= fetch.urls.length) return { kind: 'failed', why: NO_ANSWER }
  ask(fetch, system)
  return undefined
}

function conclude(fetch: MembersFetch, system: System): MembersFound | undefined {
  const url = fetch.urls[fetch.position] ?? ''
  const members = parseMembers(fetch.body)
  if (members === undefined) {
    const trouble = `could not unmarshal cluster response from ${url}: invalid character`
    return goOn(fetch, trouble, system)
  }
  const clusterId = headerOf(fetch.head?.headers ?? [], 'X-Etcd-Cluster-Id') ?? ''
  if (!/^[0-9a-f]{1,16}$/.test(clusterId)) {
    return goOn(fetch, `could not parse the cluster ID from cluster res`, system)
  }
  if (members.length > 0) return { kind: 'found', clusterId, members }
  return { kind: 'failed', why: 'failed to get raft cluster member(s) from the given URLs' }
}

/**
 * Reads the answer of a peer port: ids are numbers of 64 bits there. Undefined for what is none.
 */
function parseMembers(body: string): readonly Member[] | undefined {
  // A number beyond 2^53 loses digits in JSON.parse: it is made a text first.
  const quoted = body.replace(/"id":\s*(\d+)/g, '"id":"$1"')
  try {
    const list: unknown = JSON.parse(quoted)
    return Array.isArray(list) ? list.map(memberOf) : undefined
  } catch {
    return undefined
  }
}

function memberOf(given: {
  id?: string
  peerURLs?: string[]
  name?: string
  clientURLs?: string[]
  isLearner?: boolean
}): Member {
  return {
    id: BigInt(given.id ?? '0').toString(16),
    peerUrls: given.peerURLs ?? [],
    name: given.name ?? '',
    clientUrls: given.clientURLs ?? [],
    isLearner: given.isLearner === true,
  }
}
