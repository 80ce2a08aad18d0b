import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { compareBytes } from '../../v2store/path.ts'
import { say } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { createDatabase, databaseFile, lockDatabase, roomTrouble } from '../raft/storage.ts'

/** The timer of the next try to lock the database. */
export const LOCK_TIMER = 'database-lock'
/** Source: bbolt v1.3.6, db.go, flockRetryTimeout. */
const RETRY_US = ms(50)
/** After so long a member says what it waits for. */
const TOLD_AFTER_US = seconds(10)

/** What has come of opening the database. */
export type Opening =
  | { readonly kind: 'open' }
  /** Another process has it. `beganUs`: since when this one waits, on the monotonic clock; null when told. */
  | { readonly kind: 'locked-out'; readonly beganUs: Micros | null }

/**
 * Opens the database in the data directory, or arms the timer of the next try.
 *
 * @param beganUs As in `Opening`.
 * @returns Undefined when the process has ended: there is no room on the disk.
 *
 * Source: etcd v3.4.23, etcdserver/backend.go, openBackend.
 */
export function openDatabase(
  config: Config,
  beganUs: Micros | null,
  system: System,
): Opening | undefined {
  const trouble = roomTrouble(config, system)
  if (trouble !== undefined) {
    say(system, 'C', trouble.source, trouble.text)
    system.log(`panic: ${trouble.text}`)
    system.exit(2)
    return undefined
  }
  if (lockDatabase(config, system)) {
    createDatabase(config, system)
    return { kind: 'open' }
  }
  system.setTimer(LOCK_TIMER, 0, RETRY_US)
  const isTime = beganUs !== null && system.monotonic() - beganUs >= TOLD_AFTER_US
  if (isTime) sayLockedOut(config, system)
  return { kind: 'locked-out', beganUs: isTime ? null : beganUs }
}

function sayLockedOut(config: Config, system: System): void {
  const file = JSON.stringify(databaseFile(config))
  const what = `another etcd process is using ${file} and holds the file lock`
  say(system, 'W', 'etcdserver', `${what}, or loading backend file is taking >10 seconds`)
  say(system, 'W', 'etcdserver', 'waiting for it to exit before starting...')
}

/**
 * Warns of what lies in the data directory and is no part of it.
 *
 * @param paths Files of the machine; one that ends in a slash is an empty directory.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, identifyDataDirOrDie.
 */
export function warnOfStrangers(
  { dataDir }: Config,
  paths: readonly string[],
  system: System,
): void {
  const below = paths.filter((path) => path.startsWith(`${dataDir}/`))
  const names = below.map((path) => path.slice(dataDir.length + 1).split('/')[0] ?? '')
  const strangers = names.filter((name) => !['', 'member', 'proxy'].includes(name))
  for (const name of [...new Set(strangers)].sort(compareBytes)) {
    const what = `found invalid file/dir ${name} under data dir ${dataDir}`
    say(system, 'W', 'etcdmain', `${what} (Ignore this if you are upgrading etcd)`)
  }
}

/** The data directory itself: who has made it decides whether others may read it. */
interface Directory {
  readonly isOpenToOthers: boolean
}

/**
 * Makes the data directory, and warns when it is there and open to others.
 *
 * @param files Of the machine, by path: where one of them lies there, etcd has not made the directory.
 *
 * Source: etcd v3.4.23, pkg/fileutil/fileutil.go, TouchDirAll and CheckDirPermission.
 */
export function touchDirectory(
  { dataDir }: Config,
  files: ReadonlyMap<string, string>,
  system: System,
): void {
  const path = `${dataDir}/`
  const known = system.disk.value(path) as Directory | undefined
  const isOpenToOthers =
    known?.isOpenToOthers ?? [...files.keys()].some((file) => file.startsWith(path))
  if (known === undefined) system.disk.replace(path, { isOpenToOthers } satisfies Directory)
  if (!isOpenToOthers) return
  const what = `directory ${JSON.stringify(dataDir)} exist, but the permission is "drwxr-xr-x"`
  const advice = 'The recommended permission is "-rwx------"'
  const why = 'to prevent possible unprivileged access to the data'
  say(system, 'W', 'pkg/fileutil', `check file permission: ${what}. ${advice} ${why}.`)
}
