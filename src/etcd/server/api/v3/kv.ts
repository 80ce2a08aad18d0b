import type { System } from '../../../../sim/host/system.ts'
import { ENUMS, type Message } from '../../../api/schema.ts'
import { type RpcResult, typedMessage } from '../../../api/typed-message.ts'
import { checkKeyPermission } from '../../../auth/permission.ts'
import { readRange } from '../../../mvcc/range.ts'
import type { RangeRequest, TxnRequest } from '../../../mvcc/request.ts'
import { isRejected, type KvError } from '../../../mvcc/response.ts'
import { applyTransaction } from '../../../mvcc/transaction.ts'
import {
  validatePutRequest,
  validateRangeRequest,
  validateTxnRequest,
} from '../../../mvcc/validate.ts'
import { beginWriteTxn } from '../../../mvcc/write.ts'
import { checkTxnPermission } from '../../apply/v3/permission.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { RpcHandlers } from './handler.ts'
import {
  proposeForCall,
  rejectOverQuota,
  resolveAuthInfo,
  startLinearizableRead,
  startSerializableRead,
} from './propose.ts'
import { failCall, sendRpcResponse } from './reply.ts'

/**
 * Checks permissions and serves a Range request from local state. Source: etcd v3.4.23,
 * etcdserver/v3_server.go, doSerialize.
 */
export function rangeLocally(
  server: ApiMember,
  call: V3Call,
  request: Message<'RangeRequest'>,
  system: System,
): RpcResult {
  const { backend } = server
  const authInfo = resolveAuthInfo(server, call, system)
  if ('error' in authInfo) return authInfo
  const { key, rangeEnd } = request
  const error = checkKeyPermission(backend.users, authInfo, { kind: 'read', key, rangeEnd })
  if (error !== undefined) return { error }
  const result = readRange(backend.keys, request, profileOf(system))
  return isRejected(result) ? result : typedMessage('RangeResponse', result)
}

/** Checks permissions and serves a read-only txn from local state. */
export function readTxnLocally(
  server: ApiMember,
  call: V3Call,
  request: Message<'TxnRequest'>,
  system: System,
): RpcResult {
  const { backend } = server
  const authInfo = resolveAuthInfo(server, call, system)
  if ('error' in authInfo) return authInfo
  const error = checkTxnPermission(backend, authInfo, request, profileOf(system))
  if (error !== undefined) return { error }
  const result = applyTransaction(
    beginWriteTxn(backend.keys),
    request,
    () => false,
    profileOf(system),
  )
  if ('kind' in result) return { error: result.reason }
  return isRejected(result) ? result : typedMessage('TxnResponse', result)
}

/** Sends the result as either a response or an error. */
export function sendRpcResult(
  server: ApiMember,
  call: V3Call,
  result: RpcResult,
  system: System,
): void {
  if ('error' in result) failCall(server, call, result.error, system)
  else sendRpcResponse(server, call, result, system)
}

/** Nested transactions count as writes. Source: etcd v3.4.23, etcdserver/v3_server.go, isTxnReadonly. */
const isReadOnly = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].every(({ requestRange }) => requestRange !== undefined)

const isSerializable = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].every(({ requestRange }) => requestRange?.serializable === true)

/** Returns true for a linearizable Range or read-only Txn. The casts follow from the method. */
export function isLinearizableRead({ method }: V3Call, message: object): boolean {
  if (method === 'etcdserverpb.KV/Range') return !(message as Message<'RangeRequest'>).serializable
  const txn = message as TxnRequest
  return method === 'etcdserverpb.KV/Txn' && isReadOnly(txn) && !isSerializable(txn)
}

/** Source: etcd v3.6.14, etcdserver/api/v3rpc/key.go, checkRangeRequest. */
function validateRange(request: RangeRequest, system: System): KvError | undefined {
  const error = validateRangeRequest(request)
  if (error !== undefined || !profileOf(system).validatesSortOptions) return error
  const isKnown =
    request.sortOrder in ENUMS.SortOrder.names && request.sortTarget in ENUMS.SortTarget.names
  return isKnown ? undefined : 'invalid-sort-option'
}

function handleTxn(
  server: ApiMember,
  call: V3Call,
  request: Message<'TxnRequest'>,
  system: System,
): void {
  const operation = { kind: 'txn', request } as const
  if (rejectOverQuota(server, call, operation, system)) return
  const error = validateTxnRequest(request, server.config.v3.maxTxnOps, (range) =>
    validateRange(range, system),
  )
  if (error !== undefined) failCall(server, call, error, system)
  else if (!isReadOnly(request)) {
    const logged = server.rules.member.txnToPropose(request, server.backend.keys)
    proposeForCall(server, { call, operation: { kind: 'txn', request: logged } }, system)
  } else {
    const start = isSerializable(request) ? startSerializableRead : startLinearizableRead
    const sinceUs = system.monotonic()
    start(server, call, { kind: 'read-transaction', call, request, sinceUs }, system)
  }
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/key.go. */
export const KV_HANDLERS: RpcHandlers<'etcdserverpb.KV/'> = {
  'etcdserverpb.KV/Range': (server, call, request, system) => {
    const error = validateRange(request, system)
    if (error !== undefined) failCall(server, call, error, system)
    else {
      const start = request.serializable ? startSerializableRead : startLinearizableRead
      start(server, call, { kind: 'range', call, request, sinceUs: system.monotonic() }, system)
    }
  },
  'etcdserverpb.KV/Put': (server, call, request, system) => {
    const operation = { kind: 'put', request } as const
    if (rejectOverQuota(server, call, operation, system)) return
    const error = validatePutRequest(request)
    if (error !== undefined) failCall(server, call, error, system)
    else proposeForCall(server, { call, operation }, system)
  },
  'etcdserverpb.KV/Txn': handleTxn,
  'etcdserverpb.KV/DeleteRange': (server, call, request, system) => {
    const error = validateRangeRequest(request)
    if (error !== undefined) failCall(server, call, error, system)
    else proposeForCall(server, { call, operation: { kind: 'delete-range', request } }, system)
  },
  'etcdserverpb.KV/Compact': (server, call, request, system) =>
    proposeForCall(server, { call, operation: { kind: 'compaction', request } }, system),
}
