import { memoize } from '../../../base/memoize.ts'
import { DAMAGED_RECORD, TORN_RECORD } from '../../../sim/host/disk.ts'
import type { System } from '../../../sim/host/system.ts'
import { createLeases } from '../../lease/lessor.ts'
import type { ConfChange } from '../../raft/conf-change.ts'
import { type Entry, NO_ENTRIES } from '../../raft/log/entry.ts'
import { MemoryStorage } from '../../raft/log/memory-storage.ts'
import type { Snapshot } from '../../raft/message.ts'
import type { Ready } from '../../raft/ready.ts'
import { tell } from '../../shared/emit.ts'
import { encodeState } from '../apply/apply.ts'
import { changeOf, contextIn } from '../apply/conf-change.ts'
import type { HexId } from '../ids.ts'
import { say } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { DEFAULT_SNAPSHOT_COUNT } from '../options/config-check.ts'
import type { RaftMember, WalRecord } from './state.ts'

/** The first record: whose log this is. */
interface WalMetadata {
  readonly id: HexId
  readonly clusterId: HexId
}

/** What lies behind a compacted log. */
export interface SnapshotFile {
  readonly snapshot: Snapshot
}

const walFile = ({ dataDir }: Config): string => walIn(dataDir)
/** Asked for at every write. */
const walIn = memoize((dataDir: string) => `${dataDir}/member/wal`)
const snapshotFile = ({ dataDir }: Config): string => `${dataDir}/member/snap`
/** The key-value database. */
export const databaseFile = ({ dataDir }: Config): string => `${dataDir}/member/snap/db`
/** Which peers a proxy knows. */
export const proxyFile = ({ dataDir }: Config): string => `${dataDir}/proxy/cluster`

/** What an earlier process left in the data directory. */
export interface DataDirectory {
  readonly hasMember: boolean
  readonly hasProxy: boolean
  readonly hasLog: boolean
  /** Whose log it is; empty without one. */
  readonly memberId: HexId
}

/**
 * Looks what is there.
 *
 * @param paths All files of the machine.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, identifyDataDirOrDie; etcdserver, wal.Exist.
 */
export function lookAtDirectory(
  config: Config,
  paths: readonly string[],
  system: System,
): DataDirectory {
  const records = system.disk.records(walFile(config))
  const [first] = records as readonly Partial<WalMetadata>[]
  return {
    hasMember: paths.some((path) => path.startsWith(`${config.dataDir}/member/`)),
    hasProxy: paths.some((path) => path.startsWith(`${config.dataDir}/proxy/`)),
    hasLog: records.length > 0,
    memberId: first?.id ?? '',
  }
}

/** Takes the database for this process alone; false while another one has it. */
export const lockDatabase = (config: Config, system: System): boolean =>
  system.disk.lock(databaseFile(config))

/** Whether the log holds a record that is not what was written. */
export function isLogDamaged(config: Config, system: System): boolean {
  return system.disk.records(walFile(config)).includes(DAMAGED_RECORD)
}

/**
 * Why a member finds no room for its files, in the words of the part that needs it; undefined when it does.
 *
 * Source: etcd v3.4.23, mvcc/backend/backend.go, newBackend; etcdserver/raft.go, startNode.
 */
export function roomTrouble(config: Config, system: System): RoomTrouble | undefined {
  if (!system.disk.isFull) return undefined
  const file = databaseFile(config)
  if (!system.disk.files().includes(file)) {
    const text = `cannot open database at ${file} (write ${file}: ${NO_ROOM})`
    return { source: 'mvcc/backend', text }
  }
  const hasLog = system.disk.records(walFile(config)).length > 0
  return hasLog ? undefined : { source: 'etcdserver', text: `create wal error: ${NO_ROOM}` }
}

/** What ends a process whose disk is full. */
interface RoomTrouble {
  readonly source: string
  readonly text: string
}

const NO_ROOM = 'no space left on device'

/** The key-value database exists from the first moment on: before discovery. */
export function createDatabase(config: Config, system: System): void {
  // A start leaves what is there.
  const file = databaseFile(config)
  system.disk.replace(file, system.disk.value(file) ?? {})
  system.disk.flush()
}

/** What the database knows before the log is gone through: up to where it is compacted. */
interface DatabaseFile {
  readonly compacted?: number
}

/** Keeps in the database up to where its history is forgotten. */
export function keepCompacted(config: Config, compacted: number, system: System): void {
  system.disk.replace(databaseFile(config), { compacted } satisfies DatabaseFile)
}

/** Says what the database of a member that starts again has forgotten. Source: mvcc/kvstore.go, restore. */
export function sayCompacted(config: Config, system: System): void {
  const { compacted } = (system.disk.value(databaseFile(config)) ?? {}) as DatabaseFile
  if (compacted !== undefined) say(system, 'I', 'mvcc', `restore compact to ${compacted}`)
}

/** Begins the log of a new member. */
export function createLog(config: Config, metadata: WalMetadata, system: System): void {
  system.disk.append(walFile(config), metadata)
  system.disk.flush()
}

/** What a restart finds. */
export interface LoadedMember extends WalMetadata {
  readonly storage: MemoryStorage
  readonly snapshot: Snapshot | null
}

/**
 * Reads snapshot and log; a record torn by a power cut ends the log.
 *
 * Source: etcd v3.4.23, etcdserver/storage.go, readWAL; etcdserver/raft.go, restartNode.
 */
export function loadMember(config: Config, system: System): LoadedMember {
  const storage = new MemoryStorage()
  const found = system.disk.value(snapshotFile(config)) as SnapshotFile | undefined
  if (found !== undefined) storage.applySnapshot(found.snapshot)
  const records = system.disk.records(walFile(config))
  const torn = records.findIndex((record) => record === TORN_RECORD || 'torn' in record)
  const sound = torn < 0 ? records : records.slice(0, torn)
  if (torn >= 0) system.disk.truncate(walFile(config), torn)
  for (const record of sound.slice(1) as readonly WalRecord[]) {
    if ('data' in record) storage.append([record])
    else storage.setHardState(record)
  }
  const { id, clusterId } = sound[0] as WalMetadata
  return { id, clusterId, storage, snapshot: found?.snapshot ?? null }
}

/**
 * Writes what a hand-out wants kept. Gives the write that must be durable before the next one is
 * taken; null when none must.
 */
export function persistReady(server: RaftMember, given: Ready, system: System): number | null {
  const { entries, hardState, snapshot, mustSync: isPromise } = given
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
  const mustSync = server.rules.member.mustSync({ hasEntries: entries.length > 0, isPromise })
  if (!mustSync && snapshot === undefined) return null
  flushLog(server, system)
  return system.disk.sync()
}

/**
 * Hands what the process still holds to the disk. Records that need not be durable at once stay in
 * the process until then: they are lost when it is killed.
 *
 * Source: etcd v3.4.23, wal/wal.go, Save; wal/encoder.go: records go through a page writer.
 */
export function flushLog(server: RaftMember, system: System): void {
  const { config, driver } = server
  for (const record of driver.walBuffer) system.disk.append(walFile(config), record)
  driver.walBuffer = []
}

/** Keeps a snapshot, and of the log what its compaction has left. */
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

/** Entries kept behind a snapshot for slow followers. Source: etcd v3.4.23, SnapshotCatchUpEntries. */
const KEPT_ENTRIES = 5000

/** After so many entries a snapshot is due. */
export function snapshotCountOf({ snapshotCount }: Config): number {
  return snapshotCount || DEFAULT_SNAPSHOT_COUNT
}

/**
 * Takes a snapshot when enough was applied since the last one, and compacts the log.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, triggerSnapshot and snapshot.
 */
export function snapshotIfDue(server: RaftMember, system: System): void {
  const { applied, config, driver, raft } = server
  const { snapshotIndex, storage } = driver
  const count = applied.index - snapshotIndex
  if (count <= snapshotCountOf(config)) return
  const text = `start to snapshot (applied: ${applied.index}, lastsnap: ${snapshotIndex})`
  say(system, 'I', 'etcdserver', text)
  if (system.disk.isFull) {
    const [term, index] = [applied.term, applied.index].map((n) => n.toString(16).padStart(16, '0'))
    const file = `${snapshotFile(config)}/${term}-${index}.snap`
    say(system, 'C', 'etcdserver', `save snapshot error: write ${file}: ${NO_ROOM}`)
    driver.isStopped = true
    system.exit(1)
    return
  }
  const { store, backend, rules } = server
  const isWhole = rules.member.savesLeases
  const data = encodeState(store, isWhole ? backend : { ...backend, leases: createLeases() })
  const snapshot = storage.createSnapshot(applied.index, raft.members.configuration, data)
  if (typeof snapshot === 'string') return
  driver.snapshotIndex = applied.index
  say(system, 'I', 'etcdserver', `saved snapshot at index ${applied.index}`)
  const compactTo = applied.index - KEPT_ENTRIES
  if (compactTo > storage.firstIndex) {
    storage.compact(compactTo)
    say(system, 'I', 'etcdserver', `compacted raft log at ${compactTo}`)
  }
  persistSnapshot(server, snapshot, system)
  tell(system, { kind: 'raft.snapshot-taken', name: config.name, index: applied.index })
}

/**
 * Makes a log that knows one member of a log that knows several: drops what is not committed, and
 * removes everybody else.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, restartAsStandaloneNode, getIDs, createConfigChangeEnts.
 */
export function forceNewCluster(
  config: Config,
  loaded: LoadedMember,
  system: System,
): LoadedMember {
  const { term, vote, commit } = loaded.storage.hardState
  const kept = entriesUpTo(loaded.storage, commit)
  const lost = loaded.storage.lastIndex - commit
  if (lost > 0) {
    say(system, 'I', 'etcdserver', `discarding ${lost} uncommitted WAL entries `)
  }
  const others = [...standingMembers(kept)].filter(([id]) => id !== loaded.id)
  const removals = others.map(([, added], position): Entry => {
    const { member } = contextIn(added).change
    const change = changeOf({ id: '', change: { kind: 'remove', member } })
    return { kind: 'conf-change', term, index: commit + 1 + position, data: '', change }
  })
  const storage = new MemoryStorage()
  if (loaded.snapshot !== null) storage.applySnapshot(loaded.snapshot)
  const entries = [...kept, ...removals]
  storage.append(entries)
  const hardState = { term, vote, commit: commit + removals.length }
  storage.setHardState(hardState)
  const [metadata = {}] = system.disk.records(walFile(config))
  system.disk.rewrite(walFile(config), [metadata, ...entries, hardState])
  system.disk.flush()
  return { ...loaded, storage }
}

function entriesUpTo(storage: MemoryStorage, commit: number): readonly Entry[] {
  const { firstIndex } = storage
  if (commit < firstIndex) return NO_ENTRIES
  return storage.entries(firstIndex, commit + 1, Number.POSITIVE_INFINITY)
}

/** Members by id, as the configuration entries add and remove them. */
function standingMembers(entries: readonly Entry[]): ReadonlyMap<HexId, ConfChange> {
  const members = new Map<HexId, ConfChange>()
  for (const { change } of entries) {
    if (change === undefined || change.context === '') continue
    const { kind, member } = contextIn(change).change
    if (kind === 'add') members.set(member.id, change)
    if (kind === 'remove') members.delete(member.id)
  }
  return members
}
