import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { TraceEvent } from '../../../world/trace-record.ts'
import { Learners } from '../../health/learners.ts'
import type {
  DiagnosisContext,
  EtcdExit,
  EtcdStart,
  Fact,
  MemberEntry,
  RunFacts,
  StartAction,
} from './facts.ts'

export type EventOf<K extends TraceEvent['kind']> = Extract<TraceEvent, { readonly kind: K }>

/** The time and machine of an event. `machine` is empty if the event has none. */
export interface MachineFact extends Fact {
  readonly machine: string
}

/** Updates the builder with one kind of event. */
export type Handler<K extends TraceEvent['kind']> = (
  builder: FactsBuilder,
  event: EventOf<K>,
  origin: MachineFact,
) => void

/** The first fatal error of an etcd process, or else the last line that it has logged, and when. */
interface ErrorLine {
  errorMessage: string
  at: SimTime
  /** Whether the message is a fatal error, which later lines do not replace. */
  isFatal: boolean
}

interface EtcdProcess {
  readonly program: string
  readonly launchSeq: number
  readonly startAction: StartAction | null
  readonly errorLine: ErrorLine
  /** Null until the process has loaded its configuration. */
  start: EtcdStart | null
}

/** The mutable form of a collection. Other types stay as they are. */
type Mutable<T> =
  T extends ReadonlyMap<infer K, infer V>
    ? Map<K, V>
    : T extends ReadonlySet<infer E>
      ? Set<E>
      : T extends readonly (infer E)[]
        ? E[]
        : T

type Collected = Omit<
  RunFacts,
  Exclude<keyof DiagnosisContext, 'etcdVersion' | 'services'> | 'events'
>

type MutableFacts = { -readonly [K in keyof Collected]: Mutable<Collected[K]> }

/** The mutable form of `RunFacts`, plus bookkeeping needed only while reading the trace. */
export interface FactsBuilder extends MutableFacts {
  readonly memberLists: Map<string, Map<string, MemberEntry>>
  readonly learners: Learners
  /** The flags that a `boot` or `reboot` step has appended to each machine's command line. */
  readonly addedFlags: Map<string, readonly string[]>
  /** The sequence number of each machine's latest disk backup. */
  readonly backups: Map<string, number>
  /** The last restore of a snapshot on each machine, until etcd starts from it. */
  readonly restores: Map<string, EventOf<'snapshot.restored'>>
  /** When each machine last resumed from a pause. */
  readonly resumed: Map<string, SimTime>
  /** The new addresses of machines that booted with different ones. */
  readonly moved: Map<string, readonly string[]>
  /**
   * Substitute IDs for unrelated clusters that share a cluster ID, keyed by machine and original
   * ID.
   */
  readonly clusterIdOverrides: Map<string, string>
  /** The running etcd processes of each machine, newest last. */
  readonly running: Map<string, readonly EtcdStart[]>
  /** Processes that an action is stopping, so that their exit is expected. */
  readonly stopping: Set<EtcdStart>
  /** `start` actions whose `process.started` event has not been seen yet, by machine. */
  readonly startAction: Map<string, readonly StartAction[]>
  readonly lastLaunch: Map<string, StartAction>
  readonly processes: Map<number, EtcdProcess>
  readonly lastProcess: Map<string, number>
  /**
   * The systemd units, by the ID of their main process, each with the sequence number of its
   * `unit.started` event.
   */
  readonly units: Map<number, { readonly unit: string; readonly seq: number }>
  /** The write time and TTL of each v2 key that has a TTL. */
  readonly ttls: Map<string, { readonly at: number; readonly ttlSeconds: number }>
}

export function createFactsBuilder({
  etcdVersion,
  services,
}: Pick<DiagnosisContext, 'etcdVersion' | 'services'>): FactsBuilder {
  return {
    etcdVersion,
    services: new Map(services),
    addedFlags: new Map(),
    starts: [],
    startupFailures: [],
    memberLists: new Map(),
    leaders: new Map(),
    commits: new Map(),
    lostDisks: [],
    down: new Map(),
    partitionedLinks: new Map(),
    faults: [],
    injectedBugs: [],
    skews: new Map(),
    lastActionAt: 0,
    hasLifetimes: false,
    expiringKeys: new Set(),
    failedRequests: [],
    failedCommands: [],
    succeededCommands: [],
    outcomes: new Map(),
    learners: new Learners(),
    writtenKeys: new Map(),
    v2WriteTimes: new Map(),
    alteredDisks: new Map(),
    failures: [],
    expectsEtcd: new Map(),
    userDataFailures: new Map(),
    earlyExpiries: [],
    unitErrors: new Map(),
    stubUnits: new Map(),
    changedUserData: new Map(),
    warnings: [],
    slowWrite: null,
    lastWriteAt: 0,
    blocked: new Map(),
    overloaded: new Map(),
    backups: new Map(),
    restores: new Map(),
    resumed: new Map(),
    moved: new Map(),
    clusterIdOverrides: new Map(),
    running: new Map(),
    stopping: new Set(),
    startAction: new Map(),
    lastLaunch: new Map(),
    processes: new Map(),
    lastProcess: new Map(),
    units: new Map(),
    ttls: new Map(),
  }
}

/** Returns the running etcd with this name on a machine, or the newest one if no name matches. */
export function findRunningMember(
  { running }: FactsBuilder,
  machine: string,
  name: string,
): EtcdStart | undefined {
  const own = running.get(machine)
  if (own === undefined || own.length < 2) return own?.[0]
  return own.findLast(({ config }) => config.name === name) ?? own.at(-1)
}

/** Records that an etcd exited. Only the first exit is kept. */
export function recordExit(builder: FactsBuilder, start: EtcdStart, exit: EtcdExit): void {
  start.exit ??= exit
  const { machine, clusterId } = start
  const others = (builder.running.get(machine) ?? []).filter((other) => other !== start)
  builder.running.set(machine, others)
  const known = builder.leaders.get(clusterId)
  if (known?.machine !== machine) return
  builder.leaders.set(clusterId, { ...known, at: exit.at, seq: exit.seq, machine: null })
}

/** Adds a member to the member list of the cluster that the reporting etcd belongs to. */
export function recordMemberAdded(
  builder: FactsBuilder,
  { clusterId, machine, id: ownId }: EtcdStart,
  fact: Fact,
  [id, url]: readonly [string, string],
): void {
  if (clusterId === '') return
  const list = builder.memberLists.get(clusterId) ?? new Map<string, MemberEntry>()
  builder.memberLists.set(clusterId, list)
  const known = list.get(id)
  // Replaying the log repeats every membership change. etcd 3.4 never reuses a member ID. In 0.4 a
  // removed name can rejoin, and the leader applies that change first.
  const isBack =
    !hasV3Api(builder.etcdVersion) && builder.leaders.get(clusterId)?.machine === machine
  if (known === undefined || (known.removed !== null && isBack)) {
    list.set(id, { ...fact, id, url, removed: null })
  } else if (!hasV3Api(builder.etcdVersion) && id === ownId && url !== '') known.url = url
}

/**
 * Marks a member as removed. Its exit is then expected, unless `--force-new-cluster` removed it.
 */
export function recordMemberRemoved(
  builder: FactsBuilder,
  id: string,
  { at, seq, machine }: MachineFact,
  name: string,
): void {
  const own = findRunningMember(builder, machine, name)
  const listed = builder.memberLists.get(own?.clusterId ?? '')?.get(id)
  if (own === undefined || listed === undefined || listed.removed !== null) return
  if (!hasV3Api(builder.etcdVersion) && builder.leaders.get(own.clusterId)?.machine !== machine)
    return
  listed.removed = { at, seq, by: machine }
  if (own.config.traits.includes('force-new-cluster')) return
  for (const starts of builder.running.values()) {
    for (const start of starts) {
      if (start.id === id && start.clusterId === own.clusterId) builder.stopping.add(start)
    }
  }
}
