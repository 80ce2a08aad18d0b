import { expect, test } from 'vitest'
import { Checker } from '../../../src/analysis/invariants/checker.ts'
import { INVARIANT_NAMES } from '../../../src/analysis/invariants/registry.ts'
import { longTest } from '../../support/long-suite.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { appended, becameLeader, committed } from './raft-events.ts'

test('dispatches events to every subscribed invariant and counts what each checked', () => {
  const checker = new Checker()

  for (const recorded of runOf([1, 'm1', becameLeader('a', 1)], [2, 'm2', becameLeader('b', 1)])) {
    checker.emit(recorded)
  }

  expect(checker.results.map(({ name }) => name)).toEqual(INVARIANT_NAMES)
  expect(checker.results.filter(({ checked }) => checked > 0)).toMatchObject([
    { name: 'election-safety', checked: 2, unit: 'elections', violations: [{ seq: 2 }] },
  ])
})

longTest('checks transient events, and handles a day of SYNC entries in bounded memory', () => {
  const checker = new Checker()
  const envelope = { seq: 5, t: 0, machine: 'm1', cause: 0 }
  const day = 86_400 * 2

  // Reuse the event objects, as the world does.
  const entry = { ...appended('m1', [0, 0, 0]), index: 0, digest: 0 }
  const commit = { ...committed('m1', [0, 0, 0]), index: 0, digest: 0 }
  for (let index = 1; index <= day; index += 1) {
    for (const event of [entry, commit]) {
      event.index = index
      event.digest = index
      checker.emitTransient({ ...envelope, machine: 'm1', event })
      checker.emitTransient({ ...envelope, machine: 'm2', event })
    }
  }
  checker.emitTransient({ ...envelope, machine: 'm2', event: committed('m2', [day, 0, 77]) })

  expect(checker.violations.map(({ invariant }) => invariant)).toEqual([
    'committed-entries-durable',
  ])
  expect(JSON.stringify(checker).length).toBeLessThan(4_000_000)
})
