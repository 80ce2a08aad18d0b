import { isDiscoveryHost } from '../../world/host-roles.ts'
import {
  type BuiltInInvariant,
  type CheckerEvent,
  createViolation,
  markReported,
  normalizeCauses,
  type Violation,
} from './invariant.ts'

interface Bootstrap {
  readonly members: string
  readonly machine: string
  readonly seq: number
  /** The machines that bootstrapped, by member ID. */
  readonly machines: Map<string, string>
}

/** A token as the discovery service has stored it. */
interface Registry {
  readonly size: number
  /** The registered member IDs, oldest first. */
  readonly ids: readonly string[]
}

interface State {
  checked: number
  /**
   * The registry of each token. It is dropped once anything but a registration may have changed it.
   */
  readonly registries: Map<string, Registry>
  /** The first bootstrap under each token. */
  readonly bootstraps: Map<string, Bootstrap>
  /** Violations already reported, as `token machine`. */
  readonly reported: Set<string>
}

/**
 * All machines that bootstrap through v2 or v3 discovery with one token use the same member list,
 * of the token's size. Each machine is a distinct member of that list, and holds one of the first
 * `size` registrations in the store of the discovery service. A machine finds the cluster full, and
 * so exits or becomes a proxy, only if others hold all of those.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster.
 */
export const discoverySizeRespected: BuiltInInvariant<State> = {
  name: 'discovery-size-respected',
  label: 'wrong cluster size',
  description:
    'A cluster bootstrapped by v2 or v3 discovery has exactly the members selected by its token.',
  kinds: [
    'cluster.bootstrapped',
    'discovery.failed',
    'discovery.token-stored',
    'store.changed',
    'store.expired',
    'kv.changed',
    'process.exited',
    'machine.crashed',
  ],
  notOn: { '0.4': 'a token has no size' },
  unit: 'bootstraps',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, registries: new Map(), bootstraps: new Map(), reported: new Set() }),
  clone: ({ checked, registries, bootstraps, reported }) => ({
    checked,
    registries: new Map(registries),
    bootstraps: new Map(
      [...bootstraps].map(([token, bootstrap]) => [
        token,
        { ...bootstrap, machines: new Map(bootstrap.machines) },
      ]),
    ),
    reported: new Set(reported),
  }),
  onEvent,
}

function onEvent(state: State, recorded: CheckerEvent): Violation | undefined {
  const { event, machine, seq, t } = recorded
  if (machine !== null && isDiscoveryHost(machine)) trackRegistries(state.registries, event)
  if (event.kind === 'discovery.failed') return checkRejection(state, recorded)
  if (event.kind !== 'cluster.bootstrapped' || machine === null) return undefined
  const { token, memberId: id, memberIds: members } = event
  if (token === null) return undefined
  state.checked += 1
  const first = state.bootstraps.get(token) ?? {
    members: members.join(' '),
    machine,
    seq,
    machines: new Map(),
  }
  state.bootstraps.set(token, first)
  const other = first.machines.get(id)
  first.machines.set(id, machine)
  const problem =
    findProblem(first, { machine, id, members, other }) ??
    compareWithRegistry(state.registries.get(token), machine, id, members)
  if (problem === undefined || !markReported(state.reported, `${token} ${machine}`))
    return undefined
  return {
    invariant: 'discovery-size-respected',
    message: `${problem} (token ${token}).`,
    data: { machines: [...new Set([other ?? first.machine, machine])] },
    at: t,
    seq,
    causes: normalizeCauses(first.seq, seq),
  }
}

function checkRejection(state: State, recorded: CheckerEvent): Violation | undefined {
  const { event, machine, seq } = recorded
  if (event.kind !== 'discovery.failed' || event.reason !== 'cluster-full' || machine === null)
    return undefined
  const { token, memberId } = event
  const { size = 0, ids = [] } = state.registries.get(token) ?? {}
  const earlier = ids.includes(memberId) ? ids.indexOf(memberId) : ids.length
  if (ids.length === 0 || earlier >= size || !markReported(state.reported, `${token} ${machine}`))
    return undefined
  state.checked += 1
  return createViolation(recorded, {
    invariant: 'discovery-size-respected',
    message: `${machine} found the cluster full, although only ${earlier} of ${size} members had registered before it (token ${token}).`,
    data: { machines: [machine] },
    causes: [seq],
  })
}

function trackRegistries(registries: State['registries'], event: CheckerEvent['event']): void {
  const { kind } = event
  if (kind === 'discovery.token-stored') registries.set(event.token, { size: event.size, ids: [] })
  // A restarted service applies its log without events, so registrations could be missed.
  if (kind === 'process.exited' || kind === 'machine.crashed') registries.clear()
  if (kind !== 'store.changed' && kind !== 'store.expired' && kind !== 'kv.changed') return
  const isWrite = kind !== 'store.expired' && ['create', 'put'].includes(event.operation)
  const id = /\/([\da-f]{10,16})$/.exec(event.key)?.[1]
  for (const [token, { size, ids }] of registries) {
    if (!`${event.key}/`.includes(`/${token}/`)) continue
    if (!isWrite || id === undefined) registries.delete(token)
    else if (!ids.includes(id)) registries.set(token, { size, ids: [...ids, id] })
  }
}

function compareWithRegistry(
  registry: Registry | undefined,
  machine: string,
  id: string,
  members: readonly string[],
): string | undefined {
  // If the token has no registrations here, the machine must have used the same token on another
  // discovery service.
  if (registry === undefined || registry.ids.length === 0) return undefined
  const { size, ids } = registry
  if (members.length !== size)
    return `${machine} bootstrapped with ${members.length} members instead of ${size}`
  if (ids.length < size)
    return `${machine} bootstrapped after ${ids.length} of ${size} registrations`
  if (!ids.slice(0, size).includes(id))
    return `${machine} bootstrapped, although it is not among the first ${size} registrations`
  const late = ids.slice(size).find((other) => members.includes(other))
  return late && `${machine} bootstrapped with member ${late}, which registered too late`
}

function findProblem(
  first: Bootstrap,
  current: {
    readonly machine: string
    readonly id: string
    readonly members: readonly string[]
    readonly other: string | undefined
  },
): string | undefined {
  const { machine, id, members, other } = current
  if (members.join(' ') !== first.members) {
    return `${first.machine} and ${machine} bootstrapped with different member lists`
  }
  if (!members.includes(id))
    return `${machine} bootstrapped with a member list that does not include it`
  if (other !== undefined && other !== machine)
    return `${other} and ${machine} have the same member ID`
  return undefined
}
