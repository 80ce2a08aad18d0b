// A member that restarts applies a part of its log again, and emits the events of those entries once
// more. The trace keeps them, because the invariants check each application. Assertions, `when` and
// `world.on` are about what has changed in the cluster, so they ask `Replays` which events to leave out.
//
// A replay is recognized by the highest index that was applied from the same data directory. A revision or
// a value would not do, because a wiped cluster produces the same ones for new writes.

import { cleanPath } from '../base/go/path.ts'
import { partitionPoint } from '../base/sorted.ts'
import { isWithin } from '../machine/image/paths.ts'
import type { DomainEvent } from '../sim/host/event.ts'
import type { Process } from './processes/processes.ts'
import type { TraceEvent, TraceRecord } from './trace-record.ts'

const LOG_CHANGES: ReadonlySet<string> = new Set<TraceEvent['kind']>([
  'kv.changed',
  'store.changed',
  'store.expired',
  'lease.granted',
  'lease.revoked',
  'member.added',
  'member.learner-added',
  'member.promoted',
  'member.updated',
  'member.removed',
  'membership.applied',
])

/** A data directory that etcd has opened. */
interface Directory {
  readonly machine: string
  readonly path: string
  /** The last entry that earlier processes have applied from it, or 0. */
  readonly index: number
  readonly term: number
  /** True if the current process has `--force-new-cluster`. */
  readonly isForced: boolean
}

export class Replays {
  /** Both fields are replaced on each change, so that forks can share them. */
  private directories: readonly Directory[]
  /**
   * By machine: the `seq` at which each replay begins and ends, in turn. A replay that has not ended also
   * covers the restarts that a fast-forward skips.
   */
  private edges: ReadonlyMap<string | null, readonly number[]>

  constructor(from?: Replays) {
    this.directories = from?.directories ?? []
    this.edges = from?.edges ?? new Map()
  }

  /** Returns true if an event reports a change that its member has reported before a restart. */
  includes({ seq, machine, event }: TraceRecord<DomainEvent>): boolean {
    const edges = this.edges.get(machine)
    if (edges === undefined || !LOG_CHANGES.has(event.kind)) return false
    return partitionPoint(edges, (edge) => edge <= seq) % 2 === 1
  }

  /** Must be called before an event of a process is recorded with this `seq`. */
  observe(machine: string, process: Process, emitted: DomainEvent, seq: number): void {
    const event = emitted as TraceEvent
    if (LOG_CHANGES.has(event.kind)) this.classify(machine, process, seq)
    else if (event.kind === 'etcd.configured') {
      const path = cleanPath(event.dataDir)
      process.dataDir = path
      const known = this.find(machine, process)
      const { index = 0, term = 0 } = event.storedMemberId === '' ? {} : (known ?? {})
      const isForced = event.traits.includes('force-new-cluster')
      const others = this.directories.filter((one) => one !== known)
      this.directories = [...others, { machine, path, index, term, isForced }]
    } else if (event.kind === 'snapshot.restored') this.forget(machine, event.dataDir)
    else {
      const index = findReusedIndex(event, () => this.find(machine, process))
      if (index !== undefined) this.update(machine, process, { index: index - 1 })
    }
  }

  /** Must be called when a process ends. */
  release(machine: string, process: Process): void {
    if (process.appliedIndex > (this.find(machine, process)?.index ?? Infinity))
      this.update(machine, process, { index: process.appliedIndex, term: process.appliedTerm })
  }

  /** Forgets the data directories of a machine, or those at or below a path, because a step has erased or replaced them. */
  forget(machine: string, path?: string): void {
    const isGone = (one: Directory) => path === undefined || isWithin(one.path, path)
    this.directories = this.directories.filter((one) => one.machine !== machine || !isGone(one))
  }

  private classify(machine: string, process: Process, seq: number): void {
    const index = this.find(machine, process)?.index ?? 0
    const isReplay = index > 0 && process.appliedIndex <= index
    const edges = this.edges.get(machine) ?? []
    if (isReplay !== (edges.length % 2 === 1))
      this.edges = new Map(this.edges).set(machine, [...edges, seq])
  }

  private find(machine: string, { dataDir }: Process): Directory | undefined {
    return this.directories.find((one) => one.machine === machine && one.path === dataDir)
  }

  private update(machine: string, process: Process, change: Partial<Directory>): void {
    const known = this.find(machine, process)
    this.directories = this.directories.map((one) => (one === known ? { ...one, ...change } : one))
  }
}

/**
 * A log can lose entries that its member has applied, and other entries then take their places. Returns
 * the first such index, if the event shows one.
 */
function findReusedIndex(event: TraceEvent, find: () => Directory | undefined): number | undefined {
  // etcd 0.4 deletes its log when it becomes a standby.
  if (event.kind === 'standby.started') return 1
  if (event.kind !== 'data-dir.read' && event.kind !== 'raft.appended') return undefined
  const { index = 0, term = 0, isForced } = find() ?? {}
  if (event.kind === 'data-dir.read')
    return isForced && event.commitIndex < index ? event.commitIndex + 1 : undefined
  return event.index <= index && event.term > term ? event.index : undefined
}
