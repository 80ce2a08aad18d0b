import type { Issue } from '../../../base/errors.ts'
import type { Micros, SimTime } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { EtcdConfigured } from '../../../etcd/shared/event.ts'
import type { ConfigFlawed } from '../../../machine/cloudinit/event.ts'
import type { BlockReason } from '../../../sim/network/event.ts'
import type { Fault, Action } from '../../../world/runtime/action.ts'
import type { Recorded } from '../../../world/trace/event.ts'

/** Something at its time, with the number of the event that shows it. */
export interface Fact {
  readonly at: SimTime
  readonly seq: number
}

/** What the events of a run do not say of themselves. */
export interface DiagnosisContext {
  readonly edition: EtcdVersion
  /** By machine: all its addresses, the private one first, then the names that lead to it. */
  readonly addresses: ReadonlyMap<string, readonly string[]>
  /** By machine: its user-data at first, without those that have none. */
  readonly documents: ReadonlyMap<string, string>
  /** What `validate` says first of a machine's user-data that are refused; undefined when they are not. */
  readonly mistakeIn: (machine: string) => Issue | undefined
  /** Tokens that the discovery service knows from the start. */
  readonly tokens: readonly string[]
  /** Names and address under which the discovery service is found; empty when the story has none. */
  readonly service: readonly string[]
  /** Flags that etcd knows, without dashes. */
  readonly flags: readonly string[]
  /** Names of bugs that are planted from the start. */
  readonly bugs: readonly string[]
  /** How long a disk takes for a write at most. */
  readonly syncUs: Micros
  /** How long a packet takes from one machine to another at most, without faults. */
  readonly latencyUs: (from: string, to: string) => Micros
  /** How far the run has come: nothing may have happened for long. */
  readonly now: SimTime
  /** Invariants that are broken and were not meant to be. */
  readonly violated: readonly (Fact & { readonly invariant: string })[]
}

/** A program as a step started it. */
export type StartStep = Extract<Action, { readonly kind: 'start' }>

/** One start of an etcd, and what has become of it. */
export interface Start extends Fact {
  readonly machine: string
  readonly config: EtcdConfigured
  /** Number of the event with which its process began. */
  readonly begun: number
  /** Null: its unit has started it. */
  readonly byHand: StartStep | null
  /** On its cluster's list: 3.4 a number, 0.4 a name; empty while it has none. */
  id: string
  /** Empty while it is in no cluster. */
  clusterId: string
  /** Whether it founded the cluster that it is in. */
  founded: boolean
  /** Since when it has served clients; null: never. */
  serving: SimTime | null
  end: End | null
  /** The line that tells most about its end, without time and level. */
  words: string
}

/** How an etcd ended. */
export interface End extends Fact {
  readonly code: number | null
  /** Whether a step, its unit or a signal wanted it. */
  readonly violationExpected: boolean
}

/** An etcd that ended before it had read its settings. */
export interface StartupFailure extends Fact {
  readonly machine: string
  readonly byHand: StartStep | null
  readonly words: string
}

/** A place on a cluster's list. */
export interface Listed extends Fact {
  readonly id: string
  /** Peer URL. */
  url: string
  removed: (Fact & { readonly by: string }) | null
}

/** A client's request with its outcome. */
export interface ClientRequest extends Fact {
  readonly id: string
  readonly via: string
  readonly method: string
  readonly url: string
  /** What was sent. */
  readonly sent: string
  /** Null when there was no answer. */
  readonly status: number | null
  readonly failure: string | null
  readonly body: string
}

/** A command of etcdctl that failed; none with the same aim has succeeded since. */
export interface FailedCommand extends Fact {
  readonly id: string
  readonly via: string
  /** The words behind `etcdctl`. */
  readonly args: readonly string[]
  /** Client URLs of the members that were asked. */
  readonly endpoints: readonly string[]
  readonly output: string
}

/** A disk with other files than its machine has written. */
export interface OddDisk extends Fact {
  /** Whose copy it is, which may be an older one of its own; null: it is damaged. */
  readonly of: string | null
}

/** A key with a lifetime that was gone too early. */
export interface ShortLived extends Fact {
  readonly key: string
  readonly ttlSeconds: number
  readonly livedUs: Micros
}

/** A unit named after etcd that starts another program. */
export interface StandIn extends Fact {
  readonly unit: string
  readonly program: string
}

/** Who leads a cluster now, and how often that has changed. */
export interface Leadership extends Fact {
  /** Null: nobody since `at`. */
  readonly machine: string | null
  /** When somebody stood for election, newest last; the last twenty. */
  readonly elections: readonly SimTime[]
}

/** What is known of a run: one fold over its events. */
export interface RunFacts extends DiagnosisContext {
  readonly events: readonly Recorded[]
  readonly starts: readonly Start[]
  readonly startupFailures: readonly StartupFailure[]
  /** By lineage, then by id. Removed places stay on it. */
  readonly lists: ReadonlyMap<string, ReadonlyMap<string, Listed>>
  readonly leaders: ReadonlyMap<string, Leadership>
  readonly lostDisks: readonly (Fact & { readonly machine: string })[]
  /** Machines that do not run now. */
  readonly down: ReadonlyMap<string, Fact & { readonly how: 'off' | 'paused' }>
  /** `m1>m2`: links on which a fault drops packets now. */
  readonly cut: ReadonlyMap<string, Fact>
  readonly faults: readonly (Fact & { readonly does: Fault })[]
  /** Names of bugs that a step has planted. */
  readonly planted: readonly string[]
  readonly skews: ReadonlyMap<string, Fact & { readonly byUs: Micros }>
  /** When something other than a read or a write of keys was done from outside last. */
  readonly touchedAt: SimTime
  /** Refused calls, 404s without a page and refused changes of members, unless it went well later. */
  readonly refusals: readonly ClientRequest[]
  readonly failedCommands: readonly FailedCommand[]
  /** Peer URLs of members that do not vote yet. */
  readonly learners: ReadonlySet<string>
  /** `v2 /a`: values of keys that clients have written, and by which API. */
  readonly written: ReadonlyMap<string, string>
  /** By machine, until the disk is emptied. */
  readonly odd: ReadonlyMap<string, OddDisk>
  /** Calls that came to nothing. */
  readonly failures: readonly (Fact & { readonly id: string; readonly url: string })[]
  /** Machines whose user-data say that an etcd is to be started. */
  readonly wanted: ReadonlyMap<string, Fact>
  /** Machines whose user-data were refused or never came. */
  readonly unprepared: ReadonlyMap<string, Fact>
  readonly shortLived: readonly ShortLived[]
  /** By machine: what systemd said about units that fail. */
  readonly unitErrors: ReadonlyMap<string, readonly (Fact & { readonly text: string })[]>
  readonly standIns: ReadonlyMap<string, StandIn>
  /** What `validate` knows of the user-data that a machine has applied. */
  readonly flaws: readonly (Fact & ConfigFlawed & { readonly machine: string })[]
  /** The last write that was answered, when it took longer than half a second. */
  readonly slowWrite: (Fact & { readonly via: string; readonly tookUs: Micros }) | null
  /** When a client was told of a write last; 0 before the first. */
  readonly wroteAt: SimTime
  /** By machine: what it has dialled first that no packet of its own can reach; `host:port`. */
  readonly blocked: ReadonlyMap<string, ReadonlyMap<string, Fact & { readonly why: BlockReason }>>
  /** By machine: the first warning that its disk or its processor is too slow. */
  readonly overloaded: ReadonlyMap<string, Fact>
}
