import { describe, expect, test } from 'vitest'
import type { ConfChange } from '../../../src/etcd/raft/conf-change.ts'
import { campaign, propose } from '../../../src/etcd/raft/node.ts'
import { RaftPanic } from '../../../src/etcd/raft/panic.ts'
import { ready } from '../../../src/etcd/raft/raw-node.ts'
import { RAFT_3_4 } from '../../../src/etcd/raft/version.ts'
import { confStateOf } from './member.ts'
import { entriesOf, lone, loneLeader, sketch, stepOnly } from './single-node.ts'

const ETCD_34 = { version: RAFT_3_4 }

const SNAPSHOT = { index: 9, term: 1, confState: confStateOf([1, 2, 3]), data: '0' }

const UPDATE_2: ConfChange = {
  transition: 'auto',
  operations: [{ kind: 'update-node', node: 2 }],
  context: '',
}

// Source: etcd 3.4, raft/raft.go.
describe('with the rules of etcd 3.4', () => {
  test('a single voter leads and commits within campaign', () => {
    const member = lone({ confState: confStateOf([1]), options: ETCD_34 })
    campaign(member.raft)

    const told = ready(member.raft)

    expect(told.softState).toEqual({ leader: 1, role: 'leader' })
    expect(told.hardState).toEqual({ term: 2, vote: 1, commit: 3 })
    expect([told.entries, told.committedEntries]).toEqual([
      entriesOf(3, [2], ''),
      entriesOf(3, [2], ''),
    ])
  })

  test('a leader counts its own entries before they are written', () => {
    const member = loneLeader(ETCD_34)
    propose(member.raft, 'a')
    stepOnly(member, { kind: 'app-resp', from: 2, term: 2, index: 4 })

    expect(ready(member.raft).hardState?.commit).toBe(4)
  })

  test('an unwritten snapshot does not keep a member from taking over the lead', () => {
    const member = lone({ options: ETCD_34 })
    stepOnly(member, { kind: 'snap', from: 2, term: 1, snapshot: SNAPSHOT })
    stepOnly(member, { kind: 'timeout-now', from: 2, term: 1 })

    expect(sketch(member.settle())).toContain('1>2 vote t2 1/9')
  })

  test('a member panics that campaigns by itself with an unwritten snapshot', () => {
    const member = lone({ options: ETCD_34 })
    stepOnly(member, { kind: 'snap', from: 2, term: 1, snapshot: SNAPSHOT })

    expect(() => campaign(member.raft)).toThrow(new RaftPanic({ kind: 'campaign-with-snapshot' }))
  })

  test.each([
    ['conf-change', 0],
    ['conf-change-v2', 2],
  ] as const)('a committed %s that is not applied lets %i vote requests leave', (kind, count) => {
    const member = lone({ options: ETCD_34 })
    const entries = [{ kind, term: 1, index: 3, data: '', change: UPDATE_2 }]
    stepOnly(member, {
      kind: 'app',
      from: 2,
      term: 1,
      index: 2,
      logTerm: 1,
      entries,
      commit: 3,
    })
    campaign(member.raft)

    const requests = member.settle().filter((sent) => sent.kind === 'vote')
    expect(requests).toHaveLength(count)
  })

  test('a transfer does not wait for committed changes to be applied', () => {
    const member = lone({ options: ETCD_34 })
    const change = UPDATE_2
    const entries = [{ kind: 'conf-change', term: 1, index: 3, data: '', change }] as const
    stepOnly(member, { kind: 'app', from: 2, term: 1, index: 2, logTerm: 1, entries, commit: 3 })
    stepOnly(member, { kind: 'timeout-now', from: 2, term: 1 })

    expect(sketch(member.settle())).toContain('1>2 vote t2 1/3')
  })
})
