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

interface Lineage {
  readonly token: string
  readonly founder: string
  /** What led to the founding, and the founding last. */
  readonly founding: readonly number[]
  /** Keys of its members that run. */
  readonly alive: Set<string>
}

interface State {
  /** By name, in order of founding. */
  readonly lineages: Map<string, Lineage>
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
    lineages: new Map(),
    trails: new Map(),
    residents: createResidents(),
    circumstances: [],
    told: new Set(),
  }),
  clone: (state) => ({
    lineages: new Map(
      [...state.lineages].map(([name, lineage]) => [
        name,
        { ...lineage, alive: new Set(lineage.alive) },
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
      if (event.token !== null) found(state, event.lineage, event.token, machine, recorded.seq)
      return enliven(state, event.lineage, showName(state.residents, machine, event.name), recorded)
    case 'cluster.id-learned':
      if (machine === null) return undefined
      return enliven(state, event.lineage, showName(state.residents, machine, event.name), recorded)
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
  if (state.lineages.has(name)) return
  const founding = [...trailOf(state.trails, founder), seq]
  state.lineages.set(name, { token, founder, founding, alive: new Set() })
}

/** A member is one of the lineage, and of no other, from now on. */
function enliven(
  state: State,
  name: string,
  member: string,
  recorded: Recorded,
): Violation | undefined {
  bury(state, (other) => other === member)
  const lineage = state.lineages.get(name)
  if (lineage === undefined) return undefined
  lineage.alive.add(member)
  for (const [otherName, other] of state.lineages) {
    const isRival = otherName !== name && other.token === lineage.token && other.alive.size > 0
    if (isRival && isNews(state, name, otherName)) {
      return violationOf(state, [other, lineage], recorded)
    }
  }
  return undefined
}

/** These members do not run any more. */
function bury(state: State, isDead: (member: string) => boolean): void {
  for (const { alive } of state.lineages.values()) {
    for (const member of [...alive]) if (isDead(member)) alive.delete(member)
  }
}

function violationOf(
  state: State,
  [one, two]: readonly [Lineage, Lineage],
  recorded: Recorded,
): Violation {
  const begin = Math.min(...one.founding, ...two.founding)
  return {
    invariant: 'one-cluster-per-token',
    claim: `Two clusters live under token ${one.token}: one started by ${sayLineage(one)}, one started by ${sayLineage(two)}.`,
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

function sayLineage(lineage: Lineage): string {
  const machines = new Set([...lineage.alive].map(machineOfKey))
  return `${lineage.founder} (alive on ${[...machines].join(', ')})`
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
