import type { KeyChange, KvChangedEvent, WatcherStartedEvent } from '../../etcd/shared/event.ts'
import { createMemberInvariant, type MemberViolation } from './per-member.ts'

interface Watcher {
  readonly started: WatcherStartedEvent
  /** Changes not yet delivered to the watcher, in order. */
  pending: readonly KeyChange[]
  /** True if the watcher started at a past revision and has not caught up. */
  isUnsynced: boolean
  /**
   * True if it started before the history retained here. Only ordering is checked until it is
   * synced.
   */
  isHistoryUnknown: boolean
  /** Revision of the last delivered change. */
  last: number
}

/** The change history and watchers of one member. */
interface Member {
  /** The most recent changes, in order. */
  readonly recent: KeyChange[]
  /** First revision from which `recent` is complete; 0 before the first change. */
  from: number
  last: number
  readonly watchers: Map<number, Watcher>
}

/** Number of changes retained for watchers that start at a past revision. */
const MAX_RECENT = 1000

/**
 * A v3 watcher receives every matching change from its start revision onwards: exactly once, in
 * order and without delay. For a watcher that starts before the history retained here, only
 * ordering is checked.
 *
 * Source: etcd v3.4.23, mvcc/watchable_store.go.
 */
export const watchReliable = createMemberInvariant<Member>({
  name: 'watch-reliable',
  description: 'A v3 watcher receives every matching change exactly once and in revision order.',
  kinds: ['kv.changed', 'watcher.started', 'watcher.notified', 'watcher.synced', 'watcher.ended'],
  unit: 'notifications',
  isCounted: (event) => event.kind === 'watcher.notified',
  create: () => ({ recent: [], from: 0, last: 0, watchers: new Map() }),
  clone: (member) => ({
    ...member,
    recent: [...member.recent],
    watchers: new Map([...member.watchers].map(([id, watcher]) => [id, { ...watcher }])),
  }),
  check(member, { event, seq }) {
    switch (event.kind) {
      case 'kv.changed':
        handleChanges(member, event)
        return undefined
      case 'watcher.started':
        member.watchers.set(event.watcher, createWatcher(member, event))
        return undefined
      case 'watcher.notified':
        return handleNotification(member, event.watcher, event.changes, seq)
      case 'watcher.synced':
        return checkSynced(member, event.watcher, event.revision, seq)
      case 'watcher.ended':
        member.watchers.delete(event.watcher)
        return undefined
      default:
        return undefined
    }
  },
})

function handleChanges(member: Member, { revision, changes }: KvChangedEvent): void {
  if (changes.length === 0) return
  const { recent } = member
  if (revision !== member.last + 1) {
    recent.length = 0
    member.from = revision
  } else if (recent.length > 2 * MAX_RECENT) {
    recent.splice(0, recent.length - MAX_RECENT)
    member.from = (recent[0]?.modRevision ?? 0) + 1
  }
  member.last = revision
  recent.push(...changes)
  for (const watcher of member.watchers.values()) {
    const matching = changes.filter((change) => matchesWatcher(watcher.started, change))
    if (matching.length > 0) watcher.pending = [...watcher.pending, ...matching]
  }
}

function createWatcher({ recent, from, last }: Member, started: WatcherStartedEvent): Watcher {
  const { next, revision } = started
  const isUnsynced = next <= revision
  const isHistoryUnknown = isUnsynced && (next < from || last !== revision)
  const pending =
    isUnsynced && !isHistoryUnknown
      ? recent.filter((change) => matchesWatcher(started, change))
      : []
  return { started, pending, isUnsynced, isHistoryUnknown, last: 0 }
}

function matchesWatcher(
  started: WatcherStartedEvent,
  { key, modRevision, isDelete }: KeyChange,
): boolean {
  const { rangeEnd, next, isWithoutPuts, isWithoutDeletes } = started
  if (modRevision < next || (isDelete ? isWithoutDeletes : isWithoutPuts)) return false
  if (rangeEnd === '') return key === started.key
  return key >= started.key && (rangeEnd === '\0' || key < rangeEnd)
}

function handleNotification(
  { watchers }: Member,
  id: number,
  changes: readonly KeyChange[],
  seq: number,
): MemberViolation | undefined {
  const watcher = watchers.get(id)
  if (watcher === undefined) return undefined
  const { started, isHistoryUnknown, last } = watcher
  const pending = watcher.pending.filter(
    (change) => !mayBeCompacted(watcher, change) || isAmong(changes, change),
  )
  const first = changes[0]?.modRevision ?? 0
  watcher.last = changes.at(-1)?.modRevision ?? last
  watcher.pending = pending.slice(isHistoryUnknown ? pending.length : changes.length)
  const isValid = isHistoryUnknown
    ? first > last
    : changes.every(({ key, modRevision }, index) => {
        const expected = pending[index]
        return expected?.key === key && expected.modRevision === modRevision
      })
  if (isValid) return undefined
  watchers.delete(id)
  const text = `the watcher on ${started.key} received an unexpected or out-of-order event at revision ${first}`
  return {
    text,
    data: { keys: [started.key], ...(first === undefined ? {} : { revision: first }) },
    causes: [seq],
  }
}

/**
 * A watcher that starts exactly at the compaction revision misses what was overwritten or deleted
 * at that revision. Earlier start revisions are rejected.
 */
const mayBeCompacted = ({ isUnsynced, started }: Watcher, { modRevision }: KeyChange): boolean =>
  isUnsynced && modRevision === started.next

const isAmong = (
  changes: readonly KeyChange[],
  { modRevision, key, isDelete }: KeyChange,
): boolean =>
  changes.some((change) => {
    return change.modRevision === modRevision && change.key === key && change.isDelete === isDelete
  })

/**
 * Checks that watcher `id` (or every synced watcher, if null) has received all changes up to
 * `revision`.
 */
function checkSynced(
  { watchers }: Member,
  id: number | null,
  revision: number,
  seq: number,
): MemberViolation | undefined {
  for (const [number, watcher] of watchers) {
    if (id === null ? watcher.isUnsynced : id !== number) continue
    const pending = watcher.pending.filter((change) => !mayBeCompacted(watcher, change))
    Object.assign(watcher, { pending, isUnsynced: false, isHistoryUnknown: false })
    const [missed] = watcher.pending
    if (missed === undefined || missed.modRevision > revision) continue
    watchers.delete(number)
    const text = `the watcher on ${watcher.started.key} missed revision ${missed.modRevision}`
    return {
      text,
      data: { keys: [watcher.started.key], revision: missed.modRevision },
      causes: [seq],
    }
  }
  return undefined
}
