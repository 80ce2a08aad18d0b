import { toByteArray } from '../../base/text/bytes.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { truncate } from '../../base/text/truncate.ts'
import { decodeUtf8Lossless } from '../../base/text/utf8.ts'
import type { KeyValue } from '../../etcd/client/conclusion.ts'
import type { GrpcPreview } from '../../sim/network/grpc-preview.ts'

const MAX_VALUE_LENGTH = 30

/** Stands for the value of a put that keeps the current one. */
export const SAME_VALUE = '(same value)'

export const truncateValue = (text: string): string => truncate(text, MAX_VALUE_LENGTH)

/** Formats a value on one line. It is quoted if it is empty, or if its white space would be lost. */
export function formatValue(value: string, maxLength = MAX_VALUE_LENGTH): string {
  const shown = truncate(value, maxLength)
  return /^$|^ | $| {2}|^"|\p{Cc}/u.test(value) ? JSON.stringify(shown) : shown
}

/**
 * Quotes a key or lock name. One that starts with a slash cannot be mistaken for a word, so it is
 * quoted only where a value would be.
 */
export const quoteName = (name: string): string =>
  name && (name.startsWith('/') ? formatValue(name, Infinity) : JSON.stringify(name))

/** The parts of a request that are needed to describe its response. */
export interface AnswerContext {
  /** The key that a read names, which may be a prefix, a directory or the start of a range. */
  readonly key?: string
  /** True for a read that asks for no values. */
  readonly isKeysOnly?: boolean
  /** The changes that a transaction makes if its compare fails, such as `writes "a": 1`. */
  readonly otherwise?: readonly string[]
}

/** Whether a read has returned a key other than the one that it names. */
export const isOtherKey = ({ key }: AnswerContext, returned: string): boolean =>
  key !== undefined && key !== returned

/** Formats the only result of a read. Its key is left out if the request has named it. */
export function formatOnlyPair(context: AnswerContext, [key, value]: KeyValue): string {
  if (context.isKeysOnly) return formatValue(key)
  return `${isOtherKey(context, key) ? `${formatValue(key)} = ` : ''}${formatValue(value)}`
}

export const formatFailedCompare = ({ otherwise = [] }: AnswerContext): string =>
  `compare failed${otherwise.length === 0 ? '' : `, so it ${otherwise.join(' and ')}`}`

/**
 * The fields of v3 requests and responses that are used to describe a call. A field that has its
 * default value is absent.
 */
interface RpcFields {
  readonly key?: string
  readonly value?: string
  readonly name?: string
  readonly ttl?: number
  readonly kvs?: readonly RpcFields[]
  readonly count?: number
  readonly deleted?: number
  readonly succeeded?: boolean
  readonly ignoreValue?: boolean
  readonly keysOnly?: boolean
  readonly success?: readonly RpcFields[]
  readonly failure?: readonly RpcFields[]
  readonly requestPut?: RpcFields
  readonly requestDeleteRange?: RpcFields
  readonly createRequest?: RpcFields
}

/** The description of a v3 API request. */
interface RpcCall extends AnswerContext {
  readonly description: string
  /** The description without key names, for narrow diagrams. */
  readonly short: string
  readonly value: string
  readonly rpc: string
}

/** Generic descriptions by RPC method. */
const DESCRIPTIONS: Readonly<Record<string, string>> = {
  Range: 'reads keys',
  Put: 'writes a key',
  DeleteRange: 'deletes keys',
  Txn: 'runs a transaction',
  Compact: 'compacts old revisions',
  Watch: 'watches keys',
  LeaseGrant: 'requests a lease',
  LeaseKeepAlive: 'keeps a lease alive',
  LeaseRevoke: 'revokes a lease',
  Lock: 'requests a lock',
  Unlock: 'releases a lock',
  Campaign: 'campaigns',
  Resign: 'resigns',
  MemberList: 'lists members',
  Status: 'requests status',
  Alarm: 'requests alarms',
  Defragment: 'defragments',
}

type DescriptionAndValue = readonly [description: string, value?: string]

/** Descriptions that include the key, lock or election name. */
const DETAILED_DESCRIPTIONS: Readonly<
  Record<string, (message: RpcFields) => DescriptionAndValue | undefined>
> = {
  Put: (put) => [`writes ${decodeName(put.key)}`, decodeValue(put)],
  Range: ({ key, keysOnly }) => [`reads ${decodeName(key)}${keysOnly ? ' (keys only)' : ''}`],
  DeleteRange: ({ key }) => [`deletes ${decodeName(key)}`],
  Txn({ success = [] }) {
    const put = success.find((op) => op.requestPut !== undefined)?.requestPut
    return put && [`conditionally writes ${decodeName(put.key)}`, decodeValue(put)]
  },
  Watch: ({ createRequest: request }) =>
    request?.key === undefined ? undefined : [`watches ${decodeName(request.key)}`],
  LeaseGrant: ({ ttl = 0 }) => ['requests a lease', `TTL ${ttl}s`],
  Lock: ({ name }) => [`requests lock ${decodeName(name)}`],
  Campaign: ({ name }) => [`campaigns in election ${decodeName(name)}`],
}

/** Describes a v3 API request. Returns undefined for any other request. */
export function describeRpc(path: string, { grpcPreview }: GrpcPreview): RpcCall | undefined {
  const [, rpc] = /^\/(?:etcdserver|v3lock|v3election)pb\.\w+\/(\w+)$/.exec(path) ?? []
  if (rpc === undefined) return undefined
  const message: RpcFields = grpcPreview?.messages[0] ?? {}
  const short = DESCRIPTIONS[rpc] ?? `calls ${rpc}`
  const [description, value = ''] = DETAILED_DESCRIPTIONS[rpc]?.(message) ?? [short]
  const { key, keysOnly: isKeysOnly = false, failure = [] } = message
  const otherwise = failure.flatMap(describeChange)
  return { description, short, value, rpc, key: decodeBytes(key), isKeysOnly, otherwise }
}

function describeChange({ requestPut: put, requestDeleteRange: range }: RpcFields): string[] {
  if (put !== undefined) return [`writes ${decodeName(put.key)}: ${decodeValue(put)}`]
  return range === undefined ? [] : [`deletes ${decodeName(range.key)}`]
}

/**
 * Summarizes a v3 API response as its result or error message. The text is empty if there is
 * nothing to show.
 */
export function summarizeRpcResponse(
  rpc: string,
  { grpcPreview }: GrpcPreview,
  context: AnswerContext = {},
): { readonly isFailure: boolean; readonly text: string } {
  const result: RpcFields = grpcPreview?.messages[0] ?? {}
  const error = grpcPreview?.error
  if (error !== undefined) {
    return { isFailure: true, text: error.text.replace(/(etcdserver|mvcc): /g, '') }
  }
  const { kvs = [], count = 0, deleted, succeeded } = result
  if (rpc === 'Range' && (kvs.length > 0 || count > 0)) {
    const text =
      kvs.length === 1
        ? formatOnlyPair(context, [decodeBytes(kvs[0]?.key), decodeBytes(kvs[0]?.value)])
        : formatCount(count, 'key')
    return { isFailure: false, text }
  }
  const isMissing = rpc === 'Range' || (rpc === 'DeleteRange' && deleted === undefined)
  if (isMissing) return { isFailure: false, text: 'key not found' }
  if (rpc === 'Lock' && result.key !== undefined)
    return { isFailure: false, text: `granted as ${decodeName(result.key)}` }
  if (rpc === 'LeaseKeepAlive' && grpcPreview?.messages.length && !result.ttl)
    return { isFailure: false, text: 'lease not found' }
  return {
    isFailure: false,
    text: rpc === 'Txn' && succeeded !== true ? formatFailedCompare(context) : '',
  }
}

const decodeBytes = (bytes = ''): string => decodeUtf8Lossless(toByteArray(bytes))

const decodeValue = ({ value, ignoreValue }: RpcFields): string =>
  ignoreValue ? SAME_VALUE : formatValue(decodeBytes(value))

const decodeName = (bytes = ''): string => quoteName(truncateValue(decodeBytes(bytes)))
