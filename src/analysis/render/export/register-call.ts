import { textOfBytes } from '../../../base/text/utf8.ts'

/** What a request is to a register. */
export interface RegisterCall {
  readonly f: 'read' | 'write' | 'cas'
  /** Those of version 3 do not begin with a slash: the two key spaces are apart. */
  readonly key: string
  /** In EDN; `nil` for none. */
  readonly value: string
}

/** A request for one key: as a register, or as something that a register does not know, such as its end. */
export interface KeyCall {
  readonly key: string
  readonly register: RegisterCall | undefined
}

/** A request as clients make it, by its address. */
export interface Called {
  readonly method: string
  readonly url: string
  readonly body: string
}

const V2_KEYS = /^\w+:\/\/[^/]+\/v2\/keys(\/[^?]*)(?:\?(.*))?$/
const V3_KEYS = /^\w+:\/\/[^/]+\/v3\/kv\/(put|range|txn|deleterange)$/

/** What a request does to a key; undefined when it names none, or only reads what may be behind. */
export function keyCallOf(called: Called): KeyCall | undefined {
  const [, operation] = V3_KEYS.exec(called.url) ?? []
  return operation === undefined ? v2CallOf(called) : v3CallOf(operation, called.body)
}

function v2CallOf({ method, url, body }: Called): KeyCall | undefined {
  const [, key, query = ''] = V2_KEYS.exec(url) ?? []
  const form = new URLSearchParams([query, body].filter((part) => part !== '').join('&'))
  const names = [...form.keys()].sort().join()
  if (key === undefined) return undefined
  const as = (f: RegisterCall['f'], value: string) => ({ key, register: { f, key, value } })
  // A read of one member's own store may be behind: it is none of a register.
  if (method === 'GET') return names === 'quorum' ? as('read', 'nil') : undefined
  const value = JSON.stringify(form.get('value') ?? '')
  if (method === 'PUT' && names === 'value') return as('write', value)
  if (method === 'PUT' && names === 'prevValue,value') {
    return as('cas', `[${JSON.stringify(form.get('prevValue'))} ${value}]`)
  }
  return { key, register: undefined }
}

/** The parts of a request of version 3 that matter here, in the words of the JSON gateway. */
interface KeysRequest {
  readonly key?: string
  readonly value?: string
  readonly serializable?: boolean
  readonly compare?: readonly Comparison[]
  readonly success?: readonly { readonly request_put?: KeysRequest }[]
}

interface Comparison {
  readonly key?: string
  readonly target?: string
  readonly value?: string
}

function v3CallOf(operation: string, body: string): KeyCall | undefined {
  const request = readRequest(body)
  const put = request.success?.[0]?.request_put
  const key = textOf(request.key ?? request.compare?.[0]?.key ?? put?.key)
  const names = namesIn(request)
  const as = (f: RegisterCall['f'], value: string) => ({ key, register: { f, key, value } })
  if (operation === 'range') return names === 'key' ? as('read', 'nil') : undefined
  if (operation === 'put' && names === 'key,value') return as('write', quoted(request.value))
  const before = operation === 'txn' ? comparedTo(request) : undefined
  if (before === undefined || namesIn(put) !== 'key,value') return { key, register: undefined }
  return as('cas', `[${before} ${quoted(put?.value)}]`)
}

/** What a transaction expects of the one key that it then writes; undefined for all other transactions. */
function comparedTo({ compare = [], success = [] }: KeysRequest): string | undefined {
  const [compared] = compare
  if (compared === undefined || compare.length + success.length !== 2) return undefined
  if (success[0]?.request_put?.key !== compared.key) return undefined
  const names = namesIn(compared)
  if (names === 'key,target,value') return quoted(compared.value)
  // No version and no revision of its creation: there is no such key.
  const isAbsent = names === 'key' || (names === 'key,target' && compared.target === 'CREATE')
  return isAbsent ? 'nil' : undefined
}

const namesIn = (fields: object | undefined): string =>
  Object.keys(fields ?? {})
    .sort()
    .join()

function readRequest(body: string): KeysRequest {
  try {
    const request: unknown = JSON.parse(body)
    return typeof request === 'object' && request !== null ? request : {}
  } catch {
    // Clients may send anything.
    return {}
  }
}

const quoted = (base64: string | undefined): string => JSON.stringify(textOf(base64))

/** A value of version 3 as people read it; what is not base64 stays as it is. */
export function textOf(base64 = ''): string {
  try {
    return textOfBytes(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)))
  } catch {
    return base64
  }
}
