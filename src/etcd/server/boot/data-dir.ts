import { compareStrings } from '../../../base/sorted.ts'
import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { databaseFile, EMPTY_DATABASE, NO_SPACE } from '../files/database.ts'
import { inspectWal } from '../files/wal.ts'
import type { HexId } from '../ids.ts'
import { logLine } from '../logger.ts'
import type { Config } from '../options/config.ts'

/** Timer for the next attempt to lock the backend database. */
export const DATABASE_LOCK_TIMER = 'database-lock'
/** Source: bbolt v1.3.6, db.go, flockRetryTimeout. */
const LOCK_RETRY_US = ms(50)
/** A member logs a warning after waiting this long for the lock. */
const LOCK_WARNING_DELAY_US = seconds(10)

export type OpenDatabaseResult =
  | { readonly kind: 'open' }
  /**
   * Another process holds the lock. `waitStartUs` is the monotonic time at which the wait began, or
   * null once the warning has been logged.
   */
  | { readonly kind: 'locked-out'; readonly waitStartUs: Micros | null }

/**
 * Opens the backend database, or schedules a retry if it is locked.
 *
 * @param waitStartUs - See `OpenDatabaseResult`.
 * @returns Undefined if the disk is full, in which case the process has panicked.
 *
 * Source: etcd v3.4.23, etcdserver/backend.go, openBackend.
 */
export function openDatabase(
  config: Config,
  waitStartUs: Micros | null,
  system: System,
): OpenDatabaseResult | undefined {
  const error = checkDiskSpace(config, system)
  if (error !== undefined) {
    logLine(system, 'C', error.source, error.text)
    system.log(`panic: ${error.text}`)
    system.exit(2)
    return undefined
  }
  if (system.disk.lock(databaseFile(config.dataDir))) {
    createDatabase(config, system)
    return { kind: 'open' }
  }
  system.setTimer(DATABASE_LOCK_TIMER, 0, LOCK_RETRY_US)
  const shouldWarn =
    waitStartUs !== null && system.monotonic() - waitStartUs >= LOCK_WARNING_DELAY_US
  if (shouldWarn) logLockWarning(config, system)
  return { kind: 'locked-out', waitStartUs: shouldWarn ? null : waitStartUs }
}

/** Creates the database file, unless there is one. etcd does this early, even before discovery. */
function createDatabase({ dataDir }: Config, { disk }: System): void {
  disk.flush()
  if (disk.value(databaseFile(dataDir)) !== undefined) return
  disk.commit(databaseFile(dataDir), EMPTY_DATABASE)
  disk.reach('create-database')
}

function logLockWarning(config: Config, system: System): void {
  const file = JSON.stringify(databaseFile(config.dataDir))
  const message = `another etcd process is using ${file} and holds the file lock`
  logLine(system, 'W', 'etcdserver', `${message}, or loading backend file is taking >10 seconds`)
  logLine(system, 'W', 'etcdserver', 'waiting for it to exit before starting...')
}

/**
 * Logs a warning for each unexpected entry in the data directory.
 *
 * @param paths - All files on the machine. A path with a trailing slash is an empty directory.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, identifyDataDirOrDie.
 */
export function warnAboutUnknownFiles(
  { dataDir }: Config,
  paths: readonly string[],
  system: System,
): void {
  const below = paths.filter((path) => path.startsWith(`${dataDir}/`))
  const names = below.map((path) => path.slice(dataDir.length + 1).split('/')[0] ?? '')
  const unknownNames = names.filter((name) => !['', 'member', 'proxy'].includes(name))
  for (const name of [...new Set(unknownNames)].sort(compareStrings)) {
    const message = `found invalid file/dir ${name} under data dir ${dataDir}`
    logLine(system, 'W', 'etcdmain', `${message} (Ignore this if you are upgrading etcd)`)
  }
}

/** Permissions of the data directory. It is world-readable unless etcd created it. */
interface Directory {
  readonly isOpenToOthers: boolean
}

/**
 * Creates the data directory, or warns if it already exists with permissions that are too open.
 *
 * @param files - The machine's files by path. If one is inside the data directory, etcd did not
 *   create the directory.
 *
 * Source: etcd v3.4.23, pkg/fileutil/fileutil.go, TouchDirAll and CheckDirPermission.
 */
export function ensureDataDir(
  { dataDir }: Config,
  files: ReadonlyMap<string, string>,
  system: System,
): void {
  const path = `${dataDir}/`
  const existing = system.disk.value(path) as Directory | undefined
  const isOpenToOthers =
    existing?.isOpenToOthers ?? [...files.keys()].some((file) => file.startsWith(path))
  if (existing === undefined) system.disk.replace(path, { isOpenToOthers } satisfies Directory)
  if (!isOpenToOthers) return
  const message = `directory ${JSON.stringify(dataDir)} exist, but the permission is "drwxr-xr-x"`
  const advice = 'The recommended permission is "-rwx------"'
  const purpose = 'to prevent possible unprivileged access to the data'
  logLine(system, 'W', 'pkg/fileutil', `check file permission: ${message}. ${advice} ${purpose}.`)
}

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
 * @param discardsEmptyWal - Whether to ignore a WAL that has only its metadata.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, identifyDataDirOrDie; etcdserver, wal.Exist.
 */
export function inspectDataDir(
  config: Config,
  paths: readonly string[],
  discardsEmptyWal: boolean,
  system: System,
): DataDirectory {
  const found = inspectWal(config.dataDir, system.disk)
  const wal = discardsEmptyWal && found?.isEmpty ? undefined : found
  return {
    hasMember: paths.some((path) => path.startsWith(`${config.dataDir}/member/`)),
    hasProxy: paths.some((path) => path.startsWith(`${config.dataDir}/proxy/`)),
    hasLog: wal !== undefined,
    memberId: wal?.id ?? '',
  }
}

/**
 * Returns the fatal error if a full disk prevents creating the backend database or the WAL.
 *
 * Source: etcd v3.4.23, mvcc/backend/backend.go, newBackend; etcdserver/raft.go, startNode.
 */
function checkDiskSpace(config: Config, system: System): DiskFullError | undefined {
  if (!system.disk.isFull) return undefined
  const file = databaseFile(config.dataDir)
  if (!system.disk.files().includes(file)) {
    const text = `cannot open database at ${file} (write ${file}: ${NO_SPACE})`
    return { source: 'mvcc/backend', text }
  }
  const hasLog = inspectWal(config.dataDir, system.disk) !== undefined
  return hasLog ? undefined : { source: 'etcdserver', text: `create wal error: ${NO_SPACE}` }
}

/** A disk-full error and the upstream package that logs it. */
interface DiskFullError {
  readonly source: string
  readonly text: string
}
