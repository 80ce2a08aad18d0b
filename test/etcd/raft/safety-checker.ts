import type { ConfState } from '../../../src/etcd/raft/conf-change.ts'
import type { Entry } from '../../../src/etcd/raft/log/entry.ts'
import { COMPACTED } from '../../../src/etcd/raft/log/storage.ts'
import type { Snapshot } from '../../../src/etcd/raft/message.ts'
import type { HardState, Ready } from '../../../src/etcd/raft/ready.ts'
import { BOOTSTRAP_INDEX, BOOTSTRAP_TERM, type Member, type MemberObserver } from './member.ts'

export type RaftInvariant =
  | 'election-safety'
  | 'log-matching'
  | 'leader-completeness'
  | 'state-machine-safety'
  | 'committed-is-durable'
  | 'linearizable-reads'
  | 'leader-append-only'
  | 'monotonic'
  | 'progress'

export interface Violation {
  readonly invariant: RaftInvariant
  readonly message: string
}

interface Link {
  readonly entry: Entry
  readonly previousTerm: number
}

/** The leader of a term and the range of entries it appended in that term. */
interface Leadership {
  readonly leader: number
  firstIndex: number
  lastIndex: number
}

/** A member's state as of its last Ready. Reset from storage on restart. */
interface MemberState {
  hardState: HardState
  isLeader: boolean
  applied: number
  /** The previous configuration. A commit decided under it may appear in a later Ready. */
  previousConfState: ConfState
  confState: ConfState
}

const MAX_TERMS = 2 ** 20

/**
 * Checks Raft's safety properties by observing every Ready and applied entry in a cluster.
 *
 * Each entry is stored with the term of its predecessor, so a whole log can be reconstructed from
 * its last index and term.
 */
export class SafetyChecker implements MemberObserver {
  readonly violations: Violation[] = []
  private readonly links = new Map<number, Link>()
  private readonly leaderships = new Map<number, Leadership>()
  /** Terms of committed entries by index. */
  private readonly committed: number[] = []
  /** The term in which each entry was committed, by index. */
  private readonly committedIn: number[] = []
  private readonly digests: number[] = []
  private readonly states = new Map<number, MemberState>()
  private readonly minReadIndexes = new Map<string, number>()
  private readonly members: () => Iterable<Member>

  constructor(members: () => Iterable<Member>) {
    this.members = members
    this.committed[BOOTSTRAP_INDEX] = BOOTSTRAP_TERM
    this.digests[BOOTSTRAP_INDEX] = 0
  }

  get highestCommitted(): number {
    return this.committed.length - 1
  }

  /** Records the commit index at the start of a read. The read must not return a lower index. */
  recordReadStart(token: string): void {
    this.minReadIndexes.set(token, this.highestCommitted)
  }

  started(member: Member): void {
    this.states.set(member.id, {
      hardState: member.storage.hardState,
      isLeader: false,
      applied: member.appliedIndex,
      previousConfState: member.confState,
      confState: member.confState,
    })
  }

  onReady(member: Member, ready: Ready): void {
    const state = this.stateOf(member)
    this.recordConfState(state, member)
    if (ready.hardState) this.checkHardState(member, state, ready.hardState)
    if (ready.softState) state.isLeader = ready.softState.role === 'leader'
    if (state.isLeader) this.checkLeader(member, state.hardState.term)
    this.checkEntries(member, ready)
    if (state.isLeader) this.checkAppendOnly(member, state.hardState.term, ready)
    if (ready.hardState && ready.snapshot === undefined) {
      this.checkCommit(member, state, ready.hardState.commit, ready)
    }
    for (const { index, token } of ready.readStates) this.checkRead(member, index, token)
  }

  applied(member: Member, entry: Entry): void {
    const state = this.stateOf(member)
    if (entry.index !== state.applied + 1) {
      this.report('monotonic', `${member.id} applied ${entry.index} after ${state.applied}`)
    }
    if (member.storage.term(entry.index) !== entry.term) {
      this.report('committed-is-durable', `${member.id} applied unwritten ${entry.index}`)
    }
    state.applied = entry.index
    this.recordConfState(state, member)
    this.checkDigest(member, entry.index)
  }

  restored(member: Member, snapshot: Snapshot): void {
    const state = this.stateOf(member)
    if (snapshot.index <= state.applied) {
      this.report('monotonic', `${member.id} went back to snapshot ${snapshot.index}`)
    }
    state.applied = snapshot.index
    this.recordConfState(state, member)
    this.checkDigest(member, snapshot.index)
  }

  /** Checks leader completeness. Call at the end of a run. */
  finish(): void {
    for (const [term, leadership] of this.leaderships) {
      if (leadership.firstIndex > 0) this.checkCompleteness(term, leadership)
    }
  }

  report(invariant: RaftInvariant, message: string): void {
    this.violations.push({ invariant, message })
  }

  private stateOf(member: Member): MemberState {
    const state = this.states.get(member.id)
    if (state === undefined) throw new Error(`member ${member.id} never started`)
    return state
  }

  private recordConfState(state: MemberState, member: Member): void {
    if (state.confState === member.confState) return
    state.previousConfState = state.confState
    state.confState = member.confState
  }

  private checkHardState(member: Member, state: MemberState, next: HardState): void {
    const before = state.hardState
    const isVoteKept = next.term > before.term || before.vote === 0 || next.vote === before.vote
    if (next.term < before.term || next.commit < before.commit || !isVoteKept) {
      this.report(
        'monotonic',
        `${member.id}: ${formatHardState(before)} became ${formatHardState(next)}`,
      )
    }
    state.hardState = next
  }

  private checkLeader(member: Member, term: number): void {
    const leadership = this.leaderships.get(term)
    if (leadership === undefined) {
      this.leaderships.set(term, { leader: member.id, firstIndex: 0, lastIndex: 0 })
    } else if (leadership.leader !== member.id) {
      this.report('election-safety', `${leadership.leader} and ${member.id} lead term ${term}`)
    }
  }

  private checkEntries(member: Member, ready: Ready): void {
    const [first] = ready.entries
    if (first === undefined) return
    let previousTerm = member.logTerm(first.index - 1, ready)
    for (const entry of ready.entries) {
      this.checkLogMatching(member, entry, previousTerm)
      previousTerm = entry.term
    }
  }

  private checkLogMatching(member: Member, entry: Entry, previousTerm: number): void {
    const key = keyOf(entry.index, entry.term)
    const known = this.links.get(key)
    if (known === undefined) {
      this.links.set(key, { entry, previousTerm })
      return
    }
    const isSame = known.entry.data === entry.data && known.entry.kind === entry.kind
    // The previous term is negative if the preceding entry has been compacted.
    const isPreviousTermSame = previousTerm < 0 || known.previousTerm === previousTerm
    if (!isSame || !isPreviousTermSame) {
      this.report(
        'log-matching',
        `${member.id} has a conflicting entry ${entry.term}/${entry.index}`,
      )
    }
  }

  private checkAppendOnly(member: Member, term: number, ready: Ready): void {
    const leadership = this.leaderships.get(term)
    if (leadership?.leader !== member.id) return
    for (const entry of ready.entries) {
      if (entry.term !== term) continue
      if (leadership.firstIndex === 0) leadership.firstIndex = entry.index
      else if (entry.index !== leadership.lastIndex + 1) {
        this.report(
          'leader-append-only',
          `${member.id} led term ${term} up to ${leadership.lastIndex} and wrote ${entry.index}`,
        )
      }
      leadership.lastIndex = entry.index
    }
  }

  private checkCommit(member: Member, state: MemberState, commit: number, ready: Ready): void {
    if (commit <= BOOTSTRAP_INDEX) return
    const term = member.logTerm(commit, ready)
    if (term === COMPACTED) return
    if (state.isLeader && commit > this.highestCommitted) {
      const isDurable = [state.confState, state.previousConfState].some((confState) =>
        this.isDurable(member, confState, commit, term),
      )
      if (!isDurable) {
        this.report('committed-is-durable', `${member.id} committed ${term}/${commit} too early`)
      }
    }
    this.recordCommitted(member, commit, term, state.hardState.term)
  }

  /** Records an entry and its predecessors as committed, back to the first one already recorded. */
  private recordCommitted(
    member: Member,
    commit: number,
    lastTerm: number,
    currentTerm: number,
  ): void {
    let term = lastTerm
    for (let index = commit; index > BOOTSTRAP_INDEX; index -= 1) {
      const known = this.committed[index]
      if (known !== undefined && known !== term) {
        this.report(
          'state-machine-safety',
          `${member.id} committed ${term}/${index}, others ${known}/${index}`,
        )
        return
      }
      if (known !== undefined) return
      this.committed[index] = term
      this.committedIn[index] = currentTerm
      term = this.links.get(keyOf(index, term))?.previousTerm ?? term
    }
  }

  private isDurable(leader: Member, conf: ConfState, index: number, term: number): boolean {
    const hasEntry = (id: number) => {
      if (id === leader.id && leader.config.version.countsSelfImmediately) return true
      for (const member of this.members()) {
        if (member.id !== id) continue
        const storedTerm = member.storage.term(index)
        return storedTerm === term || storedTerm === COMPACTED
      }
      return false
    }
    return [conf.voters, conf.votersOutgoing].every(
      (voters) => voters.length === 0 || voters.filter(hasEntry).length > voters.length / 2,
    )
  }

  private checkDigest(member: Member, index: number): void {
    const known = this.digests[index]
    if (known === undefined) this.digests[index] = member.digest
    else if (known !== member.digest) {
      this.report('state-machine-safety', `${member.id} has a different state at ${index}`)
    }
  }

  private checkRead(member: Member, index: number, token: string): void {
    const floor = this.minReadIndexes.get(token)
    if (floor === undefined) this.report('linearizable-reads', `read ${token} was never requested`)
    else if (index < floor) {
      this.report('linearizable-reads', `${member.id} reads at ${index}, ${floor} was committed`)
    }
  }

  /** Checks that a leader's log contains every entry committed in earlier terms. */
  private checkCompleteness(term: number, leadership: Leadership): void {
    let entryTerm = term
    const last = Math.max(this.highestCommitted, leadership.firstIndex)
    for (let index = last; index > BOOTSTRAP_INDEX; index -= 1) {
      const isOlder = (this.committedIn[index] ?? term) < term
      const isWithin = index <= leadership.firstIndex
      if (isOlder && (!isWithin || this.committed[index] !== entryTerm)) {
        const missing = `${this.committed[index]}/${index}`
        this.report('leader-completeness', `the leader of term ${term} lacks ${missing}`)
        return
      }
      if (!isWithin) continue
      const link = this.links.get(keyOf(index, entryTerm))
      if (link === undefined || link.previousTerm < 0) return
      entryTerm = link.previousTerm
    }
  }
}

function keyOf(index: number, term: number): number {
  return index * MAX_TERMS + term
}

function formatHardState({ term, vote, commit }: HardState): string {
  return `term ${term} vote ${vote} commit ${commit}`
}
