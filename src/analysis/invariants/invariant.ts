import type { SimTime } from '../../base/time.ts'
import type { EtcdRoutine } from '../../etcd/shared/event.ts'
import type { StampedEvent } from '../../world/runtime/trace-record.ts'
import type { Recorded, TraceEvent } from '../../world/trace/event.ts'

/** What checks hear: events of the trace, and some that are for them alone. */
export type Heard = Recorded | StampedEvent<EtcdRoutine>
/** What checks can ask for. */
export type HeardKind = TraceEvent['kind'] | EtcdRoutine['kind']

/** What a violation is about. Reports use it to select the events that led there. */
export interface ViolationData {
  readonly machines?: readonly string[]
  /** A Raft term. */
  readonly term?: number
  /** An index of the Raft log or of the v2 store. */
  readonly index?: number
  /** A revision of the v3 store. */
  readonly revision?: number
  readonly keys?: readonly string[]
  /** IDs of client requests. */
  readonly requests?: readonly string[]
}

/** One breach of an invariant. */
export interface Violation {
  /** Name of the invariant: "election-safety". */
  readonly invariant: string
  /** What is wrong, a whole sentence with names, terms and indexes. */
  readonly claim: string
  /** `claim` without the details that only a reader of the trace needs. Absent if there are none. */
  readonly summary?: string
  /** The values that `claim` mentions. Every built-in invariant provides them. */
  readonly data?: ViolationData
  readonly at: SimTime
  /** Number of the chronicled event at which it shows (of the last one before, for routine events). */
  readonly seq: number
  /** Numbers of the events that together show it, rising, without repetition. */
  readonly causes: readonly number[]
}

/**
 * What must stay true, as a fold over events. State is plain data; memory stays bounded however
 * long a run lasts. `H` is what it hears: for events of a program of one's own, `Stamped<MyEvent>`.
 *
 * @example
 * ```ts
 * import { type Invariant, type Recorded, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const firstLeaderStays: Invariant<{ seen: number }, Recorded> = {
 *   name: 'first-leader-stays',
 *   claim: 'Nobody leads after the first leader.',
 *   kinds: ['raft.became-leader'],
 *   create: () => ({ seen: 0 }),
 *   clone: (state) => ({ ...state }),
 *   fold(state, { seq, t, machine }) {
 *     state.seen += 1
 *     if (state.seen === 1) return undefined
 *     const claim = `${machine} leads as well.`
 *     return { invariant: 'first-leader-stays', claim, at: t, seq, causes: [seq] }
 *   },
 * }
 * const story = loadScenario('scenarios/reboot-leader.yaml')
 * const { violations } = runScenario(story, { invariants: [firstLeaderStays] })
 * ```
 */
export interface Invariant<S, H extends StampedEvent = Heard> {
  /** As reports and expectations name it: "election-safety". */
  readonly name: string
  /** What must stay true, a whole sentence. */
  readonly claim: string
  /** The only kinds `fold` is called for. */
  readonly kinds: readonly H['event']['kind'][]
  /** The state before the first event. */
  create(): S
  /** A copy that goes on by itself. */
  clone(state: S): S
  /**
   * Takes one event into account; gives the breach it shows, if any.
   * @param routine True: the object is reused by the world and must not be kept.
   */
  fold(state: S, heard: H, routine: boolean): Violation | undefined
}

/** An invariant at work: the fold with its state. */
export interface RunningCheck {
  readonly name: string
  readonly claim: string
  readonly kinds: readonly string[]
  /** See `Invariant.fold`. */
  fold(heard: Heard, routine: boolean): Violation | undefined
  /** A copy that goes on by itself. */
  fork(): RunningCheck
}

/** Begins an invariant's fold, before the first event. */
export function startCheck<S>(invariant: Invariant<S, StampedEvent>): RunningCheck {
  return new Running(invariant, invariant.create())
}

class Running<S> implements RunningCheck {
  readonly name: string
  readonly claim: string
  readonly kinds: readonly string[]
  private readonly invariant: Invariant<S, StampedEvent>
  private readonly state: S

  constructor(invariant: Invariant<S, StampedEvent>, state: S) {
    this.name = invariant.name
    this.claim = invariant.claim
    this.kinds = invariant.kinds
    this.invariant = invariant
    this.state = state
  }

  fold(heard: Heard, routine: boolean): Violation | undefined {
    return this.invariant.fold(this.state, heard, routine)
  }

  fork(): RunningCheck {
    return new Running(this.invariant, this.invariant.clone(this.state))
  }
}

/** A breach that shows at an event. */
export function violationAt(
  { seq, t }: Heard,
  {
    invariant,
    claim,
    data,
    causes,
  }: Required<Pick<Violation, 'invariant' | 'claim' | 'data' | 'causes'>>,
): Violation {
  return { invariant, claim, data, at: t, seq, causes: causesOf(...causes) }
}

/** Gives the numbers sorted, each once, without 0 (which stands for no event). */
export function causesOf(...seqs: readonly number[]): readonly number[] {
  const rising = [...seqs].sort((a, b) => a - b)
  return rising.filter((seq, position) => seq > 0 && seq !== rising[position - 1])
}
