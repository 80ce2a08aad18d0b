import { foldNumber, hashCombine, hashText } from '../../../base/hash.ts'
import type { Command } from '../../goraft/message.ts'
import { type ClusterConfig, renderClusterConfig } from './cluster-config.ts'

/**
 * The commands that etcd 0.4 writes to the Raft log. They are immutable and shared between members.
 */
export type EtcdCommand =
  | JoinCommand
  | RemoveCommand
  | ConfigCommand
  | SyncCommand
  | SetCommand
  | CreateCommand
  | UpdateCommand
  | DeleteCommand
  | CompareAndSwapCommand
  | CompareAndDeleteCommand
  | GetCommand

/** Adds a member, or updates an existing member's peer URL. */
export interface JoinCommand extends Command {
  readonly name: 'etcd:join'
  readonly member: string
  readonly peerUrl: string
  readonly clientUrl: string
  readonly minVersion: number
  readonly maxVersion: number
  /**
   * The synthetic cluster ID, set only in the join that bootstraps a cluster. It exists only in the
   * simulation and is not part of the wire format.
   */
  readonly clusterId: string | null
}

export interface RemoveCommand extends Command {
  readonly name: 'etcd:remove'
  readonly member: string
}

export interface ConfigCommand extends Command {
  readonly name: 'etcd:setClusterConfig'
  readonly config: ClusterConfig
}

/** Carries the leader's wall clock. Applying it deletes the keys that have expired by then. */
export interface SyncCommand extends Command {
  readonly name: 'etcd:sync'
  /** Unix time in microseconds. */
  readonly timeUs: number
}

/** Fields common to the commands that write a key. */
export interface KeyWrite {
  /** A byte string. */
  readonly key: string
  /** A byte string. */
  readonly value: string
  /** Unix microseconds on the leader's wall clock; null if the key has no TTL. */
  readonly expirationUs: number | null
}

export interface SetCommand extends Command, KeyWrite {
  readonly name: 'etcd:set'
  readonly isDirectory: boolean
}

export interface CreateCommand extends Command, KeyWrite {
  readonly name: 'etcd:create'
  readonly isDirectory: boolean
  readonly isInOrder: boolean
}

export interface UpdateCommand extends Command, KeyWrite {
  readonly name: 'etcd:update'
}

export interface DeleteCommand extends Command {
  readonly name: 'etcd:delete'
  readonly key: string
  readonly isDirectory: boolean
  readonly isRecursive: boolean
}

export interface CompareAndSwapCommand extends Command, KeyWrite {
  readonly name: 'etcd:compareAndSwap'
  readonly prevValue: string
  readonly prevIndex: number
}

export interface CompareAndDeleteCommand extends Command {
  readonly name: 'etcd:compareAndDelete'
  readonly key: string
  readonly prevValue: string
  readonly prevIndex: number
}

/** A quorum read (`quorum=true`), which goes through the log. */
export interface GetCommand extends Command {
  readonly name: 'etcd:get'
  readonly key: string
  readonly isRecursive: boolean
  readonly isSorted: boolean
}

const NAMES: ReadonlySet<string> = new Set<EtcdCommand['name']>([
  'etcd:join',
  'etcd:remove',
  'etcd:setClusterConfig',
  'etcd:sync',
  'etcd:set',
  'etcd:create',
  'etcd:update',
  'etcd:delete',
  'etcd:compareAndSwap',
  'etcd:compareAndDelete',
  'etcd:get',
])

/** Returns false for goraft's own commands, such as `raft:nop`. */
export function isEtcdCommand(createCommand: Command): createCommand is EtcdCommand {
  return NAMES.has(createCommand.name)
}

export type CommandContent<C extends Command> = Omit<C, 'digest'>

/**
 * Stands for the digest of a command with an expiration time. A hash of that time would keep a
 * repeated registration from being fast-forwarded.
 */
const NOT_HASHED = 0

const hashContent = (content: { readonly name: string }): number =>
  Object.values(content).reduce(foldValue, hashText(content.name))

/** Returns a number that identifies the content of a command. */
export function digestCommand(command: Command): number {
  if (command.digest !== NOT_HASHED || !('expirationUs' in command)) return command.digest
  const { digest: _, ...content } = command
  return hashContent(content)
}

/** Creates a command, computing the digest from its content. */
export function createCommand<C extends EtcdCommand>(
  content: CommandContent<C> & { name: C['name'] },
): C {
  const expires = 'expirationUs' in content && content.expirationUs !== null
  const digest = expires ? NOT_HASHED : hashContent(content)
  // TypeScript cannot infer that `Omit<C, 'digest'>` plus `digest` is `C`.
  return { ...content, digest } as unknown as C
}

/** Creates a SYNC command. It skips hashing because the leader proposes two per second. */
export function createSyncCommand(timeUs: number): SyncCommand {
  // The timestamp serves as the digest: it identifies the command and grows linearly.
  return { name: 'etcd:sync', timeUs, digest: timeUs }
}

function foldValue(hash: number, value: unknown): number {
  if (typeof value === 'string') return hashCombine(hash, hashText(value))
  if (typeof value === 'number') return foldNumber(hash, value)
  if (typeof value === 'boolean') return hashCombine(hash, value ? 1 : 2)
  if (typeof value === 'object' && value !== null && 'activeSize' in value) {
    return hashCombine(hash, hashText(renderClusterConfig(value as ClusterConfig)))
  }
  return hashCombine(hash, 3)
}
