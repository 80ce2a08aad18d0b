import { hostOf } from '../../base/address.ts'
import { formValue, parseForm } from '../../base/go/form.ts'
import { tryParseJson } from '../../base/json.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { formatElapsed } from '../../base/text/format-time.ts'
import { truncate } from '../../base/text/truncate.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import { seconds } from '../../base/time.ts'
import { type KeysRoute, type RoutableRequest, routeOf } from '../../etcd/api/route.ts'
import type { KeyValue, Success } from '../../etcd/client/conclusion.ts'
import type { HttpRequested, HttpResponded } from '../../sim/network/event.ts'
import type { GrpcPreview } from '../../sim/network/grpc-preview.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import {
  type AnswerContext,
  describeRpc,
  formatValue,
  isOtherKey,
  summarizeRpcResponse,
} from './format-rpc.ts'
import type { Label } from './label.ts'

/** The purpose of an HTTP exchange, which determines its label in diagrams. */
export type ExchangeTopic =
  /** Registers a peer address at the discovery URL. */
  | 'register'
  /** Tries to create `_state`. */
  | 'create-state'
  /** Reads the discovery registry. */
  | 'list'
  /** Reads the expected cluster size. */
  | 'size'
  /** Watches for the next registration. */
  | 'wait'
  | 'join'
  /** Queries a peer before joining, e.g. for its version or member list. */
  | 'peer-query'
  | 'other'

export function classifyExchange(request: HttpRequested): ExchangeTopic {
  const { method, path, body, to } = request
  const { kind, path: route } = routeOf(request)
  const isOfRegistry = isDiscoveryHost(to) || route.startsWith('/v2/keys/_etcd/registry/')
  if (kind === 'keys' && !isOfRegistry) return 'other'
  if (route === '/join') return 'join'
  if (/^\/(version|name|etcdURL|members)/.test(route) || route.startsWith('/v2/admin/')) {
    return 'peer-query'
  }
  if (route.endsWith('/_state')) return 'create-state'
  if (method === 'GET' && route.endsWith('/_config/size')) return 'size'
  if (method === 'GET' && V2_DISCOVERY_WATCH.test(path)) return 'wait'
  if (method === 'PUT' && /(^|&)value=(http|[^&]*%3Dhttp)/.test(body)) return 'register'
  if (method === 'GET' && /^\/[0-9a-f]{32}\/?$/.test(route)) return 'list'
  if (method === 'GET' && route.startsWith('/v2/keys/_etcd/registry/')) return 'list'
  return 'other'
}

/** Matches a v2 discovery watch, either for the member's own registration or for the next one. */
const V2_DISCOVERY_WATCH = /\/[0-9a-f]{32}(\/[0-9a-f]{1,16})?\/?\?recursive=(true|false)&wait=true/

export function createRequestLabel(request: HttpRequested, isV04: boolean): Label {
  const { method } = request
  switch (classifyExchange(request)) {
    case 'register': {
      const host = hostOf(formValue(parseForm(request.body), 'value').replace(/^[^=]*=/, ''))
      return [`PUT ${host}`, `PUT ${abbreviateHost(host)}`]
    }
    case 'create-state':
      return [`${method} _state`, '_state']
    case 'list':
      return ['GET peers', 'peers?']
    case 'size':
      return ['GET size', 'size?']
    case 'wait':
      return ['watch']
    case 'join':
      return ['join']
    default: {
      const route = routeOf(request, isV04)
      if (route.kind !== 'keys') return [`${method} ${route.path}`, route.path]
      const key = decodeUtf8(route.key)
      return [`${VERBS[route.operation]} ${key}`, key]
    }
  }
}

export function createResponseLabel(request: HttpRequested, response: HttpResponded): Label {
  const { status, body } = response
  switch (classifyExchange(request)) {
    case 'register':
      if (status === 412) return ['already registered', 'exists']
      return status < 300 ? ['registered'] : createErrorLabel(status, body)
    case 'create-state':
      if (status === 201) return ['_state created', 'created']
      return status === 412 ? ['_state exists', 'exists'] : createErrorLabel(status, body)
    case 'list':
      return status === 200
        ? createPeersLabel(extractPeerHosts(body))
        : createErrorLabel(status, body)
    case 'size':
      return status === 200 ? createValueLabel(body, 'size') : createErrorLabel(status, body)
    case 'wait':
      return status === 200 ? createValueLabel(body, 'new') : createErrorLabel(status, body)
    case 'join':
      if (status === 200) return ['joined']
      return status === 307
        ? ['redirect to leader', 'redirect', '307']
        : createErrorLabel(status, body)
    default: {
      if (status >= 300) return createErrorLabel(status, body)
      const { method, path } = request
      if (path === '/members') return ['member list', 'members']
      const rpc = path.endsWith('.KV/Txn') ? 'Txn' : ''
      if (routeOf(request).kind !== 'keys')
        return [summarizeRpcResponse(rpc, response).text || 'OK']
      return method === 'GET' ? [extractValue(body) || 'OK', 'OK'] : ['stored']
    }
  }
}

function createValueLabel(body: string, prefix: string): Label {
  const value = getField(getField(tryParseJson(body), 'node'), 'value')
  const shown = typeof value === 'string' ? hostOf(value.replace(/^[^=]*=/, '')) : ''
  return [`${prefix} ${shown}`, abbreviateHost(shown) || prefix]
}

export function createPeersLabel(hosts: readonly string[]): Label {
  if (hosts.length === 0) return ['no peers', 'empty']
  const short = hosts.map(abbreviateHost).join(', ')
  return [`peers: ${hosts.join(', ')}`, `peers: ${short}`, short, formatCount(hosts.length, 'peer')]
}

/** Abbreviates an IPv4 address to its last octet, e.g. `.1`. Other hosts are returned unchanged. */
export function abbreviateHost(host: string): string {
  return /^\d+(\.\d+){3}$/.test(host) ? host.slice(host.lastIndexOf('.')) : host
}

/**
 * Extracts the peer hosts from a discovery registry listing. Returns an empty array if the body
 * cannot be parsed.
 */
function extractPeerHosts(body: string): readonly string[] {
  const nodes = getField(getField(tryParseJson(body), 'node'), 'nodes')
  if (!Array.isArray(nodes)) return []
  return nodes.flatMap((node: unknown) => {
    const value = getField(node, 'value')
    return typeof value === 'string' ? [hostOf(value.replace(/^[^=,]*=/, ''))] : []
  })
}

function createErrorLabel(status: number, body: string): Label {
  const message = getField(tryParseJson(body), 'message')
  if (status < 400) return ['redirect']
  const code = `error ${status}`
  return typeof message === 'string'
    ? [`${code}: ${message}`, code, String(status)]
    : [code, String(status)]
}

/** The description of a client request. Formatters append its outcome. */
export interface ClientCall extends AnswerContext {
  /** For example `writes /colour` or `curl 10.10.10.1:4001`. */
  readonly description: string
  /** The value written, with its TTL; empty if the request writes nothing. */
  readonly value: string
  /** The RPC method name, for v3 API requests. */
  readonly rpc?: string
  /** For a plain request for a key: what it does, and the key as `description` shows it. */
  readonly access?: { readonly operation: 'read' | 'write' | 'delete'; readonly target: string }
  /** True if the description is the command line, for want of a verb. */
  readonly isQuoted?: boolean
}

/** Names a request for a key, such as `write of /colour: red`. */
export const nameAccess = ({ access, value }: ClientCall): string | undefined =>
  access && `${access.operation} of ${access.target}${value && `: ${value}`}`

/** @param isV04 See `routeOf`. */
export function describeClientCall(
  request: RoutableRequest & { readonly url: string } & GrpcPreview,
  isV04: boolean,
): ClientCall {
  const route = routeOf(request, isV04)
  const rpc = describeRpc(route.path, request)
  if (rpc !== undefined) return rpc
  if (route.kind === 'members' && route.member && request.method === 'DELETE')
    return { description: `asks to remove ${route.member}`, value: '' }
  if (route.kind !== 'keys') {
    const location = request.url
      .replace(/^[a-z]+:\/\//, '')
      .replace(/\/version$/, '')
      .replace(/^[^/]+\/[0-9a-f]{32}$/, 'discovery URL')
    return {
      description: `curl ${request.method === 'GET' ? '' : `-X ${request.method} `}${location}`,
      value: '',
      isQuoted: true,
    }
  }
  const { operation, key, form } = route
  const target = `${formatValue(decodeUtf8(key), Infinity)}${operation === 'quorum-read' ? ' (quorum)' : ''}`
  const description = `${VERBS[operation]} ${target}`
  if (operation === 'watch') return { description, value: '' }
  const access = { operation: operation === 'quorum-read' ? 'read' : operation, target } as const
  if (operation !== 'write') return { description, value: '', access, key: decodeUtf8(key) }
  const ttl = Number.parseInt(formValue(form, 'ttl'), 10)
  const written = decodeUtf8(formValue(form, 'value'))
  const value = written && formatValue(written, Infinity)
  return { description, value: Number.isNaN(ttl) ? value : `${value}, ${formatTtl(ttl)}`, access }
}

export const formatPendingCall = ({ description, value }: ClientCall): string =>
  `${description}: ${value === '' ? '' : `${value}, `}pending`

/** Formats a request with its answer or error, which may be empty. */
export function formatCall({ description, value }: ClientCall, answer: string): string {
  const details = [value, answer].filter(Boolean).join(', ')
  return details === '' ? description : `${description}: ${details}`
}

/** Returns true if the response is an error. A missing key does not count as one. */
export const isErrorResponse = ({ rpc }: ClientCall, response: CallResponse): boolean =>
  rpc === undefined
    ? response.status >= 400 && response.status !== 404
    : summarizeRpcResponse(rpc, response).isFailure

/** `brief` omits an answer of more than a few words, and `full` shortens it to a few lines. */
export type AnswerDetail = 'brief' | 'full'

const MAX_ANSWER_LINES = 3
const MAX_ANSWER_LINE_LENGTH = 100

/** Joins the first lines of an answer, and counts the others. */
export function shortenAnswer(lines: readonly string[]): string {
  return joinFirstLines(
    lines.map((line) => line.trim().replace(/\s+/g, ' ')).filter((line) => line !== ''),
  )
}

/** Lists the first keys that a read returned, with their values. */
export const formatPairs = (pairs: readonly KeyValue[]): string =>
  joinFirstLines(pairs.map((pair) => pair.map((text) => formatValue(text, Infinity)).join(' = ')))

/** Formats what a request returned, for a sentence: the values of a read, or else its `answer`. */
export function formatReturned(call: ClientCall, { pairs = [] }: Success, answer: string): string {
  const [first, second] = pairs
  if (first === undefined || call.isKeysOnly) return `"${answer}"`
  if (second === undefined && !isOtherKey(call, first[0]))
    return JSON.stringify(truncate(first[1], MAX_ANSWER_LINE_LENGTH))
  return `${formatCount(pairs.length, 'key')} (${formatPairs(pairs)})`
}

function joinFirstLines(all: readonly string[]): string {
  const shown = all.slice(0, MAX_ANSWER_LINES).map((line) => truncate(line, MAX_ANSWER_LINE_LENGTH))
  const more = all.length - shown.length
  return [...shown, ...(more === 0 ? [] : [`and ${more} more`])].join('; ')
}

/** Formats a request with its result: the value written or read, or the error. */
export const formatCompletedCall = (
  call: ClientCall,
  response: CallResponse,
  detail: AnswerDetail = 'brief',
): string => formatCall(call, formatResponse(call, response, detail) || (call.isQuoted ? 'OK' : ''))

/** Formats the value read or the error. Empty if the response only confirms the request. */
export function formatResponse(
  call: ClientCall,
  response: CallResponse,
  detail: AnswerDetail = 'brief',
): string {
  const { status, headers, body } = response
  if (call.rpc !== undefined) return summarizeRpcResponse(call.rpc, response, call).text
  if (status >= 400) {
    const isMissing = status === 404 && getField(tryParseJson(body), 'errorCode') === 100
    return isMissing ? 'key not found' : `error ${status}`
  }
  if (status >= 300) {
    const [, location = ''] = headers.find(([name]) => name.toLowerCase() === 'location') ?? []
    return `redirected to ${hostOf(location)}`
  }
  if (call.value !== '') return ''
  return (
    extractValue(body) ||
    (detail === 'full' ? shortenAnswer(listAnswerLines(body)) : '') ||
    (call.isQuoted ? shortText(body) : summarizeDirectory(body))
  )
}

/** Returns the only entry of the directory in a v2 response, or the number of its entries. */
function summarizeDirectory(body: string): string {
  const entries = listEntries(getField(tryParseJson(body), 'node'))
  return entries.length > 1 ? `${entries.length} entries` : joinFirstLines(entries)
}

/** Returns the members or directory entries in a v2 response, or the lines of any other text. */
function listAnswerLines(body: string): readonly string[] {
  const json = tryParseJson(body)
  const [members, node] = [getField(json, 'members'), getField(json, 'node')]
  if (Array.isArray(members))
    return [members.map((one) => getField(one, 'name') || getField(one, 'peerURLs')).join(', ')]
  if (node === undefined)
    return /^[\s -~]*$/.test(body) && /[a-z]/i.test(body) ? body.split('\n') : []
  return listEntries(node)
}

/** Lists a v2 directory. A subdirectory is replaced by its entries, if the response has them. */
function listEntries(node: unknown): readonly string[] {
  const children = getField(node, 'nodes')
  return (Array.isArray(children) ? children : []).flatMap((child) => {
    const entries = listEntries(child)
    if (entries.length > 0) return entries
    const [key, value] = [String(getField(child, 'key')), getField(child, 'value')]
    if (typeof value !== 'string') return `${formatValue(key, Infinity)} (directory)`
    // The key of a discovery registration is only an ID.
    return key.startsWith('/_etcd/registry/')
      ? value.replace(/^[\da-f]{32}=/, '')
      : formatPairs([[key, value]])
  })
}

type CallResponse = Pick<HttpResponded, 'status' | 'headers' | 'body' | 'grpcPreview'>

/** Longer values are truncated or omitted. */
const MAX_VALUE_LENGTH = 30

/** Returns the body if it is one short line of printable ASCII, otherwise nothing. */
const shortText = (body: string): string => {
  const text = body.trim()
  return /^[ -~]*[a-z][ -~]*$/i.test(text) && text.length <= MAX_VALUE_LENGTH ? text : ''
}

/**
 * Extracts the key's value and remaining TTL from a v2 response. Returns an empty string if there
 * is no value.
 */
function extractValue(body: string): string {
  const node = getField(tryParseJson(body), 'node')
  const value = getField(node, 'value')
  if (typeof value !== 'string') return ''
  const text = formatValue(value)
  const ttl = getField(node, 'ttl')
  if (typeof ttl !== 'number') return text
  return `${text}, ${formatTtl(ttl)}`
}

/**
 * Formats a TTL, in seconds up to two minutes. A negative TTL means that the key should already
 * have expired.
 */
export function formatTtl(ttl: number): string {
  const left = Math.abs(ttl)
  const duration = left <= 120 ? `${left}s` : formatElapsed(seconds(left))
  return ttl < 0 ? `TTL expired ${duration} ago` : `TTL ${duration}`
}

const VERBS: Readonly<Record<KeysRoute['operation'], string>> = {
  read: 'reads',
  'quorum-read': 'reads',
  watch: 'watches',
  write: 'writes',
  delete: 'deletes',
}

/** Returns true for the event at which etcd 0.4 bootstraps the cluster under test. */
export const revealsEtcd04 = ({ machine, event }: TraceRecord): boolean =>
  event.kind === 'cluster.created' && !isDiscoveryHost(machine)

function getField(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined
  return Reflect.get(value, name)
}
