// The markers for the paragraphs that show `logs`, `members` or `votes`: how entries are appended,
// committed and applied, and what they do to the member lists. `raft-arrows.ts` adds the messages between the members.

import { hostOf } from '../../../base/address.ts'
import type { RaftAppended } from '../../../etcd/shared/event.ts'
import type { TraceEvent, TraceRecord } from '../../../world/trace-record.ts'
import type { PartName } from '../picture-parts.ts'
import type { MarkerRow } from './row.ts'

/** The entries that one member appends, or applies, at one instant. */
export interface IndexRange {
  readonly first: number
  readonly last: number
}

/** The commands of configuration entries, in etcd 0.4 and 3.x. */
const CONFIGURATION_COMMAND = /^(etcd:(join|remove)|\w+ member)$/

/** Follows a trace and derives replication rows. `next` must see every event, in order. */
export class ReplicationRows {
  /** The index ranges that have not been turned into rows yet, by `rangeKey`. */
  private readonly ranges = new Map<string, IndexRange>()
  /** Machine names, by peer URL. */
  private readonly machines = new Map<string, string>()
  /** The last membership change of each machine at each instant, by `rangeKey`. */
  private readonly lastChanges = new Map<string, TraceRecord>()
  /** The machines that consider themselves leader. */
  private readonly leaders = new Set<string>()
  /**
   * Each machine's own member list, by machine name. A list maps each member to the machine that
   * runs it.
   */
  private readonly memberLists = new Map<string, Map<string, string>>()
  /**
   * The machines that received a snapshot. Their member lists are unknown, because the trace does
   * not list the members in a snapshot.
   */
  private readonly restored = new Set<string>()
  /** `memberLists` does not say which members vote, so the quorum is omitted if there are learners. */
  private hasLearners = false

  constructor(events: readonly TraceRecord[]) {
    for (const recorded of events) {
      const { machine, event } = recorded
      if (event.kind === 'etcd.configured' && machine !== null) {
        for (const url of event.peerUrls) this.machines.set(url, machine)
      }
      if (event.kind === 'member.learner-added') {
        this.hasLearners = true
      }
      if (isMembershipChange(event)) this.lastChanges.set(rangeKey('change', recorded), recorded)
      if (event.kind === 'raft.appended' || event.kind === 'raft.applied') {
        const key = rangeKey(event.kind, recorded)
        this.ranges.set(key, {
          first: this.ranges.get(key)?.first ?? event.index,
          last: event.index,
        })
      }
    }
  }

  next(recorded: TraceRecord): readonly MarkerRow[] {
    const { machine, event } = recorded
    if (machine === null) return []
    switch (event.kind) {
      case 'raft.became-leader':
        this.leaders.add(machine)
        return []
      case 'raft.became-follower':
      case 'etcd.configured':
        this.leaders.delete(machine)
        if (event.kind === 'etcd.configured' && event.storedMemberId === '') {
          this.memberLists.delete(machine)
        }
        return []
      case 'raft.voted': {
        const text = `votes for ${event.peerMachine || event.peerId}`
        return event.peerId === event.memberId ? [] : [marker(recorded, machine, text, 'votes')]
      }
      case 'raft.snapshot-restored':
        this.restored.add(machine)
        return []
      case 'raft.truncated':
        return [
          { ...marker(recorded, machine, `discards its log from entry ${event.index}`), ...FAULT },
        ]
      case 'raft.appended':
        return this.appendRows(recorded, machine, event)
      case 'raft.applied':
        return this.applyRows(recorded, machine)
      case 'member.added':
      case 'member.updated': {
        const host = this.machines.get(event.peerUrl) ?? hostOf(event.peerUrl)
        return this.changeRows(recorded, machine, { member: event.peerId, host })
      }
      case 'member.removed':
        return this.changeRows(recorded, machine, { member: event.peerId, host: null })
      case 'store.changed':
        if (!isMembershipChange(event)) return []
        return this.changeRows(recorded, machine, { member: event.name, host: machine })
      default:
        return []
    }
  }

  private appendRows(
    recorded: TraceRecord,
    machine: string,
    { command }: RaftAppended,
  ): readonly MarkerRow[] {
    const range = this.takeRange('raft.appended', recorded)
    if (range === undefined || !this.leaders.has(machine)) return []
    const isEmpty = command === '' && range.first === range.last
    const kind = CONFIGURATION_COMMAND.test(command) ? 'configuration ' : isEmpty ? 'empty ' : ''
    return [marker(recorded, machine, `appends ${kind}${formatEntries(range)}`)]
  }

  private applyRows(recorded: TraceRecord, machine: string): readonly MarkerRow[] {
    const range = this.takeRange('raft.applied', recorded)
    if (range === undefined) return []
    const verb = this.leaders.has(machine) ? 'commits' : 'applies'
    return [marker(recorded, machine, `${verb} ${formatEntries(range)}`)]
  }

  /**
   * Adds a member to a machine's member list or updates it, or removes it if `host` is null.
   * Several changes at one instant get one row, with the resulting list.
   */
  private changeRows(
    recorded: TraceRecord,
    machine: string,
    { member, host }: { readonly member: string; readonly host: string | null },
  ): readonly MarkerRow[] {
    const members = this.memberLists.get(machine) ?? new Map<string, string>()
    this.memberLists.set(machine, members)
    if (host === null) members.delete(member)
    else members.set(member, host)
    if (this.lastChanges.get(rangeKey('change', recorded)) !== recorded) return []
    if (this.restored.has(machine)) return []
    const names = [...members.values()].sort().join(', ')
    const quorum = this.hasLearners ? '' : `; quorum ${Math.floor(members.size / 2) + 1}`
    return [marker(recorded, machine, `members ${names}${quorum}`, 'members')]
  }

  private takeRange(kind: string, recorded: TraceRecord): IndexRange | undefined {
    const key = rangeKey(kind, recorded)
    const range = this.ranges.get(key)
    this.ranges.delete(key)
    return range
  }
}

/**
 * etcd 0.4 emits `member.added` only for its peers. A member's own addition is visible only as the
 * creation of its key under `/_etcd/machines`.
 */
const isMembershipChange = (event: TraceEvent): boolean =>
  event.kind === 'store.changed'
    ? event.key === `/_etcd/machines/${event.name}` && event.operation === 'create'
    : ['member.added', 'member.updated', 'member.removed'].includes(event.kind)

const FAULT = { sign: '✗', style: 'fault' } as const

const rangeKey = (kind: string, { t, machine }: TraceRecord): string => `${kind} ${t} ${machine}`

export const formatIndexes = ({ first, last }: IndexRange): string =>
  first === last ? `${first}` : `${first}-${last}`

const formatEntries = (range: IndexRange): string =>
  `${range.first === range.last ? 'entry' : 'entries'} ${formatIndexes(range)}`

const marker = (
  { t }: TraceRecord,
  actor: string,
  text: string,
  part: PartName = 'logs',
): MarkerRow => ({
  kind: 'marker',
  part,
  t,
  actor,
  sign: '·',
  label: [text],
  style: 'plain',
})
