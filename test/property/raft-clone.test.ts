import fc from 'fast-check'
import { expect, test } from 'vitest'
import { AppendOnlyList } from '../../src/base/append-only-list.ts'
import { cloneRaft } from '../../src/etcd/raft/create.ts'
import { tick, ticksUntilDue } from '../../src/etcd/raft/node.ts'
import type { Raft } from '../../src/etcd/raft/raft.ts'
import { hasReady } from '../../src/etcd/raft/raw-node.ts'
import type { Cluster } from '../etcd/raft/cluster.ts'
import type { Member } from '../etcd/raft/member.ts'
import {
  createScheduleCluster,
  runCommand,
  runSchedule,
  type Schedule,
} from '../etcd/raft/schedule.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { schedules } from './raft-schedules.ts'

const CONTEXT = { drawElectionTimeout: (ticks: number) => ticks + 1, observe: undefined }
const RUNS = { numRuns: propertyRuns(300) }

function cloneNode({ raft, storage }: Member): Raft {
  return cloneRaft(raft, storage.clone(), CONTEXT)
}

function settleRunningMembers(cluster: Cluster): Member[] {
  const members = [...cluster.members.values()].filter(({ isUp }) => isUp)
  // Handle any pending Ready, which would hide one caused by a tick.
  for (const member of members) member.settle()
  return members
}

/** Fields supplied by the node's caller, which are not part of its state. */
const EXTERNAL_FIELDS = ['config', 'context', 'storage']

/** Serializes a node's state as multi-line JSON, so that a failure shows the line that differs. */
function serializeState(raft: Raft): string {
  const replacer = (name: string, value: unknown): unknown => {
    if (EXTERNAL_FIELDS.includes(name)) return undefined
    // Clones share backing arrays, so compare only the list's own range.
    if (value instanceof AppendOnlyList) return [value.first, value.slice(value.first, value.next)]
    return value instanceof Map ? [...value] : value
  }
  const { members } = raft
  return JSON.stringify({ ...raft, members: [members.configuration, members.all] }, replacer, 1)
}

function serializeStates(cluster: Cluster): string[] {
  return [...cluster.members.values()].map(({ raft }) => serializeState(raft))
}

test('ticking in bulk equals ticking one at a time, and no Ready appears before ticksUntilDue', () => {
  fc.assert(
    fc.property(schedules(), fc.nat({ max: 30 }), (schedule, timeout) => {
      for (const member of settleRunningMembers(runSchedule(schedule))) {
        const [slow, fast] = [cloneNode(member), cloneNode(member)]
        const due = ticksUntilDue(member.raft)
        const count = Math.min(due, timeout + 1)
        for (let passed = 0; passed < count; passed += 1) {
          expect([hasReady(slow), ticksUntilDue(slow)]).toEqual([false, due - passed])
          tick(slow, 1)
        }
        tick(fast, count)

        expect(serializeState(fast)).toBe(serializeState(slow))
        expect(hasReady(fast)).toBe(hasReady(slow))
      }
    }),
    RUNS,
  )
})

test('a clone is unaffected by changes to the original', () => {
  fc.assert(
    fc.property(schedules(), fc.nat({ max: 60 }), (schedule, at) => {
      const cluster = createScheduleCluster(schedule)
      runCommands(cluster, schedule, 0, at)
      const before = serializeStates(cluster)
      const copies = [...cluster.members.values()].map(cloneNode)

      expect(copies.map(serializeState)).toEqual(before)
      runCommands(cluster, schedule, at, schedule.commands.length)
      expect(copies.map(serializeState)).toEqual(before)
    }),
    RUNS,
  )
})

test('the original is unaffected by changes to its clones', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => {
      const cluster = runSchedule(schedule)
      const members = settleRunningMembers(cluster)
      const before = serializeStates(cluster)
      for (const member of members) {
        const copy = cloneNode(member)
        for (let passed = 0; passed < 20; passed += 1) tick(copy, 1)
      }

      expect(serializeStates(cluster)).toEqual(before)
    }),
    RUNS,
  )
})

test('a schedule produces the same states with and without an observer', () => {
  fc.assert(
    fc.property(schedules(), (schedule) => {
      const observed = createScheduleCluster(schedule)
      for (const member of observed.members.values()) member.isObserved = true
      runCommands(observed, schedule, 0, schedule.commands.length)

      expect(serializeStates(observed)).toEqual(serializeStates(runSchedule(schedule)))
    }),
    RUNS,
  )
})

function runCommands(cluster: Cluster, schedule: Schedule, from: number, to: number): void {
  for (const [offset, text] of schedule.commands.slice(from, to).entries()) {
    runCommand(cluster, text, from + offset)
  }
}
