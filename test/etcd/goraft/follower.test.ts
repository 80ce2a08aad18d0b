import { describe, expect, test } from 'vitest'
import { type LogEntry, NO_ENTRIES } from '../../../src/etcd/goraft/message.ts'
import { takeEffect } from '../../../src/etcd/goraft/raft.ts'
import { step } from '../../../src/etcd/goraft/step.ts'
import { command, feed, memberOf } from './cluster.ts'

const THREE = ['m1', 'm2', 'm3']
const ARM = { kind: 'arm-election' } as const

function entries(first: number, last: number, term: number): LogEntry[] {
  const list: LogEntry[] = []
  for (let index = first; index <= last; index += 1) {
    list.push({ index, term, command: command(`work-${index}-${term}`) })
  }
  return list
}

interface AppendOptions {
  readonly prev: number
  readonly prevTerm?: number
  readonly commit?: number
  readonly entries?: readonly LogEntry[]
}

function append(
  term: number,
  { prev, prevTerm = 0, commit = 0, entries = NO_ENTRIES }: AppendOptions,
) {
  const message = {
    term,
    prevLogIndex: prev,
    prevLogTerm: prevTerm,
    commitIndex: commit,
    leaderName: 'm2',
    entries,
  }
  return { kind: 'append-request', requestId: 8, message } as const
}

function response(term: number, index: number, commitIndex: number, success: boolean) {
  const message = { term, index, commitIndex, success }
  return { kind: 'reply-append', requestId: 8, message } as const
}

describe('AppendEntries', () => {
  test('records the leader of the current term without a leader-changed effect', () => {
    const raft = memberOf('m1', THREE)

    expect(feed(raft, append(0, { prev: 3 }))).toEqual([ARM, response(0, 3, 3, true)])
    expect(raft.leader).toBe('m2')
  })

  test('reports a higher term before the new leader', () => {
    const raft = memberOf('m1', THREE)

    expect(feed(raft, append(4, { prev: 3 }))).toEqual([
      { kind: 'term-started', term: 4 },
      { kind: 'leader-changed', from: '', to: 'm2' },
      ARM,
      response(4, 3, 3, true),
    ])
  })

  test('makes a candidate of the same term a follower', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })

    expect(feed(raft, append(1, { prev: 3 }))).toEqual([
      { kind: 'state-changed', from: 'candidate', to: 'follower' },
      ARM,
      response(1, 3, 3, true),
    ])
  })

  test('resets the election timer on a log mismatch, but not on a stale term', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, append(2, { prev: 3 }))

    expect(feed(raft, append(1, { prev: 3 }))).toEqual([response(2, 3, 3, false)])
    expect(feed(raft, append(2, { prev: 9 }))).toEqual([ARM, response(2, 3, 3, false)])
    expect(feed(raft, append(2, { prev: 2 }))).toEqual([ARM, response(2, 3, 3, false)])
  })

  test('appends the entries and caps the commit index at the last index', () => {
    const raft = memberOf('m1', THREE)
    const added = entries(4, 6, 0)

    expect(feed(raft, append(0, { prev: 3, commit: 9, entries: added }))).toEqual([
      ARM,
      { kind: 'appended', entries: added },
      response(0, 6, 6, true),
    ])
  })

  test('truncates everything after prevLogIndex, including matching entries', () => {
    const raft = memberOf('m1', THREE)
    const added = entries(4, 6, 0)
    feed(raft, append(0, { prev: 3, entries: added }))

    expect(feed(raft, append(0, { prev: 4, entries: added.slice(1, 2) }))).toEqual([
      ARM,
      { kind: 'truncated', from: 5 },
      { kind: 'appended', entries: added.slice(1, 2) },
      response(0, 5, 3, true),
    ])
  })

  test('fails the proposals of truncated entries in log order', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })
    feed(raft, {
      kind: 'vote-reply',
      peer: 'm3',
      term: 1,
      reply: { term: 1, voteGranted: true },
    })
    feed(raft, { kind: 'propose', command: command('a'), requestId: 21 })
    feed(raft, { kind: 'propose', command: command('b'), requestId: 22 })

    const effects = feed(raft, append(2, { prev: 3, entries: entries(4, 4, 2) }))

    expect(effects.slice(-6)).toEqual([
      ARM,
      { kind: 'truncated', from: 4 },
      { kind: 'proposal-lost', requestId: 21 },
      { kind: 'proposal-lost', requestId: 22 },
      { kind: 'appended', entries: entries(4, 4, 2) },
      response(2, 4, 3, true),
    ])
  })

  test('panics a leader of the same term', () => {
    const raft = memberOf('m1', THREE)
    feed(raft, { kind: 'election-due' })
    feed(raft, {
      kind: 'vote-reply',
      peer: 'm3',
      term: 1,
      reply: { term: 1, voteGranted: true },
    })

    expect(feed(raft, append(1, { prev: 3 }))).toEqual([
      { kind: 'panic', message: 'leader.elected.at.same.term.1' },
    ])
    expect(raft.state).toBe('stopped')
  })

  test('reuses the reply object for identical heartbeats', () => {
    const raft = memberOf('m1', THREE)
    const responses = [1, 2].map(() => {
      step(raft, append(0, { prev: 3 }), 0)
      takeEffect(raft)
      const effect = takeEffect(raft)
      return effect?.kind === 'reply-append' ? effect.message : undefined
    })

    expect(responses[0]).toBe(responses[1])
  })
})

describe('late heartbeat warning', () => {
  const late = (raft: ReturnType<typeof memberOf>, nowUs: number) =>
    feed(raft, append(0, { prev: 3 }), nowUs).filter(
      (effect) => effect.kind === 'heartbeat-near-timeout',
    )

  test('is emitted when the gap exceeds 80% of the election timeout', () => {
    const raft = memberOf('m1', THREE)

    expect(late(raft, 160_000)).toEqual([])
    expect(late(raft, 320_001)).toEqual([{ kind: 'heartbeat-near-timeout', gapUs: 160_001 }])
  })

  test('is emitted at most once in 5 s', () => {
    const raft = memberOf('m1', THREE)
    const times = [170_000, 340_000, 5_160_000, 5_340_000]

    expect(times.map((nowUs) => late(raft, nowUs).length)).toEqual([1, 0, 0, 1])
  })
})
