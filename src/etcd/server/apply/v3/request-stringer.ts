import { goQuote } from '../../../../base/go/quote.ts'
import { hashToHexId } from '../../../../base/hash.ts'
import type { System } from '../../../../sim/host/system.ts'
import { internalErrorMessage, type RpcErrorName } from '../../../api/errors.ts'
import { type FieldDescriptor, fieldsOf, isDefaultValue } from '../../../api/field-descriptors.ts'
import type { MessageName } from '../../../api/schema.ts'
import type { AuthInfo } from '../../../auth/permission.ts'
import { logEvent } from '../../logger.ts'
import {
  type InternalRaftRequest,
  RAFT_REQUEST_FIELDS,
  type V3Operation,
  type V3OperationRequests,
} from './internal-raft-request.ts'

/** Upper bound of the duration that is logged for a failed request. */
const MAX_FAILED_APPLY_US = 80

/**
 * Logs a request that failed at apply time. Every member logs it.
 * Source: etcd v3.4.23, etcdserver/util.go, warnOfFailedRequest.
 */
export function logFailedApply(
  logged: InternalRaftRequest,
  error: RpcErrorName,
  system: System,
): void {
  const took = `${system.randomInt('refusal-time', 8, MAX_FAILED_APPLY_US)}.${system.randomInt('refusal-time', 1, 999)}µs`
  const request = formatRaftRequest(logged)
  const reason = internalErrorMessage(error)
  const message = `failed to apply request ${goQuote(request)} with response ""`
  logEvent(system, {
    level: 'warn',
    msg: 'failed to apply request',
    fields: { took, request, response: '', error: reason },
    capnslog: [['W', 'etcdserver', `${message} took (${took}) to execute, err is ${reason}`]],
  })
}

/**
 * Formats a request as etcd logs it, with values replaced by their sizes.
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal_stringer.go.
 */
export function formatRaftRequest({ id, authInfo, operation }: InternalRaftRequest): string {
  return `header:<${formatHeader(id, authInfo)}> ${formatOperation(operation)}`
}

function formatHeader(id: string, { user, revision }: AuthInfo): string {
  // Upstream request IDs are 64-bit numbers, so derive one from the string ID.
  const number = BigInt(`0x${hashToHexId(id).slice(0, 15)}`)
  const userFields = revision === 0 ? '' : `username:${goQuote(user)} auth_revision:${revision} `
  return `ID:${number} ${userFields}`
}

function formatOperation(operation: V3Operation): string {
  switch (operation.kind) {
    case 'put':
      return `put:<${formatPut(operation.request)}>`
    case 'txn':
      return `txn:<${formatTxnRequest(operation.request)}>`
    case 'lease-grant':
      return `lease_grant:<ttl:${operation.request.ttl}-second id:${hexId(operation.request.id)}>`
    case 'lease-revoke':
      return `lease_revoke:<id:${hexId(operation.request.id)}>`
    case 'authenticate':
      return `authenticate:<name:${operation.request.name} simple_token:${operation.request.prefix}>`
    case 'user-add':
      return `auth_user_add:<name:${operation.request.name}>`
    case 'user-change-password':
      return `auth_user_change_password:<name:${operation.request.name}>`
    default: {
      const [field, name] = RAFT_REQUEST_FIELDS[operation.kind]
      return `${field}:<${formatProtoText(name, operation.request)}> `
    }
  }
}

function hexId(id: string): string {
  const value = BigInt(id)
  const digits = (value < 0n ? -value : value).toString(16)
  return value < 0n ? `-${digits.padStart(15, '0')}` : digits.padStart(16, '0')
}

function formatPut(request: V3OperationRequests['put']): string {
  const { key, value, ...rest } = request
  const size = value.length === 0 ? '' : `value_size:${value.length} `
  return `${formatProtoText('PutRequest', { key })}${size}${formatProtoText('PutRequest', rest)}`
}

/** Formats a txn, with values replaced by their sizes. */
export function formatTxnRequest({
  compare,
  success,
  failure,
}: V3OperationRequests['txn']): string {
  const conditions = compare.map(({ value, ...rest }) => {
    const size = value.length === 0 ? '' : `value_size:${value.length} `
    return `${formatProtoText('Compare', rest)}${size}`
  })
  const parts = [conditions, success.map(formatRequestOp), failure.map(formatRequestOp)]
  const [compares, then, otherwise] = parts.map((items) => items.join(' '))
  return `compare:<${compares}> success:<${then}> failure:<${otherwise}>`
}

function formatRequestOp(action: V3OperationRequests['txn']['success'][number]): string {
  if (action.requestPut !== undefined) return `request_put:<${formatPut(action.requestPut)}>`
  if (action.requestTxn !== undefined) return `request_txn:<${formatTxnRequest(action.requestTxn)}>`
  return formatProtoText('RequestOp', action)
}

/** Formats a message in protobuf text format: `key:"a" limit:1 `. */
export function formatProtoText(name: MessageName, message: object): string {
  let text = ''
  const values = message as Readonly<Record<string, unknown>>
  for (const field of fieldsOf(name)) {
    const value = values[field.property]
    const items = field.isList ? ((value ?? []) as readonly unknown[]) : [value]
    for (const item of items) text += formatField(field, item)
  }
  return text
}

function formatField({ name, message, values, type }: FieldDescriptor, value: unknown): string {
  if (value === undefined) return ''
  if (message !== undefined) return `${name}:<${formatProtoText(message, value as object)}> `
  if (isDefaultValue(type, value)) return ''
  if (values !== undefined) return `${name}:${values.names[value as number] ?? value} `
  const isText = type === 'bytes' || type === 'string'
  return `${name}:${isText ? goQuote(value as string) : value} `
}
