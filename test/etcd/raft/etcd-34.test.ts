import { describe, expect, test } from 'vitest'
import type { ConfChange } from '../../../src/etcd/raft/conf-change.ts'
import { campaign, propose } from '../../../src/etcd/raft/node.ts'
import { RaftPanic } from '../../../src/etcd/raft/panic.ts'
import { ready } from '../../../src/etcd/raft/raw-node.ts'
import { RAFT_3_4 } from '../../../src/etcd/raft/version.ts'
import { confStateOf } from './member.ts'
import { createLeader, createMember, entriesOf, formatMessages, stepOnly } from './single-node.ts'

const ETCD_34 = { version: RAFT_3_4 }

const SNAPSHOT = { index: 9, term: 1, confState: confStateOf([1, 2, 3]), data: '0' }

const UPDATE_2: ConfChange = {
  transition: 'auto',
  operations: [{ kind: 'update-node', node: 2 }],
  context: '',
}

// Source: etcd 3.4, raft/raft.go.
describe('Raft as in etcd 3.4', () => {
  test('a single voter becomes leader and commits during the campaign call', () => {
    const member = createMember({ confState: confStateOf([1]), options: ETCD_34 })
    campaign(member.raft)

    const result = ready(member.raft)

    expect(result.softState).toEqual({ leader: 1, role: 'leader' })
    expect(result.hardState).toEqual({ term: 2, vote: 1, commit: 3 })
    expect([result.entries, result.committedEntries]).toEqual([
      entriesOf(3, [2], ''),
      entriesOf(3, [2], ''),
    ])
  })

  test('a leader counts its own entries before they are written', () => {
    const member = createLeader(ETCD_34)
    propose(member.raft, 'a')
    stepOnly(member, { kind: 'app-resp', from: 2, term: 2, index: 4 })

    expect(ready(member.raft).hardState?.commit).toBe(4)
  })

  test('a pending snapshot does not block a leadership transfer', () => {
    const member = createMember({ options: ETCD_34 })
    stepOnly(member, { kind: 'snap', from: 2, term: 1, snapshot: SNAPSHOT })
    stepOnly(member, { kind: 'timeout-now', from: 2, term: 1 })

    expect(formatMessages(member.settle())).toContain('1>2 vote t2 1/9')
  })

  test('campaigning with a pending snapshot panics', () => {
    const member = createMember({ options: ETCD_34 })
    stepOnly(member, { kind: 'snap', from: 2, term: 1, snapshot: SNAPSHOT })

    expect(() => campaign(member.raft)).toThrow(new RaftPanic({ kind: 'campaign-with-snapshot' }))
  })

  test.each([
    ['conf-change', 0],
    ['conf-change-v2', 2],
  ] as const)(
    'with a committed but unapplied %s, a campaign sends %i vote requests',
    (kind, count) => {
      const member = createMember({ options: ETCD_34 })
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
    },
  )

  test('a transfer does not wait for committed changes to be applied', () => {
    const member = createMember({ options: ETCD_34 })
    const change = UPDATE_2
    const entries = [{ kind: 'conf-change', term: 1, index: 3, data: '', change }] as const
    stepOnly(member, { kind: 'app', from: 2, term: 1, index: 2, logTerm: 1, entries, commit: 3 })
    stepOnly(member, { kind: 'timeout-now', from: 2, term: 1 })

    expect(formatMessages(member.settle())).toContain('1>2 vote t2 1/3')
  })
})
