import { describe, expect, test } from 'vitest'
import { formatTerm, REMOVED_TERM } from '../../../src/base/term.ts'
import { NOP_COMMAND } from '../../../src/etcd/goraft/leader.ts'
import { createRaft } from '../../../src/etcd/goraft/raft.ts'
import { feed, memberOf, settings } from './cluster.ts'

const THREE = ['m1', 'm2', 'm3']
const ARM = { kind: 'arm-election' } as const

function voteRequest(candidateName: string, term: number, lastLogIndex = 3, lastLogTerm = 0) {
  const message = { term, lastLogIndex, lastLogTerm, candidateName }
  return { kind: 'vote-request', requestId: 7, message } as const
}

function voteReply(peer: string, term: number, voteGranted: boolean, replyTerm = term) {
  return { kind: 'vote-reply', peer, term, reply: { term: replyTerm, voteGranted } } as const
}

function response(term: number, voteGranted: boolean) {
  return { kind: 'reply-vote', requestId: 7, message: { term, voteGranted } } as const
}

describe('election timeout', () => {
  test('a member with an empty log does not campaign', () => {
    const raft = createRaft(settings('m1'))
    feed(raft, { kind: 'start' })

    expect(feed(raft, { kind: 'election-due' })).toEqual([ARM])
    expect([raft.state, raft.term]).toEqual(['follower', 0])
  })

  test('a follower clears its leader, increments its term and requests votes from all peers', () => {
    const raft = memberOf('m1', THREE)
    raft.leader = 'm3'

    const effects = feed(raft, { kind: 'election-due' })

    const message = { term: 1, lastLogIndex: 3, lastLogTerm: 0, candidateName: 'm1' }
    expect(effects).toEqual([
      { kind: 'state-changed', from: 'follower', to: 'candidate' },
      { kind: 'leader-changed', from: 'm3', to: '' },
      { kind: 'campaigned', term: 1, lastIndex: 3, lastTerm: 0 },
      { kind: 'send-vote', peer: 'm2', message },
      { kind: 'send-vote', peer: 'm3', message },
      ARM,
    ])
  })

  test('a candidate starts a new election', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })

    const kinds = feed(raft, { kind: 'election-due' }).map((effect) => effect.kind)

    expect(kinds).toEqual(['campaigned', 'send-vote', 'send-vote', 'arm-election'])
    expect(raft.term).toBe(2)
  })

  test('a single member elects itself and commits a nop immediately', () => {
    const raft = memberOf('m1', ['m1'])

    const effects = feed(raft, { kind: 'election-due' })

    expect(effects).toEqual([
      { kind: 'state-changed', from: 'follower', to: 'candidate' },
      { kind: 'campaigned', term: 1, lastIndex: 1, lastTerm: 0 },
      { kind: 'state-changed', from: 'candidate', to: 'leader' },
      { kind: 'disarm-election' },
      { kind: 'leader-changed', from: '', to: 'm1' },
      { kind: 'appended', entries: [{ index: 2, term: 1, command: NOP_COMMAND }] },
    ])
    expect(raft.commitTarget).toBe(2)
  })
})

describe('vote replies', () => {
  test('a quorum elects the candidate, which starts heartbeats and appends a nop without sending it', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })

    const effects = feed(raft, voteReply('m3', 1, true))

    expect(effects).toEqual([
      { kind: 'state-changed', from: 'candidate', to: 'leader' },
      { kind: 'disarm-election' },
      { kind: 'leader-changed', from: '', to: 'm1' },
      { kind: 'start-heartbeat', peer: 'm2' },
      { kind: 'start-heartbeat', peer: 'm3' },
      { kind: 'appended', entries: [{ index: 4, term: 1, command: NOP_COMMAND }] },
    ])
    expect(raft.commitTarget).toBe(3)
  })

  test('replies from an earlier election and failed requests are ignored', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })
    feed(raft, { kind: 'election-due' })

    expect(feed(raft, voteReply('m3', 1, true))).toEqual([])
    expect(feed(raft, { kind: 'vote-failed', peer: 'm2', term: 2 })).toEqual([])
  })

  test('a higher term makes the candidate a follower', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })

    expect(feed(raft, voteReply('m3', 1, false, 5))).toEqual([
      { kind: 'state-changed', from: 'candidate', to: 'follower' },
      { kind: 'term-started', term: 5 },
      ARM,
    ])
  })

  test('the term 2^64-1 signals removal and is adopted', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })

    expect(feed(raft, voteReply('m3', 1, false, REMOVED_TERM))).toEqual([
      { kind: 'removed-by-vote-reply', peer: 'm3' },
      { kind: 'state-changed', from: 'candidate', to: 'follower' },
      { kind: 'term-started', term: REMOVED_TERM },
      ARM,
    ])
    expect(formatTerm(raft.term)).toBe('18446744073709551615')
    expect(formatTerm(12)).toBe('12')
  })
})

describe('vote requests', () => {
  test('an unknown candidate is denied with term 2^64-1, and its term is not adopted', () => {
    const raft = memberOf('m1', THREE)

    expect(feed(raft, voteRequest('m9', 4))).toEqual([response(REMOVED_TERM, false)])
    expect(raft.term).toBe(0)
  })

  test('a stale request is denied with the current term', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })
    feed(raft, { kind: 'election-due' })

    expect(feed(raft, voteRequest('m2', 1))).toEqual([response(2, false)])
  })

  test('a leader steps down on a higher term even if it denies the vote', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })
    feed(raft, voteReply('m3', 1, true))

    expect(feed(raft, voteRequest('m2', 2))).toEqual([
      { kind: 'stop-heartbeat', peer: 'm2' },
      { kind: 'stop-heartbeat', peer: 'm3' },
      { kind: 'state-changed', from: 'leader', to: 'follower' },
      { kind: 'term-started', term: 2 },
      { kind: 'leader-changed', from: 'm1', to: '' },
      ARM,
      response(2, false),
    ])
  })

  test('a member votes once per term, and only a granted vote resets its timer', () => {
    const raft = memberOf('m1', THREE)
    raft.leader = 'm3'

    expect(feed(raft, voteRequest('m2', 1))).toEqual([
      { kind: 'term-started', term: 1 },
      { kind: 'leader-changed', from: 'm3', to: '' },
      { kind: 'voted', term: 1, candidate: 'm2', lastIndex: 3, lastTerm: 0 },
      ARM,
      response(1, true),
    ])
    expect(feed(raft, voteRequest('m3', 1))).toEqual([response(1, false)])
  })

  test('a candidate with a shorter log is denied without resetting the timer', () => {
    const raft = memberOf('m1', THREE)

    expect(feed(raft, voteRequest('m2', 1, 2))).toEqual([
      { kind: 'term-started', term: 1 },
      response(1, false),
    ])
  })

  test('a member that has not started responds with an error', () => {
    const raft = createRaft(settings('m1'))

    expect(feed(raft, voteRequest('m2', 1))).toEqual([{ kind: 'reply-stopped', requestId: 7 }])
  })
})
