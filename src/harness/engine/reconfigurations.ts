// The steps of a run that change a cluster's members or its data directories.

import { hasSucceeded } from '../../analysis/requests/outcome.ts'
import type { SimTime } from '../../base/time.ts'
import { METHODS } from '../../etcd/api/methods.ts'
import { routeOf } from '../../etcd/api/route.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { type CommandName, readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../world/actions/action.ts'
import { isRequestAction, type RequestAction } from '../../world/actions/action-properties.ts'
import { isMemberChange } from '../../world/actions/member-changes.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { listForcedStarts, recordsOf } from './run-view.ts'
import type { Simulation } from './simulation.ts'

/** A request that changes a cluster's members or its data directories. */
interface Reconfiguration {
  /** The values in the request that can name a member, such as its ID and its peer URLs. */
  readonly request: string
  /** Whether it takes a member off the list, or away from its listed address. */
  readonly isRemoval: boolean
  readonly isLearner: boolean
}

const MEMBER_COMMANDS: readonly (CommandName | undefined)[] = [
  'member add',
  'member remove',
  'member update',
  'member promote',
]

const RECONFIGURING_COMMANDS: typeof MEMBER_COMMANDS = [
  ...MEMBER_COMMANDS,
  'snapshot save',
  'snapshot status',
  'snapshot restore',
  'downgrade validate',
  'downgrade enable',
  'downgrade cancel',
]

const MEMBER_FLAGS = ['peer-urls', 'name', 'initial-cluster', 'initial-advertise-peer-urls']

function readCommandChange(action: Action & { kind: 'etcdctl' }): Reconfiguration | undefined {
  const { name, positionals, flags } = readCommand(action)
  if (!RECONFIGURING_COMMANDS.includes(name)) return undefined
  const members = name?.startsWith('member') ? positionals : []
  return {
    request: [name, ...members, ...MEMBER_FLAGS.flatMap((flag) => flags.get(flag) ?? [])].join(' '),
    isRemoval: name === 'member remove' || name === 'member update',
    isLearner: flags.get('learner') === 'true',
  }
}

const MEMBER_RPC = /^etcdserverpb\.Cluster\/Member(Add|Remove|Update|Promote)$/

function readHttpChange(action: Exclude<RequestAction, { kind: 'etcdctl' }>) {
  const { method, body } = action
  const route = routeOf(action)
  if (method === 'POST' && route.kind === 'rpc' && MEMBER_RPC.test(route.rpc)) {
    const message = parseBody(METHODS[route.rpc][0], body) ?? {}
    return {
      request: `${route.rpc} ${JSON.stringify(message)}`,
      isRemoval: route.rpc.endsWith('Remove') || route.rpc.endsWith('Update'),
      isLearner: 'isLearner' in message && message.isLearner === true,
    }
  }
  const isWrite = method === 'POST' || method === 'PUT' || method === 'DELETE'
  if (!isWrite || (route.kind !== 'members' && route.kind !== 'cluster-config')) return undefined
  const isRemoval = route.kind === 'members' && method !== 'POST'
  return { request: `${method} ${route.path} ${body}`, isRemoval, isLearner: false }
}

/** Returns true for a step or a request that adds, removes, updates or promotes a member. */
export function changesMembers(action: Action): boolean {
  if (!isRequestAction(action)) return isMemberChange(action)
  if (action.kind !== 'etcdctl') return readHttpChange(action) !== undefined
  return MEMBER_COMMANDS.includes(readCommand(action).name)
}

/** Describes a request that changes the members or their data, and whether it has succeeded. */
export function readReconfiguration(simulation: Simulation, action: Action) {
  if (!isRequestAction(action)) return undefined
  const change = action.kind === 'etcdctl' ? readCommandChange(action) : readHttpChange(action)
  const outcome = change && simulation.stepMonitor.outcomeOf(action.id)
  return change && outcome ? { ...change, isDone: hasSucceeded(outcome) } : undefined
}

/** Lists those requests up to a time, and steps such as `join`, which repeat theirs until they succeed. */
export const listReconfigurations = (simulation: Simulation, at = simulation.now) =>
  recordsOf(simulation, 'action.applied').flatMap((record) => {
    const { action } = record.event
    const change = isMemberChange(action)
      ? {
          request: `${action.kind} ${action.machine}`,
          isRemoval: action.kind === 'remove-member',
          isLearner: false,
          isDone: true,
        }
      : readReconfiguration(simulation, action)
    return change && record.t <= at ? { ...record, ...change } : []
  })

/** Returns true if a request has a machine's name or address, or the name or ID of a member on it. */
export function namesMachine(simulation: Simulation, request: string, machine: string): boolean {
  const additions = recordsOf(simulation, 'member.added')
  const ids = additions.flatMap(({ event }) => (event.peerMachine === machine ? event.peerId : []))
  // The JSON gateway takes member IDs in decimal.
  const toHex = (word: string) => (/^\d+$/.test(word) ? BigInt(word).toString(16) : word)
  return (request.match(/[\w.-]+/g) ?? []).some(
    (word) =>
      [machine, ...ids].some((id) => id === word || id === toHex(word)) ||
      simulation.world.membership.machineOf({ name: word, peerUrl: `http://${word}` }) === machine,
  )
}

/** Lists the forced starts and restores, each of which replaces a member list as a whole. */
export const listDisasterRecoveries = (simulation: Simulation): readonly TraceRecord[] =>
  [...listForcedStarts(simulation), ...recordsOf(simulation, 'snapshot.restored')].sort(
    (a, b) => a.seq - b.seq,
  )

/** Returns the last step up to a time that has tried to change the member list, or started clients that do. */
export function findLastReconfiguration(
  simulation: Simulation,
  at: SimTime,
): TraceRecord | undefined {
  const workloads = recordsOf(simulation, 'action.applied').filter(
    ({ event: { action } }) => action.kind === 'workload' && action.mix.membership,
  )
  return [...listReconfigurations(simulation), ...workloads, ...listDisasterRecoveries(simulation)]
    .sort((a, b) => a.seq - b.seq)
    .findLast(({ t }) => t <= at)
}
