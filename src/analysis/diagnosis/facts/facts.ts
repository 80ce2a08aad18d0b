// The facts that diagnosis rules read.
//
// `collect.ts` folds the trace into a `FactsBuilder` (`builder.ts`); `observe-clients.ts`
// handles finished requests. `RunFacts` is the read-only result. Its central type
// is `EtcdStart`: one etcd process, from loading its configuration to its exit. The other files are
// queries over the facts or the trace, such as quorum, peer reachability, committed writes
// and failed discovery attempts.

import type { Issue } from '../../../base/errors.ts'
import type { Micros, SimTime } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { EtcdConfigured } from '../../../etcd/shared/event.ts'
import type { ConfigWarning } from '../../../machine/cloudinit/event.ts'
import type { EtcdService } from '../../../machine/init/etcd-service.ts'
import type { BlockReason } from '../../../sim/network/event.ts'
import type { Action, Fault } from '../../../world/actions/action.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { RunningMember } from '../../../world/view.ts'
import type { HealthProblem } from '../../health/health-problems.ts'
import type { Learners } from '../../health/learners.ts'
import type { RequestOutcome } from '../../requests/outcome.ts'
import type { ParsedCommand } from './parse-request.ts'

/** The time and sequence number of the trace record that shows a fact. */
export interface Fact {
  readonly at: SimTime
  readonly seq: number
}

/** Information about a run that is not in its trace. */
export interface DiagnosisContext {
  readonly etcdVersion: EtcdVersion
  /** Each machine's IP addresses, private first, followed by its host names. */
  readonly addresses: ReadonlyMap<string, readonly string[]>
  /** Each machine's initial user-data. Machines without user-data are omitted. */
  readonly userData: ReadonlyMap<string, string>
  /**
   * The configuration of each machine that runs etcd as a service. In `RunFacts`, this is the
   * latest configuration instead of the initial one.
   */
  readonly services: ReadonlyMap<string, EtcdService>
  /** The state of the running members. Null for a saved trace, and for a past time of a run. */
  readonly members: readonly RunningMember[] | null
  /** The problems that the health check found. Empty if no health check was run. */
  readonly problems: readonly HealthProblem[]
  /** The IDs of the requests that have a `response` assertion. */
  readonly assertedRequests: ReadonlySet<string>
  /** Returns the first validation error in a machine's user-data, or undefined if there is none. */
  readonly findUserDataError: (machine: string) => Issue | undefined
  /** The tokens that exist on the discovery service when the run starts. */
  readonly tokens: readonly string[]
  /** The cluster size of those tokens, if the scenario gives one. */
  readonly tokenSize?: number | undefined
  /**
   * The discovery service's host names and IP address. Empty if the scenario has no discovery
   * service.
   */
  readonly discoveryHosts: readonly string[]
  /** The flags that etcd accepts, without leading dashes. */
  readonly flags: readonly string[]
  /** Returns the simulated versions of etcd 3 that accept a flag. */
  readonly versionsWithFlag: (flag: string) => readonly EtcdVersion[]
  /** Returns the version that is installed on a machine at the start of the run. */
  readonly installedVersion: (machine: string) => EtcdVersion
  /** Returns the feature gate that has replaced an `--experimental-*` flag, if one has. */
  readonly gateOfFlag: (flag: string) => string | undefined
  /** The names of the bugs injected at the start of the run. */
  readonly bugs: readonly string[]
  /** The maximum fsync latency. */
  readonly fsyncUs: Micros
  /** Returns the maximum one-way latency between two machines, excluding faults. */
  readonly latencyUs: (from: string, to: string) => Micros
  /** The current virtual time, which may be long after the last event. */
  readonly now: SimTime
  /** Invariant violations that the scenario does not expect. */
  readonly violated: readonly (Fact & { readonly invariant: string })[]
}

/** A scenario action that starts a program directly, without systemd. */
export type StartAction = Extract<Action, { readonly kind: 'start' }>

/** One etcd process, from loading its configuration to its exit. */
export interface EtcdStart extends Fact {
  /** The faults that were active when the process started. */
  readonly faults: RunFacts['faults']
  readonly machine: string
  readonly config: EtcdConfigured
  /** Sequence number of the event that started the process or its unit. */
  readonly launchSeq: number
  readonly program: string
  /** The command line, or null if a unit from user-data started the process. */
  readonly startAction: StartAction | null
  /** The member ID: hexadecimal in 3.4, the member name in 0.4. Empty until known. */
  id: string
  /** Empty until the process belongs to a cluster. */
  clusterId: string
  /** Whether the process bootstrapped its cluster, as opposed to joining or restarting. */
  bootstrapped: boolean
  /** When the process began serving clients, or null if it never did. */
  servingSince: SimTime | null
  exit: EtcdExit | null
  /** The error that etcd gave as the reason for its exit. Empty if it gave none. */
  errorMessage: string
}

export interface EtcdExit extends Fact {
  /** Whether the exit was deliberate: caused by a scenario step, systemd or a signal. */
  readonly isExpected: boolean
}

/** An etcd process that exited before loading its configuration. */
export interface StartupFailure extends Fact {
  readonly machine: string
  readonly startAction: StartAction | null
  readonly errorMessage: string
}

/** An entry in a cluster's member list. */
export interface MemberEntry extends Fact {
  readonly id: string
  /** Peer URL. */
  url: string
  /** The last change of the peer URL by `member update`. */
  updated?: Fact
  removed: (Fact & { readonly by: string }) | null
}

/** What HTTP requests and etcdctl commands have in common. */
interface Call extends Fact {
  readonly id: string
  /** The name that the user gave it, or else the command itself. */
  readonly label: string
  readonly via: string
}

/** A client's request with its outcome. */
export interface ClientRequest extends Call {
  readonly method: string
  readonly url: string
  /** The request body. */
  readonly requestBody: string
  /** Null if there was no response. */
  readonly status: number | null
  readonly failure: string | null
}

/** An etcdctl command that has exited. `at` and `seq` are those of its exit. */
export interface EtcdctlCommand extends Call, ParsedCommand {
  /** The arguments after `etcdctl`. */
  readonly args: readonly string[]
  /** Standard input; empty for none. */
  readonly input: string
  /** The client URLs that the command was sent to. */
  readonly endpoints: readonly string[]
  readonly output: string
}

/** A disk that was restored from a backup or corrupted. */
export interface AlteredDisk extends Fact {
  /** The machine whose backup was restored, possibly this one. Null if the disk was corrupted. */
  readonly of: string | null
  /** The sequence number of that backup. 0 if the disk was corrupted. */
  readonly backupSeq: number
}

/** A key that expired before its TTL had elapsed. */
export interface EarlyExpiry extends Fact {
  readonly key: string
  readonly ttlSeconds: number
  readonly livedUs: Micros
}

/** An etcd unit that starts a program other than etcd. */
export interface StubUnit extends Fact {
  readonly unit: string
  readonly program: string
}

/** A cluster's current leader and recent elections. */
export interface Leadership extends Fact {
  /** Null if the cluster has had no leader since `at`. */
  readonly machine: string | null
  /** The last 20 campaigns, newest last. */
  readonly elections: readonly (Fact & { readonly machine: string })[]
}

/** Everything that the rules know about a run, collected in one pass over its trace. */
export interface RunFacts extends DiagnosisContext {
  readonly events: readonly TraceRecord[]
  readonly starts: readonly EtcdStart[]
  readonly startupFailures: readonly StartupFailure[]
  /** Member lists by cluster ID, then by member ID. Includes removed members. */
  readonly memberLists: ReadonlyMap<string, ReadonlyMap<string, MemberEntry>>
  readonly leaders: ReadonlyMap<string, Leadership>
  /** The newest entry that a member of each cluster has applied. */
  readonly commits: ReadonlyMap<string, Fact & { readonly index: number }>
  readonly lostDisks: readonly (Fact & { readonly machine: string })[]
  /** Machines that are powered off or paused. */
  readonly down: ReadonlyMap<string, Fact & { readonly how: 'off' | 'paused' }>
  /** Links that are currently partitioned, keyed as `m1>m2`. */
  readonly partitionedLinks: ReadonlyMap<string, Fact>
  /** The active faults, except for the outages that `down` lists. */
  readonly faults: readonly (Fact & { readonly action: Fault })[]
  /** The names of the bugs injected by scenario steps. */
  readonly injectedBugs: readonly string[]
  readonly skews: ReadonlyMap<string, Fact & { readonly byUs: Micros }>
  /** The time of the last external action other than a key read or write. */
  readonly lastActionAt: SimTime
  /**
   * Connection failures, 404s from the wrong API and rejected membership changes, unless a retry
   * succeeded.
   */
  readonly failedRequests: readonly ClientRequest[]
  /** Failed etcdctl commands, unless a later command of the same type succeeded. */
  readonly failedCommands: readonly EtcdctlCommand[]
  /** The etcdctl commands that exited with code 0, oldest first. */
  readonly succeededCommands: readonly EtcdctlCommand[]
  /** The outcome of each request and etcdctl command, by request ID. */
  readonly outcomes: ReadonlyMap<string, RequestOutcome>
  readonly learners: Pick<Learners, 'has'>
  /** Values that clients have written, keyed by API version and key: `v2 /a`. */
  readonly writtenKeys: ReadonlyMap<string, string>
  /** When each v2 key was last written. */
  readonly v2WriteTimes: ReadonlyMap<string, SimTime>
  /** Whether any client has granted a lease or set a TTL. */
  readonly hasLifetimes: boolean
  /** The v2 keys that were last written with a TTL. */
  readonly expiringKeys: ReadonlySet<string>
  /**
   * The disks that were restored from a backup or corrupted, by machine. An entry is removed when
   * the disk is wiped or the data directory is moved aside.
   */
  readonly alteredDisks: ReadonlyMap<string, AlteredDisk>
  /** Client requests that timed out, failed to connect or got a 5xx response. */
  readonly failures: readonly (Omit<Call, 'via'> & { readonly urls: readonly string[] })[]
  /** Machines whose applied user-data has an etcd unit. */
  readonly expectsEtcd: ReadonlyMap<string, Fact>
  /** Machines whose user-data was rejected or could not be fetched. */
  readonly userDataFailures: ReadonlyMap<string, Fact>
  readonly earlyExpiries: readonly EarlyExpiry[]
  /** Unit failure messages from systemd and coreos-cloudinit, by machine. */
  readonly unitErrors: ReadonlyMap<string, readonly (Fact & { readonly text: string })[]>
  readonly stubUnits: ReadonlyMap<string, StubUnit>
  /** The current user-data of each machine whose user-data a step has replaced. */
  readonly changedUserData: ReadonlyMap<string, string>
  /** Validation warnings about the user-data that machines have applied. */
  readonly warnings: readonly (Fact & ConfigWarning & { readonly machine: string })[]
  /** The last acknowledged write, if it took at least 500 ms. */
  readonly slowWrite: (Fact & { readonly via: string; readonly durationUs: Micros }) | null
  /** When a write was last acknowledged to a client; 0 before the first. */
  readonly lastWriteAt: SimTime
  /** The first blocked dial to each address, by dialling machine and then by `host:port`. */
  readonly blocked: ReadonlyMap<
    string,
    ReadonlyMap<string, Fact & { readonly reason: BlockReason }>
  >
  /** Each machine's first warning about a slow disk or an overloaded CPU. */
  readonly overloaded: ReadonlyMap<string, Fact>
}

/** The result of checking a cluster. */
export interface Health {
  /** True if there is exactly one cluster and `problems` is empty. */
  readonly isHealthy: boolean
  /** The machines of each intended cluster. Removed members and proxies are left out. */
  readonly clusters: readonly (readonly string[])[]
  /** What is wrong, at most one problem for each machine. */
  readonly problems: readonly HealthProblem[]
}
