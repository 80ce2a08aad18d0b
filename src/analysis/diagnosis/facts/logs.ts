// What the members' logs and disks hold.

import { truncate } from '../../../base/text/truncate.ts'
import { hasV3Api } from '../../../base/version.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { formatTime } from '../text.ts'
import type { EventOf, MachineFact } from './builder.ts'
import type { RunFacts } from './facts.ts'
import { etcdAt, findLostDisk, lastEtcdOn, runningEtcdOn } from './members.ts'
import { type EventFact, eventsOf } from './records.ts'

/** A committed change of a key, dated by the first member that applied it. */
export interface Write extends MachineFact {
  readonly key: string
  /** The v3 revision, or null for a v2 key. */
  readonly revision: number | null
  /** The Raft entry of the write. */
  readonly entry: EventOf<'raft.applied'>
}

/** Keys that etcd 0.4 keeps for itself, and the key of the health check. */
const INTERNAL_KEY = /^\/(?:_etcd\b|etcdsim-probe$)/

const entryKey = ({ index, digest }: Pick<Write['entry'], 'index' | 'digest'>) =>
  `${index} ${digest}`

/** Returns the committed writes in the order of the run. They include every acknowledged one. */
function listWrites(facts: RunFacts): readonly Write[] {
  const writes = new Map<string, Write>()
  // A member reports the changes of an entry just before the entry itself.
  const changes = new Map<string, Omit<Write, 'entry'>>()
  for (const { event, ...fact } of eventsOf(facts, 'kv.changed', 'store.changed', 'raft.applied')) {
    if (event.kind !== 'raft.applied') {
      const revision = event.kind === 'kv.changed' ? event.revision : null
      if (!INTERNAL_KEY.test(event.key) && !isDiscoveryHost(fact.machine))
        changes.set(fact.machine, { ...fact, key: event.key, revision })
      continue
    }
    const change = changes.get(fact.machine)
    changes.delete(fact.machine)
    if (change !== undefined && !writes.has(entryKey(event)))
      writes.set(entryKey(event), { ...change, entry: event })
  }
  return [...writes.values()]
}

type WriteTest = (write: Write) => boolean

/** Returns a test of whether a write is in the snapshot file that was saved or restored. */
export function createSnapshotTest(
  facts: RunFacts,
  { event, seq, machine }: EventFact<'snapshot.saved' | 'snapshot.restored'>,
): WriteTest {
  const command = facts.succeededCommands.find(
    (one) => one.name === 'snapshot restore' && one.via === machine && one.seq > seq,
  )
  const bump = event.kind === 'snapshot.restored' ? command?.flags.get('bump-revision') : undefined
  const revision = event.revision - Number(bump ?? 0)
  const saved = eventsOf(facts, 'snapshot.saved').findLast(
    (one) => one.seq <= seq && one.event.revision === revision,
  )
  // A cluster that was restored or bootstrapped again reuses revisions, so the last use counts.
  const earlier = listWrites(facts).filter((write) => write.seq < (saved?.seq ?? seq))
  const latest = new Map(earlier.map((write) => [write.revision, write.seq]))
  return (write) =>
    write.revision !== null &&
    write.revision <= revision &&
    latest.get(write.revision) === write.seq
}

const STORED = [
  'raft.appended',
  'raft.applied',
  'raft.snapshot-restored',
  'snapshot.restored',
] as const

type Stored = EventFact<(typeof STORED)[number]>

/** Returns the events that put data on a machine's present disk, in any directory. */
function listOnDisk(facts: RunFacts, machine: string): readonly Stored[] {
  const all = eventsOf(facts, ...STORED)
  const between = (own: string, until: number) => {
    const since = findLostDisk(facts, own, undefined, { at: facts.now, seq: until })?.seq ?? 0
    return all.filter((one) => one.machine === own && one.seq > since && one.seq < until)
  }
  const own = between(machine, Infinity)
  const disk = findEffectiveAlteration(facts, machine)
  return disk?.of == null
    ? own
    : [...between(disk.of, disk.backupSeq), ...own.filter(({ seq }) => seq > disk.seq)]
}

/** A process that was already running is not affected by a change of its disk. */
function findEffectiveAlteration(facts: RunFacts, machine: string) {
  const disk = facts.alteredDisks.get(machine)
  return (runningEtcdOn(facts, machine)?.seq ?? Infinity) > (disk?.seq ?? 0) ? disk : undefined
}

/**
 * Returns the events that put data in the directory with which a machine was last in a cluster.
 * Entries that it has not applied are left out, because `--force-new-cluster` drops them.
 */
function listInUse(facts: RunFacts, machine: string): readonly Stored[] {
  const own = facts.starts.filter((start) => start.machine === machine && start.clusterId !== '')
  const last = own.at(-1)
  const disk = findEffectiveAlteration(facts, machine)
  if (last === undefined || (disk?.of === null && last.seq < disk.seq)) return []
  const stored = listOnDisk(facts, machine)
  const restore = stored.findLast(
    ({ event, seq }) =>
      event.kind === 'snapshot.restored' && event.clusterId === last.clusterId && seq < last.seq,
  )
  const created = own.findLast(
    ({ config, clusterId }) =>
      hasV3Api(facts.etcdVersion) && config.storedMemberId === '' && clusterId === last.clusterId,
  )
  const since = Math.max(restore?.seq ?? 0, created?.seq ?? 0)
  return stored
    .filter(({ seq, event }) => seq >= since && event.kind !== 'raft.appended')
    .filter((one) =>
      one.event.kind === 'snapshot.restored'
        ? one === restore
        : etcdAt(facts, one.machine, one)?.clusterId === last.clusterId,
    )
}

/** Returns the restore that created the data directory with which a machine was last in a cluster. */
export const findRestoreInUse = (facts: RunFacts, machine: string) =>
  listInUse(facts, machine).find(
    (one): one is EventFact<'snapshot.restored'> => one.event.kind === 'snapshot.restored',
  )

/** Returns the writes that were committed before a restored cluster began, and that it lacks. */
export function findRolledBackWrites(
  facts: RunFacts,
  restore: EventFact<'snapshot.restored'>,
): readonly Write[] {
  const isSaved = createSnapshotTest(facts, restore)
  const start = facts.starts.find(
    ({ seq, clusterId, bootstrapped }) =>
      bootstrapped && seq > restore.seq && clusterId === restore.event.clusterId,
  )
  return listWrites(facts).filter((write) => write.seq < (start?.seq ?? 0) && !isSaved(write))
}

/** Returns a test of whether these events stored a write, as a log entry or in a snapshot. */
function createStoredTest(facts: RunFacts, stored: readonly Stored[]): WriteTest {
  const log = new Set(stored.flatMap(({ event }) => ('digest' in event ? entryKey(event) : [])))
  const snapshots = stored.flatMap(({ event, ...fact }): readonly WriteTest[] => {
    if (event.kind === 'snapshot.restored') return [createSnapshotTest(facts, { ...fact, event })]
    if (event.kind !== 'raft.snapshot-restored') return []
    // The leader's snapshot has the entries of its cluster, and what that was restored from.
    const clusterId = etcdAt(facts, fact.machine, fact)?.clusterId
    const history = eventsOf(facts, 'raft.applied', 'snapshot.restored').filter(
      (one) => one.seq < fact.seq && one.event.clusterId === clusterId,
    )
    const digests = new Map<number, unknown>()
    let isRestored: WriteTest = () => false
    for (const { event: past, ...origin } of history) {
      if (past.kind !== 'raft.applied')
        isRestored = createSnapshotTest(facts, { ...origin, event: past })
      else if (past.index <= event.index) digests.set(past.index, past.digest)
    }
    return [isRestored, ({ entry }) => digests.get(entry.index) === entry.digest]
  })
  return (write) => log.has(entryKey(write.entry)) || snapshots.some((test) => test(write))
}

const createTest = (facts: RunFacts, list: typeof listOnDisk, machines: readonly string[]) =>
  createStoredTest(
    facts,
    machines.flatMap((machine) => list(facts, machine)),
  )

/**
 * Returns the writes that some of the `holders` have, and none of the `others`. A copy in a
 * directory that the others no longer use does not make up for one that the holders do use.
 */
export function findExclusiveWrites(
  facts: RunFacts,
  holders: readonly string[],
  others: readonly string[],
): readonly Write[] {
  const tests = [listInUse, listOnDisk].map((list): WriteTest => {
    const [isHeld, isKept] = [createTest(facts, list, holders), createTest(facts, list, others)]
    return (write) => isHeld(write) && !isKept(write)
  })
  return listWrites(facts).filter((write) => tests.some((test) => test(write)))
}

/** Returns the writes of a survivor's cluster that it lacks, and that none of the `others` can supply. */
export function findLostWrites(
  facts: RunFacts,
  survivor: string,
  others: readonly string[],
): readonly Write[] {
  const clusterId = lastEtcdOn(facts, survivor)?.clusterId
  const isKept = createTest(facts, listInUse, [survivor])
  const held = new Set(findExclusiveWrites(facts, others, [survivor]).map(({ seq }) => seq))
  return listWrites(facts).filter(
    (write) => write.entry.clusterId === clusterId && !isKept(write) && !held.has(write.seq),
  )
}

/** Formats writes by their number and the last of them. Returns an empty string if there are none. */
export function formatWrites(writes: readonly Write[]): string {
  const last = writes.at(-1)
  if (last === undefined) return ''
  const text = `the write of ${JSON.stringify(truncate(last.key, 40))} at ${formatTime(last.at)}`
  return writes.length === 1 ? text : `${text} and ${writes.length - 1} before it`
}

/** The last entry of a Raft log. */
interface LogEnd {
  readonly term: number
  readonly index: number
}

/**
 * Returns the machine whose Raft log is the most up to date, or the first of several. That log has
 * every committed entry that any of the others has.
 *
 * Source: Raft paper, section 5.4.1.
 */
export function findNewestLog(facts: RunFacts, machines: readonly string[]): string | undefined {
  return machines
    .map((machine) => ({ machine, ...findLogEnd(facts, machine) }))
    .sort((a, b) => b.term - a.term || b.index - a.index)[0]?.machine
}

/** Asks a running member. For a stopped one, follows its log through the trace. */
function findLogEnd({ members, events }: RunFacts, machine: string): LogEnd {
  const view = members?.find((member) => member.machine === machine)?.view
  if (view?.lastTerm !== undefined) return { term: view.lastTerm, index: view.lastIndex }
  let applied: LogEnd = { term: 0, index: 0 }
  let last = applied
  for (const { event } of events.filter((record) => record.machine === machine)) {
    if (event.kind === 'raft.applied') applied = event
    if (event.kind === 'raft.appended') last = event
    if (event.kind === 'raft.snapshot-restored') {
      applied = findAppliedEntry(events, event.index) ?? applied
      last = applied
    }
    // The trace does not say which of the later entries had reached the disk.
    if (event.kind === 'machine.crashed' && event.disk !== 'kept') last = applied
  }
  return { term: last.term, index: last.index }
}

/** Finds the term of a committed entry, which the event of a snapshot does not have. */
function findAppliedEntry(events: RunFacts['events'], index: number): LogEnd | undefined {
  const found = events.findLast(
    ({ event }) => event.kind === 'raft.applied' && event.index === index,
  )?.event
  return found?.kind === 'raft.applied' ? found : undefined
}
