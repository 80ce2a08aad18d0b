import { hasReady } from '../../../../src/etcd/raft/raw-node.ts'
import { type Directive, keyedValues } from '../datadriven/directive.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { type Cluster, type Node, nodeOf, parseNodeIds } from './cluster.ts'
import { deliver, matchesRecipient, type Recipient } from './delivery.ts'
import { processAppendThread, processApplyThread, processReady } from './node-work.ts'

/** Guards against a livelock. Test files need far fewer rounds. */
const MAX_ROUNDS = 10_000

/** `stabilize [ID ...] [log-level=NAME]`: runs the nodes until none has pending work. */
export function stabilize(cluster: Cluster, directive: Directive): void {
  const ids = parseNodeIds(directive)
  const nodes = ids.length === 0 ? cluster.nodes : ids.map((id) => nodeOf(cluster, id))
  cluster.output.keepingLevel(() => {
    for (const { key, value } of keyedValues(directive.args)) {
      if (key === 'log-level') cluster.output.setLevel(value)
    }
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      if (!runRound(cluster, nodes)) return
    }
    throw new UsageError(`still busy after ${MAX_ROUNDS} rounds`)
  })
}

/** One phase of a stabilization round, with the title printed before its output. */
interface Phase {
  readonly title: string
  isPending(cluster: Cluster, node: Node): boolean
  /** Performs the pending work and indents its output. */
  perform(cluster: Cluster, node: Node): void
}

/** The phases of a round, in execution order. */
const PHASES: readonly Phase[] = [
  {
    title: 'handling Ready',
    isPending: (_, { raft }) => hasReady(raft),
    perform: (cluster, node) => cluster.output.indented(() => processReady(cluster, node)),
  },
  {
    title: 'receiving messages',
    isPending: (cluster, node) =>
      cluster.inflight.some((message) => matchesRecipient(message, recipientOf(node))),
    perform: (cluster, node) => cluster.output.indented(() => deliver(cluster, recipientOf(node))),
  },
  {
    title: 'processing append thread',
    isPending: (_, { appendWork }) => appendWork.length > 0,
    perform: (cluster, node) => {
      while (node.appendWork.length > 0) {
        cluster.output.indented(() => processAppendThread(cluster, node))
      }
    },
  },
  {
    title: 'processing apply thread',
    isPending: (_, { applyWork }) => applyWork.length > 0,
    perform: (cluster, node) => {
      while (node.applyWork.length > 0) {
        cluster.output.indented(() => processApplyThread(cluster, node))
      }
    },
  },
]

/** Runs one round. Returns false if no node had pending work. */
function runRound(cluster: Cluster, nodes: readonly Node[]): boolean {
  let isBusy = false
  for (const phase of PHASES) {
    for (const node of nodes) {
      if (!phase.isPending(cluster, node)) continue
      isBusy = true
      cluster.output.write(`> ${node.config.id} ${phase.title}\n`)
      phase.perform(cluster, node)
    }
  }
  return isBusy
}

function recipientOf({ config }: Node): Recipient {
  return { id: config.id, isDropping: false, kind: undefined }
}
