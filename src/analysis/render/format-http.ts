import { formatElapsed } from '../../base/text/format-time.ts'
import { seconds } from '../../base/time.ts'
import type { HttpAnswered, HttpRequested } from '../../sim/network/event.ts'
import { rpcDeedOf, rpcOutcomeOf } from './format-rpc.ts'
import type { Label } from './label.ts'

/** What an exchange is about, as far as a picture of it is concerned. */
export type ExchangeTopic =
  /** Own address under a token. */
  | 'register'
  /** Creation of the note that a cluster was founded. */
  | 'found'
  /** Reading the list of a token. */
  | 'list'
  /** How many members a token wants. */
  | 'size'
  /** A poll for the next registration. */
  | 'wait'
  | 'join'
  /** Questions between peers before a join. */
  | 'peer-question'
  | 'other'

/** Tells what a request is about, from its method, path and body. */
export function topicOf({ method, path, body }: HttpRequested): ExchangeTopic {
  const route = routeOf(path)
  if (route.endsWith('/join')) return 'join'
  if (/^\/(version|name|etcdURL|members)/.test(route) || route.startsWith('/v2/admin/')) {
    return 'peer-question'
  }
  if (route.endsWith('/_state')) return 'found'
  if (method === 'GET' && route.endsWith('/_config/size')) return 'size'
  if (method === 'GET' && SIZED_WAIT.test(path)) return 'wait'
  if (method === 'PUT' && /(^|&)value=(http|[^&]*%3Dhttp)/.test(body)) return 'register'
  if (method === 'GET' && /^\/[0-9a-f]{32}\/?$/.test(route)) return 'list'
  if (method === 'GET' && route.startsWith('/v2/keys/_etcd/registry/')) return 'list'
  return 'other'
}

/** A poll of sized discovery: for the own registration, or for one more. */
const SIZED_WAIT = /\/[0-9a-f]{32}(\/[0-9a-f]{1,16})?\/?\?recursive=(true|false)&wait=true/

/** A request in a few words, the important ones first. */
export function sayRequest(request: HttpRequested): Label {
  const { method } = request
  switch (topicOf(request)) {
    case 'register': {
      const host = hostOf(formField(request.body, 'value').replace(/^[^=]*=/, ''))
      return [`PUT ${host}`, `PUT ${lastPart(host)}`]
    }
    case 'found':
      return [`${method} _state`, '_state']
    case 'list':
      return ['GET list', 'list?']
    case 'size':
      return ['GET size', 'size?']
    case 'wait':
      return ['waits', 'wait']
    case 'join':
      return ['join?']
    default: {
      const route = shortRoute(request.path)
      const verb = isKey(request.path) ? verbOf(request) : method
      return [`${verb} ${route}`, route]
    }
  }
}

/** An answer in a few words. */
export function sayAnswer(request: HttpRequested, answer: HttpAnswered): Label {
  const { status, body } = answer
  switch (topicOf(request)) {
    case 'register':
      if (status === 412) return ['is there']
      return status < 300 ? ['stored'] : sayError(status, body)
    case 'found':
      if (status === 201) return ['mark set', 'set']
      return status === 412 ? ['was set'] : sayError(status, body)
    case 'list':
      return status === 200 ? sayHosts(listedHosts(body)) : sayError(status, body)
    case 'size':
      return status === 200 ? sayValue(body, 'size') : sayError(status, body)
    case 'wait':
      return status === 200 ? sayValue(body, 'new') : sayError(status, body)
    case 'join':
      if (status === 200) return ['joined']
      return status === 307 ? ['follower'] : sayError(status, body)
    default: {
      if (status >= 300) return sayError(status, body)
      const { method, path } = request
      if (!isKey(path))
        return [body.startsWith('{"error"') ? rpcOutcomeOf('', body).text : 'answer']
      return method === 'GET' ? [valueIn(body) || 'answer', 'answer'] : ['stored']
    }
  }
}

function sayValue(body: string, what: string): Label {
  const value = member(member(parse(body), 'node'), 'value')
  const shown = typeof value === 'string' ? hostOf(value.replace(/^[^=]*=/, '')) : ''
  return [`${what} ${shown}`, lastPart(shown) || what]
}

function sayHosts(hosts: readonly string[]): Label {
  if (hosts.length === 0) return ['list: empty', 'empty']
  const short = hosts.map(lastPart).join(', ')
  return [
    `list: ${hosts.join(', ')}`,
    `list: ${short}`,
    short,
    `list of ${hosts.length}`,
    `${hosts.length}`,
  ]
}

/** `.1` of an IPv4 address; the whole text of anything else. */
export function lastPart(host: string): string {
  return /^\d+(\.\d+){3}$/.test(host) ? host.slice(host.lastIndexOf('.')) : host
}

/** Hosts of the values in a token's list, hidden keys left out; empty when it cannot be read. */
function listedHosts(body: string): readonly string[] {
  const nodes = member(member(parse(body), 'node'), 'nodes')
  if (!Array.isArray(nodes)) return []
  return nodes.flatMap((node: unknown) => {
    const value = member(node, 'value')
    return typeof value === 'string' ? [hostOf(value.replace(/^[^=,]*=/, ''))] : []
  })
}

function sayError(status: number, body: string): Label {
  const message = member(parse(body), 'message')
  if (status < 400) return ['sent on']
  const code = `error ${status}`
  return typeof message === 'string'
    ? [`${code}: ${message}`, code, String(status)]
    : [code, String(status)]
}

/** What a client does, in words that its outcome is put behind. */
export interface Call {
  /** `writes /colour`, `curl 10.10.10.1:4001`. */
  readonly deed: string
  /** What is written, with its lifetime; empty for what writes nothing. */
  readonly value: string
  /** The method, if it is a call of version 3's API. */
  readonly rpc?: string
}

/** What a client's request does. */
export function callOf(request: {
  readonly method: string
  readonly url: string
  readonly body: string
}): Call {
  const path = request.url.replace(/^[a-z]+:\/\/[^/]*/, '')
  const rpc = rpcDeedOf(path, request.body)
  if (rpc !== undefined) return rpc
  if (!isKey(path)) {
    const place = request.url.replace(/^[a-z]+:\/\//, '').replace(/\/version$/, '')
    return {
      deed: `curl ${request.method === 'GET' ? '' : `-X ${request.method} `}${place}`,
      value: '',
    }
  }
  const isStrict = /[?&]quorum=true/.test(path)
  const deed = `${verbOf({ ...request, path })} ${shortRoute(path)}${isStrict ? ' by majority' : ''}`
  const ttl = Number.parseInt(formField(request.body, 'ttl'), 10)
  const value = formField(request.body, 'value')
  return { deed, value: Number.isNaN(ttl) ? value : `${value}, ${sayTtl(ttl)}` }
}

/** A call that waits for its answer. */
export const sayWaiting = ({ deed, value }: Call): string =>
  `${deed}: ${value === '' ? '' : `${value}, `}waits`

/** A call that has come to nothing, or to an error. */
export const sayFailed = ({ deed, value }: Call, why: string): string =>
  `${deed}: ${value === '' ? '' : `${value}, `}${why}`

/** Whether an answer tells of a trouble. A key that is not there is none. */
export const isTrouble = ({ rpc }: Call, { status, body }: Answer): boolean =>
  rpc === undefined ? status >= 400 && status !== 404 : rpcOutcomeOf(rpc, body).isFailure

/** A call and its answer: what was written or read, or what went wrong. */
export function sayAnswered(call: Call, { status, headers, body }: Answer): string {
  if (call.rpc !== undefined) {
    const { isFailure, text } = rpcOutcomeOf(call.rpc, body)
    if (isFailure) return sayFailed(call, text)
    const said = text || call.value
    return said === '' ? call.deed : `${call.deed}: ${said}`
  }
  if (status >= 400) {
    const isMissing = status === 404 && member(parse(body), 'errorCode') === 100
    return sayFailed(call, isMissing ? 'no such key' : `error ${status}`)
  }
  if (status >= 300) {
    const [, place = ''] = headers.find(([name]) => name.toLowerCase() === 'location') ?? []
    return sayFailed(call, `sent on to ${hostOf(place)}`)
  }
  const value =
    call.value || valueIn(body) || (call.deed.startsWith('curl ') ? shortText(body) : '')
  return value === '' ? call.deed : `${call.deed}: ${value}`
}

type Answer = Pick<HttpAnswered, 'status' | 'headers' | 'body'>

/** Values longer than this say nothing in a row. */
const LONGEST_VALUE = 30

/** A short answer in words as it is; `answer` for others. */
const shortText = (body: string): string => {
  const text = body.trim()
  return /^[^\n]*[a-z][^\n]*$/i.test(text) && text.length <= LONGEST_VALUE ? text : 'answer'
}

/** The value of the key in an answer, and how long it has still to live; empty when there is none. */
function valueIn(body: string): string {
  const node = member(parse(body), 'node')
  const value = member(node, 'value')
  if (typeof value !== 'string') return ''
  const text = value.length > LONGEST_VALUE ? `${value.slice(0, LONGEST_VALUE - 1)}…` : value
  const ttl = member(node, 'ttl')
  if (typeof ttl !== 'number') return text
  return `${text}, ${sayTtl(ttl)}`
}

/** Seconds, as clients give them, as long as they are easy to read. */
function sayTtl(ttl: number): string {
  const left = Math.abs(ttl)
  const span = left <= 120 ? `${left}s` : formatElapsed(seconds(left))
  return ttl < 0 ? `${span} too late` : `for ${span}`
}

const isKey = (path: string): boolean => /^\/v2\/keys(\/|$)/.test(routeOf(path))

function verbOf({ method, path }: { readonly method: string; readonly path: string }): string {
  if (method === 'GET') return /[?&]wait=true/.test(path) ? 'watches' : 'reads'
  return method === 'DELETE' ? 'deletes' : 'writes'
}

function parse(body: string): unknown {
  try {
    return JSON.parse(body)
  } catch {
    return undefined
  }
}

function member(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined
  return Reflect.get(value, name)
}

/** Path without query and doubled slashes. */
const routeOf = (path: string): string => path.replace(/\?.*$/s, '').replace(/\/{2,}/g, '/')

/** A path without query, and without the prefix of the keys API. */
const shortRoute = (path: string): string => routeOf(path).replace(/^\/v2\/keys\//, '/')

function formField(body: string, name: 'value' | 'ttl'): string {
  const raw = new RegExp(`(?:^|&)${name}=([^&]*)`).exec(body)?.[1] ?? ''
  try {
    return decodeURIComponent(raw)
  } catch {
    return raw
  }
}

/** Host of a URL, or the text itself. */
export const hostOf = (url: string): string => /^[a-z]+:\/\/([^/:]*)/.exec(url)?.[1] ?? url
