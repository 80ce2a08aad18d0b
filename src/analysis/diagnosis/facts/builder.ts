import type { SimTime } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { BlockReason } from '../../../sim/network/event.ts'
import type { TraceEvent } from '../../../world/trace/event.ts'
import type {
  ClientRequest,
  End,
  Fact,
  FailedCommand,
  Leadership,
  Listed,
  OddDisk,
  RunFacts,
  StandIn,
  Start,
  StartStep,
} from './facts.ts'

/** The event of a kind. */
export type EventOf<K extends TraceEvent['kind']> = Extract<TraceEvent, { readonly kind: K }>

/** When and where an event was told; no machine is the empty text. */
export interface MachineFact extends Fact {
  readonly machine: string
}

/** Takes an event of a kind into account. */
export type Handler<K extends TraceEvent['kind']> = (
  builder: FactsBuilder,
  event: EventOf<K>,
  origin: MachineFact,
) => void

/** What an etcd process has said that matters most so far. */
interface Voice {
  words: string
  weight: number
}

interface EtcdProcess {
  readonly begun: number
  readonly byHand: StartStep | null
  readonly voice: Voice
  /** Null until it has read its settings. */
  start: Start | null
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }
type List<T> = T extends readonly (infer E)[] ? E[] : never

/** A situation in the making, with what only its making needs. */
export interface FactsBuilder {
  readonly edition: EtcdVersion
  readonly starts: Start[]
  readonly startupFailures: List<RunFacts['startupFailures']>
  readonly lists: Map<string, Map<string, Listed>>
  readonly leaders: Map<string, Leadership>
  readonly lostDisks: MachineFact[]
  readonly down: Map<string, Fact & { readonly how: 'off' | 'paused' }>
  readonly cut: Map<string, Fact>
  faults: RunFacts['faults']
  readonly planted: string[]
  readonly skews: Map<string, Fact & { readonly byUs: number }>
  touchedAt: number
  refusals: readonly ClientRequest[]
  failedCommands: readonly FailedCommand[]
  /** Commands of etcdctl that have not ended. */
  readonly typed: Map<string, FailedCommand>
  readonly learners: Set<string>
  /** `v2 /a`: keys that clients have written, and by which API. */
  readonly written: Map<string, string>
  readonly odd: Map<string, OddDisk>
  readonly failures: List<RunFacts['failures']>
  readonly wanted: Map<string, Fact>
  readonly unprepared: Map<string, Fact>
  readonly shortLived: List<RunFacts['shortLived']>
  readonly unitErrors: Map<string, readonly (Fact & { readonly text: string })[]>
  readonly standIns: Map<string, StandIn>
  readonly flaws: List<RunFacts['flaws']>
  slowWrite: RunFacts['slowWrite']
  wroteAt: SimTime
  readonly blocked: Map<string, ReadonlyMap<string, Fact & { readonly why: BlockReason }>>
  readonly overloaded: Map<string, Fact>
  /** By machine: when it went on after its last pause. */
  readonly resumed: Map<string, SimTime>
  /** Addresses of machines that have got others. */
  readonly moved: Map<string, readonly string[]>
  /** By machine and lineage: the name of a cluster that shares its id with another one. */
  readonly alone: Map<string, string>
  /** By machine, newest last. */
  readonly running: Map<string, readonly Start[]>
  /** Starts that are to end, so that their end is no trouble. */
  readonly toEnd: Set<Start>
  /** Steps whose process has not been told yet. */
  readonly byHand: Map<string, readonly StartStep[]>
  readonly processes: Map<number, EtcdProcess>
  readonly lastProcess: Map<string, number>
  /** Units named after etcd, by process, with the number of their start. */
  readonly units: Map<number, { readonly unit: string; readonly seq: number }>
  readonly pending: Map<string, Mutable<ClientRequest>>
  /** Keys with a lifetime: since when, and for how long. */
  readonly lifetimes: Map<string, { readonly at: number; readonly ttlSeconds: number }>
}

/** Nothing has happened yet. */
export function createFactsBuilder(edition: EtcdVersion): FactsBuilder {
  return {
    edition,
    starts: [],
    startupFailures: [],
    lists: new Map(),
    leaders: new Map(),
    lostDisks: [],
    down: new Map(),
    cut: new Map(),
    faults: [],
    planted: [],
    skews: new Map(),
    touchedAt: 0,
    refusals: [],
    failedCommands: [],
    typed: new Map(),
    learners: new Set(),
    written: new Map(),
    odd: new Map(),
    failures: [],
    wanted: new Map(),
    unprepared: new Map(),
    shortLived: [],
    unitErrors: new Map(),
    standIns: new Map(),
    flaws: [],
    slowWrite: null,
    wroteAt: 0,
    blocked: new Map(),
    overloaded: new Map(),
    resumed: new Map(),
    moved: new Map(),
    alone: new Map(),
    running: new Map(),
    toEnd: new Set(),
    byHand: new Map(),
    processes: new Map(),
    lastProcess: new Map(),
    units: new Map(),
    pending: new Map(),
    lifetimes: new Map(),
  }
}

/** The running etcd of a name on a machine; the newest one when the name says nothing. */
export function memberOn(
  { running }: FactsBuilder,
  machine: string,
  name: string,
): Start | undefined {
  const own = running.get(machine)
  if (own === undefined || own.length < 2) return own?.[0]
  return own.findLast(({ config }) => config.name === name) ?? own.at(-1)
}

/** Notes the end of an etcd, once. */
export function endStart(builder: FactsBuilder, start: Start, end: End): void {
  start.end ??= end
  const { machine, clusterId } = start
  const others = (builder.running.get(machine) ?? []).filter((one) => one !== start)
  builder.running.set(machine, others)
  const known = builder.leaders.get(clusterId)
  if (known?.machine !== machine) return
  builder.leaders.set(clusterId, { ...known, at: end.at, seq: end.seq, machine: null })
}

/** Puts a member on the list of the cluster that a member tells of. */
export function takeOn(
  builder: FactsBuilder,
  { clusterId, machine, id: ownId }: Start,
  fact: Fact,
  [id, url]: readonly [string, string],
): void {
  if (clusterId === '') return
  const list = builder.lists.get(clusterId) ?? new Map<string, Listed>()
  builder.lists.set(clusterId, list)
  const known = list.get(id)
  // A log that is read again tells all its changes again. Ids of 3.4 never return; names of 0.4 do,
  // and the leader is the first to know.
  const isBack = builder.edition === '0.4' && builder.leaders.get(clusterId)?.machine === machine
  if (known === undefined || (known.removed !== null && isBack)) {
    list.set(id, { ...fact, id, url, removed: null })
  } else if (builder.edition === '0.4' && id === ownId && url !== '') known.url = url
}

/** Takes a member off the list. A running one that an operator removes is to end. */
export function takeOff(
  builder: FactsBuilder,
  id: string,
  { at, seq, machine }: MachineFact,
  name: string,
): void {
  const own = memberOn(builder, machine, name)
  const listed = builder.lists.get(own?.clusterId ?? '')?.get(id)
  if (own === undefined || listed === undefined || listed.removed !== null) return
  if (builder.edition === '0.4' && builder.leaders.get(own.clusterId)?.machine !== machine) return
  listed.removed = { at, seq, by: machine }
  if (own.config.traits.includes('forced')) return
  for (const starts of builder.running.values()) {
    for (const start of starts) {
      if (start.id === id && start.clusterId === own.clusterId) builder.toEnd.add(start)
    }
  }
}
