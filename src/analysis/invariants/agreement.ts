import type { Recorded, TraceEvent } from '../../world/trace/event.ts'
import {
  cloneFoundings,
  clusterOfLeader,
  createFoundings,
  FOUNDING_KINDS,
  type Foundings,
  followFoundings,
} from './bootstrap-epochs.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import { memberKey } from './running-members.ts'

/** Places remembered per lineage; a power of two. What is older is not compared any more. */
const WINDOW = 4096

/** What was found first at the last places of a lineage, in slots: columns, for there are millions. */
interface Places {
  /** The index whose finding a slot holds; 0 before the first. */
  readonly indexes: Float64Array
  readonly values: Float64Array
  readonly seqs: Float64Array
  readonly machines: string[]
}

const createPlaces = (): Places => ({
  indexes: new Float64Array(WINDOW),
  values: new Float64Array(WINDOW),
  seqs: new Float64Array(WINDOW),
  machines: new Array<string>(WINDOW).fill(''),
})

const clonePlaces = ({ indexes, values, seqs, machines }: Places): Places => ({
  indexes: indexes.slice(),
  values: values.slice(),
  seqs: seqs.slice(),
  machines: machines.slice(),
})

/** What a machine found at an index, and the event that told of it. */
interface Finding {
  readonly index: number
  readonly value: number
  readonly machine: string
  readonly seq: number
}

/**
 * Notes what was found at an index.
 *
 * @returns True if another value was found there first; its slot still holds it.
 */
function isDisputed(places: Places, { index, value, machine, seq }: Finding): boolean {
  const slot = index & (WINDOW - 1)
  const known = places.indexes[slot] ?? 0
  if (known === index) return places.values[slot] !== value
  if (known < index) {
    places.indexes[slot] = index
    places.values[slot] = value
    places.seqs[slot] = seq
    places.machines[slot] = machine
  }
  return false
}

/** What an agreement remembers while it reads. */
export interface State {
  /** By lineage. */
  readonly places: Map<string, Places>
  /** Told already: `lineage machine`. */
  readonly told: Set<string>
  readonly foundings: Foundings
}

/** What members of a lineage must agree about. */
export interface Matter {
  readonly name: string
  readonly claim: string
  readonly kind: TraceEvent['kind']
  /** Where an event stands and what it found; undefined for what is not compared. */
  readonly read: (
    event: TraceEvent,
  ) => { readonly clusterId: string; readonly index: number; readonly value: number } | undefined
  /** The breach in words: who the two are, and the index at which they differ. */
  readonly tell: (machines: string, index: number) => string
}

const memberOf = (event: TraceEvent, machine: string): string =>
  memberKey(machine, 'name' in event ? event.name : machine)

function placesOf(state: State, clusterId: string): Places {
  const known = state.places.get(clusterId)
  if (known !== undefined) return known
  const places = createPlaces()
  state.places.set(clusterId, places)
  return places
}

/** The invariant that members of one lineage have found the same at each index; told once a member. */
export function agreementOn({ name, claim, kind, read, tell }: Matter): Invariant<State> {
  const fold = (state: State, heard: Recorded): Violation | undefined => {
    const { event, machine, seq, t } = heard
    const found = read(event)
    if (found === undefined || machine === null) {
      followFoundings(state.foundings, heard)
      return undefined
    }
    const { index, value } = found
    const clusterId = state.foundings.isRepeated
      ? clusterOfLeader(state.foundings, memberOf(event, machine), found.clusterId)
      : found.clusterId
    const places = placesOf(state, clusterId)
    if (!isDisputed(places, { index, value, machine, seq })) return undefined
    if (state.told.has(`${clusterId} ${machine}`)) return undefined
    state.told.add(`${clusterId} ${machine}`)
    const slot = index & (WINDOW - 1)
    const said = tell(`${places.machines[slot]} and ${machine}`, index)
    const causes = causesOf(places.seqs[slot] ?? 0, seq)
    return {
      invariant: name,
      claim: said,
      data: { machines: [places.machines[slot] ?? machine, machine], index },
      at: t,
      seq,
      causes,
    }
  }
  return {
    name,
    claim,
    kinds: [kind, ...FOUNDING_KINDS],
    create: () => ({ places: new Map(), told: new Set(), foundings: createFoundings() }),
    clone: ({ places, told, foundings }) => ({
      places: new Map([...places].map(([clusterId, known]) => [clusterId, clonePlaces(known)])),
      told: new Set(told),
      foundings: cloneFoundings(foundings),
    }),
    fold,
  }
}
