import type { RaftConfig } from '../../../../src/etcd/raft/config.ts'
import type { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import type { Message, Snapshot } from '../../../../src/etcd/raft/message.ts'
import type { Raft } from '../../../../src/etcd/raft/raft.ts'
import type { StepError } from '../../../../src/etcd/raft/ready.ts'
import { argumentAt, type Directive, parseCount } from '../datadriven/directive.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import type { DrawElectionTimeout } from '../election-timeouts.ts'
import { CommandError } from '../rejected.ts'
import { Output } from './output.ts'

/** A Raft node with its storage, its thread queues and its application state. */
export interface Node {
  readonly raft: Raft
  readonly config: RaftConfig
  readonly storage: MemoryStorage
  /** The application's snapshots, one per applied entry. Never empty. */
  readonly history: Snapshot[]
  /** Messages queued for the append thread. Used only with async storage writes. */
  readonly appendWork: Message[]
  /** Messages queued for the apply thread. Used only with async storage writes. */
  readonly applyWork: Message[]
}

/** The state shared by the directives of one test file. */
export interface Cluster {
  /** Indexed by node ID minus 1. */
  readonly nodes: Node[]
  /** Undelivered messages, in the order sent. */
  inflight: readonly Message[]
  readonly output: Output
  readonly drawElectionTimeout: DrawElectionTimeout
}

export function emptyCluster(drawElectionTimeout: DrawElectionTimeout): Cluster {
  return { nodes: [], inflight: [], output: new Output(), drawElectionTimeout }
}

/** @throws {UsageError} if no node has this ID. */
export function nodeOf(cluster: Cluster, id: number): Node {
  const node = cluster.nodes[id - 1]
  if (node === undefined) throw new UsageError(`there is no node ${id}`)
  return node
}

/** Returns the node whose ID is the first argument. */
export function firstNode(cluster: Cluster, directive: Directive): Node {
  return nodeOf(cluster, parseCount(argumentAt(directive, 0).key))
}

/** Parses the arguments that have no value as node IDs, in source order. */
export function parseNodeIds(directive: Directive): readonly number[] {
  return directive.args
    .filter(({ values }) => values.length === 0)
    .map(({ key }) => parseCount(key))
}

type StorageError = 'compacted' | 'unavailable' | 'snapshot-out-of-date'

const ERROR_MESSAGES: Readonly<Record<StepError | StorageError, string>> = {
  'proposal-dropped': 'raft proposal dropped',
  'local-message': 'raft: cannot step raft local message',
  'peer-not-found': 'raft: cannot step as peer not found',
  compacted: 'requested index is unavailable due to compaction',
  unavailable: 'requested entry at index is unavailable',
  'snapshot-out-of-date': 'requested index is older than the existing snapshot',
}

/** Returns upstream's message for an error. */
export function formatRaftError(error: StepError | StorageError): string {
  return ERROR_MESSAGES[error]
}

/** @throws {CommandError} with upstream's message if `error` is defined. */
export function throwIfError(error: StepError | StorageError | undefined): void {
  if (error !== undefined) throw new CommandError(ERROR_MESSAGES[error])
}
