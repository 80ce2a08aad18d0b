import { describe, expect, test } from 'vitest'
import { APPEND_THREAD, APPLY_THREAD, type Message } from '../../../src/etcd/raft/message.ts'
import { campaign, propose } from '../../../src/etcd/raft/node.ts'
import { advance, hasReady, ready } from '../../../src/etcd/raft/raw-node.ts'
import { Cluster } from './cluster.ts'
import type { Member } from './member.ts'
import { createLeader, createMember, entriesOf, formatMessages, stepOnly } from './single-node.ts'

const options = { asyncStorageWrites: true }

function handleOneReady(member: Member): Message[] {
  return member.hasReady() ? member.handleReady() : []
}

// Source: rawnode.go; raft.go, MsgStorageAppendResp.
describe('with asynchronous writes', () => {
  test('a follower acknowledges an append only after writing it', () => {
    const member = createMember({ options })
    const entries = entriesOf(3, [2])
    stepOnly(member, { kind: 'app', from: 2, term: 2, index: 2, logTerm: 1, entries })

    expect(handleOneReady(member)).toEqual([])
    expect(formatMessages(member.processAppend())).toEqual(['1>2 app-resp t2 0/3'])
    expect(member.storage.lastIndex).toBe(3)
  })

  test('a leader sends appends before writing them', () => {
    const member = createLeader(options)
    propose(member.raft, 'a')
    member.handleReady()
    stepOnly(member, { kind: 'app-resp', from: 2, term: 2, index: 3 })

    expect(formatMessages(handleOneReady(member))).toContain('1>2 app t2 2/3 [2/4] c3')
    expect(member.storage.lastIndex).toBe(3)
  })

  test('a candidate counts its own vote only after writing it', () => {
    const member = createMember({ options })
    campaign(member.raft)
    handleOneReady(member)
    stepOnly(member, { kind: 'vote-resp', from: 2, term: 2 })
    handleOneReady(member)
    expect(member.isLeader()).toBe(false)

    member.settle()

    expect(member.isLeader()).toBe(true)
  })

  test('only written entries are sent to the apply thread', () => {
    const member = createLeader(options)
    propose(member.raft, 'a')
    handleOneReady(member)
    for (const from of [2, 3]) stepOnly(member, { kind: 'app-resp', from, term: 2, index: 4 })
    handleOneReady(member)

    expect(member.appendWork.length).toBeGreaterThan(0)
    expect(member.applyWork.flatMap(({ entries }) => entries.map(({ index }) => index))).toEqual([
      3,
    ])
    member.settle()
    expect(member.appliedIndex).toBe(4)
  })

  test('a write acknowledgement from an earlier term is ignored, even if the same entries were appended again', () => {
    const member = createMember({ options })
    const at = { index: 2, logTerm: 1 }
    // Index 3 is written in term 2, replaced in term 3, and restored to the term 2 entry in term 4.
    stepOnly(member, { kind: 'app', from: 2, term: 2, ...at, entries: entriesOf(3, [2]) })
    handleOneReady(member)
    stepOnly(member, { kind: 'app', from: 3, term: 3, ...at, entries: entriesOf(3, [3]) })
    handleOneReady(member)
    stepOnly(member, {
      kind: 'app',
      from: 2,
      term: 4,
      ...at,
      entries: entriesOf(3, [2]),
      commit: 3,
    })
    handleOneReady(member)

    member.processAppend()
    handleOneReady(member)
    expect(member.storage.term(3)).toBe(2)
    expect(member.applyWork).toEqual([])
    expect(member.eventsOfKind('stale-append-ack')).toHaveLength(1)
    member.processAppend()
    handleOneReady(member)
    expect(member.applyWork).toEqual([])
    member.settle()
    expect(member.appliedIndex).toBe(3)
    expect(member.storage.term(3)).toBe(2)
  })

  test('the apply thread acknowledges entries with term 0', () => {
    const member = createLeader(options)
    for (const from of [2, 3]) stepOnly(member, { kind: 'app-resp', from, term: 2, index: 3 })
    handleOneReady(member)

    const [work] = member.applyWork
    expect(work).toMatchObject({ kind: 'storage-apply', from: 1, to: APPLY_THREAD, term: 0 })
    expect(formatMessages(work?.responses ?? [])).toEqual([
      `${APPLY_THREAD}>1 storage-apply-resp t0 [2/3]`,
    ])
    expect(work?.entries).toEqual(work?.responses[0]?.entries)
  })

  test('a storage-append message carries the entries and their responses, with its own acknowledgement last', () => {
    const member = createMember({ options })
    campaign(member.raft)
    handleOneReady(member)
    member.processAppend()
    stepOnly(member, { kind: 'vote-resp', from: 2, term: 2 })
    handleOneReady(member)

    const [work] = member.appendWork
    expect(work).toMatchObject({ kind: 'storage-append', from: 1, to: APPEND_THREAD })
    expect(work?.entries).toEqual(entriesOf(3, [2], ''))
    expect(formatMessages(work?.responses ?? [])).toEqual([
      '1>1 app-resp t2 0/3',
      `${APPEND_THREAD}>1 storage-append-resp t2 2/3`,
    ])
  })

  test('calling advance fails an assertion', () => {
    const member = createMember({ options })
    campaign(member.raft)
    ready(member.raft)

    expect(() => advance(member.raft)).toThrow('Assertion failed')
  })

  test('a second Ready may be taken without advance', () => {
    const member = createMember({ options })
    campaign(member.raft)
    ready(member.raft)

    expect(hasReady(member.raft)).toBe(false)
    expect(() => ready(member.raft)).not.toThrow()
  })

  test('a cluster replicates, elects leaders and serves reads', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], options })
    cluster.elect(1)
    for (const data of ['a', 'b']) cluster.propose(2, data)
    cluster.deliverAll()
    cluster.read(3, 'r1')
    cluster.deliverAll()
    cluster.elect(3)

    const logs = [1, 2, 3].map((id) => cluster.member(id).applied.map(({ data }) => data))
    expect(logs).toEqual([1, 2, 3].map(() => ['', 'a', 'b', '']))
    expect(cluster.member(3).reads).toEqual([{ index: 5, token: 'r1' }])
    expect(cluster.checker.violations).toEqual([])
  })
})
