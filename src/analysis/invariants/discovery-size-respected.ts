import type { Recorded } from '../../world/trace/event.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'

interface Founding {
  readonly members: string
  readonly machine: string
  readonly seq: number
  readonly size: number
  /** Machines that founded it, by member id. */
  readonly founders: Map<string, string>
}

interface State {
  /** The first founding under each token. */
  readonly foundings: Map<string, Founding>
  /** Told already: `token machine`. */
  readonly told: Set<string>
}

/**
 * All machines that found a cluster by sized discovery found the same one: with as many members as
 * the token's size says, and each of them among these.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster.
 */
export const exactlySizeMembers: Invariant<State> = {
  name: 'discovery-size-respected',
  claim: 'A cluster founded by sized discovery has exactly the members that its token names.',
  kinds: ['cluster.bootstrapped'],
  create: () => ({ foundings: new Map(), told: new Set() }),
  clone: ({ foundings, told }) => ({
    foundings: new Map(
      [...foundings].map(([token, founding]) => [
        token,
        { ...founding, founders: new Map(founding.founders) },
      ]),
    ),
    told: new Set(told),
  }),
  fold,
}

function fold(state: State, recorded: Recorded): Violation | undefined {
  const { event, machine, seq, t } = recorded
  if (event.kind !== 'cluster.bootstrapped' || machine === null) return undefined
  const { token, id, members } = event
  if (token === null) return undefined
  const first = state.foundings.get(token) ?? {
    members: members.join(' '),
    size: members.length,
    machine,
    seq,
    founders: new Map(),
  }
  state.foundings.set(token, first)
  const other = first.founders.get(id)
  first.founders.set(id, machine)
  const trouble = troubleOf(first, { machine, id, members, other })
  if (trouble === undefined || state.told.has(`${token} ${machine}`)) return undefined
  state.told.add(`${token} ${machine}`)
  return {
    invariant: 'discovery-size-respected',
    claim: `${trouble} (token ${token}).`,
    data: { machines: [...new Set([other ?? first.machine, machine])] },
    at: t,
    seq,
    causes: causesOf(first.seq, seq),
  }
}

function troubleOf(
  first: Founding,
  found: {
    readonly machine: string
    readonly id: string
    readonly members: readonly string[]
    readonly other: string | undefined
  },
): string | undefined {
  const { machine, id, members, other } = found
  if (members.join(' ') !== first.members) {
    return `${first.machine} and ${machine} start clusters of different members`
  }
  if (!members.includes(id)) return `${machine} starts a cluster that it is not a member of`
  if (other !== undefined && other !== machine) return `${other} and ${machine} are the same member`
  return undefined
}
