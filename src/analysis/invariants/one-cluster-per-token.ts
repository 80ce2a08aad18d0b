import type { Recorded } from '../../world/trace/event.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import { cloneTrails, follow, TRAIL_KINDS, type Trails, trailOf } from './machine-history.ts'
import {
  cloneResidents,
  createResidents,
  follow as followResidents,
  isGone,
  machineOfKey,
  RESIDENT_KINDS,
  type Residents,
  showName,
} from './running-members.ts'

/** Doings of the outside kept as circumstances of a founding. */
const MAX_CIRCUMSTANCES = 16

interface ClusterId {
  readonly token: string
  readonly founder: string
  /** What led to the founding, and the founding last. */
  readonly founding: readonly number[]
  /** Keys of its members that run. */
  readonly alive: Set<string>
}

interface State {
  /** By name, in order of founding. */
  readonly clusterIds: Map<string, ClusterId>
  readonly trails: Trails
  readonly residents: Residents
  /** What was last done to network and machines from outside. */
  readonly circumstances: number[]
  /** Told already: `lineage lineage`, in order of their names. */
  readonly told: Set<string>
}

/**
 * Under one token lives at most one cluster.
 *
 * A lineage lives while an etcd process runs that founded it or has learnt it: from then until that
 * process exits or its machine loses power. Pauses and partitions do not end it: it goes on serving
 * whoever reaches it. A lineage may die and live again after a restart.
 */
export const oneClusterPerToken: Invariant<State> = {
  name: 'one-cluster-per-token',
  claim: 'No two live clusters were founded under one token.',
  kinds: [
    ...TRAIL_KINDS,
    'cluster.created',
    'cluster.id-learned',
    ...RESIDENT_KINDS,
    'action.applied',
    'fault.healed',
  ],
  create: () => ({
    clusterIds: new Map(),
    trails: new Map(),
    residents: createResidents(),
    circumstances: [],
    told: new Set(),
  }),
  clone: (state) => ({
    clusterIds: new Map(
      [...state.clusterIds].map(([name, clusterId]) => [
        name,
        { ...clusterId, alive: new Set(clusterId.alive) },
      ]),
    ),
    trails: cloneTrails(state.trails),
    residents: cloneResidents(state.residents),
    circumstances: [...state.circumstances],
    told: new Set(state.told),
  }),
  fold,
}

function fold(state: State, recorded: Recorded): Violation | undefined {
  const { event, machine } = recorded
  follow(state.trails, recorded)
  switch (event.kind) {
    case 'cluster.created':
      if (machine === null) return undefined
      if (event.token !== null) found(state, event.clusterId, event.token, machine, recorded.seq)
      return enliven(state, event.clusterId, showName(state.residents, machine, event.name), recorded)
    case 'cluster.id-learned':
      if (machine === null) return undefined
      return enliven(state, event.clusterId, showName(state.residents, machine, event.name), recorded)
    case 'action.applied':
    case 'fault.healed':
      noteCircumstance(state, event.does.kind, recorded.seq)
      return undefined
    default: {
      const gone = followResidents(state.residents, recorded)
      if (gone !== undefined) bury(state, (member) => isGone(gone, member))
      return undefined
    }
  }
}

function found(state: State, name: string, token: string, founder: string, seq: number): void {
  if (state.clusterIds.has(name)) return
  const founding = [...trailOf(state.trails, founder), seq]
  state.clusterIds.set(name, { token, founder, founding, alive: new Set() })
}

/** A member is one of the lineage, and of no other, from now on. */
function enliven(
  state: State,
  name: string,
  member: string,
  recorded: Recorded,
): Violation | undefined {
  bury(state, (other) => other === member)
  const clusterId = state.clusterIds.get(name)
  if (clusterId === undefined) return undefined
  clusterId.alive.add(member)
  for (const [otherName, other] of state.clusterIds) {
    const isRival = otherName !== name && other.token === clusterId.token && other.alive.size > 0
    if (isRival && isNews(state, name, otherName)) {
      return violationOf(state, [other, clusterId], recorded)
    }
  }
  return undefined
}

/** These members do not run any more. */
function bury(state: State, isDead: (member: string) => boolean): void {
  for (const { alive } of state.clusterIds.values()) {
    for (const member of [...alive]) if (isDead(member)) alive.delete(member)
  }
}

function violationOf(
  state: State,
  [one, two]: readonly [ClusterId, ClusterId],
  recorded: Recorded,
): Violation {
  const begin = Math.min(...one.founding, ...two.founding)
  return {
    invariant: 'one-cluster-per-token',
    claim: `Two clusters live under token ${one.token}: one started by ${sayClusterId(one)}, one started by ${sayClusterId(two)}.`,
    summary: `Two clusters live under token ${one.token}: one started by ${one.founder}, one started by ${two.founder}.`,
    data: {
      machines: [
        ...new Set(
          [one, two].flatMap(({ founder, alive }) => [founder, ...[...alive].map(machineOfKey)]),
        ),
      ],
    },
    at: recorded.t,
    seq: recorded.seq,
    causes: causesOf(
      ...one.founding,
      ...two.founding,
      ...state.circumstances.filter((seq) => seq > begin),
      recorded.seq,
    ),
  }
}

function sayClusterId(clusterId: ClusterId): string {
  const machines = new Set([...clusterId.alive].map(machineOfKey))
  return `${clusterId.founder} (alive on ${[...machines].join(', ')})`
}

/** Client requests are no circumstance: they change neither network nor machines. */
function noteCircumstance(state: State, kind: string, seq: number): void {
  if (kind === 'request') return
  if (state.circumstances.length === MAX_CIRCUMSTANCES) state.circumstances.shift()
  state.circumstances.push(seq)
}

function isNews(state: State, one: string, two: string): boolean {
  const pair = one < two ? `${one} ${two}` : `${two} ${one}`
  if (state.told.has(pair)) return false
  state.told.add(pair)
  return true
}
