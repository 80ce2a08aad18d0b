import { decodeUtf8Lossless } from '../../../base/text/utf8.ts'

/** A request, interpreted as a register operation. */
export interface RegisterCall {
  readonly f: 'read' | 'write' | 'cas'
  /** v2 keys start with a slash and v3 keys do not, which keeps the two keyspaces apart. */
  readonly key: string
  /** An EDN value; `nil` for none. */
  readonly value: string
}

/**
 * A request on a single key. `register` is undefined if the register model does not support the
 * operation, e.g. a delete.
 */
export interface SingleKeyRequest {
  readonly key: string
  readonly register: RegisterCall | undefined
}

export interface ClientRequest {
  readonly method: string
  readonly url: string
  readonly body: string
}

const V2_KEYS = /^\w+:\/\/[^/]+\/v2\/keys(\/[^?]*)(?:\?(.*))?$/
const V3_KEYS = /^\w+:\/\/[^/]+\/v3\/kv\/(put|range|txn|deleterange)$/

/** Classifies a request. Returns undefined if it targets no key or is a read that may be stale. */
export function parseKeyCall(request: ClientRequest): SingleKeyRequest | undefined {
  const [, operation] = V3_KEYS.exec(request.url) ?? []
  return operation === undefined ? parseV2Call(request) : parseV3Call(operation, request.body)
}

function parseV2Call({ method, url, body }: ClientRequest): SingleKeyRequest | undefined {
  const [, key, query = ''] = V2_KEYS.exec(url) ?? []
  const form = new URLSearchParams([query, body].filter((part) => part !== '').join('&'))
  const names = [...form.keys()].sort().join()
  if (key === undefined) return undefined
  const as = (f: RegisterCall['f'], value: string) => ({ key, register: { f, key, value } })
  // A non-quorum read may be stale, so it is not a register operation.
  if (method === 'GET') return names === 'quorum' ? as('read', 'nil') : undefined
  const value = JSON.stringify(form.get('value') ?? '')
  if (method === 'PUT' && names === 'value') return as('write', value)
  if (method === 'PUT' && names === 'prevValue,value') {
    return as('cas', `[${JSON.stringify(form.get('prevValue'))} ${value}]`)
  }
  return { key, register: undefined }
}

/** The relevant fields of a v3 request, as named by the JSON gateway. */
interface V3Request {
  readonly key?: string
  readonly value?: string
  readonly serializable?: boolean
  readonly compare?: readonly Comparison[]
  readonly success?: readonly { readonly request_put?: V3Request }[]
}

interface Comparison {
  readonly key?: string
  readonly target?: string
  readonly value?: string
}

function parseV3Call(operation: string, body: string): SingleKeyRequest | undefined {
  const request = readRequest(body)
  const put = request.success?.[0]?.request_put
  const key = decodeBase64Text(request.key ?? request.compare?.[0]?.key ?? put?.key)
  const names = fieldNames(request)
  const as = (f: RegisterCall['f'], value: string) => ({ key, register: { f, key, value } })
  if (operation === 'range') return names === 'key' ? as('read', 'nil') : undefined
  if (operation === 'put' && names === 'key,value') return as('write', quoted(request.value))
  const before = operation === 'txn' ? getExpectedValue(request) : undefined
  if (before === undefined || fieldNames(put) !== 'key,value') return { key, register: undefined }
  return as('cas', `[${before} ${quoted(put?.value)}]`)
}

/**
 * For a transaction that compares and then writes a single key, returns the expected value. Returns
 * undefined for any other transaction.
 */
function getExpectedValue({ compare = [], success = [] }: V3Request): string | undefined {
  const [compared] = compare
  if (compared === undefined || compare.length + success.length !== 2) return undefined
  if (success[0]?.request_put?.key !== compared.key) return undefined
  const names = fieldNames(compared)
  if (names === 'key,target,value') return quoted(compared.value)
  // Comparing the version or create revision with 0 tests that the key does not exist.
  const isAbsent = names === 'key' || (names === 'key,target' && compared.target === 'CREATE')
  return isAbsent ? 'nil' : undefined
}

const fieldNames = (fields: object | undefined): string =>
  Object.keys(fields ?? {})
    .sort()
    .join()

function readRequest(body: string): V3Request {
  try {
    const request: unknown = JSON.parse(body)
    return typeof request === 'object' && request !== null ? request : {}
  } catch {
    // Clients may send invalid JSON.
    return {}
  }
}

const quoted = (base64: string | undefined): string => JSON.stringify(decodeBase64Text(base64))

/** Decodes a base64 v3 key or value. Invalid base64 is returned unchanged. */
export function decodeBase64Text(base64 = ''): string {
  try {
    return decodeUtf8Lossless(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)))
  } catch {
    return base64
  }
}
