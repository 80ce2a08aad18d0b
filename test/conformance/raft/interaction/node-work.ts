import { assertDefined } from '../../../../src/base/assert.ts'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { type Message, NO_MESSAGES, type Snapshot } from '../../../../src/etcd/raft/message.ts'
import { applyConfChange } from '../../../../src/etcd/raft/node.ts'
import { advance, ready } from '../../../../src/etcd/raft/raw-node.ts'
import type { HardState } from '../../../../src/etcd/raft/ready.ts'
import { describeMessage } from '../format/message.ts'
import { describeReady } from '../format/ready.ts'
import { CommandError } from '../rejected.ts'
import { type Cluster, type Node, throwIfError } from './cluster.ts'

/**
 * Handles a node's next Ready. With async storage writes, the work is queued for the node's
 * threads.
 */
export function processReady(cluster: Cluster, node: Node): void {
  const work = ready(node.raft)
  cluster.output.write(describeReady(work))
  const isSynchronous = !node.config.asyncStorageWrites
  if (isSynchronous) {
    store(node, work.hardState, work.entries, work.snapshot)
    apply(node, work.committedEntries)
  }
  for (const message of work.messages) send(cluster, node, message)
  if (isSynchronous) advance(node.raft)
}

/** Processes the first message queued for a node's append thread. */
export function processAppendThread(cluster: Cluster, node: Node): void {
  processThread(cluster, node.appendWork, 'append', (message) => {
    const { term, vote, commit } = message
    store(node, { term, vote, commit }, message.entries, message.snapshot)
  })
}

/** Processes the first message queued for a node's apply thread. */
export function processApplyThread(cluster: Cluster, node: Node): void {
  processThread(cluster, node.applyWork, 'apply', (message) => apply(node, message.entries))
}

function processThread(
  cluster: Cluster,
  queue: Message[],
  name: string,
  work: (message: Message) => void,
): void {
  const message = queue.shift()
  if (message === undefined) {
    cluster.output.write(`no ${name} work to perform`)
    return
  }
  const { responses } = message
  const withoutResponses = describeMessage({ ...message, responses: NO_MESSAGES })
  cluster.output.write(`Processing:\n${withoutResponses}\n`)
  work(message)
  const described = responses.map((response) => `${describeMessage(response)}\n`)
  cluster.output.write(`Responses:\n${described.join('')}`)
  cluster.inflight = [...cluster.inflight, ...responses]
}

function send(cluster: Cluster, node: Node, message: Message): void {
  if (message.kind === 'storage-append') node.appendWork.push(message)
  else if (message.kind === 'storage-apply') node.applyWork.push(message)
  else cluster.inflight = [...cluster.inflight, message]
}

/** Persists the contents of a Ready or of a MsgStorageAppend. */
function store(
  { storage }: Node,
  hardState: HardState | undefined,
  entries: readonly Entry[],
  snapshot: Snapshot | undefined,
): void {
  if (hardState !== undefined && !isEmptyHardState(hardState)) storage.setHardState(hardState)
  if (snapshot === undefined || snapshot.index === 0) {
    storage.append(entries)
    return
  }
  if (entries.length > 0)
    throw new CommandError("can't apply snapshot and entries at the same time")
  throwIfError(storage.applySnapshot(snapshot))
}

function isEmptyHardState({ term, vote, commit }: HardState): boolean {
  return term === 0 && vote === 0 && commit === 0
}

/**
 * Applies entries. The test application concatenates payloads and takes a snapshot after every
 * entry.
 */
function apply({ raft, history }: Node, entries: readonly Entry[]): void {
  for (const entry of entries) {
    const last = assertDefined(history.at(-1), 'a history begins with a snapshot')
    const changed = entry.change === undefined ? undefined : applyConfChange(raft, entry.change)
    history.push({
      index: entry.index,
      term: entry.term,
      confState: changed ?? last.confState,
      data: last.data + (entry.change?.context ?? entry.data),
    })
  }
}
