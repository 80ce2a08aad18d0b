// test/planted has a defect for each rule. These tests cover the limits of the rules.

import { expect, test } from 'vitest'
import { Checker } from '../../../src/analysis/invariants/checker.ts'
import type { GoRaftDecision } from '../../../src/etcd/shared/event.ts'

type Event = GoRaftDecision | { kind: 'raft.restored'; name: string; index: number }

const kind = 'raft.decided'
const peers = ['m2', 'm3'].map((name) => ({ peerName: name, peerId: name, peerMachine: name }))

const load = (name: string, index: number, isForced = false): Event => ({
  kind,
  what: 'loaded',
  name,
  term: 0,
  index,
  file: '/log',
  isForced,
})
const vote = (name: string, candidate: string, term = 1, index = 5): Event => ({
  kind,
  what: 'voted',
  name,
  term,
  index,
  candidate,
  lastTerm: 0,
})
const acknowledge = (name: string, index: number, term = 1): Event => ({
  kind,
  what: 'acknowledged',
  name,
  term,
  index,
})
const commit = (index: number): Event => ({
  kind,
  what: 'committed',
  name: 'm1',
  term: 1,
  index,
  lastIndex: index,
  peers,
})
const elect: Event = { kind, what: 'elected', name: 'm1', term: 1, index: 5, peers }
const ELECTION = [vote('m1', 'm1'), vote('m2', 'm1'), elect]

function feed(checker: Checker, events: readonly Event[], machine?: string): readonly string[] {
  for (const event of events)
    checker.emitTransient({ seq: 1, t: 0, machine: machine ?? event.name, event } as never)
  return checker.violations.map(({ message }) => message)
}

function start(events: readonly Event[] = []): Checker {
  const checker = new Checker()
  feed(checker, [load('m1', 5), load('m2', 5), load('m3', 5), ...events])
  return checker
}

test.each<[string, readonly Event[], string]>([
  ['a leader that has not campaigned', [elect], 'the votes of 1 of 3 members'],
  ['a vote of another term', [vote('m1', 'm1'), vote('m2', 'm1', 2), elect], 'the votes of 1 of 3'],
  [
    'an acknowledgement of another term',
    [...ELECTION, acknowledge('m2', 6, 2), commit(6)],
    'acknowledged by 1 of 3',
  ],
  [
    'an acknowledgement of a lower index',
    [...ELECTION, acknowledge('m2', 6), commit(7)],
    'committed index 7',
  ],
  [
    'a second vote',
    [vote('m2', 'm1'), vote('m2', 'm3')],
    'voted twice in term 1, for m1 and for m3',
  ],
  ['a vote for a shorter log', [vote('m1', 'm1', 1, 4), vote('m2', 'm1')], 'whose log is behind'],
  [
    'a leader that loses a commit',
    [...ELECTION, acknowledge('m2', 6), commit(6), load('m1', 5)],
    'after acknowledging index 6',
  ],
])('rejects %s', (_, events, message) => {
  expect(feed(start(), events)).toEqual([expect.stringContaining(message)])
})

test.each<[string, readonly Event[]]>([
  ['a second vote after a restart', [vote('m2', 'm1'), load('m2', 5), vote('m2', 'm3')]],
  [
    'a second vote after a snapshot',
    [vote('m2', 'm1'), { kind: 'raft.restored', name: 'm2', index: 5 }, vote('m2', 'm3')],
  ],
  ['an empty log after -force', [acknowledge('m2', 6), load('m2', 0, true)]],
])('accepts %s', (_, events) => {
  expect(feed(start(), events)).toEqual([])
})

test('counts a member that answers on the machine of a peer under another name', () => {
  const checker = start([vote('m1', 'm1')])
  feed(checker, [load('renamed', 5), vote('renamed', 'm1')], 'm2')

  expect(feed(checker, [elect])).toEqual([])
})

test('a fork has its own acknowledgements', () => {
  const original = start(ELECTION)
  const fork = original.fork()

  expect(feed(fork, [acknowledge('m2', 6), commit(6)])).toEqual([])
  expect(feed(original, [commit(6)])).toHaveLength(1)
})

test('a fast-forward excuses only the entries that the leader has at its next commit', () => {
  const checker = start(ELECTION)
  checker.skip(0, 1000)

  expect(feed(checker, [commit(100)])).toEqual([])
  expect(feed(checker, [commit(101)])).toHaveLength(1)
})

test('an invariant that two groups check has one result', () => {
  const results = start(ELECTION).results.filter(({ name }) => name === 'raft-quorum')

  expect(results).toMatchObject([{ checked: 1 }])
})
