import type { SimTime } from '../../base/time.ts'

/** The result of running `curl` from every machine to every address at one point in a run. */
export interface ReachMatrix {
  readonly at: SimTime
  /** The source machines, in scenario order. */
  readonly machines: readonly string[]
  readonly targets: readonly ReachTarget[]
  /** One cell per machine and target, grouped by machine. */
  readonly cells: readonly ReachCell[]
}

/** An address to probe. */
export interface ReachTarget {
  readonly host: string
  readonly port: number
  readonly role: 'peer' | 'client' | 'port'
  /** The machine that has this address, or null if none does. */
  readonly machine: string | null
}

/** The result of probing one address from one machine. */
export interface ReachCell {
  readonly from: string
  readonly target: ReachTarget
  /** `skipped`: the source machine is off or paused. */
  readonly outcome: 'open' | 'refused' | 'timeout' | 'reset' | 'unknown-host' | 'skipped'
  /** The reason for the failure, or null if the address responded. */
  readonly reason: UnreachableReason | null
}

/** The root cause of a failed probe. The simulator knows it; a real `curl` would not. */
export type UnreachableReason =
  | 'not-listening'
  | 'listen-address-mismatch'
  | 'firewall'
  | 'host-refuses'
  | 'no-route'
  | 'no-such-address'
  | 'no-such-name'
  | 'off'
  | 'paused'
  | 'host-silent'
  | 'partition'
  | 'link-blocked'
  | 'lost'
  | 'died'
  | 'source-off'
  | 'source-paused'

const REASON_TEXTS: Readonly<Record<UnreachableReason, string>> = {
  'not-listening': 'no process listens on this port',
  'listen-address-mismatch': 'the port is bound to a different address on that machine',
  firewall: 'blocked by a firewall rule',
  'host-refuses': 'the host refuses all connections',
  'no-route': 'no route to a private address in another region',
  'no-such-address': 'no host has this address',
  'no-such-name': 'the host name does not resolve',
  off: 'the machine is off',
  paused: 'the machine is paused',
  'host-silent': 'the host drops all packets',
  partition: 'the network is partitioned',
  'link-blocked': 'a fault drops or holds every packet',
  lost: 'packets were lost or the response timed out',
  died: 'the server exited before responding',
  'source-off': 'the source machine is off',
  'source-paused': 'the source machine is paused',
}

/** Formats a failure reason as a lower-case phrase. */
export const formatUnreachableReason = (reason: UnreachableReason): string => REASON_TEXTS[reason]
