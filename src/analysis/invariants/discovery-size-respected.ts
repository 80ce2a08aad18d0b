import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import { type Invariant, normalizeCauses, type Violation } from './invariant.ts'

interface Bootstrap {
  readonly members: string
  readonly machine: string
  readonly seq: number
  readonly size: number
  /** The machines that bootstrapped, by member ID. */
  readonly machines: Map<string, string>
}

interface State {
  checked: number
  /** The first bootstrap under each token. */
  readonly bootstraps: Map<string, Bootstrap>
  /** Violations already reported, as `token machine`. */
  readonly reported: Set<string>
}

/**
 * All machines that bootstrap through v2 discovery with one token use the same member list, of the
 * token's size, and each of them is a distinct member of it.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster.
 */
export const discoverySizeRespected: Invariant<State> = {
  name: 'discovery-size-respected',
  description:
    'A cluster bootstrapped by v2 discovery has exactly the members selected by its token.',
  kinds: ['cluster.bootstrapped'],
  unit: 'bootstraps',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, bootstraps: new Map(), reported: new Set() }),
  clone: ({ checked, bootstraps, reported }) => ({
    checked,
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

function onEvent(state: State, recorded: TraceRecord): Violation | undefined {
  const { event, machine, seq, t } = recorded
  if (event.kind !== 'cluster.bootstrapped' || machine === null) return undefined
  const { token, memberId: id, memberIds: members } = event
  if (token === null) return undefined
  state.checked += 1
  const first = state.bootstraps.get(token) ?? {
    members: members.join(' '),
    size: members.length,
    machine,
    seq,
    machines: new Map(),
  }
  state.bootstraps.set(token, first)
  const other = first.machines.get(id)
  first.machines.set(id, machine)
  const problem = findProblem(first, { machine, id, members, other })
  if (problem === undefined || state.reported.has(`${token} ${machine}`)) return undefined
  state.reported.add(`${token} ${machine}`)
  return {
    invariant: 'discovery-size-respected',
    message: `${problem} (token ${token}).`,
    data: { machines: [...new Set([other ?? first.machine, machine])] },
    at: t,
    seq,
    causes: normalizeCauses(first.seq, seq),
  }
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
