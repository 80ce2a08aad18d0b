// Records the contents of a discovery token for the playground, by reading the store of the discovery
// service. The trace has neither the values of keys nor the effect of a lost or restored disk.
//
// Like `RaftObserver`, it never modifies the world, and is attached only on request.

import { isSameJson } from '../base/json.ts'
import type { SimTime } from '../base/time.ts'
import type { TokenView } from '../etcd/discovery/service/token-view.ts'
import type { MemberView } from '../sim/host/member-view.ts'
import { wallClockAt } from '../sim/kernel/clock.ts'
import type { Core, CoreObserver } from './core.ts'
import { isDiscoveryHost } from './host-roles.ts'
import { DISCOVERY } from './hosts.ts'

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

export class RegistryObserver implements CoreObserver {
  /** Every change so far, oldest first. */
  readonly samples: RegistrySample[] = [{ seq: 0, rows: {} }]
  private readonly core: Core
  private readonly findStorage: () => MemberView | undefined
  private readonly readToken: () => TokenView | undefined
  private seq = 0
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

  afterEvent(): void {
    // Every change of a store or a disk has an event in the trace.
    if (this.core.seq === this.seq) return
    const seq = this.seq + 1
    this.seq = this.core.seq
    const before = this.samples.at(-1)?.rows ?? {}
    const rows = this.read(before)
    if (rows !== before && !isSameJson(rows, before)) this.samples.push({ seq, rows })
  }

  /** A service that is down, or still replays its log, keeps the registry that is on its disks. */
  private read(before: Registry): Registry {
    const storage = this.findStorage()
    if (storage === undefined) {
      if (this.core.machines.some(({ name, disks }) => isDiscoveryHost(name) && disks.size > 0))
        return before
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
    // A key keeps its position when it is refreshed or expires.
    const kept = Object.entries(before).flatMap(([name, row]) =>
      live.has(name) || (row.until !== null && row.until <= core.now)
        ? [[name, { ...row, isExpired: true }] as const]
        : [],
    )
    return Object.fromEntries([...state, ...kept, ...live])
  }
}
