// Properties of a cluster's state: a name and a predicate, as in Stateright. The `Checker` evaluates
// `always` and `sometimes` between events. In harness/run/, cluster-view.ts provides the view, and
// properties.ts decides what remains open until a run ends.

import { describeArgument, FUNCTION, requireArgument, STRING } from '../../base/arguments.ts'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import type { TokenView } from '../../etcd/discovery/service/token-view.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { MemberView } from '../../sim/host/member-view.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { Invariant } from './invariant.ts'

/** What one etcd process believes, which may lag behind its cluster. */
export interface MemberState
  extends Pick<
    MemberView,
    'name' | 'role' | 'isLearner' | 'term' | 'clusterId' | 'members' | 'commitIndex'
  > {
  /** The machine that the process runs on, such as "m1". */
  readonly machine: string
  /** The member ID in hexadecimal. Null for etcd 0.4, for a proxy, and until Raft has started. */
  readonly id: string | null
  /** The values of the v2 and v3 keys, of which v3 takes precedence. Reading this copies them all. */
  readonly keys: ReadonlyMap<string, string>
}

/** The cluster at one moment. Its fields are computed on demand, so read them only in the predicate. */
export interface ClusterView {
  /** The etcd processes, ordered by machine, including paused ones, proxies and standbys. */
  readonly members: readonly MemberState[]
  /** The machines of the newest committed configuration, whether or not they run. Until there is one, those that are meant to bootstrap it. */
  readonly currentMembers: readonly string[]
  /** The members that believe that they lead. A deposed leader does until it notices. */
  readonly leaders: readonly MemberState[]
  /** The registrations under the scenario's token. Undefined unless a discovery service is running. */
  readonly registry: TokenView | undefined
  /** The value of the assertion `healthy`: the intended members form one cluster, and each can commit. */
  readonly healthy: boolean
}

/** The result of `always`, `eventually` or `sometimes`. */
export interface StateProperty {
  /** When the predicate must be true. */
  readonly kind: 'always' | 'eventually' | 'sometimes'
  /** The name in reports, which must be unique. */
  readonly name: string
  /**
   * Must depend only on its argument. An exception fails the property with its message, and a result
   * other than a boolean is the error EXTENSION_FAILED.
   */
  readonly predicate: (cluster: ClusterView) => boolean
}

/** An item of the option `properties`: a property of the state, or an `Invariant` of the history. */
export type Property = StateProperty | Invariant<unknown, TraceRecord<DomainEvent>>

export const isStateProperty = (property: Property): property is StateProperty =>
  'predicate' in property

/**
 * States that a predicate is true after every change of the state, in every run, from power-on.
 * @example
 * ```ts
 * import { always, check } from 'etcdsim/testing'
 *
 * const small = always('no list exceeds 3', ({ members }) => members.every((one) => one.members.length <= 3))
 * await check(3, { seed: 1, runs: 5, properties: [small] })
 * ```
 */
export function always(name: string, predicate: (cluster: ClusterView) => boolean): StateProperty {
  return validate({ kind: 'always', name, predicate })
}

/**
 * States that a predicate is true at the end of every run, or becomes true in the time that the
 * cluster then gets to recover: at least 60 s after the last fault has ended. A search excuses a run
 * in which a known upstream bug, or a step of the scenario's own, keeps a member from working.
 */
export function eventually(
  name: string,
  predicate: (cluster: ClusterView) => boolean,
): StateProperty {
  return validate({ kind: 'eventually', name, predicate })
}

/**
 * States that a predicate is true at least once in a whole search, which shows that the search
 * reaches that situation. In `simulate` and `runScenario`, it must be true in that one run.
 */
export function sometimes(
  name: string,
  predicate: (cluster: ClusterView) => boolean,
): StateProperty {
  return validate({ kind: 'sometimes', name, predicate })
}

function validate(property: StateProperty): StateProperty {
  requireArgument(`name of ${property.kind}`, property.name, STRING)
  requireArgument(`predicate of ${property.kind}`, property.predicate, FUNCTION)
  return property
}

/** Names a property as the user wrote it: `always("a token has one cluster")`. */
export const formatProperty = ({ kind, name }: Omit<StateProperty, 'predicate'>): string =>
  `${kind}("${name}")`

/**
 * Returns the result of the predicate, or the message of its exception.
 * @throws {SimError} EXTENSION_FAILED if the result is not a boolean.
 */
export function evaluateProperty(property: StateProperty, cluster: ClusterView): boolean | string {
  let result: unknown
  try {
    result = property.predicate(cluster)
  } catch (thrown) {
    return errorMessage(thrown)
  }
  if (typeof result === 'boolean') return result
  return throwIssue({
    code: 'EXTENSION_FAILED',
    message: `The predicate of ${formatProperty(property)} returned ${describeArgument(result)}.`,
    hint: 'Return true or false. A predicate cannot be async.',
  })
}
