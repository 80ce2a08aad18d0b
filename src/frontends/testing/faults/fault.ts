// The faults of a test. A `Fault` is an action with a start time or a trigger. injector.ts applies
// faults to the simulation or to the applications. kinds.ts lists the kinds that can be generated,
// and arbitrary.ts generates and shrinks lists of faults.

import type { Action } from '../../../world/runtime/action.ts'
import type { Duration } from '../duration.ts'

/**
 * A fault with a start time and a duration. It is plain data, so it can be printed, saved and
 * shrunk.
 *
 * The action may name a role instead of a host: `leader` or `follower`, or with a trigger, the
 * `caller` or `callee` of the call. The fault is skipped if no host has the role. In a partition,
 * `*` stands for all other hosts, and `peers` for the other machines that run etcd.
 */
export interface Fault {
  /**
   * Start time, measured from when the cluster is up or from power-on (see `WorldOptions.from`).
   */
  readonly at: Duration
  /** Delays the fault until an application makes a matching call, at or after `at`. */
  readonly on?: FaultTrigger
  /** Time until the fault is healed. Default: it lasts until `World.heal`. */
  readonly duration?: Duration
  /** The action that injects the fault. */
  readonly action: FaultAction
}

/**
 * Selects the call that triggers a fault, among the calls that applications make after the fault's
 * start time.
 */
export interface FaultTrigger {
  /** Whether the fault is injected as the request reaches the server, or as the response leaves it. */
  readonly step: 'request' | 'response'
  /** Which of the matching calls triggers the fault, counted from 1. Default: 1. */
  readonly nth?: number
  /**
   * Counts only streams (`stream`), or only the calls whose path contains this text, such as `Txn`.
   * Default: all calls.
   */
  readonly of?: string
}

/** An action of the simulation, or a fault that only exists in tests of applications. */
export type FaultAction = Action | AppFaultAction

/**
 * A fault in an application or its connections, or a maintenance operation that an application may
 * notice.
 */
export type AppFaultAction =
  /** Resets the applications' connections from and to a host. */
  | { readonly kind: 'reset-connections'; readonly host: string }
  /**
   * The server executes the next call from or to a host, but the connection is reset instead of
   * delivering the response.
   */
  | { readonly kind: 'lose-response'; readonly host: string }
  /** Closes the server's end of a host's connections. A client finds out only when it next sends. */
  | { readonly kind: 'half-open'; readonly host: string }
  /**
   * A middlebox, such as a NAT gateway, forgets the host's connections that have been idle for a
   * second. The middlebox drops their packets while the fault lasts, and responds with a reset
   * afterwards.
   */
  | { readonly kind: 'idle-drop'; readonly host: string }
  /** Freezes the applications on a host, but not its etcd. Has no effect on `operator`. */
  | { readonly kind: 'pause-app'; readonly host: string }
  /** Kills the applications on a host, which restart when the fault ends. Has no effect on `operator`. */
  | { readonly kind: 'kill-app'; readonly host: string }
  /** Compacts the v3 store at its current revision. */
  | { readonly kind: 'compact' }
  /**
   * Removes a member and erases its disk. When the fault ends, the machine is added back as a new
   * member. Requires etcd 3.x and at least three members.
   */
  | { readonly kind: 'replace-member'; readonly host: string }

/** Formats faults as JavaScript that can be pasted into the `faults` option. */
export const formatFaults = (faults: readonly Fault[]): string => formatLiteral(faults)

export function formatLiteral(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(', ')}]`
  if (typeof value === 'string' && !/['\\\n]/.test(value)) return `'${value}'`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).map(([key, field]) => `${key}: ${formatLiteral(field)}`)
  return `{ ${fields.join(', ')} }`
}

/**
 * The invariant that the last run with a given fault list violated, for printing in
 * counterexamples.
 */
export const violatedInvariants = new WeakMap<readonly Fault[], string>()
