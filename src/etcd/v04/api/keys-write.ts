import { type FormValues, formValue } from '../../../base/go/form.ts'
import type { StoreErrorCode } from '../../v2store/error.ts'
import {
  type CompareAndDeleteCommand,
  type CompareAndSwapCommand,
  type CreateCommand,
  createCommand,
  type DeleteCommand,
  type EtcdCommand,
  type KeyWrite,
  type SetCommand,
  type UpdateCommand,
} from '../apply/command.ts'

/** The command for a write request, or the error for its first invalid parameter. */
export type ParsedWrite =
  | { readonly kind: 'command'; readonly command: EtcdCommand }
  | { readonly kind: 'invalid'; readonly code: StoreErrorCode; readonly cause: string }

const INTEGER = /^[+-]?\d+$/
const INDEX = /^\d{1,19}$/

/**
 * Parses a PUT. It validates the TTL, selects the operation, then validates the conditions.
 *
 * @param nowUs - The local wall clock (Unix microseconds), from which the TTL counts.
 *
 * Source: etcd v0.4.9, server/v2/put_handler.go.
 */
export function parsePutRequest(key: string, form: FormValues, nowUs: number): ParsedWrite {
  const expirationUs = parseExpiration(formValue(form, 'ttl'), nowUs)
  if (expirationUs === undefined) return invalid(202, 'Update')
  const write: KeyWrite = { key, value: formValue(form, 'value'), expirationUs }
  const isDirectory = formValue(form, 'dir') === 'true'
  const isCompared = form.has('prevValue') || form.has('prevIndex')
  if (!isCompared && !form.has('prevExist')) {
    return valid(createCommand<SetCommand>({ ...write, name: 'etcd:set', isDirectory }))
  }
  const prevExist = formValue(form, 'prevExist')
  if (prevExist === 'false') {
    const created = { ...write, name: 'etcd:create', isDirectory, isInOrder: false } as const
    return valid(createCommand<CreateCommand>(created))
  }
  if (prevExist === 'true' && !isCompared) {
    if (write.value === '' && expirationUs === null) return invalid(204, 'Update')
    return valid(createCommand<UpdateCommand>({ ...write, name: 'etcd:update' }))
  }
  const conditions = parseConditions(form, 'CompareAndSwap')
  if (conditions.kind === 'invalid') return conditions
  const { prevValue, prevIndex } = conditions
  const swapped = { ...write, name: 'etcd:compareAndSwap', prevValue, prevIndex } as const
  return valid(createCommand<CompareAndSwapCommand>(swapped))
}

/** Parses a POST, which creates an in-order key under `key`. Source: server/v2/post_handler.go. */
export function parsePostRequest(key: string, form: FormValues, nowUs: number): ParsedWrite {
  const expirationUs = parseExpiration(formValue(form, 'ttl'), nowUs)
  if (expirationUs === undefined) return invalid(202, 'Create')
  const created: Omit<CreateCommand, 'digest'> = {
    name: 'etcd:create',
    key,
    value: formValue(form, 'value'),
    expirationUs,
    isDirectory: formValue(form, 'dir') === 'true',
    isInOrder: true,
  }
  return valid(createCommand<CreateCommand>(created))
}

/** Parses a DELETE. Its body is ignored. Source: server/v2/delete_handler.go. */
export function parseDeleteRequest(key: string, form: FormValues): ParsedWrite {
  if (!form.has('prevValue') && !form.has('prevIndex')) {
    const isDirectory = formValue(form, 'dir') === 'true'
    const isRecursive = formValue(form, 'recursive') === 'true'
    return valid(
      createCommand<DeleteCommand>({ name: 'etcd:delete', key, isDirectory, isRecursive }),
    )
  }
  const conditions = parseConditions(form, 'CompareAndDelete')
  if (conditions.kind === 'invalid') return conditions
  const { prevValue, prevIndex } = conditions
  const removed = { name: 'etcd:compareAndDelete', key, prevValue, prevIndex } as const
  return valid(createCommand<CompareAndDeleteCommand>(removed))
}

type Conditions =
  | { readonly kind: 'conditions'; readonly prevValue: string; readonly prevIndex: number }
  | Extract<ParsedWrite, { kind: 'invalid' }>

/** Validates `prevIndex` first, then `prevValue`, which must not be empty. */
function parseConditions(form: FormValues, cause: string): Conditions {
  const index = formValue(form, 'prevIndex')
  if (form.has('prevIndex') && !INDEX.test(index)) return invalid(203, cause)
  const prevValue = formValue(form, 'prevValue')
  if (form.has('prevValue') && prevValue === '') return invalid(201, cause)
  return { kind: 'conditions', prevValue, prevIndex: Number(index) }
}

/**
 * Returns the expiration in Unix microseconds, null without a TTL, or undefined if the TTL is not
 * an int64. Go converts the TTL to int64 nanoseconds, so a huge TTL overflows to a short or
 * negative one.
 *
 * Departure: expirations after the year 2255 are rounded to an even number of microseconds.
 *
 * Source: etcd v0.4.9, store/ttl.go, TTL.
 */
function parseExpiration(ttl: string, nowUs: number): number | null | undefined {
  if (ttl === '') return null
  if (!INTEGER.test(ttl)) return undefined
  const ttlSeconds = BigInt(ttl.replace('+', ''))
  if (ttlSeconds !== BigInt.asIntN(64, ttlSeconds)) return undefined
  const ttlUs = BigInt.asIntN(64, ttlSeconds * 1_000_000_000n) / 1000n
  const endUs = BigInt(nowUs) + ttlUs
  return Number(endUs > Number.MAX_SAFE_INTEGER ? endUs - (endUs % 2n) : endUs)
}

function valid(write: EtcdCommand): ParsedWrite {
  return { kind: 'command', command: write }
}

function invalid(code: StoreErrorCode, cause: string): Extract<ParsedWrite, { kind: 'invalid' }> {
  return { kind: 'invalid', code, cause }
}
