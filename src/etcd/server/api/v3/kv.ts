import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { type Result, written } from '../../../api/typed-message.ts'
import { refuseAccess } from '../../../auth/permission.ts'
import { readRange } from '../../../mvcc/range.ts'
import type { TxnRequest } from '../../../mvcc/request.ts'
import { isRefused } from '../../../mvcc/response.ts'
import { applyTransaction } from '../../../mvcc/transaction.ts'
import { malformedPut, malformedRange, malformedTransaction } from '../../../mvcc/validate.ts'
import { beginWriting } from '../../../mvcc/write.ts'
import { refuseTransaction } from '../../apply/v3/permission.ts'
import type { Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { Handlers } from './handler.ts'
import { propose, refuseForQuota, whenReadable, whoAsks } from './propose.ts'
import { fail, reply } from './reply.ts'

/** Answers a read from what this member has. Source: etcd v3.4.23, etcdserver/v3_server.go, doSerialize. */
export function readNow(
  server: ApiMember,
  call: Call,
  request: Message<'RangeRequest'>,
  system: System,
): Result {
  const { backend } = server
  const asker = whoAsks(server, call, system)
  if ('refused' in asker) return asker
  const refused = refuseAccess(backend.users, asker, { ...request, kind: 'read' })
  if (refused !== undefined) return { refused }
  const found = readRange(backend.keys, request)
  return isRefused(found) ? found : written('RangeResponse', found)
}

/** The same of a transaction that only reads. */
export function readTransactionNow(
  server: ApiMember,
  call: Call,
  request: Message<'TxnRequest'>,
  system: System,
): Result {
  const { backend } = server
  const asker = whoAsks(server, call, system)
  if ('refused' in asker) return asker
  const refused = refuseTransaction(backend.users, asker, request)
  if (refused !== undefined) return { refused }
  const found = applyTransaction(beginWriting(backend.keys), request, () => false)
  if ('kind' in found) return { refused: found.why }
  return isRefused(found) ? found : written('TxnResponse', found)
}

/** Answers a call by what came of it. */
export function answer(server: ApiMember, call: Call, result: Result, system: System): void {
  if ('refused' in result) fail(server, call, result.refused, system)
  else reply(server, call, result, system)
}

/** Nested transactions count as writes. Source: etcd v3.4.23, etcdserver/v3_server.go, isTxnReadonly. */
const isReadOnly = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].every(({ requestRange }) => requestRange !== undefined)

const isSerializable = ({ success, failure }: TxnRequest): boolean =>
  [...success, ...failure].every(({ requestRange }) => requestRange?.serializable === true)

function transact(
  server: ApiMember,
  call: Call,
  request: Message<'TxnRequest'>,
  system: System,
): void {
  const operation = { kind: 'txn', request } as const
  if (refuseForQuota(server, call, operation, system)) return
  const malformed = malformedTransaction(request, server.config.v3.mostOperations)
  if (malformed !== undefined) fail(server, call, malformed, system)
  else if (!isReadOnly(request)) {
    const logged = server.rules.member.logsTransaction(request, server.backend.keys)
    propose(server, { call, operation: { kind: 'txn', request: logged } }, system)
  } else if (isSerializable(request)) {
    answer(server, call, readTransactionNow(server, call, request, system), system)
  } else {
    const sinceUs = system.monotonic()
    whenReadable(server, call, { kind: 'read-transaction', call, request, sinceUs }, system)
  }
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/key.go. */
export const KEY_HANDLERS: Handlers<'etcdserverpb.KV/'> = {
  'etcdserverpb.KV/Range': (server, call, request, system) => {
    const malformed = malformedRange(request)
    if (malformed !== undefined) fail(server, call, malformed, system)
    else if (request.serializable) {
      answer(server, call, readNow(server, call, request, system), system)
    } else {
      const sinceUs = system.monotonic()
      whenReadable(server, call, { kind: 'range', call, request, sinceUs }, system)
    }
  },
  'etcdserverpb.KV/Put': (server, call, request, system) => {
    const operation = { kind: 'put', request } as const
    if (refuseForQuota(server, call, operation, system)) return
    const malformed = malformedPut(request)
    if (malformed !== undefined) fail(server, call, malformed, system)
    else propose(server, { call, operation }, system)
  },
  'etcdserverpb.KV/Txn': transact,
  'etcdserverpb.KV/DeleteRange': (server, call, request, system) => {
    const malformed = malformedRange(request)
    if (malformed !== undefined) fail(server, call, malformed, system)
    else propose(server, { call, operation: { kind: 'delete-range', request } }, system)
  },
  'etcdserverpb.KV/Compact': (server, call, request, system) =>
    propose(server, { call, operation: { kind: 'compaction', request } }, system),
}
