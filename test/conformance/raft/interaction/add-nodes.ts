import { goQuote } from '../../../../src/base/go/quote.ts'
import { CORRECT_RAFT_HOOKS } from '../../../../src/etcd/raft/bug-hooks.ts'
import type { RaftConfig } from '../../../../src/etcd/raft/config.ts'
import { createRaft } from '../../../../src/etcd/raft/create.ts'
import { MemoryStorage } from '../../../../src/etcd/raft/log/memory-storage.ts'
import type { Snapshot } from '../../../../src/etcd/raft/message.ts'
import { RAFT_LATEST } from '../../../../src/etcd/raft/version.ts'
import {
  argumentAt,
  type Directive,
  keyedValues,
  parseBoolean,
  parseCount,
} from '../datadriven/directive.ts'
import { UsageError } from '../datadriven/usage-error.ts'
import { toLogLine } from '../log-line/log-line.ts'
import { CommandError } from '../rejected.ts'
import { type Cluster, throwIfError } from './cluster.ts'
import { HistoryStorage } from './history-storage.ts'

/** Source: etcd-io/raft, rafttest/interaction_env_handler_add_nodes.go, raftConfigStub. */
const DEFAULTS: Omit<RaftConfig, 'id'> = {
  electionTicks: 3,
  heartbeatTicks: 1,
  maxSizePerMessage: Number.POSITIVE_INFINITY,
  maxCommittedSizePerReady: 0,
  maxUncommittedSize: 0,
  maxInflightMessages: 2_147_483_647,
  maxInflightBytes: 0,
  applied: 0,
  checkQuorum: false,
  preVote: false,
  readOnly: 'safe',
  disableProposalForwarding: false,
  disableConfChangeValidation: false,
  stepDownOnRemoval: false,
  asyncStorageWrites: false,
  version: RAFT_LATEST,
  hooks: CORRECT_RAFT_HOOKS,
}

/** Maps each `add-nodes` key to the config that it sets. Other keys are ignored. */
const SETTINGS: ReadonlyMap<string, (value: string) => Partial<RaftConfig>> = new Map<
  string,
  (value: string) => Partial<RaftConfig>
>([
  ['index', (value) => ({ applied: parseCount(value) })],
  ['inflight', (value) => ({ maxInflightMessages: parseCount(value) })],
  ['async-storage-writes', (value) => ({ asyncStorageWrites: parseBoolean(value) })],
  ['prevote', (value) => ({ preVote: parseBoolean(value) })],
  ['checkquorum', (value) => ({ checkQuorum: parseBoolean(value) })],
  ['max-committed-size-per-ready', (value) => ({ maxCommittedSizePerReady: parseCount(value) })],
  [
    'disable-conf-change-validation',
    (value) => ({ disableConfChangeValidation: parseBoolean(value) }),
  ],
  ['read-only', (value) => ({ readOnly: parseReadOnly(value) })],
  ['step-down-on-removal', (value) => ({ stepDownOnRemoval: parseBoolean(value) })],
])

/** `add-nodes COUNT [key=value ...]`: adds nodes that all start from the same snapshot. */
export function addNodes(cluster: Cluster, directive: Directive): void {
  const count = parseCount(argumentAt(directive, 0).key)
  const settings = keyedValues(directive.args.slice(1))
  let config = DEFAULTS
  for (const { key, value } of settings) {
    if (key === 'content')
      throw new UsageError('content= is not supported (upstream cannot parse it either)')
    config = { ...config, ...SETTINGS.get(key)?.(value) }
  }
  const snapshot = startingSnapshot(config.applied, parseIds('voters'), parseIds('learners'))
  for (let added = 0; added < count; added += 1) addNode(cluster, config, snapshot)

  function parseIds(name: string): readonly number[] {
    const ids = settings.filter(({ key }) => key === name).map(({ value }) => parseCount(value))
    return ids.sort((a, b) => a - b)
  }
}

function startingSnapshot(
  index: number,
  voters: readonly number[],
  learners: readonly number[],
): Snapshot {
  const isEmpty = index === 0 && voters.length === 0 && learners.length === 0
  const confState = { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false }
  return { index, term: isEmpty ? 0 : 1, confState, data: '' }
}

function addNode(cluster: Cluster, shared: Omit<RaftConfig, 'id'>, snapshot: Snapshot): void {
  const storage = new MemoryStorage()
  if (snapshot.term > 0) {
    if (snapshot.index <= 1) {
      throw new CommandError('index must be specified as > 1 due to bootstrap')
    }
    throwIfError(storage.applySnapshot(snapshot))
  }
  const history = [snapshot]
  const config = { ...shared, id: cluster.nodes.length + 1 }
  const raft = createRaft(config, new HistoryStorage(storage, history), {
    drawElectionTimeout: cluster.drawElectionTimeout,
    observe: (event) => {
      const { level, text } = toLogLine(event)
      cluster.output.log(level, text)
    },
  })
  cluster.nodes.push({ raft, config, storage, history, appendWork: [], applyWork: [] })
}

function parseReadOnly(value: string): RaftConfig['readOnly'] {
  if (value === 'safe' || value === 'lease-based') return value
  throw new CommandError(`invalid read-only option ${goQuote(value)}`)
}
