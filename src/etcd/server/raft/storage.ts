import { memoize } from '../../../base/memoize.ts'
import { DAMAGED_RECORD, type Disk, TORN_RECORD } from '../../../sim/host/disk.ts'
import type { System } from '../../../sim/host/system.ts'
import { createLessor } from '../../lease/lessor.ts'
import { type Entry, NO_ENTRIES } from '../../raft/log/entry.ts'
import { MemoryStorage } from '../../raft/log/memory-storage.ts'
import type { Snapshot } from '../../raft/message.ts'
import type { Ready } from '../../raft/ready.ts'
import { emitEvent } from '../../shared/emit.ts'
import { emitApiEvent } from '../api-event.ts'
import { decodeSnapshotState, encodeSnapshotState, type SnapshotState } from '../apply/apply.ts'
import { toConfChange } from '../apply/conf-change.ts'
import { decodeEntry } from '../apply/entry.ts'
import type { StoredMembers } from '../apply/membership.ts'
import { createMembership, recoverMembership } from '../apply/membership.ts'
import { type DatabaseSnapshot, digestDatabase, saveDatabase } from '../apply/v3/snapshot-db.ts'
import { type HexId, toRaftId } from '../ids.ts'
import { logEvent, logLine } from '../logger.ts'
import type { Member } from '../member.ts'
import type { Config } from '../options/config.ts'
import { defaultSnapshotCount } from '../options/config-check.ts'
import { profileOf } from '../profile.ts'
import type { RaftMember, UnloggedWrites, WalRecord } from './state.ts'

/** The first WAL record, which identifies the member and its cluster. */
interface WalMetadata {
  readonly id: HexId
  readonly clusterId: HexId
}

/** The contents of the snapshot file. */
export interface SnapshotFile {
  readonly snapshot: Snapshot
}

type InDataDir = Pick<Config, 'dataDir'>

const walFile = ({ dataDir }: InDataDir): string => walPathInDir(dataDir)
/** Memoized because every WAL write needs the path. */
const walPathInDir = memoize((dataDir: string) => `${dataDir}/member/wal`)
const snapshotFile = ({ dataDir }: InDataDir): string => `${dataDir}/member/snap`
/** Returns the path of the backend (bbolt) database. */
export const databaseFile = ({ dataDir }: InDataDir): string => databasePathInDir(dataDir)
const databasePathInDir = memoize((dataDir: string) => `${dataDir}/member/snap/db`)
/** Returns the path of the file in which a proxy stores the cluster's peer URLs. */
export const proxyFile = ({ dataDir }: Config): string => `${dataDir}/proxy/cluster`

/** The contents of the data directory at start-up. */
export interface DataDirectory {
  readonly hasMember: boolean
  readonly hasProxy: boolean
  readonly hasLog: boolean
  /** Member ID in the WAL metadata, or empty if there is no WAL. */
  readonly memberId: HexId
}

/**
 * Inspects the data directory.
 *
 * @param paths - All files on the machine.
 * @param discardsEmptyWal - Whether to ignore a WAL that has only its metadata, if there is no snapshot.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, identifyDataDirOrDie; etcdserver, wal.Exist.
 */
export function inspectDataDir(
  config: Config,
  paths: readonly string[],
  discardsEmptyWal: boolean,
  system: System,
): DataDirectory {
  const records = system.disk.records(walFile(config))
  const isDiscarded =
    discardsEmptyWal &&
    records.length === 1 &&
    system.disk.value(snapshotFile(config)) === undefined
  const [first] = (isDiscarded ? [] : records) as readonly Partial<WalMetadata>[]
  return {
    hasMember: paths.some((path) => path.startsWith(`${config.dataDir}/member/`)),
    hasProxy: paths.some((path) => path.startsWith(`${config.dataDir}/proxy/`)),
    hasLog: first !== undefined,
    memberId: first?.id ?? '',
  }
}

/** Tries to lock the backend database. Returns false if another process holds the lock. */
export const lockDatabase = (config: Config, system: System): boolean =>
  system.disk.lock(databaseFile(config))

/** Returns true if the WAL contains a corrupt record. */
export function isWalCorrupt(config: Config, system: System): boolean {
  return system.disk.records(walFile(config)).includes(DAMAGED_RECORD)
}

/**
 * Returns the fatal error if a full disk prevents creating the backend database or the WAL.
 *
 * Source: etcd v3.4.23, mvcc/backend/backend.go, newBackend; etcdserver/raft.go, startNode.
 */
export function checkDiskSpace(config: Config, system: System): DiskFullError | undefined {
  if (!system.disk.isFull) return undefined
  const file = databaseFile(config)
  if (!system.disk.files().includes(file)) {
    const text = `cannot open database at ${file} (write ${file}: ${NO_SPACE})`
    return { source: 'mvcc/backend', text }
  }
  const hasLog = system.disk.records(walFile(config)).length > 0
  return hasLog ? undefined : { source: 'etcdserver', text: `create wal error: ${NO_SPACE}` }
}

/** A disk-full error and the upstream package that logs it. */
interface DiskFullError {
  readonly source: string
  readonly text: string
}

const NO_SPACE = 'no space left on device'

/** Creates the backend database file. etcd does this early, even before discovery. */
export function createDatabase(config: Config, system: System): void {
  system.disk.commit(databaseFile(config), readDatabase(config, system.disk))
  system.disk.flush()
}

/**
 * The part of the backend's state that is stored in its database file. WAL replay rebuilds the
 * rest.
 */
interface DatabaseFile {
  readonly compacted: number
  /** Index of the last v3 request that the database has committed. */
  readonly consistentIndex: number
  /** Absent until the member has applied a change of the member list. */
  readonly members?: StoredMembers | undefined
  readonly unlogged?: readonly UnloggedWrites[]
  /** True from `snapshot restore` until the member's first start. */
  readonly isRestored: boolean
  /**
   * The database content, for `snapshot restore` to read. It is stored when the member exits, and
   * removed when the member next commits the database.
   */
  readonly content?: DatabaseSnapshot
}

const EMPTY_DATABASE: DatabaseFile = { compacted: -1, consistentIndex: 0, isRestored: false }

const readDatabase = (config: Config, disk: Disk): DatabaseFile =>
  (disk.value(databaseFile(config)) as DatabaseFile | undefined) ?? EMPTY_DATABASE

/** Records in the database file that it has the v3 requests up to an index. See database.ts. */
export function storeBatch(
  { config, backend }: RaftMember,
  consistentIndex: number,
  system: System,
): void {
  const { compacted } = backend.keys
  const { content: _, ...stored } = readDatabase(config, system.disk)
  const file: DatabaseFile = { ...stored, compacted, consistentIndex, isRestored: false }
  system.disk.commit(databaseFile(config), file)
}

/** Returns the committed content of the database, and reports that to the invariant checkers. */
export function exportDatabase(
  server: RaftMember,
  reason: 'backup' | 'exit',
  system: System,
): DatabaseSnapshot {
  const { batch } = server.database
  const content = saveDatabase(server, batch?.before)
  const index = batch === null ? server.applied.index : batch.firstIndex - 1
  const digest = digestDatabase(content)
  emitApiEvent(server, { kind: 'api.database-saved', reason, index, digest }, system)
  return content
}

/**
 * Stores the committed content in the database file when the member exits. Does nothing if WAL
 * replay has not yet reached the stored consistent index.
 */
export function closeDatabase(server: RaftMember, system: System): void {
  const { disk } = system
  const stored = readDatabase(server.config, disk)
  if (server.applied.index < stored.consistentIndex) return
  const content = exportDatabase(server, 'exit', system)
  const file: DatabaseFile = { ...stored, content }
  disk.commit(databaseFile(server.config), file)
}

/**
 * Returns the content of a member's backend database, or undefined if there is no such file.
 *
 * Departure: the content is stored only when the member exits. Once the member has committed another
 * v3 request, this returns `in-use` until it exits again.
 */
export function readDatabaseContent(
  path: string,
  disk: Disk,
): DatabaseSnapshot | 'in-use' | undefined {
  const stored = disk.value(path)
  if (stored === undefined || !('consistentIndex' in stored)) return undefined
  return (stored as DatabaseFile).content ?? 'in-use'
}

/** Returns the index of the last v3 request that the backend database has applied. */
export const readConsistentIndex = (config: Config, system: System): number =>
  readDatabase(config, system.disk).consistentIndex

/** Returns the writes of the backend database that are no longer in the log. */
export const readUnloggedWrites = (config: Config, system: System): readonly UnloggedWrites[] =>
  readDatabase(config, system.disk).unlogged ?? []

/** Returns the member list of the backend database, if it has one. */
export const readStoredMembers = (config: Config, system: System): StoredMembers | undefined =>
  readDatabase(config, system.disk).members

/**
 * Writes the member list to the backend database, unless that has a later one.
 *
 * Departure: etcd commits only a removal at once, and other changes with the next batch.
 */
export function commitMembers(server: RaftMember, system: System): void {
  const { config, membership, applied, storedMembers } = server
  const stored = readDatabase(config, system.disk)
  const current = {
    index: applied.index,
    members: [...membership.members.values()],
    removed: [...membership.removed],
  }
  const members = storedMembers && storedMembers.index > applied.index ? storedMembers : current
  if (members.index <= (stored.members?.index ?? 0)) return
  system.disk.commit(databaseFile(config), { ...stored, members } satisfies DatabaseFile)
}

/** Returns the contents of the snapshot file, if there is one. */
export function readSnapshotState(config: Config, system: System): SnapshotState | undefined {
  const stored = system.disk.value(snapshotFile(config)) as SnapshotFile | undefined
  return stored && decodeSnapshotState(stored.snapshot.data)
}

/**
 * Returns true if the data directory is freshly restored, and clears that mark so that later starts
 * get false.
 */
export function takeRestoredMark(config: Config, system: System): boolean {
  const stored = readDatabase(config, system.disk)
  if (stored.isRestored) system.disk.commit(databaseFile(config), { ...stored, isRestored: false })
  return stored.isRestored
}

/** Creates a data directory whose whole state is in a snapshot. */
export function writeRestoredMember(
  location: InDataDir,
  metadata: WalMetadata,
  { snapshot, compacted }: SnapshotFile & Pick<DatabaseFile, 'compacted'>,
  disk: Disk,
): void {
  const { index, term } = snapshot
  const database: DatabaseFile = { compacted, consistentIndex: index, isRestored: true }
  disk.commit(databaseFile(location), database)
  disk.replace(snapshotFile(location), { snapshot } satisfies SnapshotFile)
  disk.rewrite(walFile(location), [metadata, { term, vote: 0, commit: index }])
  disk.flush()
  disk.reach('restore-wal')
}

/**
 * Logs the stored compacted revision on restart.
 *
 * Source: mvcc/kvstore.go, restore.
 */
export function logCompactedRevision(config: Config, system: System): void {
  const { compacted } = readDatabase(config, system.disk)
  if (compacted >= 0) logLine(system, 'I', 'mvcc', `restore compact to ${compacted}`)
}

/** Creates the WAL of a new member, in place of a discarded one if there is any. */
export function createWal(
  config: Config,
  metadata: WalMetadata,
  records: readonly WalRecord[],
  system: System,
): void {
  if (system.disk.records(walFile(config)).length > 0) system.disk.truncate(walFile(config), 0)
  for (const record of [metadata, ...records]) system.disk.append(walFile(config), record)
  system.disk.flush()
  system.disk.reach('create-wal')
}

/** A member's persistent state, as loaded from disk. */
export interface LoadedMember extends WalMetadata {
  readonly storage: MemoryStorage
  readonly snapshot: Snapshot | null
}

/**
 * Loads the snapshot and replays the WAL. A torn record, left by a power failure, truncates the
 * WAL.
 *
 * Source: etcd v3.4.23, etcdserver/storage.go, readWAL; etcdserver/raft.go, restartNode.
 */
export function loadMember(config: Config, system: System): LoadedMember {
  const storage = new MemoryStorage()
  const stored = system.disk.value(snapshotFile(config)) as SnapshotFile | undefined
  if (stored !== undefined) storage.applySnapshot(stored.snapshot)
  const records = system.disk.records(walFile(config))
  const torn = records.findIndex((record) => record === TORN_RECORD || 'torn' in record)
  const intact = torn < 0 ? records : records.slice(0, torn)
  if (torn >= 0) system.disk.truncate(walFile(config), torn)
  for (const record of intact.slice(1) as readonly WalRecord[]) {
    if ('data' in record) storage.append([record])
    else storage.setHardState(record)
  }
  const { id, clusterId } = intact[0] as WalMetadata
  return { id, clusterId, storage, snapshot: stored?.snapshot ?? null }
}

/**
 * Persists the snapshot, entries and HardState of a `Ready`. Returns the ID of the write that must
 * be durable before the next `Ready`, or null if no fsync is needed.
 */
export function persistReady(server: RaftMember, rd: Ready, system: System): number | null {
  const { entries, hardState, snapshot, mustSync: needsSync } = rd
  if (entries.length === 0 && hardState === undefined && snapshot === undefined) return null
  const { config, driver } = server
  const { storage } = driver
  if (snapshot !== undefined) {
    system.disk.replace(snapshotFile(config), { snapshot } satisfies SnapshotFile)
    storage.applySnapshot(snapshot)
  }
  for (const entry of entries) driver.walBuffer.push(entry)
  storage.append(entries)
  if (hardState !== undefined) {
    driver.walBuffer.push(hardState)
    storage.setHardState(hardState)
  }
  const mustSync = server.rules.member.mustSync({ hasEntries: entries.length > 0, needsSync })
  if (!mustSync && snapshot === undefined) return null
  flushWal(server, system)
  system.disk.reach('wal-append')
  return system.disk.sync()
}

/**
 * Writes the buffered WAL records to the disk. Records that need no fsync stay in the buffer until
 * then, and are lost if the process is killed.
 *
 * Source: etcd v3.4.23, wal/wal.go, Save; wal/encoder.go (records pass through a page writer).
 */
export function flushWal(server: RaftMember, system: System): void {
  const { config, driver } = server
  for (const record of driver.walBuffer) system.disk.append(walFile(config), record)
  driver.walBuffer = []
}

/** Saves a snapshot and rewrites the WAL with the entries that remain after compaction. */
function persistSnapshot(server: RaftMember, snapshot: Snapshot, system: System): void {
  const { config, driver } = server
  system.disk.replace(snapshotFile(config), { snapshot } satisfies SnapshotFile)
  const [metadata = {}] = system.disk.records(walFile(config))
  const { storage } = driver
  const { firstIndex, lastIndex, hardState } = storage
  const entries =
    lastIndex < firstIndex
      ? NO_ENTRIES
      : storage.entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY)
  system.disk.rewrite(walFile(config), [metadata, ...entries, hardState])
  driver.walBuffer = []
}

/** Returns the number of applied entries that triggers a snapshot. */
export function snapshotCountOf(config: Config): number {
  return config.snapshotCount || defaultSnapshotCount(config.etcdVersion)
}

/** Returns true if more than `--snapshot-count` entries were applied since the last snapshot. */
export const isSnapshotDue = ({ applied, driver, config, needsSnapshot }: RaftMember): boolean =>
  needsSnapshot || applied.index - driver.snapshotIndex > snapshotCountOf(config)

/**
 * Saves a snapshot and compacts the log. Returns false if the disk is full, or if the Raft loop has
 * saved a later snapshot from the leader.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, triggerSnapshot and snapshot.
 */
export function takeSnapshot(server: RaftMember, system: System): boolean {
  const { applied, config, driver, confState } = server
  const { snapshotIndex, storage } = driver
  server.needsSnapshot = false
  const text = `start to snapshot (applied: ${applied.index}, lastsnap: ${snapshotIndex})`
  logLine(system, 'I', 'etcdserver', text)
  if (system.disk.isFull) {
    const [term, index] = [applied.term, applied.index].map((n) => n.toString(16).padStart(16, '0'))
    const file = `${snapshotFile(config)}/${term}-${index}.snap`
    logLine(system, 'C', 'etcdserver', `save snapshot error: write ${file}: ${NO_SPACE}`)
    driver.isStopped = true
    system.exit(1)
    return false
  }
  const data = encodeState(server)
  const snapshot = storage.createSnapshot(applied.index, confState, data)
  if (typeof snapshot === 'string') return false
  driver.snapshotIndex = applied.index
  logEvent(system, {
    level: 'info',
    msg: profileOf(system).hasBootstrapPhase ? 'saved snapshot to disk' : 'saved snapshot',
    fields: { 'snapshot-index': applied.index },
    capnslog: [['I', 'etcdserver', `saved snapshot at index ${applied.index}`]],
  })
  const compactTo = findCompactionIndex(server)
  if (compactTo >= storage.firstIndex) {
    storage.compact(compactTo)
    logLine(system, 'I', 'etcdserver', `compacted raft log at ${compactTo}`)
  }
  persistSnapshot(server, snapshot, system)
  emitEvent(system, {
    kind: 'raft.snapshot-taken',
    name: config.name,
    memberId: server.id,
    index: applied.index,
  })
  return true
}

/**
 * Returns the last entry that a compaction of the log discards. The first always goes, so every
 * member that joins afterwards needs a snapshot.
 */
const findCompactionIndex = ({ rules, config, applied }: RaftMember): number =>
  Math.max(1, applied.index - (rules.limits.catchUpEntries ?? config.catchUpEntries))

function encodeState({ store, backend, rules }: RaftMember, members?: StoredMembers): string {
  const includesLeases = rules.member.savesLeases
  return encodeSnapshotState(
    store,
    includesLeases ? backend : { ...backend, leases: createLessor() },
    members,
  )
}

/**
 * Compacts the in-memory log between snapshots. The Raft snapshot created for this purpose has no
 * data, because a lagging follower is always sent a snapshot of the current state instead.
 *
 * Source: etcd v3.6.14, etcdserver/server.go, snapshotIfNeededAndCompactRaftLog.
 */
export function compactLogIfDue(server: RaftMember, system: System): void {
  const { applied, driver, confState } = server
  const { storage } = driver
  const compactTo = findCompactionIndex(server)
  const backlog = storage.firstIndex === 1 ? applied.index - 1 : compactTo - storage.firstIndex
  if (backlog < profileOf(system).logCompactionEntries) return
  const snapshot = storage.createSnapshot(applied.index, confState, '')
  if (typeof snapshot !== 'string') storage.compact(compactTo)
}

/** Returns a snapshot of the state that has been applied so far. */
export function captureSnapshot(server: RaftMember): Snapshot {
  const data = encodeState(server, server.storedMembers ?? undefined)
  return { ...server.applied, confState: server.confState, data }
}

/**
 * Implements `--force-new-cluster`: discards uncommitted entries and appends committed ConfChanges
 * that remove all other members.
 *
 * The commit index in the WAL can lag behind the backend, because it is written without an fsync.
 * From 3.5 on, the entries that the backend has applied are kept. 3.4 discards them, so that their
 * writes survive only in this member's database (etcd issue 14009).
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, restartAsStandaloneNode, getIDs,
 * createConfigChangeEnts.
 */
export function forceNewCluster(
  config: Config,
  loaded: LoadedMember,
  system: System,
): LoadedMember {
  const { term, vote, commit: storedCommit } = loaded.storage.hardState
  const { lastIndex } = loaded.storage
  const database = readDatabase(config, system.disk)
  const applied = Math.min(
    Math.max(database.consistentIndex, database.members?.index ?? 0),
    lastIndex,
  )
  const commit = profileOf(config).forcesFromConsistentIndex
    ? Math.max(storedCommit, applied)
    : storedCommit
  const kept = entriesUpTo(loaded.storage, commit)
  const writes = entriesUpTo(loaded.storage, Math.min(database.consistentIndex, lastIndex)).filter(
    (entry) => entry.index > commit && decodeEntry(entry).command.api === 'v3',
  )
  if (writes.length > 0) {
    const unlogged = [...(database.unlogged ?? []), { index: commit + 1, writes }]
    system.disk.commit(databaseFile(config), { ...database, unlogged } satisfies DatabaseFile)
    emitEvent(system, {
      kind: 'kv.writes-unlogged',
      name: config.name,
      memberId: loaded.id,
      index: commit + 1,
    })
  }
  const lost = lastIndex - commit
  if (lost > 0) {
    logLine(system, 'I', 'etcdserver', `discarding ${lost} uncommitted WAL entries `)
  }
  const others = replayMembership(loaded, kept, system).filter(({ id }) => id !== loaded.id)
  const removals = others.map((member, position): Entry => {
    const change = toConfChange({ id: '', change: { kind: 'remove', member } })
    return { kind: 'conf-change', term, index: commit + 1 + position, data: '', change }
  })
  const storage = new MemoryStorage()
  if (loaded.snapshot !== null) storage.applySnapshot(loaded.snapshot)
  const entries = [...kept, ...removals]
  storage.append(entries)
  storage.setHardState({ term, vote, commit: commit + removals.length })
  const [metadata = {}] = system.disk.records(walFile(config))
  // The new commit index reaches the WAL only with the next HardState, after an election.
  system.disk.rewrite(walFile(config), [metadata, ...entries, loaded.storage.hardState])
  system.disk.flush()
  return { ...loaded, storage }
}

function entriesUpTo(storage: MemoryStorage, commit: number): readonly Entry[] {
  const { firstIndex } = storage
  if (commit < firstIndex) return NO_ENTRIES
  return storage.entries(firstIndex, commit + 1, Number.POSITIVE_INFINITY)
}

/**
 * Returns the members of the snapshot, updated by the ConfChange entries that follow it. Without
 * `forcesOutLearners`, the learners of the snapshot are overlooked.
 */
function replayMembership(
  { id, clusterId, snapshot }: LoadedMember,
  entries: readonly Entry[],
  system: System,
): readonly Member[] {
  const membership = createMembership(clusterId, id)
  if (snapshot !== null) recoverMembership(membership, decodeSnapshotState(snapshot.data).nodes)
  const { members } = membership
  const overlooked = profileOf(system).forcesOutLearners ? [] : snapshot?.confState.learners
  for (const other of members.keys())
    if (overlooked?.includes(toRaftId(other))) members.delete(other)
  for (const entry of entries) {
    const { command } = decodeEntry(entry)
    if (command.api !== 'members') continue
    const { kind, member } = command.memberChange
    if (kind === 'add' || (kind === 'promote' && !members.has(member.id)))
      members.set(member.id, member)
    if (kind === 'remove') members.delete(member.id)
  }
  return [...members.values()]
}
