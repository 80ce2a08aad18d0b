// Pieces together the state of a member that restarts: it chooses a snapshot, makes sure that the
// database has reached it, and reads the log from there. Only indexes are compared, so a database that
// is ahead is accepted, even if it is ahead of the log or comes from another cluster.
//
// Source: etcd v3.4.23, etcdserver/server.go, NewServer; v3.7.1, etcdserver/bootstrap.go; measured on
// 3.4 to 3.7.

import type { System } from '../../../sim/host/system.ts'
import type { Snapshot } from '../../raft/message.ts'
import { emitEvent, printFatalError } from '../../shared/emit.ts'
import { createStore } from '../../v2store/store.ts'
import { encodeSnapshotState } from '../apply/apply.ts'
import { readDatabase } from '../files/database.ts'
import { installReceivedDatabase, listSnapshots, NO_RECEIVED_DATABASE } from '../files/snapshots.ts'
import { openWal, type WalContent } from '../files/wal.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'
import { failStart } from './exit.ts'

/** Reads a data directory that has a WAL. Returns undefined after it has made the process exit. */
export function recoverDataDir(config: Config, system: System): WalContent | undefined {
  const { dataDir } = config
  const { disk } = system
  const files = listSnapshots(dataDir, disk)
  const choose = profileOf(system).readsSnapshotFiles ? chooseNewestFile : chooseLastRecord
  const content = openWal(dataDir, (valid) => choose(valid, files), disk)
  if (content === 'damaged') return failStart(config, 'server', 'walpb: crc mismatch', system)
  const index = content.snapshot?.index ?? 0
  const hasDatabase =
    readDatabase(dataDir, disk).consistentIndex >= index ||
    installReceivedDatabase(dataDir, index, disk) !== undefined
  emitDataDirRead(config, content, system)
  if (!hasDatabase) return panicWithoutDatabase(system)
  return content.afterGap === undefined ? content : exitAtGap(content, system)
}

const isSameAs = (a: Snapshot) => (b: Snapshot) => a.index === b.index && a.term === b.term

const chooseNewestFile = (valid: readonly Snapshot[], files: readonly Snapshot[]) =>
  files.findLast((file) => valid.some(isSameAs(file)))

/** etcd needs no v2 store here. The simulated member still mirrors its members in one. */
function chooseLastRecord(valid: readonly Snapshot[], files: readonly Snapshot[]) {
  const record = valid.at(-1)
  if (record === undefined || record.data !== '') return record
  return (
    files.find(isSameAs(record)) ?? { ...record, data: encodeSnapshotState(createStore('3.4')) }
  )
}

/** Emits `data-dir.read`, which describes the files as a starting member has found them. */
export function emitDataDirRead(
  { name, dataDir }: Config,
  { wal, snapshot, entries, afterGap }: WalContent,
  system: System,
): void {
  const last = entries.at(-1) ?? snapshot
  emitEvent(system, {
    kind: 'data-dir.read',
    name,
    memberId: wal.metadata.id,
    dataDir,
    snapshotFiles: listSnapshots(dataDir, system.disk).map(({ index }) => index),
    snapshotIndex: snapshot?.index ?? 0,
    snapshotTerm: snapshot?.term ?? 0,
    lastIndex: last?.index ?? 0,
    lastTerm: last?.term ?? 0,
    indexAfterGap: afterGap?.index ?? null,
    commitIndex: wal.hardState.commit,
    databaseIndex: readDatabase(dataDir, system.disk).consistentIndex,
  })
}

function panicWithoutDatabase(system: System): undefined {
  const msg = 'failed to recover v3 backend from snapshot'
  const text = `recovering backend from snapshot error: ${NO_RECEIVED_DATABASE}`
  const fields = { error: NO_RECEIVED_DATABASE }
  logEvent(system, { level: 'panic', msg, fields, capnslog: [['C', 'etcdserver', text]] })
  printFatalError(system, `panic: ${profileOf(system).hasJsonLogs ? msg : text}`)
  system.exit(2)
  return undefined
}

function exitAtGap({ snapshot, entries, afterGap }: WalContent, system: System): undefined {
  const [start, entry] = [snapshot, afterGap].map(
    (one) => `[Index: ${one?.index ?? 0}, Term: ${one?.term ?? 0}]`,
  )
  const details = `, snapshot${start}, current entry${entry}, len(ents): ${entries.length}`
  const error = `wal: slice bounds out of range${profileOf(system).hasBootstrapPhase ? details : ''}`
  logEvent(system, {
    level: 'fatal',
    msg: 'failed to read WAL, cannot be repaired',
    fields: { error },
    capnslog: [['C', 'etcdserver', `read wal error (${error}) and cannot be repaired`]],
  })
  system.exit(1)
  return undefined
}
