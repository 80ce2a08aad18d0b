// Records two things for the playground that cannot be derived from the trace: the role of each member,
// which can change without an event of its own, and the contents of a discovery token.
//
// Like `RaftObserver`, it never modifies the world, and is attached only on request. It reads only the
// hosts that have just had an event in the trace, so it is cheap enough for a run of any size.

import { isSameJson } from '../base/json.ts'
import type { SimTime } from '../base/time.ts'
import type { TokenView } from '../etcd/discovery/service/token-view.ts'
import type { DomainEvent } from '../sim/host/event.ts'
import { type MemberView, NO_MEMBER } from '../sim/host/member-view.ts'
import { wallClockAt } from '../sim/kernel/clock.ts'
import type { Core, CoreObserver } from './core.ts'
import { isDiscoveryHost } from './host-roles.ts'
import { DISCOVERY } from './hosts.ts'
import type { TraceRecord } from './trace-record.ts'
import { membersOn } from './view.ts'

/** One key in the discovery registry. */
export interface RegistryRow {
  /** The stored value, a URL or `name=url`; empty for `_state`. */
  readonly value: string
  /** The time at which the TTL expires, or null if there is no TTL. */
  readonly until: SimTime | null
  /** The store index or the revision at which the key was created. */
  readonly index: number
  /** True for a key that has expired. It stays here so that it can be drawn crossed out. */
  readonly isExpired?: true
}

/** The keys under a token, by their last segment. */
export type Registry = Readonly<Record<string, RegistryRow>>

/** The contents of the registry from the event `seq` on. */
export interface RegistrySample {
  readonly seq: number
  readonly rows: Registry
}

/** The role and the term of the etcd on a machine, as read from the world. */
export interface RoleSample extends Pick<MemberView, 'role' | 'term'> {
  /** True if the member is a voter in its own member list. One that is still joining is not listed yet. */
  readonly isVoter: boolean
}

export interface SceneHistory {
  /** Every change of the scenario's discovery token, oldest first. Empty if it was not recorded. */
  readonly registries: readonly RegistrySample[]
  /** By `seq`, the role on that event's machine. Only a machine's last event for a packet or timer has one. */
  readonly roles: Readonly<Record<number, RoleSample>>
}

/** Frequent events at which the role is not read. A change of role always comes with some other event. */
const REQUEST_KINDS: ReadonlySet<string> = new Set<TraceRecord['event']['kind']>([
  'http.responded',
  'kv.changed',
  'raft.appended',
  'raft.applied',
  'store.changed',
])

export class SceneObserver implements CoreObserver, SceneHistory {
  readonly registries: RegistrySample[] = [{ seq: 0, rows: {} }]
  readonly roles: Record<number, RoleSample> = {}
  private readonly core: Core
  private readonly findStorage: () => MemberView | undefined
  private readonly readToken: () => TokenView | undefined
  /** The first and the last event that each host has had since the last `afterEvent`. */
  private readonly pending = new Map<number, readonly [number, number]>()
  /** The applied index of the store at the last reading. */
  private appliedIndex = 0

  constructor(
    core: Core,
    findStorage: () => MemberView | undefined,
    readToken: () => TokenView | undefined,
  ) {
    this.core = core
    this.findStorage = findStorage
    this.readToken = readToken
  }

  onRecord(host: number, { seq, machine, event }: TraceRecord<DomainEvent>): void {
    if (REQUEST_KINDS.has(event.kind) && !isDiscoveryHost(machine)) return
    this.pending.set(host, [this.pending.get(host)?.[0] ?? seq, seq])
  }

  afterEvent(): void {
    if (this.pending.size === 0) return
    for (const [host, [first, last]] of this.pending) {
      const { name, config } = this.core.machine(host)
      if (config !== null) this.roles[last] = this.readRole(host)
      if (!isDiscoveryHost(name)) continue
      const before = this.registries.at(-1)?.rows ?? {}
      const rows = this.readRegistry(before)
      if (rows !== before && !isSameJson(rows, before)) this.registries.push({ seq: first, rows })
    }
    this.pending.clear()
  }

  private readRole(host: number): RoleSample {
    const { id, role, term, members, detailsOf, isLearner, isRaftStopped } =
      membersOn(this.core, host).find((view) => view.role !== 'stopped') ?? NO_MEMBER
    const isVoter = !isLearner && members.some((entry) => detailsOf?.(entry)?.id === id)
    return { role: isRaftStopped ? 'stopped' : role, term, isVoter }
  }

  /** A service that is down, or still replays its log, keeps the registry that is on its disks. */
  private readRegistry(before: Registry): Registry {
    const storage = this.findStorage()
    if (storage === undefined) {
      const hosts = this.core.machines.filter(({ name }) => isDiscoveryHost(name))
      const disks = hosts.flatMap((host) => [...host.disks.values()])
      if (disks.some((disk) => disk.names().length > 0)) return before
      this.appliedIndex = 0
      return {}
    }
    const { leader, appliedIndex, lastIndex } = storage
    const isReplaying = appliedIndex < this.appliedIndex && this.appliedIndex <= lastIndex
    if (leader === '' || isReplaying || appliedIndex === this.appliedIndex) return before
    this.appliedIndex = appliedIndex
    const token = this.readToken()
    return token ? this.toRows(storage, token, before) : before
  }

  private toRows(storage: MemberView, token: TokenView, before: Registry): Registry {
    const { core } = this
    const wallUs = wallClockAt(core.machine(DISCOVERY).clock, core.now, core.worldConfig.startUs)
    const toRow = (key: string, value = storage.getV3?.(key) ?? storage.getV2(key) ?? '') => {
      const expiry = storage.expiryOf?.(key) ?? Number.POSITIVE_INFINITY
      const until = Number.isFinite(expiry) ? core.now + expiry - wallUs : null
      const row: RegistryRow = { value, until, index: storage.creationOf?.(key) ?? 0 }
      return [key.slice(key.lastIndexOf('/') + 1), row] as const
    }
    const state = token.hasState ? [toRow(`${token.directory}/_state`, '')] : []
    const live = new Map([...state, ...token.entries.map(({ key }) => toRow(key))])
    // The old rows come first, so that a key keeps its row in the picture when it is refreshed or expires.
    const kept = Object.entries(before).flatMap(([name, row]) =>
      live.has(name) || (row.until !== null && row.until <= core.now)
        ? [[name, { ...row, isExpired: true }] as const]
        : [],
    )
    return Object.fromEntries([...state, ...kept, ...live])
  }
}
