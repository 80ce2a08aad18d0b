import { describe, expect, test } from 'vitest'
import { cloneRaft, restoreRaft, takeEffect } from '../../../src/etcd/goraft/raft.ts'
import { step } from '../../../src/etcd/goraft/step.ts'
import { applyAll, bootstrapLog, command, EMPTY_DISK, feed, settings } from './cluster.ts'

const entries = [
  ...bootstrapLog(['m1', 'm2']),
  { index: 3, term: 4, command: command('a') },
  { index: 4, term: 6, command: command('b') },
]

describe('restoreRaft', () => {
  test('takes the term from the last entry and forgets the vote', () => {
    const raft = restoreRaft(settings('m1'), { ...EMPTY_DISK, entries, commitIndex: 2 })

    expect([raft.state, raft.term, raft.votedFor, raft.leader]).toEqual(['initialized', 6, '', ''])
  })

  test('applies only the entries up to the commit index in the conf file', () => {
    const raft = restoreRaft(settings('m1'), { ...EMPTY_DISK, entries, commitIndex: 3 })
    const applied: number[] = []
    applyAll(raft, 0, (entry) => applied.push(entry.index))

    expect([applied, [...raft.peers.keys()]]).toEqual([[1, 2, 3], ['m2']])
    expect(feed(raft, { kind: 'start' })).toEqual([
      { kind: 'peer-added', peer: 'm2' },
      { kind: 'state-changed', from: 'initialized', to: 'follower' },
      { kind: 'arm-election' },
    ])
  })

  test('caps the commit index at the end of the log', () => {
    const raft = restoreRaft(settings('m1'), { ...EMPTY_DISK, entries, commitIndex: 40 })

    expect(raft.commitTarget).toBe(4)
  })
})

test('effects are dequeued once and in order, even if more are added meanwhile', () => {
  const raft = restoreRaft(settings('m1'), { ...EMPTY_DISK, entries, commitIndex: 4 })
  step(raft, { kind: 'start' }, 0)
  const kinds = [takeEffect(raft)?.kind]
  step(raft, { kind: 'stop' }, 0)
  for (let taken = 0; taken < 4; taken += 1) kinds.push(takeEffect(raft)?.kind)

  expect(kinds).toEqual([
    'state-changed',
    'arm-election',
    'disarm-election',
    'state-changed',
    undefined,
  ])
})

test('a clone includes the effects that are still queued', () => {
  const raft = restoreRaft(settings('m1'), { ...EMPTY_DISK, entries, commitIndex: 4 })
  step(raft, { kind: 'start' }, 0)
  takeEffect(raft)

  const copy = cloneRaft(raft)

  expect(copy).toEqual({ ...raft, effects: raft.effects.slice(1), effectPosition: 0 })
  expect(takeEffect(copy)).toEqual({ kind: 'arm-election' })
})
