import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import {
  type BootstrapEpochs,
  cloneEpochs,
  clusterOfLeader,
  createEpochs,
  EPOCH_KINDS,
  trackEpochs,
} from './bootstrap-epochs.ts'
import {
  type BuiltInInvariant,
  type Inapplicability,
  markReported,
  normalizeCauses,
  type Violation,
} from './invariant.ts'
import { memberKey } from './running-members.ts'

/** Number of recent log indexes compared per cluster. Must be a power of two. */
const WINDOW = 4096

/**
 * The first value observed at each recent index of a cluster. A columnar ring buffer, since a run
 * can apply millions of entries.
 */
interface ObservedValues {
  /** The log index in each slot; 0 if the slot is empty. */
  readonly indexes: Float64Array
  readonly values: Float64Array
  readonly seqs: Float64Array
  readonly machines: string[]
}

const createObservedValues = (): ObservedValues => ({
  indexes: new Float64Array(WINDOW),
  values: new Float64Array(WINDOW),
  seqs: new Float64Array(WINDOW),
  machines: new Array<string>(WINDOW).fill(''),
})

const cloneObservedValues = ({
  indexes,
  values,
  seqs,
  machines,
}: ObservedValues): ObservedValues => ({
  indexes: indexes.slice(),
  values: values.slice(),
  seqs: seqs.slice(),
  machines: machines.slice(),
})

/** The value that a machine reported at an index, and the event that reported it. */
interface Observation {
  readonly index: number
  readonly value: number
  readonly machine: string
  readonly seq: number
}

/**
 * Records the value if it is the first at its index.
 * @returns True if a different value was recorded first. That value stays in its slot.
 */
function recordAndCompare(
  observed: ObservedValues,
  { index, value, machine, seq }: Observation,
): boolean {
  const slot = index & (WINDOW - 1)
  const known = observed.indexes[slot] ?? 0
  if (known === index) return observed.values[slot] !== value
  if (known < index) {
    observed.indexes[slot] = index
    observed.values[slot] = value
    observed.seqs[slot] = seq
    observed.machines[slot] = machine
  }
  return false
}

export interface AgreementState {
  checked: number
  /** By cluster ID. */
  readonly observed: Map<string, ObservedValues>
  /** Violations already reported, as `clusterId machine`. */
  readonly reported: Set<string>
  readonly epochs: BootstrapEpochs
}

/** Defines a value on which all members of a cluster must agree at each log index. */
export interface AgreementOptions {
  readonly name: string
  readonly label: string
  readonly description: string
  readonly notOn?: Inapplicability
  readonly unit: string
  readonly kind: TraceEvent['kind']
  /** Extracts the index and value from an event. Returns undefined to skip the event. */
  readonly read: (
    event: TraceEvent,
  ) => { readonly clusterId: string; readonly index: number; readonly value: number } | undefined
  /** Formats the violation message from the two machines and the index at which they differ. */
  readonly formatMessage: (machines: string, index: number) => string
}

const memberOf = (event: TraceEvent, machine: string): string =>
  memberKey(machine, 'name' in event ? event.name : machine)

function getObservedValues(state: AgreementState, clusterId: string): ObservedValues {
  const known = state.observed.get(clusterId)
  if (known !== undefined) return known
  const observed = createObservedValues()
  state.observed.set(clusterId, observed)
  return observed
}

/**
 * Creates an invariant that all members of a cluster report the same value at each index. Reports
 * each member at most once.
 */
export function createAgreementInvariant({
  name,
  label,
  description,
  notOn,
  unit,
  kind,
  read,
  formatMessage,
}: AgreementOptions): BuiltInInvariant<AgreementState> {
  const onEvent = (state: AgreementState, record: TraceRecord): Violation | undefined => {
    const { event, machine, seq, t } = record
    const observation = read(event)
    if (observation === undefined || machine === null) {
      trackEpochs(state.epochs, record)
      return undefined
    }
    const { index, value } = observation
    const clusterId = state.epochs.isRepeated
      ? clusterOfLeader(state.epochs, memberOf(event, machine), observation.clusterId)
      : observation.clusterId
    const observed = getObservedValues(state, clusterId)
    if (observed.indexes[index & (WINDOW - 1)] === index) state.checked += 1
    if (!recordAndCompare(observed, { index, value, machine, seq })) return undefined
    if (!markReported(state.reported, `${clusterId} ${machine}`)) return undefined
    const slot = index & (WINDOW - 1)
    const first = observed.machines[slot]
    const pair = first === machine ? `Two runs of etcd on ${machine}` : `${first} and ${machine}`
    const message = formatMessage(pair, index)
    const causes = normalizeCauses(observed.seqs[slot] ?? 0, seq)
    return {
      invariant: name,
      message,
      data: { machines: [observed.machines[slot] ?? machine, machine], index },
      at: t,
      seq,
      causes,
    }
  }
  return {
    name,
    label,
    description,
    ...(notOn && { notOn }),
    kinds: [kind, ...EPOCH_KINDS],
    unit,
    countChecked: ({ checked }) => checked,
    create: () => ({
      checked: 0,
      observed: new Map(),
      reported: new Set(),
      epochs: createEpochs(),
    }),
    clone: ({ checked, observed, reported, epochs }) => ({
      checked,
      observed: new Map(
        [...observed].map(([clusterId, known]) => [clusterId, cloneObservedValues(known)]),
      ),
      reported: new Set(reported),
      epochs: cloneEpochs(epochs),
    }),
    onEvent,
  }
}
