// `snapshot save`, `status` and `restore`. Snapshot files are kept in the backup storage, so a file
// saved on one machine can be restored on any other and survives the loss of any disk.
//
// Upstream: etcd v3.5.16, etcdctl/ctlv3/command/snapshot_command.go and etcdutl/etcdutl.

import { goQuote } from '../../base/go/quote.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { ToolSystem } from '../../sim/host/system.ts'
import { planRestore, restoreDataDir } from '../server/boot/restore.ts'
import { type DatabaseFile, readDatabaseAt } from '../server/files/database.ts'
import { profileOf } from '../server/profile.ts'
import { type Command, type Invocation, isFlagSet } from './args.ts'
import {
  chainTask,
  EXIT,
  exitOk,
  exitWithBadArgs,
  exitWithError,
  type Task,
  unaryRpc,
} from './command-step.ts'
import type { SnapshotEvent } from './event.ts'
import type { FlagTable } from './flags.ts'
import { humanizeBytes } from './printer.ts'
import { etcdctlProfileOf } from './versions.ts'

const revisionOf = ({ v3 }: DatabaseFile): number => v3.keys.revision

/** A database to restore. Only a file written by `snapshot save` ends with a checksum. */
type SnapshotSource =
  | { readonly snapshot: DatabaseFile; readonly hasChecksum: boolean }
  | { readonly error: string }

/** Reads a saved snapshot, or else the `member/snap/db` of a member on this machine. */
function readSnapshot(file: string, call: 'open' | 'stat', system: ToolSystem): SnapshotSource {
  const saved = system.backupStorage().value(file) as DatabaseFile | undefined
  if (saved !== undefined) return { snapshot: saved, hasChecksum: true }
  const snapshot = readDatabaseAt(file, system.diskOf('etcd'))
  if (snapshot === undefined) return { error: `${call} ${file}: no such file or directory` }
  return { snapshot, hasChecksum: false }
}

/**
 * Departure: the default command timeout applies; real etcdctl waits indefinitely.
 * See `snapshot-save-timeout` in docs/fidelity.md.
 */
function save({ args: [file, ...more], endpoints, etcdVersion }: Invocation): Task {
  if (file === undefined || more.length > 0) {
    const name = etcdctlProfileOf({ etcdVersion }).hasDetailedOutput ? ' <filename>' : ''
    return exitWithBadArgs(`snapshot save expects one argument${name}`)
  }
  if (endpoints.length > 1) {
    const text = `snapshot must be requested to one selected node, not multiple [${endpoints.join(' ')}]`
    return exitWithError(text, EXIT.interrupted)
  }
  const write = (blob: string, system: ToolSystem): Task => {
    const snapshot: DatabaseFile = JSON.parse(decodeUtf8(blob))
    system.backupStorage().commit(file, snapshot)
    system.emit<SnapshotEvent>({ kind: 'snapshot.saved', file, revision: revisionOf(snapshot) })
    const isVersioned = profileOf(system).minStorageVersion !== null
    const version = isVersioned ? `Server version ${snapshot.versions.cluster}\n` : ''
    return exitOk(`Snapshot saved at ${file}\n${version}`)
  }
  return unaryRpc(
    'etcdserverpb.Maintenance/Snapshot',
    {},
    {
      failed: (reason) => exitWithError(reason, EXIT.interrupted),
      andThen: ({ blob }) => ({ kind: 'files', run: (system) => write(blob, system) }),
    },
  )
}

/** Departure: the hash differs from etcd's, and the key count covers only the key bucket. */
function status({ args: [file, ...more] }: Invocation, system: ToolSystem): Task {
  if (file === undefined || more.length > 0) {
    return exitWithBadArgs('snapshot status requires exactly one argument')
  }
  const source = readSnapshot(file, 'stat', system)
  if ('error' in source) return exitWithError(source.error)
  const { snapshot } = source
  const { digest, count } = snapshot.v3.keys
  const size = humanizeBytes(snapshot.v3.size.file)
  return exitOk(`${[(digest >>> 0).toString(16), revisionOf(snapshot), count, size].join(', ')}\n`)
}

const DEFAULT_PEER_URL = 'http://localhost:2380'

function restore(invocation: Invocation, system: ToolSystem): Task {
  const { args, flags } = invocation
  const [file, ...more] = args
  if (file === undefined || more.length > 0) {
    return exitWithBadArgs('snapshot restore requires exactly one argument')
  }
  const bump = flags.get('bump-revision') ?? '0'
  if (!/^\d{1,15}$/.test(bump)) {
    return exitWithError(`invalid argument ${goQuote(bump)} for "--bump-revision" flag`)
  }
  const revisionBump = Number(bump)
  if (revisionBump > 0 !== isFlagSet(invocation, 'mark-compacted')) {
    return exitWithBadArgs('--mark-compacted required if --revision-bump > 0')
  }
  const name = flags.get('name') ?? 'default'
  const dataDir = flags.get('data-dir') || `${name}.etcd`
  const disk = system.diskOf('etcd')
  const paths = disk.files().filter((path) => path.startsWith(`${dataDir}/`))
  if (paths.length > 0 && !etcdctlProfileOf(invocation).restoresIntoEmptyDirectory) {
    return exitWithError(`data-dir ${goQuote(dataDir)} exists`)
  }
  if (paths.some((path) => path !== `${dataDir}/`)) {
    return exitWithError(`data-dir ${goQuote(dataDir)} not empty or could not be read`)
  }
  const source = readSnapshot(file, 'open', system)
  if ('error' in source) return exitWithError(source.error)
  if (!source.hasChecksum && !isFlagSet(invocation, 'skip-hash-check')) {
    return exitWithError('snapshot missing hash but --skip-hash-check=false')
  }
  if (disk.isFull) return exitWithError(`mkdir ${dataDir}: no space left on device`)
  const options = {
    name,
    dataDir,
    initialCluster: flags.get('initial-cluster') ?? `default=${DEFAULT_PEER_URL}`,
    initialClusterToken: flags.get('initial-cluster-token') ?? 'etcd-cluster',
    advertisePeerUrls: flags.get('initial-advertise-peer-urls') ?? DEFAULT_PEER_URL,
    revisionBump,
    etcdVersion: system.etcdVersion,
  }
  const plan = planRestore(source.snapshot, options, system)
  if (plan.kind === 'error') return exitWithError(plan.message)
  system.emitTransient(plan.event)
  restoreDataDir(plan, options, disk)
  const { metadata, v3, members } = plan
  const memberIds = members.map((member) => member.id)
  const peerUrls = members.map((member) => member.peerUrls[0] ?? '')
  const cluster = { clusterId: metadata.clusterId, revision: v3.keys.revision, memberIds, peerUrls }
  system.emit<SnapshotEvent>({ kind: 'snapshot.restored', ...cluster, file, dataDir })
  return exitOk()
}

const offline = (
  flags: FlagTable,
  run: (invocation: Invocation, system: ToolSystem) => Task,
): Command => ({
  flags,
  run: (invocation) => ({ kind: 'files', run: (system) => run(invocation, system) }),
})

const RESTORE_FLAGS: FlagTable = {
  'bump-revision': 'integer',
  'data-dir': 'text',
  'initial-advertise-peer-urls': 'text',
  'initial-cluster': 'text',
  'initial-cluster-token': 'text',
  'mark-compacted': 'switch',
  name: 'text',
  'skip-hash-check': 'switch',
}

/** The commands of `etcdutl`, which work on files and contact no member. */
export const ETCDUTL_COMMANDS = {
  'snapshot restore': offline(RESTORE_FLAGS, (invocation, system) =>
    etcdctlProfileOf(invocation).requiresRestoreDirectory && !invocation.flags.has('data-dir')
      ? exitWithError('required flag(s) "data-dir" not set')
      : restore(invocation, system),
  ),
  'snapshot status': offline({}, status),
} as const satisfies Readonly<Record<string, Command>>

/**
 * Wraps a command so that it prints a notice to use etcdutl instead, in the versions that do so.
 */
const deprecated = (name: string, { flags, run }: Command): Command => ({
  flags,
  run: (invocation) =>
    chainTask(run(invocation), (ended) =>
      etcdctlProfileOf(invocation).deprecatesOfflineCommands
        ? { ...ended, out: `Deprecated: Use \`etcdutl ${name}\` instead.\n\n${ended.out ?? ''}` }
        : ended,
    ),
})

export const SNAPSHOT_COMMANDS = {
  'snapshot save': { flags: {}, run: save },
  'snapshot restore': deprecated('snapshot restore', offline(RESTORE_FLAGS, restore)),
  'snapshot status': deprecated('snapshot status', offline({}, status)),
} as const satisfies Readonly<Record<string, Command>>
