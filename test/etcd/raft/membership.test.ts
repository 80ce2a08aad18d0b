import { describe, expect, test } from 'vitest'
import type {
  ConfChange,
  ConfOperation,
  ConfTransition,
} from '../../../src/etcd/raft/conf-change.ts'
import {
  applyConfChange,
  campaign,
  propose,
  proposeConfChange,
  tick,
  ticksUntilDue,
  transferLeader,
} from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import { acknowledge, createLeader, createMember, formatMessages } from './single-node.ts'

function confChange(
  operations: readonly ConfOperation[],
  transition: ConfTransition = 'auto',
): ConfChange {
  return { transition, operations, context: '' }
}

const add = (node: number): ConfOperation => ({ kind: 'add-node', node })
const remove = (node: number): ConfOperation => ({ kind: 'remove-node', node })
const addLearner = (node: number): ConfOperation => ({ kind: 'add-learner-node', node })
const LEAVE = confChange([])

function settledLeader(options: Parameters<typeof createLeader>[0] = {}): Member {
  const member = createLeader(options)
  acknowledge(member, 3, [2, 3])
  return member
}

function entryKinds(member: Member): string[] {
  const { firstIndex, lastIndex } = member.storage
  return member.storage
    .entries(firstIndex, lastIndex + 1, Number.POSITIVE_INFINITY)
    .map(({ kind, change }) => `${kind} ${change === undefined ? '' : change.operations.length}`)
}

// Source: raft.go, stepLeader, MsgProp.
describe('a proposed configuration change', () => {
  const proposeChange = (member: Member, change: ConfChange) => {
    proposeConfChange(member.raft, 'conf-change-v2', change)
    member.settle()
  }

  test('takes effect when it is applied, not before', () => {
    const member = settledLeader()
    proposeChange(member, confChange([add(4)]))

    expect(member.confState.voters).toEqual([1, 2, 3])
    acknowledge(member, 4, [2])
    expect(member.confState.voters).toEqual([1, 2, 3, 4])
  })

  test('is replaced by an empty entry while another change is pending', () => {
    const member = settledLeader()
    proposeChange(member, confChange([add(4)]))
    proposeChange(member, confChange([add(5)]))

    expect(entryKinds(member)).toEqual(['normal ', 'conf-change-v2 1', 'normal '])
    acknowledge(member, 5, [2])
    proposeChange(member, confChange([add(5)]))
    expect(entryKinds(member).at(-1)).toBe('conf-change-v2 1')
  })

  test('is replaced by an empty entry until a new leader has applied the entries of earlier terms', () => {
    const member = createLeader({}, { terms: [1] })
    proposeChange(member, confChange([add(4)]))

    expect(entryKinds(member)).toEqual(['normal ', 'normal ', 'normal '])
  })

  test('is replaced by an empty entry if it changes a joint configuration or leaves a non-joint one', () => {
    const member = settledLeader()
    proposeChange(member, LEAVE)
    expect(entryKinds(member).at(-1)).toBe('normal ')
    proposeChange(member, confChange([add(4)], 'joint-explicit'))
    acknowledge(member, 5, [2])
    proposeChange(member, confChange([add(5)]))
    expect(entryKinds(member).at(-1)).toBe('normal ')
    proposeChange(member, LEAVE)
    expect(entryKinds(member).at(-1)).toBe('conf-change-v2 0')
  })

  test('is not validated with disableConfChangeValidation', () => {
    const member = settledLeader({ disableConfChangeValidation: true })
    proposeChange(member, confChange([add(4)]))
    proposeChange(member, confChange([add(5)]))

    expect(entryKinds(member).slice(1)).toEqual(['conf-change-v2 1', 'conf-change-v2 1'])
  })
})

describe('a joint configuration', () => {
  const replaceAll = [add(4), add(5), remove(2), remove(3)]

  function createClusterWithSpares(): Cluster {
    const cluster = new Cluster({ voters: [1, 2, 3], spares: [4, 5] })
    cluster.elect(1)
    return cluster
  }

  test('is left automatically by default', () => {
    const cluster = createClusterWithSpares()
    cluster.proposeConfChange(1, confChange(replaceAll))
    cluster.deliverAll()
    cluster.run(3)

    expect([1, 4, 5].map((id) => cluster.member(id).confState)).toEqual(
      [1, 4, 5].map(() => confStateOf([1, 4, 5])),
    )
    expect(cluster.checker.violations).toEqual([])
  })

  test('is left only on request if it was entered with joint-explicit', () => {
    const cluster = createClusterWithSpares()
    cluster.proposeConfChange(1, confChange(replaceAll, 'joint-explicit'))
    cluster.deliverAll()
    cluster.run(3)
    const joint = { ...confStateOf([1, 4, 5]), votersOutgoing: [1, 2, 3] }

    expect(cluster.member(1).confState).toEqual(joint)
    cluster.proposeConfChange(1, LEAVE)
    cluster.deliverAll()
    expect(cluster.member(1).confState).toEqual(confStateOf([1, 4, 5]))
  })

  test('is not left before the change that entered it is applied', () => {
    const member = settledLeader()
    proposeConfChange(member.raft, 'conf-change-v2', confChange([add(4)], 'joint-implicit'))
    propose(member.raft, 'a')
    member.settle()

    expect(entryKinds(member)).toEqual(['normal ', 'conf-change-v2 1', 'normal '])
    acknowledge(member, 4, [2])
    expect(entryKinds(member).at(-1)).toBe('conf-change-v2 0')
    expect(entryKinds(member).filter((kind) => kind === 'conf-change-v2 0')).toHaveLength(1)
  })

  test('is not left by a new leader before it has applied the entries of earlier terms', () => {
    const confState = { ...confStateOf([1, 2, 3]), votersOutgoing: [1, 2], autoLeave: true }
    const options = { maxCommittedSizePerReady: 1 }
    const member = createLeader(options, { confState, terms: [1, 1] })
    acknowledge(member, 5, [2, 3])

    const kinds = ['normal ', 'normal ', 'normal ', 'conf-change-v2 0']
    expect(entryKinds(member)).toEqual(kinds)
  })

  test('is left by the next leader if the first one could not', () => {
    const cluster = createClusterWithSpares()
    cluster.proposeConfChange(1, confChange([add(4), add(5)]))
    cluster.deliverAll(6)
    cluster.isolated.add(1)
    cluster.deliverAll()
    cluster.run(60)
    cluster.isolated.clear()
    cluster.run(60)

    const confStates = [1, 2, 3].map((id) => cluster.member(id).confState.votersOutgoing)
    expect(confStates).toEqual([[], [], []])
  })

  test('is left on a later attempt if a leadership transfer drops the first one', () => {
    const member = settledLeader()
    proposeConfChange(member.raft, 'conf-change-v2', confChange([add(4)], 'joint-implicit'))
    member.settle()
    transferLeader(member.raft, 3)
    member.settle()
    acknowledge(member, 4, [2])

    expect(entryKinds(member).at(-1)).toBe('conf-change-v2 1')
    for (let passed = 0; passed < 10; passed += 1) tick(member.raft, 1)
    propose(member.raft, 'a')
    member.settle()
    acknowledge(member, 5, [2, 3])
    expect(entryKinds(member).slice(-2)).toEqual(['normal ', 'conf-change-v2 0'])
  })

  test('turns an outgoing voter into a learner when it is left', () => {
    const cluster = createClusterWithSpares()
    cluster.proposeConfChange(1, confChange([addLearner(3), add(4)], 'joint-explicit'))
    cluster.deliverAll()
    expect(cluster.member(1).confState).toEqual({
      ...confStateOf([1, 2, 4]),
      votersOutgoing: [1, 2, 3],
      learnersNext: [3],
    })
    cluster.proposeConfChange(1, LEAVE)
    cluster.deliverAll()

    expect(cluster.member(1).confState).toEqual(confStateOf([1, 2, 4], [3]))
  })
})

// Source: raft.go, switchToConfig.
describe('after a configuration change', () => {
  test('a smaller quorum is enough to commit', () => {
    const cluster = new Cluster({ voters: [1, 2, 3, 4] })
    cluster.elect(1)
    cluster.isolated.add(3)
    cluster.proposeConfChange(1, confChange([remove(4)]))
    cluster.deliverAll()
    cluster.propose(1, 'a')
    cluster.deliverAll()

    expect(cluster.member(1).applied.at(-1)?.data).toBe('a')
  })

  test('a new member is caught up immediately', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], spares: [4] })
    cluster.elect(1)
    cluster.proposeConfChange(1, confChange([add(4)]))
    cluster.deliverAll()

    expect(cluster.member(4).appliedIndex).toBe(cluster.member(1).appliedIndex)
    expect(cluster.member(4).confState).toEqual(confStateOf([1, 2, 3, 4]))
  })

  test('a removed leader keeps leading but does not count itself toward the quorum', () => {
    const member = settledLeader()
    proposeConfChange(member.raft, 'conf-change-v2', confChange([remove(1)]))
    propose(member.raft, 'a')
    member.settle()
    acknowledge(member, 4, [2])
    expect(member.confState).toEqual(confStateOf([2, 3]))
    expect(member.isLeader()).toBe(true)

    acknowledge(member, 5, [2])
    expect(member.storage.hardState.commit).toBe(4)
    acknowledge(member, 5, [3])
    expect(member.storage.hardState.commit).toBe(5)
  })

  test.each([
    ['removed', remove(1)],
    ['demoted', addLearner(1)],
  ])('a leader that was %s steps down with stepDownOnRemoval', (_, operation) => {
    const member = settledLeader({ stepDownOnRemoval: true })
    proposeConfChange(member.raft, 'conf-change-v2', confChange([operation]))
    member.settle()
    acknowledge(member, 4, [2])

    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState.term).toBe(2)
  })

  test('a removed candidate stops campaigning', () => {
    const member = createMember()
    campaign(member.raft)
    member.settle()
    applyConfChange(member.raft, confChange([remove(1)]))
    member.settle()

    expect(ticksUntilDue(member.raft)).toBe(Number.POSITIVE_INFINITY)
    for (let passed = 0; passed < 60; passed += 1) tick(member.raft, 1)
    campaign(member.raft)
    expect(formatMessages(member.settle())).toEqual([])
    expect(member.storage.hardState.term).toBe(2)
  })

  test('a promoted learner may campaign, a demoted voter may not', () => {
    const member = createMember({ id: 4, confState: confStateOf([1, 2, 3], [4]) })
    expect(ticksUntilDue(member.raft)).toBe(Number.POSITIVE_INFINITY)

    applyConfChange(member.raft, confChange([add(4)]))
    expect(ticksUntilDue(member.raft)).toBeLessThan(20)
    applyConfChange(member.raft, confChange([addLearner(4)]))
    expect(ticksUntilDue(member.raft)).toBe(Number.POSITIVE_INFINITY)
  })

  test('a v1 ConfChange updates the configuration like a v2 one', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.proposeConfChange(1, confChange([remove(3)]), 'conf-change')
    cluster.deliverAll()

    expect(cluster.member(2).confState).toEqual(confStateOf([1, 2]))
  })

  test('removing the last voter fails an assertion', () => {
    const member = createMember({ confState: confStateOf([1], [2]) })

    expect(() => applyConfChange(member.raft, confChange([remove(1)]))).toThrow('Assertion failed')
  })
})
