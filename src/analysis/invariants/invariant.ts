import { describeArgument, rejectPromise } from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { CandidacyChanged } from '../../etcd/etcdctl/event.ts'
import type { ApiEvent, DatabaseRestored } from '../../etcd/server/api-event.ts'
import type { EtcdTransientEvent } from '../../etcd/shared/event.ts'
import type { DiskStalled } from '../../sim/host/disk.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { KnownBug } from './known-bugs.ts'

/**
 * An event that invariants receive: a recorded trace event, or a transient one that only checkers
 * see.
 *
 * @experimental
 */
export type CheckerEvent =
  | TraceRecord
  | TraceRecord<EtcdTransientEvent | ApiEvent | CandidacyChanged | DatabaseRestored | DiskStalled>
/** The event kinds that an invariant can subscribe to. */
export type CheckerEventKind = CheckerEvent['event']['kind']

/** What a violation is about. Reports use it to select the events that led there. */
export interface ViolationData {
  /** Names of the machines involved. */
  readonly machines?: readonly string[]
  /** A Raft term. */
  readonly term?: number
  /** An index of the Raft log. */
  readonly index?: number
  /** The IDs of the voters that a member's Raft wrongly has or lacks, or of the member that it has wrongly changed. */
  readonly wrongIds?: readonly string[]
  /** The index of a request that a member has wrongly skipped. */
  readonly skippedIndex?: number
  /** An index of the v2 store. */
  readonly storeIndex?: number
  /** A revision of the v3 store. */
  readonly revision?: number
  /** The keys involved, of the v2 or v3 store. */
  readonly keys?: readonly string[]
  /** The ID of a lease, as 16 hexadecimal digits. */
  readonly lease?: string
  /** IDs of client requests. */
  readonly requests?: readonly string[]
}

/** One violation of an invariant. */
export interface Violation {
  /** Name of the invariant: "election-safety". */
  readonly invariant: string
  /** A full sentence that describes the violation, with member names, terms and indexes. */
  readonly message: string
  /**
   * `message` without the details that only a reader of the trace needs. Absent if there are none.
   */
  readonly summary?: string
  /** The values that `message` mentions. Every built-in invariant provides them. */
  readonly data?: ViolationData
  /** True for a property of the state, whose `message` names the property. */
  readonly isOfProperty?: boolean
  /** True if a state has outlasted its tolerance and is still wrong. The violation is replaced as time passes. */
  readonly isOngoing?: boolean
  /** @internal When a state that had outlasted its tolerance became right again. */
  readonly overrunEndedAt?: SimTime
  /** Virtual time of the event that revealed the violation, or at which a tolerance ran out, in microseconds. */
  readonly at: SimTime
  /**
   * Sequence number of the event that revealed the violation. For a transient event, that of the
   * preceding recorded event.
   */
  readonly seq: number
  /**
   * Sequence numbers of the events that together demonstrate the violation, ascending and unique.
   */
  readonly causes: readonly number[]
  /** The known upstream bug that a built-in invariant recognized. Ignored from a custom one. */
  readonly knownBug?: KnownBug
}

/**
 * A safety property that is checked on every event of a run. Its state `S` should be plain data of
 * bounded size. `H` is the type of the events it receives; use `TraceRecord<MyEvent>` for events of
 * a custom program.
 * @experimental
 * @example
 * ```ts
 * import { type Invariant, type TraceRecord, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const singleElection: Invariant<{ seen: number }, TraceRecord> = {
 *   name: 'single-election',
 *   kinds: ['raft.became-leader'],
 *   create: () => ({ seen: 0 }),
 *   onEvent(state, { machine }) {
 *     state.seen += 1
 *     return state.seen > 1 ? `${machine} won a later election.` : undefined
 *   },
 * }
 * const scenario = loadScenario('scenarios/reboot-leader.yaml')
 * const { violations } = runScenario(scenario, { properties: [singleElection] })
 * ```
 */
export interface Invariant<S, H extends TraceRecord<DomainEvent> = CheckerEvent> {
  /** The name used in reports and expectations, such as "election-safety". */
  readonly name: string
  /** The property, as a full sentence. Default: the name. */
  readonly description?: string
  /** The event kinds for which `onEvent` is called. An unknown kind is an error. */
  readonly kinds: readonly H['event']['kind'][]
  /**
   * Whether a custom invariant also receives the events on the hosts of the discovery service,
   * which runs an etcd cluster of its own. Default: false.
   */
  readonly includeDiscoveryService?: boolean
  /** What `countChecked` counts, as a plural noun such as "elections". Default: "events". */
  readonly unit?: string
  /**
   * Returns the number of items (see `unit`) that the invariant has checked so far. 0 means that
   * the invariant did not apply to the run. Default: the number of events that it received.
   */
  countChecked?(state: S): number
  /**
   * Returns the initial state: an object that `onEvent` changes in place, or null if it needs none.
   * A number, string or boolean could never change, and is rejected. So is a promise.
   */
  create(): S & ((object & { readonly then?: never }) | null | undefined)
  /**
   * Returns an independent copy of the state, for a forked run. Default: `structuredClone`, which
   * copies plain data, maps and sets, but not instances of your own classes.
   */
  clone?(state: S): S
  /**
   * Updates the state with one event and returns the violation that it reveals, or just its message.
   * @param isTransient If true, the world reuses the event object, so do not retain it.
   */
  onEvent(state: S, record: H, isTransient: boolean): Violation | string | undefined
}

/**
 * The name of an invariant, the property that it checks (as a full sentence), and the unit in which
 * its checks are counted.
 */
export interface InvariantInfo {
  /** A unique name, such as "election-safety". */
  readonly name: string
  /** The property that the invariant checks, as a full sentence. */
  readonly description: string
  /** What the invariant's checks count, as a plural noun such as "elections". */
  readonly unit: string
  /** Absent for a custom invariant. */
  readonly label?: ViolationLabel | undefined
  /** The versions of etcd to which it does not apply, each with the reason. Default: none. */
  readonly notOn?: Inapplicability | undefined
}

/** The two implementations of etcd. */
export type EtcdGeneration = '0.4' | '3.x'

/** Why an invariant does not apply, as a short phrase such as "no v3 API". */
export type Inapplicability = Readonly<Partial<Record<EtcdGeneration, string>>>

/** About five words that name a violation in a picture, such as "two logs diverge". */
export type ViolationLabel = string | ((data: ViolationData) => string)

/** An invariant of the registry. */
export interface BuiltInInvariant<S, H extends TraceRecord<DomainEvent> = CheckerEvent>
  extends Invariant<S, H> {
  /** Called when the events from this `seq` on have been repeated without being checked. */
  onLoopSkipped?(state: S, since: number): void
  readonly label: ViolationLabel
  readonly notOn?: Inapplicability
}

/** Invariants that share one state, because it is expensive to maintain. */
export interface InvariantGroup<S> extends Pick<Invariant<S>, 'kinds'> {
  readonly invariants: readonly InvariantInfo[]
  create(): S
  clone(state: S): S
  onEvent(state: S, record: CheckerEvent, isTransient: boolean): Violation | undefined
  countChecked(state: S, name: string): number
  onLoopSkipped?(state: S, since: number): void
  /** Called when time has been fast-forwarded without its transient events. */
  onTimeSkipped?(state: S, lengthUs: Micros): void
}

/** Lists each invariant once, although several groups may check it, each on its own versions. */
export function listInvariants(
  groups: readonly InvariantGroup<unknown>[],
): readonly InvariantInfo[] {
  const all = groups.flatMap(({ invariants }) => invariants)
  return [...new Map(all.map((info) => [info.name, info])).values()]
}

/** Wraps a single invariant in an `InvariantGroup`. */
export function toGroup<S>(
  invariant: Invariant<S, TraceRecord<DomainEvent>> &
    Pick<InvariantInfo, 'label' | 'notOn'> &
    Pick<InvariantGroup<S>, 'onLoopSkipped'>,
): InvariantGroup<{ readonly inner: S; events: number }> {
  const { name, label, notOn, description = name, unit = 'events', kinds } = invariant
  return {
    invariants: [{ name, label, notOn, description, unit }],
    // The cast is needed because a custom invariant can also subscribe to the events of a custom
    // program.
    kinds: kinds as readonly CheckerEventKind[],
    create: () => ({ inner: requireState(name, 'create', invariant.create()), events: 0 }),
    clone: ({ inner, events }) => ({
      inner: invariant.clone
        ? requireState(name, 'clone', invariant.clone(inner))
        : structuredClone(inner),
      events,
    }),
    countChecked: ({ inner, events }) =>
      events === 0 ? 0 : (invariant.countChecked?.(inner) ?? events),
    onLoopSkipped: ({ inner }, since) => invariant.onLoopSkipped?.(inner, since),
    onEvent(state, record, isTransient) {
      state.events += 1
      const result = invariant.onEvent(state.inner, record, isTransient)
      return result === undefined ? undefined : toViolation(name, result, record)
    },
  }
}

/** @throws {SimError} EXTENSION_FAILED for a state that `onEvent` could not change. */
function requireState<S>(invariant: string, method: string, state: S): S {
  rejectPromise(state, () => describeMethod(invariant, method))
  if (['object', 'function', 'undefined'].includes(typeof state)) return state
  const value = describeArgument(state)
  return throwIssue({
    code: 'EXTENSION_FAILED',
    message: `"${method}" of the invariant "${invariant}" returned ${value}, a state that "onEvent" cannot change.`,
    hint: `Return an object such as { value: ${value} } and change its fields, or null if you need no state.`,
  })
}

const describeMethod = (invariant: string, method: string) => ({
  subject: `"${method}" of the invariant "${invariant}"`,
  hint: 'An invariant cannot be async. Remove "async", and make requests in the body of a test.',
})

/**
 * Converts a result of `onEvent` other than undefined. A custom invariant in JavaScript can return
 * any value: `true` and null mean that the invariant holds, and anything else is a violation.
 */
function toViolation(
  invariant: string,
  result: unknown,
  { t: at, seq, event }: TraceRecord<DomainEvent>,
): Violation | undefined {
  if (result === true || result === null) return undefined
  rejectPromise(result, () => describeMethod(invariant, 'onEvent'))
  const message =
    typeof result === 'string'
      ? result
      : `Its onEvent returned ${String(result)} for ${event.kind}. Return undefined if the invariant holds.`
  return { message, at, seq, causes: [seq], ...(typeof result === 'object' && result), invariant }
}

/** A group of invariants together with its state in one run. */
export interface RunningCheck<S = unknown> {
  readonly group: InvariantGroup<S>
  readonly state: S
}

export const startGroup = <S>(group: InvariantGroup<S>): RunningCheck<S> => ({
  group,
  state: group.create(),
})

/** Creates a violation with the time and sequence number of an event. */
export function createViolation(
  { seq, t }: CheckerEvent,
  {
    invariant,
    message,
    data,
    causes,
  }: Required<Pick<Violation, 'invariant' | 'message' | 'data' | 'causes'>>,
): Violation {
  return { invariant, message, data, at: t, seq, causes: normalizeCauses(...causes) }
}

/** Sorts and deduplicates sequence numbers, dropping 0 (no event). */
export function normalizeCauses(...seqs: readonly number[]): readonly number[] {
  const sorted = [...seqs].sort((a, b) => a - b)
  return sorted.filter((seq, position) => seq > 0 && seq !== sorted[position - 1])
}

/** Adds a key to those of the reported violations. Returns false if it has been reported before. */
export function markReported(reported: Set<string>, key: string): boolean {
  if (reported.has(key)) return false
  reported.add(key)
  return true
}
