import type { Recorded } from '../../world/trace/event.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import { cloneTrails, follow, TRAIL_KINDS, type Trails, trailOf } from './machine-history.ts'

interface Founder {
  readonly machine: string
  /** Null as long as it has only created `_state`. */
  readonly name: string | null
  readonly seq: number
}

interface State {
  /** The first founder of each token. */
  readonly founders: Map<string, Founder>
  readonly trails: Trails
  /** Told already: `token machine`. */
  readonly told: Set<string>
}

/**
 * A token has at most one founder: one machine creates `_state`, and no other founds a cluster.
 *
 * Source: etcd 0.4.9, discovery/discovery.go: `_state` is created with `prevExist=false`.
 */
export const oneFounderPerToken: Invariant<State> = {
  name: 'one-bootstrap-per-token',
  claim: 'At most one machine founds a cluster under a token.',
  kinds: [...TRAIL_KINDS, 'cluster.created'],
  create: () => ({ founders: new Map(), trails: new Map(), told: new Set() }),
  clone: (state) => ({
    founders: new Map(state.founders),
    trails: cloneTrails(state.trails),
    told: new Set(state.told),
  }),
  fold,
}

function fold(state: State, recorded: Recorded): Violation | undefined {
  const { event, machine } = recorded
  follow(state.trails, recorded)
  const isFounding = event.kind === 'cluster.created' || event.kind === 'discovery.state-created'
  if (machine === null || !isFounding || event.token === null) return undefined
  const { token } = event
  const name = event.kind === 'cluster.created' ? event.name : null
  const first = state.founders.get(token)
  if (first === undefined) {
    state.founders.set(token, { machine, name, seq: recorded.seq })
    return undefined
  }
  const isFirst = first.machine === machine && isSameName(first.name, name)
  if (isFirst && first.name === null) state.founders.set(token, { ...first, name })
  if (isFirst || state.told.has(`${token} ${machine}`)) return undefined
  state.told.add(`${token} ${machine}`)
  return {
    invariant: 'one-bootstrap-per-token',
    claim: `${machine} starts a cluster under token ${token}, which ${first.machine} started before.`,
    data: { machines: [machine, first.machine] },
    at: recorded.t,
    seq: recorded.seq,
    causes: causesOf(first.seq, ...trailOf(state.trails, machine), recorded.seq),
  }
}

/** A creation of `_state` does not say whose it is: it may be that of anybody on the machine. */
const isSameName = (one: string | null, two: string | null): boolean =>
  one === null || two === null || one === two
