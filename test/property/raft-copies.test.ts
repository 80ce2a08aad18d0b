import fc from 'fast-check'
import { expect, test } from 'vitest'
import { GrowingList } from '../../src/base/append-only-list.ts'
import { cloneRaft } from '../../src/etcd/raft/create.ts'
import { tick, ticksUntilDue } from '../../src/etcd/raft/node.ts'
import type { Raft } from '../../src/etcd/raft/raft.ts'
import { hasReady } from '../../src/etcd/raft/raw-node.ts'
import type { Cluster } from '../etcd/raft/cluster.ts'
import type { Member } from '../etcd/raft/member.ts'
import { beginSchedule, perform, play, type Schedule } from '../etcd/raft/schedule.ts'
import { schedules } from './raft-schedules.ts'

const QUIET = { drawElectionTimeout: (ticks: number) => ticks + 1, observe: undefined }
const RUNS = { numRuns: 300 }

function copyOf({ raft, storage }: Member): Raft {
  return cloneRaft(raft, storage.clone(), QUIET)
}

function running(cluster: Cluster): Member[] {
  const members = [...cluster.members.values()].filter(({ isUp }) => isUp)
  // What is ready hides what a tick adds.
  for (const member of members) member.settle()
  return members
}

/** What the owner of a node has given it. */
const GIVEN = ['config', 'context', 'storage']

/** All else that a node holds, as a text: in lines, so that a failure shows the one that differs. */
function stateOf(raft: Raft): string {
  const plain = (name: string, value: unknown): unknown => {
    if (GIVEN.includes(name)) return undefined
    // Copies share arrays that may have grown.
    if (value instanceof GrowingList) return [value.first, value.slice(value.first, value.next)]
    return value instanceof Map ? [...value] : value
  }
  const { members } = raft
  return JSON.stringify({ ...raft, members: [members.configuration, members.all] }, plain, 1)
}

function statesOf(cluster: Cluster): string[] {
  return [...cluster.members.values()].map(({ raft }) => stateOf(raft))
}

test('passing many ticks at once is passing them one by one, and nothing comes due before', () => {
  fc.assert(
    fc.property(schedules(), fc.nat({ max: 30 }), (schedule, timeout) => {
      for (const member of running(play(schedule))) {
        const [slow, fast] = [copyOf(member), copyOf(member)]
        const due = ticksUntilDue(member.raft)
        const count = Math.min(due, timeout + 1)
        for (let passed = 0; passed < count; passed += 1) {
          expect([hasReady(slow), ticksUntilDue(slow)]).toEqual([false, due - passed])
          tick(slow, 1)
        }
        tick(fast, count)

        expect(stateOf(fast)).toBe(stateOf(slow))
        expect(hasReady(fast)).toBe(hasReady(slow))
      }
    }),
    RUNS,
  )
})

test('a copy does not see what befalls the original', () => {
  fc.assert(
    fc.property(schedules(), fc.nat({ max: 60 }), (schedule, at) => {
      const cluster = beginSchedule(schedule)
      playPart(cluster, schedule, 0, at)
      const before = statesOf(cluster)
      const copies = [...cluster.members.values()].map(copyOf)

      expect(copies.map(stateOf)).toEqual(before)
      playPart(cluster, schedule, at, schedule.commands.length)
      expect(copies.map(stateOf)).toEqual(before)
    }),
    RUNS,
  )
})

test('an original does not see what befalls its copies', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => {
      const cluster = play(schedule)
      const members = running(cluster)
      const before = statesOf(cluster)
      for (const member of members) {
        const copy = copyOf(member)
        for (let passed = 0; passed < 20; passed += 1) tick(copy, 1)
      }

      expect(statesOf(cluster)).toEqual(before)
    }),
    RUNS,
  )
})

test('the same schedule gives the same states, observed or not', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => {
      const observed = beginSchedule(schedule)
      for (const member of observed.members.values()) member.isObserved = true
      playPart(observed, schedule, 0, schedule.commands.length)

      expect(statesOf(observed)).toEqual(statesOf(play(schedule)))
    }),
    RUNS,
  )
})

function playPart(cluster: Cluster, schedule: Schedule, from: number, to: number): void {
  for (const [offset, text] of schedule.commands.slice(from, to).entries()) {
    perform(cluster, text, from + offset)
  }
}
