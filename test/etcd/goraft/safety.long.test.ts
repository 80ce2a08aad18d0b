import fc from 'fast-check'
import { assert, describe, expect, test } from 'vitest'
import { type GoRaftRules, REAL_GORAFT_RULES } from '../../../src/etcd/goraft/bug-hooks.ts'
import { entriesAfter, entryAt } from '../../../src/etcd/goraft/log.ts'
import { type GoRaft, restoreRaft } from '../../../src/etcd/goraft/raft.ts'
import { step } from '../../../src/etcd/goraft/step.ts'
import { propertyRuns } from '../../support/long-suite.ts'
import {
  applyAll,
  bootstrapLog,
  Cluster,
  command,
  type Delivery,
  EMPTY_DISK,
  feed,
  settings,
  takeEffects,
} from './cluster.ts'

const KINDS = ['deliver', 'tick', 'propose', 'lose', 'repeat-vote', 'election'] as const

/**
 * Steps of an adversarial scheduler. `choice` selects a member or a message, modulo their number.
 */
const moves = fc.array(
  fc.record({
    kind: fc.oneof(
      { weight: 12, arbitrary: fc.constant(KINDS[0]) },
      { weight: 6, arbitrary: fc.constant(KINDS[1]) },
      { weight: 2, arbitrary: fc.constant(KINDS[2]) },
      { weight: 1, arbitrary: fc.constantFrom(KINDS[3], KINDS[4]) },
      { weight: 1, arbitrary: fc.constant(KINDS[5]) },
    ),
    choice: fc.nat({ max: 999 }),
  }),
  { minLength: 100, maxLength: 400, size: 'max' },
)

const clusters = fc.record({ count: fc.constantFrom(3, 4, 5), seed: fc.nat(), moves })

type Schedule = typeof clusters extends fc.Arbitrary<infer S> ? S : never

interface RunOptions {
  readonly watch?: NonNullable<Cluster['watch']>
  readonly rules?: Partial<GoRaftRules>
}

function play({ count, seed, moves }: Schedule, options: RunOptions = {}): Cluster {
  const names = ['m1', 'm2', 'm3', 'm4', 'm5'].slice(0, count)
  const cluster = new Cluster(names, seed, { ...REAL_GORAFT_RULES, ...options.rules })
  if (options.watch) cluster.watch = options.watch
  for (const move of moves) perform(cluster, names, move)
  return cluster
}

function perform(
  cluster: Cluster,
  names: readonly string[],
  move: Schedule['moves'][number],
): void {
  const { kind, choice } = move
  const leading = names.filter((name) => cluster.member(name).state === 'leader')
  const leader = leading[choice % Math.max(1, leading.length)]
  const name = names[choice % names.length] ?? 'm1'
  const delivery = cluster.deliveries[choice % Math.max(1, cluster.deliveries.length)]
  if (kind === 'election') cluster.input(name, { kind: 'election-due' })
  else if (kind === 'propose' && leader) {
    cluster.input(leader, { kind, command: command('work'), requestId: 0 })
  } else if (kind === 'tick' && leader) {
    const peer = names[Math.floor(choice / 7) % names.length] ?? 'm1'
    cluster.input(leader, { kind: 'heartbeat-due', peer })
  } else if (delivery) transport(cluster, delivery, kind)
}

function transport(cluster: Cluster, delivery: Delivery, kind: string): void {
  if (kind === 'deliver') cluster.deliver(delivery)
  if (kind === 'lose') cluster.lose(delivery)
  if (kind === 'repeat-vote' && delivery.kind === 'vote-request') {
    // The reply to the duplicate is discarded: an HTTP request has only one response.
    cluster.input(delivery.to, { kind: delivery.kind, requestId: -1, message: delivery.message })
  }
}

function logOf(raft: GoRaft) {
  return entriesAfter(raft.log, raft.log.startIndex, raft.log.lastIndex)
}

/** Violations of Log Matching: logs that differ before an entry with the same index and term. */
function disagreements(cluster: Cluster): unknown[] {
  const found: unknown[] = []
  const members = [...cluster.members.values()]
  for (const one of members) {
    for (const other of members) {
      let agreed = Math.min(one.log.lastIndex, other.log.lastIndex)
      while (agreed > 0 && entryAt(one.log, agreed)?.term !== entryAt(other.log, agreed)?.term) {
        agreed -= 1
      }
      for (let index = 1; index <= agreed; index += 1) {
        const [left, right] = [entryAt(one.log, index), entryAt(other.log, index)]
        if (left?.term !== right?.term || left?.command !== right?.command) {
          found.push([one.settings.name, other.settings.name, index])
        }
      }
    }
  }
  return found
}

/** Violations of State Machine Safety: different entries applied at the same index. */
function conflicts(cluster: Cluster): unknown[] {
  const found: unknown[] = []
  const sequences = [...cluster.applied.values()]
  const longest = sequences.reduce((best, each) => (each.length > best.length ? each : best))
  for (const sequence of sequences) {
    sequence.forEach((entry, position) => {
      const other = longest[position]
      if (other?.index !== entry.index || other.term !== entry.term) found.push([entry, other])
    })
  }
  return found
}

const severalLeaders = (cluster: Cluster) =>
  [...cluster.leaders].filter(([, names]) => names.size > 1)

const panics = (cluster: Cluster) => cluster.effects.filter(({ effect }) => effect.kind === 'panic')

describe('without restarts or delayed appends', () => {
  test('the cluster is safe and commits again after the faults stop', () => {
    fc.assert(
      fc.property(clusters, (schedule) => {
        const cluster = play(schedule)
        cluster.run(20_000_000)
        const leader = cluster.leader()
        if (leader === undefined) throw new Error('no leader after healing')
        const last = command('last')
        cluster.input(leader.settings.name, { kind: 'propose', command: last, requestId: 0 })
        cluster.run(21_000_000)

        const ends = [...cluster.applied.values()].map((entries) => entries.at(-1)?.command)
        expect(ends).toEqual(ends.map(() => last))
        expect(severalLeaders(cluster)).toEqual([])
        expect(disagreements(cluster)).toEqual([])
        expect(conflicts(cluster)).toEqual([])
        expect(panics(cluster)).toEqual([])
      }),
      { numRuns: propertyRuns(60) },
    )
  })

  test('the cluster is safe immediately after the faults', () => {
    fc.assert(
      fc.property(clusters, (schedule) => {
        const cluster = play(schedule)

        expect(severalLeaders(cluster)).toEqual([])
        expect(disagreements(cluster)).toEqual([])
        expect(conflicts(cluster)).toEqual([])
        expect(panics(cluster)).toEqual([])
      }),
      { numRuns: propertyRuns(400) },
    )
  })
})

describe('the random schedules detect an injected bug', () => {
  const schedules = fc.sample(clusters, { numRuns: 300, seed: 7 })

  function isUnsafe(schedule: (typeof schedules)[number], rules: Partial<GoRaftRules>): boolean {
    const cluster = play(schedule, { rules })
    return (
      severalLeaders(cluster).length > 0 ||
      disagreements(cluster).length > 0 ||
      conflicts(cluster).length > 0 ||
      panics(cluster).length > 0
    )
  }

  const injectedBugs: readonly [string, Partial<GoRaftRules>][] = [
    ['the quorum is one too small', { quorum: (memberCount) => Math.floor(memberCount / 2) }],
    ['every vote is granted', { mayGrantVote: () => true }],
    [
      'appends skip the consistency check',
      { logMatches: (place) => place.prevLogIndex <= place.lastIndex },
    ],
    [
      'entries commit without a quorum',
      { committableIndex: (count) => Math.max(...count.matchIndexes) },
    ],
  ]

  test.each(injectedBugs)('%s', (_name, rules) => {
    const schedule = schedules.find((candidate) => isUnsafe(candidate, rules))

    assert(schedule !== undefined, 'no schedule detects the bug')
    expect(isUnsafe(schedule, {})).toBe(false)
  })
})

test('a clone behaves like its original and shares no mutable state', () => {
  fc.assert(
    fc.property(clusters, (schedule) => {
      play(schedule, {
        watch: (before, input, after) => {
          step(before, input, 0)
          takeEffects(before)
          applyAll(before, 0, () => takeEffects(before))

          expect(before).toEqual(after)
        },
      })
    }),
    { numRuns: propertyRuns(25) },
  )
})

describe('known safety bugs of etcd 0.4', () => {
  const deliverAll = (cluster: Cluster, member: string) => {
    for (const delivery of cluster.deliveries.filter((each) => each.to === member))
      cluster.deliver(delivery)
  }

  test('a restarted member votes twice, causing two leaders in one term and a panic', () => {
    const names = ['m1', 'm2', 'm3']
    const cluster = new Cluster(names, 1)
    cluster.input('m1', { kind: 'election-due' })
    deliverAll(cluster, 'm2')
    deliverAll(cluster, 'm1')
    const entries = bootstrapLog(names)
    const restarted = restoreRaft(settings('m2'), { ...EMPTY_DISK, entries, commitIndex: 3 })
    applyAll(restarted, 0, () => {})
    feed(restarted, { kind: 'start' })
    cluster.add(restarted)
    cluster.deliveries = []
    cluster.input('m3', { kind: 'election-due' })
    deliverAll(cluster, 'm2')
    deliverAll(cluster, 'm3')
    const leaders = new Set(cluster.leaders.get(1))
    cluster.input('m1', { kind: 'heartbeat-due', peer: 'm3' })
    deliverAll(cluster, 'm3')

    expect(leaders).toEqual(new Set(['m1', 'm3']))
    expect(panics(cluster)).toEqual([
      {
        member: 'm3',
        atUs: 0,
        effect: { kind: 'panic', message: 'leader.elected.at.same.term.1' },
      },
    ])
  })

  test('a delayed append truncates a committed entry on a follower', () => {
    const cluster = new Cluster(['m1', 'm2', 'm3'], 1)
    cluster.input('m1', { kind: 'election-due' })
    deliverAll(cluster, 'm2')
    deliverAll(cluster, 'm1')
    cluster.input('m1', { kind: 'heartbeat-due', peer: 'm2' })
    const late = cluster.deliveries.find((delivery) => delivery.kind === 'append-request')
    if (late === undefined) throw new Error('nothing was sent')
    cluster.lose(late)
    cluster.input('m1', { kind: 'propose', command: command('paid'), requestId: 0 })
    cluster.input('m1', { kind: 'heartbeat-due', peer: 'm2' })
    deliverAll(cluster, 'm2')
    deliverAll(cluster, 'm1')
    const applied = cluster.applied.get('m1')?.map((entry) => entry.command.name)

    cluster.deliver(late)

    expect(applied).toEqual(['raft:nop', 'paid'])
    expect(logOf(cluster.member('m2')).map((entry) => entry.command.name)).toEqual([
      'etcd:join',
      'etcd:join',
      'etcd:join',
      'raft:nop',
    ])
  })
})
