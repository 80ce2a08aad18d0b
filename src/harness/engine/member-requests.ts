// Reads from a request whether it changes a cluster's members or its data directories.

import { METHODS } from '../../etcd/api/methods.ts'
import { routeOf } from '../../etcd/api/route.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { type CommandName, readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../world/actions/action.ts'
import { isRequestAction, type RequestAction } from '../../world/actions/action-properties.ts'
import { isMemberChange } from '../../world/actions/member-changes.ts'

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

export const readRequestedChange = (action: RequestAction): Reconfiguration | undefined =>
  action.kind === 'etcdctl' ? readCommandChange(action) : readHttpChange(action)
