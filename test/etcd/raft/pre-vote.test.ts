import { describe, expect, test } from 'vitest'
import { campaign } from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { createMember, formatMessages, receive } from './single-node.ts'

describe('with preVote', () => {
  const preVote = { preVote: true }

  test('a campaign requests pre-votes for the next term without incrementing the term', () => {
    const member = createMember({ options: preVote })
    campaign(member.raft)

    expect(formatMessages(member.settle())).toEqual(['1>2 pre-vote t2 1/2', '1>3 pre-vote t2 1/2'])
    expect(member.storage.hardState).toEqual({ term: 1, vote: 0, commit: 2 })
    expect(member.softState).toEqual({ leader: 0, role: 'pre-candidate' })
  })

  test('a majority of pre-votes starts the election', () => {
    const member = createMember({ options: preVote })
    campaign(member.raft)
    member.settle()

    expect(formatMessages(receive(member, { kind: 'pre-vote-resp', from: 2, term: 2 }))).toEqual([
      '1>2 vote t2 1/2',
      '1>3 vote t2 1/2',
    ])
  })

  test('rejected pre-votes end the campaign without changing the term', () => {
    const member = createMember({ options: preVote })
    campaign(member.raft)
    member.settle()
    for (const from of [2, 3]) {
      receive(member, { kind: 'pre-vote-resp', from, term: 1, isRejected: true })
    }

    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState.term).toBe(1)
  })

  test('a partitioned member does not increase its term', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], options: preVote })
    cluster.elect(1)
    cluster.isolated.add(3)
    cluster.run(60)
    cluster.isolated.clear()
    cluster.run(60)

    expect(cluster.member(1).isLeader()).toBe(true)
    expect(cluster.member(3).storage.hardState.term).toBe(2)
  })

  test('a pre-vote with a stale term is rejected with the current term', () => {
    const member = createMember({ terms: [5] })

    expect(
      formatMessages(receive(member, { kind: 'pre-vote', from: 2, term: 3, index: 9 })),
    ).toEqual(['1>2 pre-vote-resp t5 no 0'])
  })

  test('a stale leader learns the higher term from an empty append response', () => {
    for (const options of [preVote, { checkQuorum: true }]) {
      const member = createMember({ terms: [5], options })

      const sent = receive(member, { kind: 'heartbeat', from: 2, term: 3, commit: 2 })

      expect(formatMessages(sent)).toEqual(['1>2 app-resp t5'])
    }
    expect(receive(createMember({ terms: [5] }), { kind: 'heartbeat', from: 2, term: 3 })).toEqual(
      [],
    )
  })
})
