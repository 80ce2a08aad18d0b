import { goQuote } from '../../../../base/go/quote.ts'
import { hashDigits } from '../../../../base/hash.ts'
import type { System } from '../../../../sim/host/system.ts'
import { type FailureName, innerText } from '../../../api/errors.ts'
import { fieldsOf, isZero, type PlannedField } from '../../../api/field-descriptors.ts'
import type { MessageName } from '../../../api/schema.ts'
import type { Asker } from '../../../auth/permission.ts'
import { say } from '../../logger.ts'
import {
  LOG_FIELDS,
  type LoggedOperation,
  type Operation,
  type Operations,
} from './internal-raft-request.ts'

/** Microseconds that a refused request takes at most. */
const MAX_US = 80

/**
 * Says that a request was refused when it was applied; every member does.
 *
 * Source: etcd v3.4.23, etcdserver/util.go, warnOfFailedRequest.
 */
export function sayFailed(logged: LoggedOperation, why: FailureName, system: System): void {
  const took = `${system.draw('refusal-time', 8, MAX_US)}.${system.draw('refusal-time', 1, 999)}µs`
  const what = `failed to apply request ${goQuote(requestText(logged))} with response ""`
  say(system, 'W', 'etcdserver', `${what} took (${took}) to execute, err is ${innerText(why)}`)
}

/**
 * A request of the log as the journal shows it, values replaced by their size.
 *
 * Source: etcd v3.4.23, etcdserver/etcdserverpb/raft_internal_stringer.go.
 */
export function requestText({ id, asker, operation }: LoggedOperation): string {
  return `header:<${headerText(id, asker)}> ${operationText(operation)}`
}

function headerText(id: string, { user, revision }: Asker): string {
  // Upstream's ids are numbers of 64 bits.
  const number = BigInt(`0x${hashDigits(id).slice(0, 15)}`)
  const who = revision === 0 ? '' : `username:${goQuote(user)} auth_revision:${revision} `
  return `ID:${number} ${who}`
}

function operationText(operation: Operation): string {
  switch (operation.kind) {
    case 'put':
      return `put:<${putText(operation.request)}>`
    case 'txn':
      return `txn:<${txnText(operation.request)}>`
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
      const [field, name] = LOG_FIELDS[operation.kind]
      return `${field}:<${fieldsText(name, operation.request)}> `
    }
  }
}

function hexId(id: string): string {
  const value = BigInt(id)
  const digits = (value < 0n ? -value : value).toString(16)
  return value < 0n ? `-${digits.padStart(15, '0')}` : digits.padStart(16, '0')
}

function putText(request: Operations['put']): string {
  const { key, value, ...rest } = request
  const size = value.length === 0 ? '' : `value_size:${value.length} `
  return `${fieldsText('PutRequest', { key })}${size}${fieldsText('PutRequest', rest)}`
}

/** A transaction, values replaced by their size. */
export function txnText({ compare, success, failure }: Operations['txn']): string {
  const conditions = compare.map(({ value, ...rest }) => {
    const size = value.length === 0 ? '' : `value_size:${value.length} `
    return `${fieldsText('Compare', rest)}${size}`
  })
  const parts = [conditions, success.map(stepText), failure.map(stepText)]
  const [asked, then, otherwise] = parts.map((texts) => texts.join(' '))
  return `compare:<${asked}> success:<${then}> failure:<${otherwise}>`
}

function stepText(does: Operations['txn']['success'][number]): string {
  if (does.requestPut !== undefined) return `request_put:<${putText(does.requestPut)}>`
  if (does.requestTxn !== undefined) return `request_txn:<${txnText(does.requestTxn)}>`
  return fieldsText('RequestOp', does)
}

/** A message in protobuf's text form: `key:"a" limit:1 `. */
export function fieldsText(name: MessageName, message: object): string {
  let text = ''
  const values = message as Readonly<Record<string, unknown>>
  for (const field of fieldsOf(name)) {
    const value = values[field.property]
    const items = field.isList ? ((value ?? []) as readonly unknown[]) : [value]
    for (const item of items) text += itemText(field, item)
  }
  return text
}

function itemText({ name, message, values, type }: PlannedField, value: unknown): string {
  if (value === undefined) return ''
  if (message !== undefined) return `${name}:<${fieldsText(message, value as object)}> `
  if (isZero(type, value)) return ''
  if (values !== undefined) return `${name}:${values.names[value as number] ?? value} `
  const isText = type === 'bytes' || type === 'string'
  return `${name}:${isText ? goQuote(value as string) : value} `
}
