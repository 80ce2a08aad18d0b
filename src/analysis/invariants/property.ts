// Properties of a cluster's state: a name and a predicate, as in Stateright. In harness/engine/,
// properties.ts creates them, property-monitor.ts evaluates them, and cluster-view.ts provides the view.

import { describeArgument } from '../../base/arguments.ts'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import type { Micros } from '../../base/time.ts'
import type { TokenView } from '../../etcd/discovery/service/token-view.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import type { MemberView } from '../../sim/host/member-view.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { Invariant } from './invariant.ts'

/** What one etcd process believes, which may lag behind its cluster. */
export interface MemberState
  extends Pick<
    MemberView,
    | 'name'
    | 'role'
    | 'isLearner'
    | 'term'
    | 'clusterId'
    | 'members'
    | 'commitIndex'
    | 'appliedIndex'
  > {
  /** The machine that the process runs on, such as "m1". */
  readonly machine: string
  /** The member ID in hexadecimal. Null for etcd 0.4, for a proxy, and until Raft has started. */
  readonly id: string | null
  /** True once the member's backend has kept it from applying entries for an election timeout. */
  readonly isBlocked: boolean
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
  /** The value of the assertion `quorum`: a majority of the voters is running and connected. */
  readonly quorum: boolean
}

export const PROPERTY_KINDS = ['always', 'eventually', 'sometimes'] as const

export type Predicate = (cluster: ClusterView) => boolean

/** The result of `always`, `eventually` or `sometimes`. */
export interface StateProperty {
  /** When the predicate must be true. */
  readonly kind: 'always' | 'eventually' | 'sometimes'
  /** The name in reports, which must be unique. */
  readonly name: string
  /**
   * Must depend only on its argument. An exception fails the property with its message, and a result
   * other than a boolean is the error EXTENSION_FAILED. An object holds a scenario's assertions.
   */
  readonly predicate: ((cluster: ClusterView) => boolean) | Readonly<Record<string, unknown>>
  /** For `always`, how long the predicate may be false at a time, in microseconds. */
  readonly toleranceUs?: Micros
}

/** An item of the option `properties`: a property of the state, or an `Invariant` of the history. */
export type Property = StateProperty | Invariant<unknown, TraceRecord<DomainEvent>>

export const isStateProperty = (property: Property): property is StateProperty =>
  'predicate' in property

/** The name of a scenario's property is its text, such as `always: { leader: any }`. */
export const isScenarioPropertyName = (name: string): boolean =>
  PROPERTY_KINDS.some((kind) => name.startsWith(`${kind}: {`))

/** Names a property as the user wrote it: `always("a token has one cluster")`. */
export const formatProperty = ({ kind, name }: Omit<StateProperty, 'predicate'>): string =>
  isScenarioPropertyName(name) ? `{ ${name} }` : `${kind}("${name}")`

/**
 * Returns the result of the predicate, or the message of its exception.
 * @throws {SimError} EXTENSION_FAILED if the result is not a boolean.
 */
export function evaluatePredicate(
  property: Omit<StateProperty, 'predicate'>,
  predicate: Predicate,
  cluster: ClusterView,
): boolean | string {
  let result: unknown
  try {
    result = predicate(cluster)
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
