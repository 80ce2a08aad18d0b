import { hashCombine } from '../../../src/base/hash.ts'
import type { RaftHooks } from '../../../src/etcd/raft/bug-hooks.ts'
import type {
  ConfChange,
  ConfOperation,
  ConfTransition,
} from '../../../src/etcd/raft/conf-change.ts'
import type { RaftConfig } from '../../../src/etcd/raft/config.ts'
import type { MessageKind } from '../../../src/etcd/raft/message.ts'
import {
  campaign,
  forgetLeader,
  reportUnreachable,
  ticksUntilDue,
  transferLeader,
} from '../../../src/etcd/raft/node.ts'
import { RAFT_3_4, RAFT_LATEST } from '../../../src/etcd/raft/version.ts'
import { Cluster, findLeader } from './cluster.ts'
import type { Member, ReadyStage } from './member.ts'

/** Number of extra members that can be added to the cluster. */
const SPARE_MEMBERS = 2
const ELECTION_TICKS = 4
/** Message rounds in an election: a request and a response each for pre-vote and vote. */
const ELECTION_ROUNDS = 4
const VOTE_KINDS: ReadonlySet<MessageKind> = new Set([
  'vote',
  'vote-resp',
  'pre-vote',
  'pre-vote-resp',
])
/** Maximum number of messages delivered in one round of `flush`. */
const MAX_MESSAGES_PER_ROUND = 12
const STAGES: readonly ReadyStage[] = ['nothing', 'write', 'send']

/** An optional feature that a schedule can enable. */
export type Feature =
  | 'pre-vote'
  | 'check-quorum'
  | 'async'
  /** A Ready is handled only by an explicit command. */
  | 'lazy'
  | 'limits'
  /** One entry per append. */
  | 'one-by-one'
  | 'step-down'
  /** One heartbeat every three ticks. */
  | 'slow-heartbeat'
  | '3.4'

/**
 * A Raft test case: the cluster size, the enabled features and a list of commands such as `propose
 * 0 1`.
 */
export interface Schedule {
  readonly voters: number
  readonly features: readonly Feature[]
  readonly seed: number
  readonly commands: readonly string[]
}

/**
 * A command name and up to two arguments. An argument that selects a member or message wraps
 * around.
 */
interface Command {
  readonly name: string
  readonly first: number
  readonly second: number
}

function toRaftOptions(features: readonly Feature[]): Partial<RaftConfig> {
  const isAsync = features.includes('async')
  const isEtcd34 = features.includes('3.4') && !isAsync
  const limits: Partial<RaftConfig> = features.includes('limits')
    ? {
        maxSizePerMessage: 40,
        maxInflightMessages: 2,
        maxInflightBytes: 60,
        maxUncommittedSize: 100,
        maxCommittedSizePerReady: 50,
      }
    : {}
  return {
    electionTicks: ELECTION_TICKS,
    heartbeatTicks: features.includes('slow-heartbeat') ? ELECTION_TICKS - 1 : 1,
    preVote: features.includes('pre-vote'),
    checkQuorum: features.includes('check-quorum'),
    asyncStorageWrites: isAsync,
    stepDownOnRemoval: features.includes('step-down'),
    version: isEtcd34 ? RAFT_3_4 : RAFT_LATEST,
    ...limits,
    // As in etcd, this limit defaults to maxSizePerMessage, and 0 would stop entries from being
    // applied.
    ...(features.includes('one-by-one') && {
      maxSizePerMessage: 0,
      maxCommittedSizePerReady: limits.maxCommittedSizePerReady ?? Number.POSITIVE_INFINITY,
    }),
  }
}

/** Creates the cluster for a schedule without running any command. */
export function createScheduleCluster(schedule: Schedule, hooks?: RaftHooks): Cluster {
  const { voters, features, seed } = schedule
  const options = { ...toRaftOptions(features), ...(hooks && { hooks, version: RAFT_LATEST }) }
  const ids = Array.from({ length: voters + SPARE_MEMBERS }, (_, position) => position + 1)
  const cluster = new Cluster({
    voters: ids.slice(0, voters),
    spares: ids.slice(voters),
    options,
    isLazy: features.includes('lazy'),
  })
  let draws = 0
  for (const member of cluster.members.values()) {
    member.draw = (electionTicks) => {
      draws += 1
      return (
        electionTicks + ((hashCombine(hashCombine(seed, member.id), draws) >>> 0) % electionTicks)
      )
    }
  }
  return cluster
}

/** Runs a schedule up to its first violation. The result is in the cluster's `checker`. */
export function runSchedule(schedule: Schedule, hooks?: RaftHooks): Cluster {
  const cluster = createScheduleCluster(schedule, hooks)
  for (const [position, text] of schedule.commands.entries()) {
    runCommand(cluster, text, position)
    if (cluster.checker.violations.length > 0) break
  }
  cluster.checker.finish()
  return cluster
}

type CommandHandler = (cluster: Cluster, command: Command, position: number) => void

const COMMAND_HANDLERS: Record<string, CommandHandler> = {
  deliver: (cluster, { first }) => cluster.deliver(pick(first, cluster.inFlight.length)),
  duplicate: (cluster, { first }) => cluster.deliver(pick(first, cluster.inFlight.length), true),
  drop: (cluster, { first }) => cluster.drop(pick(first, cluster.inFlight.length)),
  flush: (cluster, { first }) => {
    for (let round = 0; round < first; round += 1) {
      if (cluster.isLazy) for (const id of cluster.members.keys()) cluster.settle(id)
      cluster.deliverAll(Math.min(MAX_MESSAGES_PER_ROUND, cluster.inFlight.length))
    }
  },
  tick: (cluster, { first, second }) => {
    const member = selectMember(cluster, first)
    if (member.isUp) cluster.tick(member.id, 1 + second)
  },
  wait: (cluster, { first }) => {
    const member = selectMember(cluster, first)
    const ticks = ticksUntilDue(member.raft)
    if (member.isUp && Number.isFinite(ticks)) cluster.tick(member.id, ticks)
  },
  campaign: (cluster, { first }) => {
    cluster.input(selectMember(cluster, first).id, campaign)
  },
  elect: (cluster, { first }) => {
    const { id } = selectMember(cluster, first)
    cluster.input(id, campaign)
    for (let round = 0; round < ELECTION_ROUNDS; round += 1) {
      if (cluster.isLazy) for (const voter of cluster.members.keys()) cluster.settle(voter)
      cluster.deliverWhere(({ kind }) => VOTE_KINDS.has(kind))
    }
  },
  exchange: (cluster, { first, second }) => {
    const pair = [selectMember(cluster, first).id, selectMember(cluster, second).id]
    if (cluster.isLazy) {
      handleReady(cluster, selectMember(cluster, first))
      cluster.settle(selectMember(cluster, second).id)
    }
    cluster.deliverWhere(({ from, to }) => pair.includes(from) && pair.includes(to))
  },
  'drop-all': (cluster) => cluster.dropAll(() => true),
  propose: (cluster, { first, second }, position) => {
    cluster.propose(selectMember(cluster, first).id, `p${position}`.padEnd(second * 10, '.'))
  },
  read: (cluster, { first }, position) => {
    cluster.read(selectMember(cluster, first).id, `r${position}`)
  },
  change: (cluster, { first, second }) => {
    const member = selectMember(cluster, first)
    cluster.proposeConfChange(member.id, toConfChange(second, cluster.members.size))
  },
  transfer: (cluster, { first, second }) => {
    const target = selectMember(cluster, second).id
    cluster.input(selectMember(cluster, first).id, (raft) => transferLeader(raft, target))
  },
  forget: (cluster, { first }) => {
    cluster.input(selectMember(cluster, first).id, forgetLeader)
  },
  unreachable: (cluster, { first, second }) => {
    const peer = selectMember(cluster, second).id
    cluster.input(selectMember(cluster, first).id, (raft) => reportUnreachable(raft, peer))
  },
  compact: (cluster, { first, second }) => {
    const member = selectMember(cluster, first)
    if (member.isUp) member.compact(second)
  },
  crash: (cluster, { first, second }) => {
    const member = selectMember(cluster, first)
    if (member.isUp) member.crash(second)
  },
  'crash-in-ready': (cluster, { first, second }) =>
    crashDuringReady(cluster, selectMember(cluster, first), second),
  restart: (cluster, { first }) => {
    const down = [...cluster.members.values()].filter(({ isUp }) => !isUp)
    const member = down[pick(first, down.length)]
    if (member !== undefined) restartMember(cluster, member)
  },
  isolate: (cluster, { first }) => {
    cluster.isolated.add(selectMember(cluster, first).id)
  },
  heal: (cluster) => cluster.isolated.clear(),
  ready: (cluster, { first }) => {
    const member = selectMember(cluster, first)
    if (member.isUp) cluster.settle(member.id)
  },
  append: (cluster, { first }) => {
    const member = selectMember(cluster, first)
    if (member.isUp) cluster.send(member.processAppend())
  },
  apply: (cluster, { first }) => {
    const member = selectMember(cluster, first)
    while (member.isUp && member.applyWork.length > 0) member.processApply()
  },
  handle: (cluster, { first }) => handleReady(cluster, selectMember(cluster, first)),
}

/** Runs one command. `position` makes proposal payloads and read tokens unique. */
export function runCommand(cluster: Cluster, text: string, position: number): void {
  const [name = '', first = '0', second = '0'] = text.split(' ')
  const handler = COMMAND_HANDLERS[name]
  if (handler === undefined) throw new Error(`Unknown command "${name}".`)
  handler(cluster, { name, first: Number(first), second: Number(second) }, position)
}

function pick(choice: number, count: number): number {
  return count === 0 ? 0 : choice % count
}

/** Selects the leader for 0, if there is one, and otherwise a member by ID. */
function selectMember(cluster: Cluster, choice: number): Member {
  const leader = choice === 0 ? findLeader(cluster) : undefined
  if (leader !== undefined) return leader
  return cluster.member(1 + ((choice + cluster.members.size - 1) % cluster.members.size))
}

/** Handles one Ready without running the storage threads. */
function handleReady(cluster: Cluster, member: Member): void {
  if (member.isUp && member.hasReady()) cluster.send(member.handleReady())
}

function crashDuringReady(cluster: Cluster, member: Member, choice: number): void {
  if (!member.isUp) return
  if (member.hasReady()) cluster.send(member.handleReady(STAGES[choice % STAGES.length]))
  member.crash(0)
}

export function restartMember(cluster: Cluster, member: Member): void {
  member.restart()
  if (!cluster.isLazy) cluster.settle(member.id)
}

/**
 * Maps a number to a configuration change that is valid in any cluster, because member 1 always
 * remains a voter. One choice in eight leaves a joint configuration.
 */
function toConfChange(choice: number, members: number): ConfChange {
  const others = Math.max(1, members - 1)
  const operation = (number: number): ConfOperation => ({
    kind: (['add-node', 'remove-node', 'add-learner-node'] as const)[number % 3] ?? 'update-node',
    node: 2 + (Math.floor(number / 3) % others),
  })
  const form = choice % 8
  const rest = Math.floor(choice / 8)
  const transitions: readonly ConfTransition[] = ['auto', 'joint-implicit', 'joint-explicit']
  if (form === 7) return { transition: 'auto', operations: [], context: '' }
  if (form < 4) return { transition: 'auto', operations: [operation(rest)], context: '' }
  return {
    transition: transitions[form - 4] ?? 'auto',
    operations: [operation(rest), operation(rest * 7 + 5)],
    context: '',
  }
}
