// The loss of one kind of file from the data directory of etcd 3.x.

import type { MachineEvent } from '../../machine/init/event.ts'
import type { MemberFile } from '../../sim/host/disk.ts'
import type { Core } from '../core.ts'
import type { Machine } from '../machines.ts'

/** Matches the paths of each kind of file, relative to `member/`. */
export const MEMBER_PATHS: Readonly<Record<MemberFile, RegExp>> = {
  database: /^snap\/db$/,
  wal: /^wal(\/.*)?$/,
  snapshot: /^snap\/.*\.snap(\.db)?$/,
}

/**
 * Finds the files of one kind in the data directory with which etcd last started. If it never has,
 * that is the newest one on the disk, such as a restored one.
 */
export function findMemberFiles(
  machine: Machine,
  file: MemberFile,
): { readonly dataDir: string; readonly paths: readonly string[] } {
  const names = [...machine.disks.values()].flatMap((disk) => disk.names())
  const newest = names.findLast((name) => name.includes('/member/')) ?? ''
  const dataDir = machine.dataDir ?? newest.slice(0, newest.lastIndexOf('/member/'))
  const prefix = `${dataDir}/member/`
  const paths = names.filter(
    (name) => name.startsWith(prefix) && MEMBER_PATHS[file].test(name.slice(prefix.length)),
  )
  return { dataDir, paths }
}

/**
 * Deletes one kind of file. A running etcd keeps using those files until it exits, and its writes
 * to the others last.
 */
export function wipeFiles(core: Core, machine: Machine, file: MemberFile): void {
  const { dataDir, paths } = findMemberFiles(machine, file)
  if (paths.length === 0) return
  for (const disk of machine.disks.values()) {
    const [user] = disk.findLockOwners(dataDir)
    for (const path of paths) disk.unlink(path, user)
  }
  core.replays.forget(machine.name, dataDir)
  core.record(machine.number, { kind: 'disk.wiped', file, dataDir } satisfies MachineEvent)
}
