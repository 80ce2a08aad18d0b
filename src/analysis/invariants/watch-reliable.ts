import type { KeyChange, KeysChanged, WatcherBegan } from '../../etcd/shared/event.ts'
import { type PlaybackViolation, ofMembers } from './per-member.ts'

/** A watcher and what it is still to hear of. */
interface Watcher {
  readonly began: WatcherBegan
  /** Changes that it has not been told of, in order. */
  owed: readonly KeyChange[]
  /** It began in the past and has not caught up. */
  isLate: boolean
  /** Its past is not known here: only the order is judged until it has caught up. */
  isUnsure: boolean
  /** Revision of the last change that it was told of. */
  last: number
}

/** What one member remembers and owes. */
interface Member {
  /** The last changes in their order. */
  readonly recent: KeyChange[]
  /** From this revision on they are all there; 0 before the first. */
  from: number
  last: number
  readonly watchers: Map<number, Watcher>
}

/** Changes that are remembered for watchers that begin in the past. */
const MAX_RECENT = 1000

/**
 * Whoever watches keys of version 3 is sent each change of them from the wanted revision on: once, in order, and as soon
 * as it has happened. Who begins before the oldest change that is remembered here is judged by the order alone.
 *
 * Source: etcd v3.4.23, mvcc/watchable_store.go.
 */
export const watchersHearAll = ofMembers<Member>({
  name: 'watch-reliable',
  claim: 'Who watches keys of version 3 is sent each change of them once and in order.',
  kinds: ['kv.changed', 'watcher.started', 'watcher.notified', 'watcher.synced', 'watcher.ended'],
  create: () => ({ recent: [], from: 0, last: 0, watchers: new Map() }),
  clone: (member) => ({
    ...member,
    recent: [...member.recent],
    watchers: new Map([...member.watchers].map(([id, watcher]) => [id, { ...watcher }])),
  }),
  judge(member, { event, seq }) {
    switch (event.kind) {
      case 'kv.changed':
        takeChanges(member, event)
        return undefined
      case 'watcher.started':
        member.watchers.set(event.watcher, beginWatcher(member, event))
        return undefined
      case 'watcher.notified':
        return takeTold(member, event.watcher, event.changes, seq)
      case 'watcher.synced':
        return settle(member, event.watcher, event.revision, seq)
      case 'watcher.ended':
        member.watchers.delete(event.watcher)
        return undefined
      default:
        return undefined
    }
  },
})

function takeChanges(member: Member, { revision, changes }: KeysChanged): void {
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
    const own = changes.filter((change) => isWanted(watcher.began, change))
    if (own.length > 0) watcher.owed = [...watcher.owed, ...own]
  }
}

function beginWatcher({ recent, from, last }: Member, began: WatcherBegan): Watcher {
  const { next, revision } = began
  const isLate = next <= revision
  const isUnsure = isLate && (next < from || last !== revision)
  const owed = isLate && !isUnsure ? recent.filter((change) => isWanted(began, change)) : []
  return { began, owed, isLate, isUnsure, last: 0 }
}

function isWanted(began: WatcherBegan, { key, modRevision, isDelete }: KeyChange): boolean {
  const { rangeEnd, next, isWithoutPuts, isWithoutDeletes } = began
  if (modRevision < next || (isDelete ? isWithoutDeletes : isWithoutPuts)) return false
  if (rangeEnd === '') return key === began.key
  return key >= began.key && (rangeEnd === '\0' || key < rangeEnd)
}

function takeTold(
  { watchers }: Member,
  id: number,
  changes: readonly KeyChange[],
  seq: number,
): PlaybackViolation | undefined {
  const watcher = watchers.get(id)
  if (watcher === undefined) return undefined
  const { began, isUnsure, last } = watcher
  const owed = watcher.owed.filter(
    (change) => !mayBeGone(watcher, change) || isAmong(changes, change),
  )
  const first = changes[0]?.modRevision ?? 0
  watcher.last = changes.at(-1)?.modRevision ?? last
  watcher.owed = owed.slice(isUnsure ? owed.length : changes.length)
  const isRight = isUnsure
    ? first > last
    : changes.every(({ key, modRevision }, place) => {
        const due = owed[place]
        return due?.key === key && due.modRevision === modRevision
      })
  if (isRight) return undefined
  watchers.delete(id)
  const text = `who watches ${began.key} was told of revision ${first} out of turn or for nothing`
  return {
    text,
    data: { keys: [began.key], ...(first === undefined ? {} : { revision: first }) },
    causes: [seq],
  }
}

/**
 * Who begins at the very revision up to which keys were compacted does not hear of what was overwritten or deleted there:
 * it is gone. Earlier revisions are refused.
 */
const mayBeGone = ({ isLate, began }: Watcher, { modRevision }: KeyChange): boolean =>
  isLate && modRevision === began.next

const isAmong = (
  changes: readonly KeyChange[],
  { modRevision, key, isDelete }: KeyChange,
): boolean =>
  changes.some((change) => {
    return change.modRevision === modRevision && change.key === key && change.isDelete === isDelete
  })

/** Everybody who is not behind has heard of everything up to a revision. */
function settle(
  { watchers }: Member,
  id: number | null,
  revision: number,
  seq: number,
): PlaybackViolation | undefined {
  for (const [number, watcher] of watchers) {
    if (id === null ? watcher.isLate : id !== number) continue
    const owed = watcher.owed.filter((change) => !mayBeGone(watcher, change))
    Object.assign(watcher, { owed, isLate: false, isUnsure: false })
    const [missed] = watcher.owed
    if (missed === undefined || missed.modRevision > revision) continue
    watchers.delete(number)
    const text = `who watches ${watcher.began.key} was not told of revision ${missed.modRevision}`
    return {
      text,
      data: { keys: [watcher.began.key], revision: missed.modRevision },
      causes: [seq],
    }
  }
  return undefined
}
