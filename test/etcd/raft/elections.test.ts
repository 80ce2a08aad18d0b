import { describe, expect, test } from 'vitest'
import type { ConfChange } from '../../../src/etcd/raft/conf-change.ts'
import { campaign, forgetLeader, tick, ticksUntilDue } from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import {
  createLeader,
  createMember,
  entriesOf,
  formatMessages,
  receive,
  stepOnly,
} from './single-node.ts'

const ADD_4: ConfChange = {
  transition: 'auto',
  operations: [{ kind: 'add-node', node: 4 }],
  context: '',
}

function advanceTicks(member: Member, ticks: number): string[] {
  tick(member.raft, ticks)
  return formatMessages(member.settle())
}

// Source: etcd-io/raft, raft.go, tickElection.
describe('election timeouts', () => {
  test('a follower campaigns exactly when its randomized timeout elapses', () => {
    const member = createMember({ options: { electionTicks: 10 } })

    expect(ticksUntilDue(member.raft)).toBe(11)
    expect(advanceTicks(member, 10)).toEqual([])
    expect(advanceTicks(member, 1)).toEqual(['1>2 vote t2 1/2', '1>3 vote t2 1/2'])
  })

  test('each reset picks a new randomized timeout', () => {
    const member = createMember()
    member.timeouts.push(17, 13)

    campaign(member.raft)
    member.settle()
    expect(ticksUntilDue(member.raft)).toBe(17)
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    expect(ticksUntilDue(member.raft)).toBe(13)
  })

  test('a heartbeat resets the election timer', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 1 })
    advanceTicks(member, 6)

    receive(member, { kind: 'heartbeat', from: 2, term: 1 })

    expect(ticksUntilDue(member.raft)).toBe(11)
  })

  test('granting a vote resets the election timer, but granting a pre-vote does not', () => {
    const [voter, preVoter] = [createMember(), createMember()]
    const last = { index: 2, logTerm: 1 }
    advanceTicks(voter, 6)
    advanceTicks(preVoter, 6)

    // The request is for the current term, so no new timeout is drawn.
    receive(voter, { kind: 'vote', from: 2, term: 1, ...last })
    receive(preVoter, { kind: 'pre-vote', from: 2, term: 2, ...last })

    expect(ticksUntilDue(voter.raft)).toBe(11)
    expect(ticksUntilDue(preVoter.raft)).toBe(5)
  })

  test('rejecting a vote does not reset the election timer', () => {
    const member = createMember({ terms: [1] })
    advanceTicks(member, 6)

    receive(member, { kind: 'vote', from: 2, term: 1, index: 2, logTerm: 1 })

    expect(ticksUntilDue(member.raft)).toBe(5)
  })

  test('learners and non-members never time out or campaign', () => {
    const learner = createMember({ id: 4, confState: confStateOf([1, 2, 3], [4]) })
    const nonMember = createMember({ id: 9 })

    expect(ticksUntilDue(learner.raft)).toBe(Number.POSITIVE_INFINITY)
    expect(advanceTicks(nonMember, 100)).toEqual([])
    campaign(learner.raft)
    expect(formatMessages(learner.settle())).toEqual([])
    expect(learner.eventsOfKind('unpromotable')).toHaveLength(1)
  })
})

// Source: raft.go, Step, case MsgVote.
describe('a voter', () => {
  const grant = ['1>2 vote-resp t5']
  const rejection = ['1>2 vote-resp t5 no 0']

  test.each([
    ['the same length', { index: 5, logTerm: 3 }, grant],
    ['longer', { index: 9, logTerm: 3 }, grant],
    ['shorter, ending in a later term', { index: 3, logTerm: 4 }, grant],
    ['shorter', { index: 4, logTerm: 3 }, rejection],
    ['longer, ending in an earlier term', { index: 9, logTerm: 2 }, rejection],
  ])(
    'votes according to the up-to-date check when the candidate log is %s',
    (_, last, expected) => {
      const member = createMember({ terms: [1, 2, 3] })

      expect(formatMessages(receive(member, { kind: 'vote', from: 2, term: 5, ...last }))).toEqual(
        expected,
      )
    },
  )

  test('votes for one candidate per term and repeats that vote on request', () => {
    const member = createMember()
    const requestVote = (from: number, term: number) =>
      formatMessages(receive(member, { kind: 'vote', from, term, index: 2, logTerm: 1 }))

    expect(requestVote(2, 3)).toEqual(['1>2 vote-resp t3'])
    expect(requestVote(3, 3)).toEqual(['1>3 vote-resp t3 no 0'])
    expect(requestVote(2, 3)).toEqual(['1>2 vote-resp t3'])
    expect(member.storage.hardState).toEqual({ term: 3, vote: 2, commit: 2 })
    expect(requestVote(3, 4)).toEqual(['1>3 vote-resp t4'])
  })

  test('rejects a vote in a term with a known leader, until forgetLeader is called', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 3 })
    const requestVote = () =>
      formatMessages(receive(member, { kind: 'vote', from: 3, term: 3, index: 2, logTerm: 1 }))

    expect(requestVote()).toEqual(['1>3 vote-resp t3 no 0'])
    forgetLeader(member.raft)
    expect(requestVote()).toEqual(['1>3 vote-resp t3'])
  })

  test('ignores a vote request with a stale term', () => {
    const member = createMember({ terms: [4] })

    expect(receive(member, { kind: 'vote', from: 2, term: 3, index: 9, logTerm: 3 })).toEqual([])
  })

  test('grants a pre-vote for the requested term without changing its own term or vote', () => {
    const member = createMember()
    const requestVote = (from: number) =>
      formatMessages(receive(member, { kind: 'pre-vote', from, term: 4, index: 2, logTerm: 1 }))

    expect(requestVote(2)).toEqual(['1>2 pre-vote-resp t4'])
    expect(requestVote(3)).toEqual(['1>3 pre-vote-resp t4'])
    expect(member.storage.hardState).toEqual({ term: 1, vote: 0, commit: 2 })
  })

  test('rejects a pre-vote with its own term in the response', () => {
    const member = createMember({ terms: [3, 3] })
    const requestVote = (term: number, index: number) =>
      formatMessages(receive(member, { kind: 'pre-vote', from: 2, term, index, logTerm: 3 }))

    expect(requestVote(4, 3)).toEqual(['1>2 pre-vote-resp t3 no 0'])
    expect(requestVote(2, 4)).toEqual(['1>2 pre-vote-resp t3 no 0'])
  })

  test('votes even as a learner, because it may not know of its promotion yet', () => {
    const member = createMember({ id: 4, confState: confStateOf([1, 2, 3], [4]) })
    const request = { kind: 'vote', from: 2, term: 2, index: 2, logTerm: 1 } as const

    expect(formatMessages(receive(member, request))).toEqual(['4>2 vote-resp t2'])
  })

  test('persists its vote before responding', () => {
    const member = createMember({ options: { asyncStorageWrites: true } })
    const cluster = new Cluster({ voters: [1, 2, 3], isLazy: true })
    cluster.input(2, campaign)
    for (const vote of cluster.member(2).settle()) {
      if (vote.to === 1) receive(member, vote)
    }

    expect(member.storage.hardState).toMatchObject({ term: 2, vote: 2 })
  })
})

// Source: raft.go, hup, campaign, stepCandidate.
describe('a candidate', () => {
  const createCandidate = (terms: readonly number[] = []) => {
    const member = createMember({ terms })
    campaign(member.raft)
    member.settle()
    return member
  }

  test('increments its term, votes for itself and requests votes from the other voters', () => {
    const member = createMember({ terms: [1, 3] })
    campaign(member.raft)

    expect(formatMessages(member.settle())).toEqual(['1>2 vote t4 3/4', '1>3 vote t4 3/4'])
    expect(member.storage.hardState).toEqual({ term: 4, vote: 1, commit: 2 })
  })

  test('does not request votes from learners', () => {
    const member = createMember({ confState: confStateOf([1, 2], [3]) })
    campaign(member.raft)

    expect(formatMessages(member.settle())).toEqual(['1>2 vote t2 1/2'])
  })

  test('requests votes from both halves of a joint configuration', () => {
    const member = createMember({ confState: { ...confStateOf([1, 4]), votersOutgoing: [1, 2] } })
    campaign(member.raft)

    expect(formatMessages(member.settle())).toEqual(['1>2 vote t2 1/2', '1>4 vote t2 1/2'])
  })

  test('becomes leader with a majority and immediately appends an empty entry', () => {
    const member = createCandidate()

    const sent = receive(member, { kind: 'vote-resp', from: 3, term: 2 })

    expect(formatMessages(sent)).toEqual(['1>2 app t2 1/2 [2/3] c2', '1>3 app t2 1/2 [2/3] c2'])
    expect(sent[0]?.entries).toEqual(entriesOf(3, [2], ''))
    expect(member.softState).toEqual({ leader: 1, role: 'leader' })
  })

  test('needs a majority in both halves of a joint configuration', () => {
    const member = createMember({
      confState: { ...confStateOf([1, 4, 5]), votersOutgoing: [1, 2, 3] },
    })
    campaign(member.raft)
    member.settle()

    receive(member, { kind: 'vote-resp', from: 4, term: 2 })
    expect(member.isLeader()).toBe(false)
    receive(member, { kind: 'vote-resp', from: 3, term: 2 })
    expect(member.isLeader()).toBe(true)
  })

  test('becomes a follower in the same term when a majority rejects it', () => {
    const member = createCandidate()

    receive(member, { kind: 'vote-resp', from: 2, term: 2, isRejected: true })
    expect(member.softState.role).toBe('candidate')
    receive(member, { kind: 'vote-resp', from: 3, term: 2, isRejected: true })
    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState).toEqual({ term: 2, vote: 1, commit: 2 })
  })

  test('counts only the first response from each peer', () => {
    const member = createCandidate()

    receive(member, { kind: 'vote-resp', from: 2, term: 2, isRejected: true })
    receive(member, { kind: 'vote-resp', from: 2, term: 2 })

    expect(member.softState.role).toBe('candidate')
  })

  test('ignores pre-vote responses', () => {
    const member = createCandidate()

    receive(member, { kind: 'pre-vote-resp', from: 2, term: 2 })

    expect(member.softState.role).toBe('candidate')
  })

  test('becomes a follower on a message from the leader of its term', () => {
    for (const kind of ['app', 'heartbeat'] as const) {
      const member = createCandidate()
      receive(member, { kind, from: 3, term: 2, index: 2, logTerm: 1 })

      expect(member.softState).toEqual({ leader: 3, role: 'follower' })
    }
  })

  test('campaigns again when its election timeout elapses', () => {
    const member = createCandidate()

    expect(advanceTicks(member, ticksUntilDue(member.raft))).toEqual([
      '1>2 vote t3 1/2',
      '1>3 vote t3 1/2',
    ])
  })

  test('becomes leader as the only voter once its own vote is written', () => {
    const member = createMember({ confState: confStateOf([1]) })

    campaign(member.raft)
    member.handleReady()
    expect(member.storage.hardState).toEqual({ term: 2, vote: 1, commit: 2 })
    member.settle()
    expect(member.isLeader()).toBe(true)
    expect(member.applied).toEqual(entriesOf(3, [2], ''))
  })

  test('becomes a follower on a message with a higher term', () => {
    const member = createCandidate()

    receive(member, { kind: 'heartbeat-resp', from: 2, term: 7 })

    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState.term).toBe(7)
  })
})

describe('a campaign', () => {
  test('is not started by a leader', () => {
    const member = createLeader()

    campaign(member.raft)

    expect(member.settle()).toEqual([])
    expect(member.storage.hardState.term).toBe(2)
  })

  test('waits until committed configuration changes are applied', () => {
    for (const kind of ['conf-change', 'conf-change-v2'] as const) {
      const cluster = new Cluster({ voters: [1, 2, 3], isLazy: true })
      const member = cluster.member(1)
      const entries = [{ kind, term: 1, index: 3, data: '', change: ADD_4 }]
      const app = { kind: 'app', from: 2, term: 1, index: 2, logTerm: 1, commit: 3 } as const
      member.isObserved = true
      // The append is stepped without handling the Ready, so the change is committed but not
      // applied.
      member.settle()
      stepOnly(member, { ...app, entries })
      campaign(member.raft)

      expect(member.eventsOfKind('campaign-blocked')).toHaveLength(1)
      member.settle()
      campaign(member.raft)
      expect(formatMessages(member.settle())).toContain('1>4 vote t2 1/3')
    }
  })
})
