import { type Micros, seconds } from '../../base/time.ts'
import type { Headers, Method } from '../../sim/network/http.ts'
import { encodeForm, escapeSegment } from '../../sim/network/request-url.ts'

/** An HTTP request for the simulated curl to send. */
export interface ClientRequest {
  readonly method: Method
  /** Absolute URL, such as `http://10.10.10.1:4001/v2/keys/a?recursive=true`. */
  readonly url: string
  /** Headers in addition to Host, User-Agent, Accept and Content-Length. */
  readonly headers: Headers
  /** Byte string; empty for no body. */
  readonly body: string
  /** Maximum redirects to follow. With 0, the redirect itself is the response. */
  readonly redirects: number
  /** Timeout for the whole request, including redirects; `NEVER` for none. */
  readonly timeoutUs: Micros
  /** Timeout for each dial (`--connect-timeout`). Default: the operating system's. */
  readonly connectTimeoutUs?: Micros
}

/** Redirect and timeout options common to all requests. */
export interface CallLimits {
  /** Maximum redirects to follow, so that writes reach the leader. Default: 10. */
  readonly redirects?: number | undefined
  /** Timeout for the whole request. Default: 5 s, or 60 s for a watch. */
  readonly timeoutUs?: Micros | undefined
  /** Timeout for each dial. Default: the operating system's. */
  readonly connectTimeoutUs?: Micros | undefined
}

/** A key and the client URL of the member to contact. */
export interface KeyTarget {
  /** `http://10.10.10.1:4001`, without a trailing slash. */
  readonly endpoint: string
  /** `/a/b`; a missing leading slash is added. */
  readonly key: string
}

/** Parameters of a v2 PUT. Undefined fields are not sent. */
export interface PutFields extends KeyTarget, CallLimits {
  readonly value?: string | undefined
  /** In seconds; an empty string removes the TTL. */
  readonly ttl?: number | '' | undefined
  /** Create a directory. */
  readonly dir?: boolean | undefined
  readonly prevValue?: string | undefined
  readonly prevIndex?: number | undefined
  readonly prevExist?: boolean | undefined
}

/** Parameters of a v2 GET. Undefined fields are not sent. */
export interface GetFields extends KeyTarget, CallLimits {
  readonly recursive?: boolean | undefined
  readonly sorted?: boolean | undefined
  /** Redirect the read to the leader (0.4). */
  readonly consistent?: boolean | undefined
  /** Send the read through the Raft log. */
  readonly quorum?: boolean | undefined
}

/** Parameters of a v2 DELETE. Undefined fields are not sent. */
export interface DeleteFields extends KeyTarget, CallLimits {
  readonly recursive?: boolean | undefined
  readonly dir?: boolean | undefined
  readonly prevValue?: string | undefined
  readonly prevIndex?: number | undefined
}

/** Parameters of a v2 watch. Undefined fields are not sent. */
export interface WatchFields extends KeyTarget, CallLimits {
  readonly recursive?: boolean | undefined
  /** First store index to report. */
  readonly waitIndex?: number | undefined
  /** Keep the response open and stream all later events. */
  readonly stream?: boolean | undefined
}

/** Parameters of an arbitrary HTTP request. */
export interface CurlFields extends CallLimits {
  readonly url: string
  /** Default: GET, or PUT if there is a body. */
  readonly method?: Method | undefined
  readonly headers?: Headers | undefined
  readonly body?: string | undefined
}

const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]
export const DEFAULT_TIMEOUT_US = seconds(5)
export const WATCH_TIMEOUT_US = seconds(60)
export const DEFAULT_REDIRECTS = 10

/**
 * Builds `PUT /v2/keys/<key>`, with `value`, `ttl` and `dir` in the form body and the conditions in
 * the query.
 */
export function putRequest(fields: PutFields): ClientRequest {
  const { value, ttl, dir, prevValue, prevIndex, prevExist } = fields
  const body = encodeForm(
    definedFields([
      ['value', value],
      ['ttl', ttl],
      ['dir', dir],
    ]),
  )
  const query = definedFields([
    ['prevValue', prevValue],
    ['prevIndex', prevIndex],
    ['prevExist', prevExist],
  ])
  return { method: 'PUT', url: keyUrl(fields, query), headers: FORM, body, ...limits(fields) }
}

/** `GET /v2/keys/<key>`. */
export function getRequest(fields: GetFields): ClientRequest {
  const { recursive, sorted, consistent, quorum } = fields
  const query = definedFields([
    ['recursive', recursive],
    ['sorted', sorted],
    ['consistent', consistent],
    ['quorum', quorum],
  ])
  return { method: 'GET', url: keyUrl(fields, query), headers: [], body: '', ...limits(fields) }
}

/** `DELETE /v2/keys/<key>`. */
export function deleteRequest(fields: DeleteFields): ClientRequest {
  const { recursive, dir, prevValue, prevIndex } = fields
  const query = definedFields([
    ['recursive', recursive],
    ['dir', dir],
    ['prevValue', prevValue],
    ['prevIndex', prevIndex],
  ])
  return { method: 'DELETE', url: keyUrl(fields, query), headers: [], body: '', ...limits(fields) }
}

/**
 * Builds `GET /v2/keys/<key>?wait=true`, which returns the first change, or every change with
 * `stream`.
 */
export function watchRequest(fields: WatchFields): ClientRequest {
  const { recursive, waitIndex, stream } = fields
  const query = definedFields([
    ['wait', true],
    ['recursive', recursive],
    ['waitIndex', waitIndex],
    ['stream', stream],
  ])
  const limited = limits({ ...fields, timeoutUs: fields.timeoutUs ?? WATCH_TIMEOUT_US })
  return { method: 'GET', url: keyUrl(fields, query), headers: [], body: '', ...limited }
}

/** Builds an arbitrary request. As in curl, a body without a Content-Type is sent as a form. */
export function curlRequest(fields: CurlFields): ClientRequest {
  const { url, headers = [], body = '' } = fields
  const method = fields.method ?? (body === '' ? 'GET' : 'PUT')
  const hasContentType = headers.some(([name]) => name.toLowerCase() === 'content-type')
  const sent = body === '' || hasContentType ? headers : [...headers, ...FORM]
  return { method, url, headers: sent, body, ...limits(fields) }
}

type Field = readonly [name: string, value: string | number | boolean | undefined]

/** Drops undefined fields and converts the rest to strings. */
function definedFields(fields: readonly Field[]): [string, string][] {
  const given: [string, string][] = []
  for (const [name, value] of fields) if (value !== undefined) given.push([name, String(value)])
  return given
}

function keyUrl({ endpoint, key }: KeyTarget, query: readonly [string, string][]): string {
  const path = key
    .split('/')
    .filter((part, position) => part !== '' || position > 0)
    .map(escapeSegment)
    .join('/')
  const end = query.length === 0 ? '' : `?${encodeForm(query)}`
  return `${endpoint}/v2/keys/${path}${end}`
}

function limits(
  given: CallLimits,
): Pick<ClientRequest, 'redirects' | 'timeoutUs' | 'connectTimeoutUs'> {
  const { redirects = DEFAULT_REDIRECTS, timeoutUs = DEFAULT_TIMEOUT_US, connectTimeoutUs } = given
  return { redirects, timeoutUs, ...(connectTimeoutUs === undefined ? {} : { connectTimeoutUs }) }
}

/** Replaces `$name` in a URL such as `http://host:2379/v2/members/$name`. */
export const replaceMemberVariable = (url: string, replace: (name: string) => string): string =>
  url.replace(/(?<=\/v2\/members\/)\$([\w-]+)$/, (_, name: string) => replace(name))
