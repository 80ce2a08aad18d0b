import { goQuote } from '../../../base/go/quote.ts'
import { numberField, parseJsonObject, stringField } from '../../../base/json.ts'
import { memoizeLast } from '../../../base/memoize.ts'
import { decodeVarint } from '../../../base/varint.ts'
import { formatGoDialError } from '../../../sim/network/go-errors.ts'
import type { ConnectionFailure } from '../../../sim/network/http.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import { PEER_VERSION } from './join-codec.ts'
import type { PeerQueryKind, PeerResponse } from './peer-query.ts'

/** An entry in the response to `/v2/admin/machines`. */
export interface ListedMachine {
  readonly name: string
  readonly isLeader: boolean
  readonly clientUrl: string
  readonly peerUrl: string
}

/** The joining member's next step after a peer's response. */
export type JoinDecision =
  | { readonly kind: 'continue' }
  | { readonly kind: 'joined'; readonly index: number }
  /** Ends the join. No other peer is tried. */
  | { readonly kind: 'rejected'; readonly reason: 'cluster-full' | 'version-mismatch' }
  /** `error` is the text that etcd logs after "attempted to join via X failed: ". */
  | { readonly kind: 'failed'; readonly error: string; readonly isAddressTaken: boolean }

const ERROR_PREFIXES: ReadonlyMap<PeerQueryKind, string> = new Map([
  ['version', 'fail checking join version'],
  ['machines', 'fail getting machine messages'],
  ['config', 'fail getting cluster config'],
  ['join', 'fail on join request'],
])

/**
 * Checks the response to `GET /version`. Source: etcd v0.4.9, server/peer_server.go, joinByPeer.
 */
export function decideVersion(response: PeerResponse): JoinDecision {
  if (!/^[+-]?\d+$/.test(response.body)) {
    const quoted = goQuote(response.body)
    return failure('version', clientError(`strconv.ParseInt: parsing ${quoted}: invalid syntax`))
  }
  if (Number(response.body) === PEER_VERSION) return { kind: 'continue' }
  return { kind: 'rejected', reason: 'version-mismatch' }
}

/** Parses the response to `GET /v2/admin/machines`. Returns undefined if it is not a JSON array. */
export function parseMachinesResponse(
  response: PeerResponse,
): readonly ListedMachine[] | undefined {
  return parseMachines(response.body)
}

/** Memoized, because all standbys of a large cluster parse the same list. */
const parseMachines = memoizeLast((body: string): readonly ListedMachine[] | undefined => {
  const list = parseJsonObject(body)
  if (!Array.isArray(list)) return undefined
  return list.map((machine: unknown) => ({
    name: stringField(machine, 'name'),
    isLeader: stringField(machine, 'state') === 'leader',
    clientUrl: stringField(machine, 'clientURL'),
    peerUrl: stringField(machine, 'peerURL'),
  }))
})

/**
 * Checks the response to `GET /v2/admin/config`. A full cluster admits only existing members.
 *
 * Source: etcd v0.4.9, server/peer_server.go, joinByPeer.
 */
export function decideConfig(
  response: PeerResponse,
  cluster: { readonly isListed: boolean; readonly memberCount: number },
): JoinDecision {
  const config = parseJsonObject(response.body)
  if (config === undefined) return invalidResponseFailure('config')
  const activeSize = numberField(config, 'activeSize')
  if (cluster.isListed || activeSize > cluster.memberCount) return { kind: 'continue' }
  return { kind: 'rejected', reason: 'cluster-full' }
}

/**
 * Checks the response to `PUT /join`. Only error 103 (cluster full) is final. Error 109 (peer
 * address in use) is retried in every round.
 *
 * Source: etcd v0.4.9, server/client.go, AddMachine.
 */
export function decideJoin(response: PeerResponse): JoinDecision {
  if (response.status === 200)
    return { kind: 'joined', index: decodeVarint(response.body.slice(0, 8)) }
  const error = parseJsonObject(response.body)
  if (error === undefined) return invalidResponseFailure('join')
  const code = numberField(error, 'errorCode')
  if (code === 103) return { kind: 'rejected', reason: 'cluster-full' }
  const text = `${stringField(error, 'message')} (${stringField(error, 'cause')})`
  return { ...failure('join', text), isAddressTaken: code === 109 }
}

/** Returns the failure for a response that cannot be parsed. */
export function invalidResponseFailure(step: PeerQueryKind): JoinDecision {
  return failure(step, clientError('unexpected end of JSON input'))
}

/** Returns the failure for a request that got no response, with Go 1.19's net/http error text. */
export function decideConnectionFailure(
  step: PeerQueryKind,
  url: string,
  connectionFailure: ConnectionFailure,
): JoinDecision {
  const verb = step === 'join' ? 'Put' : 'Get'
  const reason = formatConnectionFailure(connectionFailure, url)
  return failure(step, clientError(`${verb} "${url}": ${reason}`))
}

/** Returns the failure for too many redirects or a missing Location header. */
export function redirectFailure(reason: 'too-many' | 'no-location'): JoinDecision {
  const text = reason === 'too-many' ? 'stopped after 10 redirects' : 'Location header not set'
  return failure('join', clientError(text))
}

function failure(step: PeerQueryKind, error: string): Extract<JoinDecision, { kind: 'failed' }> {
  const prefix = ERROR_PREFIXES.get(step) ?? step
  return { kind: 'failed', error: `${prefix}: ${error}`, isAddressTaken: false }
}

function clientError(text: string): string {
  return `Client Internal Error (${text})`
}

const EMPTY_ENDPOINT = { host: '', port: 0 }

/** Source: recordings stale-token-silent-hosts, stale-token-refused, unreachable-peer-second. */
function formatConnectionFailure(connectionFailure: ConnectionFailure, url: string): string {
  switch (connectionFailure) {
    case 'header-timeout':
      return 'net/http: timeout awaiting response headers'
    case 'total-timeout':
      return 'net/http: request canceled'
    case 'reset':
      return 'EOF'
    default:
      return (
        formatGoDialError(parseRequestTarget(url)?.endpoint ?? EMPTY_ENDPOINT, connectionFailure) ??
        ''
      )
  }
}
