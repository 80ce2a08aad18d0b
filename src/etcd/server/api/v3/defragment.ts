// The Defragment call, which copies the database to a new file without its free pages. The member
// reads and applies nothing meanwhile (raft/database.ts), but it remains in Raft, also as the leader.
//
// Source: etcd v3.4.23 and v3.7.1, etcdserver/api/v3rpc/maintenance.go; mvcc/backend/backend.go, defrag.

import { formatGoDuration } from '../../../../base/go/duration.ts'
import type { System } from '../../../../sim/host/system.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { databaseFile } from '../../files/database.ts'
import { logEvent } from '../../logger.ts'
import type { Continuation, V3Call } from '../../raft/continuation.ts'
import { defragment } from '../../raft/database.ts'
import type { ApiMember } from '../state.ts'
import { awaitLock } from '../waits.ts'
import { sendRpcResponse } from './reply.ts'

const PACKAGE = 'etcdserver/api/v3rpc'

export function startDefragment(server: ApiMember, call: V3Call, system: System): void {
  const capnslog = [['N', PACKAGE, 'starting to defragment the storage backend...']] as const
  logEvent(system, { level: 'info', msg: 'starting defragment', capnslog })
  defragmentWhenUnlocked(server, call, system)
}

/** A defragmentation that waits for the database goes ahead even if its client has given up. */
export function defragmentWhenUnlocked(server: ApiMember, call: V3Call, system: System): void {
  if (awaitLock(server, 'database', 0, { kind: 'defragment', call })) return
  logEvent(system, { level: 'info', msg: 'defragmenting', fields: describeDatabase(server) })
  const sinceUs = system.monotonic()
  const context = { kind: 'v3', task: { kind: 'finish-defragment', call, sinceUs } } as const
  defragment(server, { exchange: call.exchange, context, startedUs: sinceUs }, system)
}

export function finishDefragment(
  server: ApiMember,
  { call, sinceUs }: Continuation<'finish-defragment'>,
  system: System,
): void {
  const took = formatGoDuration(system.monotonic() - sinceUs)
  const fields = { ...describeDatabase(server), took }
  logEvent(system, { level: 'info', msg: 'finished defragmenting directory', fields })
  const capnslog = [['N', PACKAGE, 'finished defragmenting the storage backend']] as const
  logEvent(system, { level: 'info', msg: 'finished defragment', capnslog })
  sendRpcResponse(server, call, typedMessage('HeaderResponse', {}), system)
}

const describeDatabase = ({ config, backend: { size } }: ApiMember) => ({
  path: databaseFile(config.dataDir),
  'current-db-size-bytes': size.file,
  'current-db-size-in-use-bytes': size.used,
})
