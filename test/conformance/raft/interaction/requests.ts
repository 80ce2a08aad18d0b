import type { ConfTransition } from '../../../../src/etcd/raft/conf-change.ts'
import { createMessage } from '../../../../src/etcd/raft/message.ts'
import {
  campaign,
  forgetLeader,
  propose,
  proposeConfChange,
  reportUnreachable,
  tick,
  transferLeader,
} from '../../../../src/etcd/raft/node.ts'
import { parseOperations } from '../conf-operations.ts'
import {
  argumentAt,
  type Directive,
  keyedValues,
  parseBoolean,
  parseCount,
  requiredValue,
} from '../datadriven/directive.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { toByteString } from '../format/bytes.ts'
import { describeMessage } from '../format/message.ts'
import { CommandError } from '../rejected.ts'
import { type Cluster, firstNode, nodeOf, parseNodeIds, throwIfError } from './cluster.ts'

/** `campaign ID` */
export function startCampaign(cluster: Cluster, directive: Directive): void {
  campaign(firstNode(cluster, directive).raft)
}

/** `tick-election ID`: ticks a node for the minimum election timeout. */
export function tickElection(cluster: Cluster, directive: Directive): void {
  const { raft, config } = firstNode(cluster, directive)
  for (let ticked = 0; ticked < config.electionTicks; ticked += 1) tick(raft, 1)
}

/** `tick-heartbeat ID`: ticks a node for one heartbeat interval. */
export function tickHeartbeat(cluster: Cluster, directive: Directive): void {
  const { raft, config } = firstNode(cluster, directive)
  for (let ticked = 0; ticked < config.heartbeatTicks; ticked += 1) tick(raft, 1)
}

/** `set-randomized-election-timeout ID timeout=TICKS` */
export function overrideElectionTimeout(cluster: Cluster, directive: Directive): void {
  const ticks = parseCount(requiredValue(directive, 'timeout'))
  if (ticks === 0) throw new UsageError('timeout= must not be 0')
  firstNode(cluster, directive).raft.electionTimeout = ticks
}

/** `transfer-leadership from=ID to=ID` */
export function transferLeadership(cluster: Cluster, directive: Directive): void {
  const from = nodeOf(cluster, parseCount(requiredValue(directive, 'from')))
  transferLeader(from.raft, parseCount(requiredValue(directive, 'to')))
}

/** `forget-leader ID` */
export function handleForgetLeader(cluster: Cluster, directive: Directive): void {
  forgetLeader(firstNode(cluster, directive).raft)
}

/** `report-unreachable ID PEER` */
export function reportPeerUnreachable(cluster: Cluster, directive: Directive): void {
  const [reporter, peer, ...others] = parseNodeIds(directive)
  if (reporter === undefined || peer === undefined || others.length > 0) {
    throw new CommandError(
      'must specify exactly two node indexes: node on which to report, and reported node',
    )
  }
  reportUnreachable(nodeOf(cluster, reporter).raft, nodeOf(cluster, peer).config.id)
}

/**
 * `send-snapshot ID PEER`: sends the latest snapshot directly, bypassing the sender's Raft state
 * machine.
 */
export function sendSnapshot(cluster: Cluster, directive: Directive): void {
  const [from, to, ...others] = parseNodeIds(directive)
  if (from === undefined || to === undefined || others.length > 0) {
    throw new UsageError('usage: send-snapshot ID PEER')
  }
  const { raft, history } = nodeOf(cluster, from)
  const sent = createMessage({ kind: 'snap', from, to, term: raft.term, snapshot: history.at(-1) })
  cluster.inflight = [...cluster.inflight, sent]
  cluster.output.write(describeMessage(sent))
}

/** `propose ID DATA` */
export function proposeData(cluster: Cluster, directive: Directive): void {
  const { raft } = firstNode(cluster, directive)
  const data = argumentAt(directive, 1)
  if (directive.args.length !== 2 || data.values.length > 0) {
    throw new UsageError('usage: propose ID DATA')
  }
  throwIfError(propose(raft, toByteString(data.key)))
}

/** `propose-conf-change ID [v1=BOOL] [transition=auto|implicit|explicit]` */
export function proposeChange(cluster: Cluster, directive: Directive): void {
  const { raft } = firstNode(cluster, directive)
  let isV1 = false
  let transition: ConfTransition = 'auto'
  for (const { key, value } of keyedValues(directive.args.slice(1))) {
    if (key === 'v1') isV1 = parseBoolean(value)
    else if (key === 'transition') transition = parseTransition(value)
    else throw new CommandError(`unknown command ${key}`)
  }
  const operations = parseOperations(directive.input)
  const change = { transition, operations, context: '' }
  if (!isV1) {
    throwIfError(proposeConfChange(raft, 'conf-change-v2', change))
    return
  }
  if (operations.length > 1 || transition !== 'auto') {
    throw new CommandError('v1 conf change can only have one operation and no transition')
  }
  if (operations.length === 0) throw new UsageError('a v1 conf change needs exactly one operation')
  throwIfError(proposeConfChange(raft, 'conf-change', change))
}

const TRANSITIONS: ReadonlyMap<string, ConfTransition> = new Map([
  ['auto', 'auto'],
  ['implicit', 'joint-implicit'],
  ['explicit', 'joint-explicit'],
])

function parseTransition(value: string): ConfTransition {
  const transition = TRANSITIONS.get(value)
  if (transition === undefined) throw new CommandError(`unknown transition ${value}`)
  return transition
}
