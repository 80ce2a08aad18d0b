import { sha256 } from '@noble/hashes/sha2.js'
import type { System } from '../../../../sim/host/system.ts'
import { innerText } from '../../../api/errors.ts'
import { written } from '../../../api/typed-message.ts'
import { refuseAdministration } from '../../../auth/permission.ts'
import { hashKeys } from '../../../mvcc/key-hash.ts'
import { isRefused } from '../../../mvcc/response.ts'
import { transferLeader } from '../../../raft/node.ts'
import { idOf } from '../../apply/membership.ts'
import { alarmText } from '../../apply/v3/alarms.ts'
import { digestBackend } from '../../apply/v3/backend.ts'
import { databaseFile } from '../../apply/v3/snapshot-db.ts'
import { decimalId, idOfDecimal, raftIdOf, SERVER_VERSION } from '../../ids.ts'
import { say } from '../../logger.ts'
import type { Call } from '../../raft/continuation.ts'
import { askRaft } from '../../raft/raft-node.ts'
import type { ApiMember } from '../state.ts'
import type { Handlers } from './handler.ts'
import { propose, whoAsks } from './propose.ts'
import { endStream, fail, reply } from './reply.ts'

/** The timer of the next look whether leadership has arrived. */
export const TRANSFER_TIMER = 'move-leader'

const RPC = 'etcdserver/api/v3rpc'

/**
 * Refuses everybody but `root`; the text is the server's own.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go, isAuthenticated.
 */
function isClosed(server: ApiMember, call: Call, system: System): boolean {
  const asker = whoAsks(server, call, system)
  const refused =
    'refused' in asker ? asker.refused : refuseAdministration(server.backend.users, asker)
  if (refused !== undefined) fail(server, call, { code: 2, text: innerText(refused) }, system)
  return refused !== undefined
}

const MAX_ACTION = 2

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go. */
export const MAINTENANCE_HANDLERS: Handlers<'etcdserverpb.Maintenance/'> = {
  'etcdserverpb.Maintenance/Alarm': (server, call, request, system) => {
    const isKnown = request.action <= MAX_ACTION && request.action >= 0
    const task = isKnown ? ({ kind: 'answer', call } as const) : ({ kind: 'panic' } as const)
    propose(server, { call, operation: { kind: 'alarm', request }, task }, system)
  },
  'etcdserverpb.Maintenance/Status': (server, call, _, system) => {
    reply(server, call, written('StatusResponse', statusOf(server)), system)
  },
  'etcdserverpb.Maintenance/Defragment': (server, call, _, system) => {
    if (isClosed(server, call, system)) return
    const { backend } = server
    say(system, 'N', RPC, 'starting to defragment the storage backend...')
    backend.size = { used: backend.size.used, file: backend.size.used }
    say(system, 'N', RPC, 'finished defragmenting the storage backend')
    reply(server, call, written('HeaderResponse', {}), system)
  },
  'etcdserverpb.Maintenance/Hash': (server, call, _, system) => {
    if (isClosed(server, call, system)) return
    const header = { revision: server.backend.keys.revision }
    const hash = digestBackend(server.backend) >>> 0 || 1
    reply(server, call, written('HashResponse', { header, hash }), system)
  },
  'etcdserverpb.Maintenance/HashKV': (server, call, { revision }, system) => {
    if (isClosed(server, call, system)) return
    const { keys } = server.backend
    const found = hashKeys(keys, revision)
    if (isRefused(found)) fail(server, call, found.refused, system)
    else {
      const header = { revision: keys.revision }
      reply(server, call, written('HashKVResponse', { header, ...found }), system)
    }
  },
  'etcdserverpb.Maintenance/Snapshot': (server, call, _, system) => {
    if (!isClosed(server, call, system)) sendSnapshot(server, call, system)
  },
  'etcdserverpb.Maintenance/MoveLeader': (server, call, { targetId }, system) =>
    moveLeader(server, call, idOfDecimal(targetId) ?? '', system),
}

function statusOf({ backend, raft, applied, membership, id }: ApiMember) {
  const { keys, size, alarms } = backend
  const leader = idOf(membership, raft.leader)
  const errors = raft.leader === 0 ? ['etcdserver: no leader'] : []
  return {
    header: { revision: keys.revision },
    version: SERVER_VERSION,
    dbSize: size.file,
    leader: leader === '' ? '0' : decimalId(leader),
    raftIndex: raft.log.committed,
    raftTerm: applied.term,
    raftAppliedIndex: applied.index,
    errors: [...errors, ...alarms.map(alarmText)],
    dbSizeInUse: size.used,
    isLearner: membership.members.get(id)?.isLearner ?? false,
  }
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/maintenance.go, snapshotSendBufferSize. */
const PIECE_BYTES = 32 * 1024

/** Sends the database in pieces, then the SHA-256 of all of them. */
function sendSnapshot(server: ApiMember, call: Call, system: System): void {
  const data = databaseFile(server)
  const size = `${Math.round(data.length / 1000)} kB [${data.length} bytes]`
  say(system, 'I', RPC, `sending database snapshot to client ${size}`)
  const hash = sha256.create()
  for (let from = 0; from < data.length; from += PIECE_BYTES) {
    const piece = data.slice(from, from + PIECE_BYTES)
    const remainingBytes = Math.max(0, data.length - from - PIECE_BYTES)
    hash.update(Uint8Array.from(piece, (byte) => byte.charCodeAt(0)))
    reply(server, call, written('SnapshotResponse', { remainingBytes, blob: piece }), system)
  }
  say(system, 'I', RPC, 'sending database sha256 checksum to client [32 bytes]')
  const digest = String.fromCharCode(...hash.digest())
  reply(server, call, written('SnapshotResponse', { blob: digest }), system)
  say(system, 'I', RPC, `successfully sent database snapshot to client ${size}`)
  endStream(server, call, system)
}

/** Source: etcd v3.4.23, etcdserver/server.go, MoveLeader. */
function moveLeader(server: ApiMember, call: Call, target: string, system: System): void {
  const { raft, membership, id } = server
  const member = membership.members.get(target)
  if (raft.leader !== raft.id) fail(server, call, 'not-leader', system)
  else if (member === undefined || member.isLearner) fail(server, call, 'bad-transferee', system)
  else {
    const to = raftIdOf(target)
    say(system, 'I', 'etcdserver', `${id} starts leadership transfer from ${id} to ${target}`)
    askRaft(server, () => transferLeader(raft, to), system)
    const transfer = { call, to, sinceUs: system.monotonic() }
    server.calls.transfers = [...server.calls.transfers, transfer]
    onTransferTimer(server, system)
  }
}

/** Answers who waited for another leader that has come; looked at as often as the leader's heart beats. */
export function onTransferTimer(server: ApiMember, system: System): void {
  const { calls, raft, id, membership, config } = server
  const { transfers } = calls
  calls.transfers = transfers.filter(({ to }) => to !== raft.leader)
  for (const { call, to, sinceUs } of transfers) {
    if (to !== raft.leader) continue
    const tookMs = (system.monotonic() - sinceUs) / 1000
    const what = `finished leadership transfer from ${id} to ${idOf(membership, to)}`
    say(system, 'I', 'etcdserver', `${id} ${what} (took ${tookMs}ms)`)
    reply(server, call, written('HeaderResponse', {}), system)
  }
  if (calls.transfers.length > 0) system.setTimer(TRANSFER_TIMER, 0, config.tickUs)
}
