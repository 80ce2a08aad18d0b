import { sha256 } from '@noble/hashes/sha2.js'
import { toByteArray, toByteString } from '../../../../base/text/bytes.ts'
import { encodeUtf8 } from '../../../../base/text/utf8.ts'
import type { System } from '../../../../sim/host/system.ts'
import { internalErrorMessage } from '../../../api/errors.ts'
import type { MessageInit } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { hashKeys } from '../../../mvcc/key-hash.ts'
import { isRejected } from '../../../mvcc/response.ts'
import { transferLeader } from '../../../raft/node.ts'
import { storageVersionOf } from '../../apply/cluster-version.ts'
import { toMemberId } from '../../apply/membership.ts'
import { formatAlarm } from '../../apply/v3/alarms.ts'
import { digestBackend } from '../../apply/v3/backend.ts'
import { buildSnapshotDb } from '../../apply/v3/snapshot-db.ts'
import { formatDecimalId, parseDecimalId, toRaftId } from '../../ids.ts'
import { logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { commitDatabase, exportDatabase } from '../../raft/database.ts'
import { logTransferFinished } from '../../raft/events.ts'
import { runRaftAction } from '../../raft/raft-node.ts'
import type { ApiMember } from '../state.ts'
import { awaitLock } from '../waits.ts'
import { startDefragment } from './defragment.ts'
import { startDowngradeCall } from './downgrade.ts'
import type { RpcHandlers } from './handler.ts'
import { checkAdminToken, proposeForCall } from './propose.ts'
import { closeRpcStream, failCall, sendRpcResponse } from './reply.ts'

/** Timer that polls for the completion of a MoveLeader request. */
export const LEADER_TRANSFER_TIMER = 'move-leader'

const RPC = 'etcdserver/api/v3rpc'

/**
 * If the caller lacks the root role, fails the call and returns true. Older versions send the
 * server's internal message, not its gRPC translation.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go, isAuthenticated.
 */
function rejectNonAdmin(server: ApiMember, call: V3Call, system: System): boolean {
  const error = checkAdminToken(server, call.token, system)
  if (error === undefined) return false
  const isTranslated = profileOf(system).translatesMaintenanceErrors
  failCall(
    server,
    call,
    isTranslated ? error : { code: 2, text: internalErrorMessage(error) },
    system,
  )
  return true
}

/** Commits the database. If that takes time, returns true, and the call is handled again afterwards. */
function awaitCommit(server: ApiMember, call: V3Call, message: object, system: System): boolean {
  commitDatabase(server, system)
  return awaitLock(server, 'database', call.exchange, { kind: 'dispatch', call, message })
}

const MAX_ALARM_ACTION = 2

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go. */
export const MAINTENANCE_HANDLERS: RpcHandlers<'etcdserverpb.Maintenance/'> = {
  'etcdserverpb.Maintenance/Alarm': (server, call, request, system) => {
    const isKnown = request.action <= MAX_ALARM_ACTION && request.action >= 0
    const task = isKnown ? ({ kind: 'respond', call } as const) : ({ kind: 'panic' } as const)
    proposeForCall(server, { call, operation: { kind: 'alarm', request }, task }, system)
  },
  'etcdserverpb.Maintenance/Status': (server, call, _, system) => {
    sendRpcResponse(server, call, typedMessage('StatusResponse', buildStatus(server)), system)
  },
  'etcdserverpb.Maintenance/Defragment': (server, call, _, system) => {
    if (rejectNonAdmin(server, call, system)) return
    startDefragment(server, call, system)
  },
  'etcdserverpb.Maintenance/Hash': (server, call, request, system) => {
    if (rejectNonAdmin(server, call, system) || awaitCommit(server, call, request, system)) return
    const header = { revision: server.backend.keys.revision }
    const hash = digestBackend(server.backend) >>> 0 || 1
    sendRpcResponse(server, call, typedMessage('HashResponse', { header, hash }), system)
  },
  'etcdserverpb.Maintenance/HashKV': (server, call, { revision }, system) => {
    if (rejectNonAdmin(server, call, system)) return
    const { keys, compactionHashes } = server.backend
    const { cachesCompactionHashes, reportsHashRevision } = profileOf(system)
    const cached = compactionHashes.find((hash) => hash.revision === revision)
    const result = cached ?? hashKeys(keys, revision, cachesCompactionHashes)
    if (isRejected(result)) failCall(server, call, result.error, system)
    else {
      const header = { revision: keys.revision }
      const { hash, compactRevision } = result
      const hashRevision = reportsHashRevision
        ? (cached?.revision ?? (revision || keys.revision))
        : 0
      sendRpcResponse(
        server,
        call,
        typedMessage('HashKVResponse', { header, hash, compactRevision, hashRevision }),
        system,
      )
    }
  },
  'etcdserverpb.Maintenance/Snapshot': (server, call, request, system) => {
    if (rejectNonAdmin(server, call, system) || awaitCommit(server, call, request, system)) return
    if (call.wantsPlainSnapshot !== true) sendSnapshot(server, call, system)
    else {
      const blob = encodeUtf8(JSON.stringify(exportDatabase(server, system)))
      sendRpcResponse(server, call, typedMessage('SnapshotResponse', { blob }), system)
      closeRpcStream(server, call, system)
    }
  },
  'etcdserverpb.Maintenance/Downgrade': (server, call, request, system) => {
    // Unlike the older maintenance calls, Downgrade has gRPC error codes in every release.
    const error = checkAdminToken(server, call.token, system)
    if (error === undefined) startDowngradeCall(server, call, request, system)
    else failCall(server, call, error, system)
  },
  'etcdserverpb.Maintenance/MoveLeader': (server, call, { targetId }, system) =>
    moveLeader(server, call, parseDecimalId(targetId) ?? '', system),
}

function buildStatus(server: ApiMember) {
  const { backend, leadership, applied, membership, id, config } = server
  const { keys, size, alarms } = backend
  const leader = toMemberId(membership, leadership.publishedLeader)
  const errors = leadership.publishedLeader === 0 ? ['etcdserver: no leader'] : []
  return {
    header: { revision: keys.revision },
    version: profileOf(config).release,
    dbSize: size.file,
    leader: leader === '' ? '0' : formatDecimalId(leader),
    raftIndex: server.applyLoop.queuedIndex,
    raftTerm: applied.term,
    raftAppliedIndex: server.applyLoop.appliedEntryIndex,
    errors: [...errors, ...alarms.map(formatAlarm)],
    dbSizeInUse: size.used,
    isLearner: membership.members.get(id)?.isLearner ?? false,
    ...storageStatus(server),
  }
}

/**
 * Returns the fields that etcd 3.6 added to the Status response. Returns no fields for a release
 * that has no storage version.
 */
function storageStatus(server: ApiMember): MessageInit<'StatusResponse'> {
  const storageVersion = storageVersionOf(server)
  if (storageVersion === undefined) return {}
  const { downgradeTarget } = server.membership
  const { quotaBytes } = server.config.v3
  return {
    storageVersion,
    dbSizeQuota: Number.isFinite(quotaBytes) ? quotaBytes : -1,
    downgradeInfo: { enabled: downgradeTarget !== null, targetVersion: downgradeTarget ?? '' },
  }
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go, snapshotSendBufferSize. */
const CHUNK_BYTES = 32 * 1024

/** Streams the database file in chunks, followed by its SHA-256. */
function sendSnapshot(server: ApiMember, call: V3Call, system: System): void {
  const data = buildSnapshotDb(server)
  const size = `${Math.round(data.length / 1000)} kB [${data.length} bytes]`
  logLine(system, 'I', RPC, `sending database snapshot to client ${size}`)
  const version = storageVersionOf(server)
  const hash = sha256.create()
  for (let from = 0; from < data.length; from += CHUNK_BYTES) {
    const chunk = data.slice(from, from + CHUNK_BYTES)
    const remainingBytes = Math.max(0, data.length - from - CHUNK_BYTES)
    hash.update(toByteArray(chunk))
    sendRpcResponse(
      server,
      call,
      typedMessage('SnapshotResponse', { remainingBytes, blob: chunk, version }),
      system,
    )
  }
  logLine(system, 'I', RPC, 'sending database sha256 checksum to client [32 bytes]')
  const digest = toByteString(hash.digest())
  sendRpcResponse(server, call, typedMessage('SnapshotResponse', { blob: digest, version }), system)
  logLine(system, 'I', RPC, `successfully sent database snapshot to client ${size}`)
  closeRpcStream(server, call, system)
}

/** Source: etcd v3.4.23, etcdserver/server.go, MoveLeader. */
function moveLeader(server: ApiMember, call: V3Call, target: string, system: System): void {
  const { raft, leadership, membership, id } = server
  const member = membership.members.get(target)
  if (leadership.publishedLeader !== raft.id) failCall(server, call, 'not-leader', system)
  else if (member === undefined || member.isLearner)
    failCall(server, call, 'bad-transferee', system)
  else {
    const to = toRaftId(target)
    logLine(system, 'I', 'etcdserver', `${id} starts leadership transfer from ${id} to ${target}`)
    if (target !== id) runRaftAction(server, () => transferLeader(raft, to), system)
    const transfer = { call, to, sinceUs: system.monotonic() }
    server.calls.transfers = [...server.calls.transfers, transfer]
    onLeaderTransferTimer(server, system)
  }
}

/**
 * Responds to the MoveLeader calls whose target has become the leader. Polls once per heartbeat
 * interval.
 */
export function onLeaderTransferTimer(server: ApiMember, system: System): void {
  const { calls, leadership, id, membership, config } = server
  const { transfers } = calls
  calls.transfers = transfers.filter(({ to }) => to !== leadership.publishedLeader)
  for (const { call, to, sinceUs } of transfers) {
    if (to !== leadership.publishedLeader) continue
    logTransferFinished(id, toMemberId(membership, to), system.monotonic() - sinceUs, system)
    sendRpcResponse(server, call, typedMessage('HeaderResponse', {}), system)
  }
  if (calls.transfers.length > 0) system.setTimer(LEADER_TRANSFER_TIMER, 0, config.tickUs)
}
