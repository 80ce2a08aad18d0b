import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { AssertionError } from '../../../src/base/assert.ts'
import {
  type ConfChangeError,
  enterJoint,
  leaveJoint,
  restoreMembership,
  simpleChange,
} from '../../../src/etcd/raft/changer.ts'
import type { ConfOperation, ConfState } from '../../../src/etcd/raft/conf-change.ts'
import type { Members } from '../../../src/etcd/raft/tracker.ts'
import { confStateOf } from './member.ts'

const SETTINGS = { maxInflightMessages: 10, maxInflightBytes: 0, lastIndex: 20 }

const operation: fc.Arbitrary<ConfOperation> = fc.record({
  kind: fc.constantFrom(
    'add-node' as const,
    'add-learner-node' as const,
    'remove-node' as const,
    'update-node' as const,
  ),
  node: fc.integer({ min: 1, max: 6 }),
})

function unwrap(result: Members | ConfChangeError): Members {
  if (typeof result === 'string') throw new Error(result)
  return result
}

/** Applies each operation as a simple change. Returns undefined if any is rejected. */
function applyOneByOne(from: Members, operations: readonly ConfOperation[]): Members | undefined {
  let members = from
  for (const next of operations) {
    const result = simpleChange(members, [next], SETTINGS)
    if (typeof result === 'string') return undefined
    members = result
  }
  return members
}

function joint(
  operations: readonly ConfOperation[],
  autoLeave = false,
  from = restoreMembership(confStateOf([1, 2, 3], [4]), SETTINGS),
): Members | ConfChangeError {
  return enterJoint(from, operations, { ...SETTINGS, autoLeave })
}

const add = (node: number): ConfOperation => ({ kind: 'add-node', node })
const addLearner = (node: number): ConfOperation => ({ kind: 'add-learner-node', node })
const remove = (node: number): ConfOperation => ({ kind: 'remove-node', node })

// Source: confchange/confchange.go, TestConfChangeQuick.
test('entering and leaving a joint configuration equals applying the changes one at a time', () => {
  fc.assert(
    fc.property(fc.array(operation, { minLength: 1, maxLength: 6 }), (operations) => {
      const before = restoreMembership(confStateOf([1, 2, 3], [4]), SETTINGS)
      const simple = applyOneByOne(before, operations)
      fc.pre(simple !== undefined)
      const left = unwrap(leaveJoint(unwrap(joint(operations)), SETTINGS))

      expect(left.configuration).toEqual(simple?.configuration)
      expect(left.all.map(({ id }) => id)).toEqual(simple?.all.map(({ id }) => id))
    }),
  )
})

test('any configuration can be restored from its ConfState', () => {
  fc.assert(
    fc.property(fc.array(operation, { maxLength: 6 }), fc.boolean(), (operations, autoLeave) => {
      const entered = joint(operations, autoLeave)
      fc.pre(typeof entered !== 'string')
      for (const { configuration } of [
        unwrap(entered),
        unwrap(leaveJoint(unwrap(entered), SETTINGS)),
      ]) {
        const restored = restoreMembership(configuration, SETTINGS)
        expect(restored.configuration).toEqual(configuration)
      }
    }),
  )
})

test('a change does not mutate the previous membership', () => {
  const before = restoreMembership(confStateOf([1, 2], [3]), SETTINGS)
  const copy = structuredClone(before)
  simpleChange(before, [add(3)], SETTINGS)
  joint([remove(1), addLearner(2), add(3)], true, before)

  expect(before).toEqual(copy)
})

describe('a joint configuration', () => {
  test('keeps removed and demoted voters in votersOutgoing', () => {
    const { configuration, all } = unwrap(joint([remove(1), addLearner(2), add(4)], true))

    expect(configuration).toEqual({
      voters: [3, 4],
      learners: [],
      votersOutgoing: [1, 2, 3],
      learnersNext: [2],
      autoLeave: true,
    })
    expect(all.map(({ isLearner }) => isLearner)).toEqual([false, false, false, false])
  })

  test('leaves only the incoming voters and turns learnersNext into learners', () => {
    const entered = unwrap(joint([remove(1), addLearner(2), add(4)], true))
    const { configuration, all } = unwrap(leaveJoint(entered, SETTINGS))

    expect(configuration).toEqual({
      voters: [3, 4],
      learners: [2],
      votersOutgoing: [],
      learnersNext: [],
      autoLeave: false,
    })
    expect(all.map(({ id, isLearner }) => [id, isLearner])).toEqual([
      [2, true],
      [3, false],
      [4, false],
    ])
  })
})

describe('a configuration change is rejected with', () => {
  const nonJoint = restoreMembership(confStateOf([1, 2, 3]), SETTINGS)
  const entered = unwrap(joint([add(5)]))
  const empty = restoreMembership(confStateOf([]), SETTINGS)

  test.each<[string, Members | ConfChangeError]>([
    ['simple-in-joint', simpleChange(entered, [add(6)], SETTINGS)],
    ['already-joint', joint([add(6)], false, entered)],
    ['zero-voter-joint', joint([add(6)], false, empty)],
    ['not-joint', leaveJoint(nonJoint, SETTINGS)],
    ['more-than-one-voter', simpleChange(nonJoint, [add(4), add(5)], SETTINGS)],
    ['removed-all-voters', simpleChange(nonJoint, [remove(1), remove(2), remove(3)], SETTINGS)],
  ])('%s', (reason, result) => {
    expect(result).toBe(reason)
  })
})

test('a new peer is probed from the end of the log and marked recently active', () => {
  const { all } = unwrap(
    simpleChange(restoreMembership(confStateOf([1]), SETTINGS), [add(2)], SETTINGS),
  )

  expect(all[1]).toMatchObject({
    flow: { state: 'probe' },
    match: 0,
    next: 20,
    isRecentlyActive: true,
  })
})

test('node 0 and the removal of an unknown node are ignored', () => {
  const before = restoreMembership(confStateOf([1, 2]), SETTINGS)

  expect(unwrap(simpleChange(before, [add(0), remove(9)], SETTINGS)).configuration).toEqual(
    before.configuration,
  )
})

test.each<[string, Partial<ConfState>]>([
  ['a voter that is a learner', { voters: [1, 2], learners: [2] }],
  ['learnersNext outside a joint configuration', { voters: [1], learnersNext: [2] }],
  ['autoLeave outside a joint configuration', { voters: [1], autoLeave: true }],
  ['no voters', { learners: [1] }],
])('restoring a configuration with %s fails an assertion', (_, fields) => {
  expect(() => restoreMembership({ ...confStateOf([]), ...fields }, SETTINGS)).toThrow(
    AssertionError,
  )
})
