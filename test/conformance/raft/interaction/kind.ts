// Conformance driver for etcd-io/raft's interaction tests, the counterpart of
// `rafttest.InteractionEnv`.
//
// A test file is a datadriven script that controls a cluster (cluster.ts) one step at a time.
// `COMMANDS` maps each directive to its handler. The handlers and the nodes' logs write to one
// buffer (output.ts), which must equal upstream's expected output. Each file runs with several
// election timeout strategies, because its output must not depend on the timeouts drawn.

import type { ConformanceKind } from '../../kind.ts'
import { argumentAt, type Directive } from '../datadriven/directive.ts'
import { type Handler, playFile } from '../datadriven/play.ts'
import {
  type DrawElectionTimeout,
  TIMEOUT_STRATEGIES,
  type TimeoutStrategy,
} from '../election-timeouts.ts'
import { CommandError } from '../rejected.ts'
import { addNodes } from './add-nodes.ts'
import { type Cluster, emptyCluster, type Node, nodeOf, parseNodeIds } from './cluster.ts'
import { deliverMessages } from './delivery.ts'
import { compact, showLog, showState, showStatus } from './inspection.ts'
import { processAppendThread, processApplyThread, processReady } from './node-work.ts'
import {
  handleForgetLeader,
  overrideElectionTimeout,
  proposeChange,
  proposeData,
  reportPeerUnreachable,
  sendSnapshot,
  startCampaign,
  tickElection,
  tickHeartbeat,
  transferLeadership,
} from './requests.ts'
import { stabilize } from './stabilize.ts'

/** Executes one directive. @throws {CommandError} with the message to print. */
type Command = (cluster: Cluster, directive: Directive) => void

const COMMANDS: ReadonlyMap<string, Command> = new Map<string, Command>([
  ['_breakpoint', () => {}],
  ['add-nodes', addNodes],
  ['campaign', startCampaign],
  ['compact', compact],
  ['deliver-msgs', deliverMessages],
  ['forget-leader', handleForgetLeader],
  ['log-level', ({ output }, directive) => output.setLevel(argumentAt(directive, 0).key)],
  ['process-append-thread', forEachNode('processing append thread', processAppendThread)],
  ['process-apply-thread', forEachNode('processing apply thread', processApplyThread)],
  ['process-ready', forEachNode('handling Ready', processReady)],
  ['propose', proposeData],
  ['propose-conf-change', proposeChange],
  ['raft-log', showLog],
  ['raft-state', showState],
  ['report-unreachable', reportPeerUnreachable],
  ['send-snapshot', sendSnapshot],
  ['set-randomized-election-timeout', overrideElectionTimeout],
  ['stabilize', stabilize],
  ['status', showStatus],
  ['tick-election', tickElection],
  ['tick-heartbeat', tickHeartbeat],
  ['transfer-leadership', transferLeadership],
])

export const raftInteraction: ConformanceKind = {
  extension: '.txt',
  play(text) {
    for (const strategy of TIMEOUT_STRATEGIES) {
      const failure = playInteraction(text, strategy)
      if (failure !== undefined) return `${failure}\n    (election timeouts: ${strategy.name})`
    }
    return undefined
  },
}

/** Runs one file with the given timeout strategy. Returns the first difference, if any. */
function playInteraction(text: string, strategy: TimeoutStrategy): string | undefined {
  return playFile(text, interactionHandler(strategy.start()))
}

/** Creates a directive handler that starts from an empty cluster. */
export function interactionHandler(draw: DrawElectionTimeout): Handler {
  const cluster = emptyCluster(draw)
  return (directive) => {
    cluster.output.clear()
    const error = execute(cluster, directive)
    if (cluster.output.isQuiet && error !== '') return error
    const printed = cluster.output.text + error
    return printed === '' ? 'ok' : printed
  }
}

/** Executes a directive and returns its error message, or an empty string on success. */
function execute(cluster: Cluster, directive: Directive): string {
  const command = COMMANDS.get(directive.command)
  if (command === undefined) return 'unknown command'
  try {
    command(cluster, directive)
    return ''
  } catch (error) {
    if (error instanceof CommandError) return error.message
    throw error
  }
}

/**
 * Creates a command that runs `work` for each node ID. With several IDs, each node's output is
 * indented under a title.
 */
function forEachNode(title: string, work: (cluster: Cluster, node: Node) => void): Command {
  return (cluster, directive) => {
    const ids = parseNodeIds(directive)
    for (const id of ids) {
      const node = nodeOf(cluster, id)
      if (ids.length === 1) {
        work(cluster, node)
      } else {
        cluster.output.write(`> ${id} ${title}\n`)
        cluster.output.indented(() => work(cluster, node))
      }
    }
  }
}
