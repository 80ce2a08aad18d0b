// Fixes that docs/etcd-bugs/ proposes, as replaced hooks. This file uses only the public API.

import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { check } from '../src/frontends/testing/testing.ts'
import {
  type EtcdVersion,
  type InjectedBug,
  type Run,
  runScenario,
  type ScenarioInput,
  scenario,
} from '../src/index.ts'

const waitAsLeader: InjectedBug = {
  name: 'wait-as-leader',
  hooks: { member: { awaitsMemberChange: () => true } },
}
const applyChangesFirst: InjectedBug = {
  name: 'apply-changes-first',
  hooks: { raft: { appliesChangesBeforeSnapshot: true } },
}
const readIfVoter: InjectedBug = {
  name: 'read-if-voter',
  hooks: { raft: { skipsReadQuorum: (read) => read.isVoter && !read.wasDeferred } },
}
const readAfterCommit: InjectedBug = {
  name: 'read-after-commit',
  hooks: { raft: { skipsReadQuorum: (read) => read.mayRead } },
}
const bothReadFixes: InjectedBug = {
  name: 'both-read-fixes',
  hooks: { raft: { skipsReadQuorum: (read) => read.isVoter && read.mayRead } },
}
const revokeAsLeader: InjectedBug = {
  name: 'revoke-as-leader',
  hooks: { member: { revokesExpiredLease: (isStillLeader) => isStillLeader } },
}
const discardEmptyWal: InjectedBug = {
  name: 'discard-empty-wal',
  hooks: { member: { discardsEmptyWal: true } },
}
const writeMembersFirst: InjectedBug = {
  name: 'write-members-first',
  hooks: { member: { createsWalWithMembers: true } },
}
const limitVersionRequests: InjectedBug = {
  name: 'limit-version-requests',
  hooks: { member: { limitsVersionRequests: () => true } },
}

/**
 * Loads the scenario of a bug without its `expected-failure`, its narration and the responses that
 * it expects because of the bug. A stale read may fail instead, and so may a request in a partition.
 */
function load(bug: string): ScenarioInput {
  const text = readFileSync(`scenarios/upstream/${bug}.yaml`, 'utf8')
  return parse(
    text
      .replace(/^expected-failure:.*/m, '')
      .replace(/^narration:\n( .*\n)*/m, '')
      .replace(/^.*response: (left|right|read),.*\n/gm, '')
      .replace(/^expect:\n(?! )/m, '')
      .replace(/\{ run: get k, to: m1 \}|as: (left|right|read)\b/g, '$&, allow-failure: true'),
  )
}

const outputOf = ({ trace }: Run): string =>
  [...trace].flatMap(({ event }) => (event.kind === 'etcdctl.exited' ? event.output : [])).join('')

interface Case {
  readonly bug: string
  readonly fix: InjectedBug
  readonly versions: readonly EtcdVersion[]
  /** The fixes of other bugs that faults can set off in this scenario. Default: none. */
  readonly otherFixes?: readonly InjectedBug[]
  /** Seeds with which the scenario shows the bug. Default: 1 and 2. */
  readonly seeds?: readonly number[]
  /** Whether a client saw the bug, regardless of any invariant. Default: an expectation failed. */
  readonly isSeen?: (run: Run) => boolean
}

const ALL = ['3.4', '3.5', '3.6', '3.7'] as const
const OLD = ['3.4', '3.5'] as const
const NEW = ['3.6', '3.7'] as const
const readsOld = (run: Run) => outputOf(run).includes('k\nold\n')
const minorityWrites = ({ trace }: Run) =>
  [...trace].some(
    ({ event }) =>
      event.kind === 'etcdctl.exited' && event.id === 'left' && event.output === 'OK\n',
  )

const CASES: readonly Case[] = [
  {
    bug: 'leader-commits-with-old-voters',
    fix: waitAsLeader,
    versions: ALL,
    isSeen: minorityWrites,
  },
  {
    bug: 'change-applied-after-snapshot',
    fix: applyChangesFirst,
    otherFixes: [waitAsLeader],
    versions: NEW,
    isSeen: minorityWrites,
  },
  {
    bug: 'queued-revokes-outlive-leader',
    fix: revokeAsLeader,
    versions: ALL,
    isSeen: (run) => !outputOf(run).includes('1\n2\n'),
  },
  { bug: 'read-from-removed-leader', fix: readIfVoter, versions: ALL, isSeen: readsOld },
  { bug: 'read-before-first-commit', fix: readAfterCommit, versions: NEW, isSeen: readsOld },
  {
    bug: 'resumed-leader-revokes-lease',
    fix: revokeAsLeader,
    versions: ALL,
    seeds: [17, 18],
    isSeen: (run) => !outputOf(run).endsWith('a\n1\n'),
  },
  { bug: 'wal-without-members', fix: writeMembersFirst, versions: ALL },
  { bug: 'joiners-wait-for-each-other', fix: limitVersionRequests, versions: OLD },
  { bug: 'shutdown-waits-for-frozen-peer', fix: limitVersionRequests, versions: OLD },
]

const hasFailedExpectation = (run: Run) => run.expectations.some(({ holds }) => !holds)

describe.each(CASES)('the fix of $bug', (one) => {
  const { bug, fix, otherFixes = [], versions, seeds = [1, 2], isSeen = hasFailedExpectation } = one

  test.each(versions)('makes its scenario pass on %s', (version) => {
    const input = scenario({ ...load(bug), 'etcd-version': version })
    for (const seed of seeds.map(String)) {
      const real = runScenario(input, { seed })
      const fixed = runScenario(input, { seed, bugs: [fix], failOnKnownBugs: true })

      expect(real.verdict.knownBugs).toEqual([bug])
      expect(isSeen(real)).toBe(true)
      expect(fixed.verdict).toEqual({ kind: 'passed' })
      expect(isSeen(fixed)).toBe(false)
    }
  })

  // A search fails by itself if the fix changes no decision.
  test('passes a search that excuses no known bug', async () => {
    const bugs = [fix, ...otherFixes]
    await check(load(bug), { seed: seeds[0] ?? 1, runs: 3, bugs, failOnKnownBugs: true })
  })
})

test.each([
  ['read-from-removed-leader', readAfterCommit],
  ['read-before-first-commit', readIfVoter],
])('%s is not fixed by the fix of the other read, but by both together', (bug, other) => {
  const input = scenario({ ...load(bug), 'etcd-version': '3.6' })

  expect(readsOld(runScenario(input, { bugs: [other] }))).toBe(true)
  expect(runScenario(input, { bugs: [bothReadFixes] }).verdict).toEqual({ kind: 'passed' })
})

test('change-applied-after-snapshot is not fixed by a leader that waits', () => {
  const input = scenario(load('change-applied-after-snapshot'))

  expect(minorityWrites(runScenario(input, { bugs: [waitAsLeader] }))).toBe(true)
})

describe('discarding every empty WAL locks out a member that etcd would restart', () => {
  const expectLockedOut = (input: Omit<ScenarioInput, 'duration'>, error: string) => {
    const end = [{ at: '30s', healthy: true } as const, ...(input.expect ?? [])]
    const built = scenario({ ...input, expect: end, duration: '30s' })
    const harmed = runScenario(built, { bugs: [discardEmptyWal] })
    const errors = [...harmed.trace].flatMap(({ event }) =>
      event.kind === 'etcd.failed' ? event.error : [],
    )

    expect(runScenario(built).verdict).toEqual({ kind: 'passed' })
    expect(runScenario(built, { bugs: [writeMembersFirst] }).verdict).toEqual({ kind: 'passed' })
    expect(hasFailedExpectation(harmed)).toBe(true)
    expect(errors).toContainEqual(expect.stringContaining(error))
  }

  test('if it has registered for v2 discovery', () => {
    const when = { kind: 'raft.appended', machine: 'm1' } as const
    const crash = { machine: 'm1', disk: 'unsynced-lost' } as const
    expectLockedOut(
      {
        'etcd-version': '3.5',
        cluster: { size: 3, bootstrap: 'discovery' },
        steps: [{ at: '0s', when, crash, duration: '1s' }],
      },
      'has previously registered',
    )
  })

  test('if it joins, and the members have changed since its first start', () => {
    const join = load('join-waits-for-frozen-peer')
    const [moveLeader, add, , { start }] = Object(join.steps)
    const mistyped = { ...start, flags: [...start.flags, '--auth-token=bogus'] }
    expectLockedOut(
      {
        ...join,
        'allow-skipped': ['--auth-token'],
        expect: [{ at: '16s', 'exit-code': 1, on: 'm4' }],
        steps: [
          moveLeader,
          add,
          { at: '14s', start: mistyped },
          { at: '18s', etcdctl: { run: 'member remove $m3', to: 'm1' } },
          { at: '20s', start },
        ],
      },
      'member count is unequal',
    )
  })
})

describe('on a release without its bug, a scenario violates no invariant', () => {
  const rows = readFileSync('docs/reference/known-bugs.md', 'utf8').split('\n')
  /** These bugs need a protocol of discovery that the other releases lack. */
  const withoutCounterpart = [
    'discovery-watch-compacted',
    'discovery-watch-without-leader',
    'proxy-cannot-restart',
  ]

  /** Returns the releases that the reference does not list for a bug. */
  function listCorrectReleases(bug: string): readonly EtcdVersion[] {
    const cell = rows.find((row) => row.startsWith(`| [\`${bug}\`]`))?.split('|')[2] ?? ''
    const [listed = ''] = cell.split(', also')
    const releases = listed.match(/3\.\d/g) ?? []
    // The bug is in all of 3.x, or in 0.4, whose scenarios suit no other release.
    if (releases.length === 0) return []
    const [first = '', last = first] = releases
    return ALL.filter((one) =>
      listed.includes(' to ') ? one < first || one > last : !releases.some((had) => had === one),
    )
  }

  const cases = readdirSync('scenarios/upstream')
    .map((file) => file.replace('.yaml', ''))
    .filter((bug) => !withoutCounterpart.includes(bug))
    .flatMap((bug) => listCorrectReleases(bug).map((version) => [bug, version] as const))

  test('the reference names such releases', () => {
    expect(cases).toContainEqual(['forced-start-undone', '3.7'])
    expect(cases).toContainEqual(['lock-without-lease', '3.5'])
  })

  test.each([...cases, ['abandoned-snapshot-returns', '3.7'] as const])(
    '%s on %s',
    (bug, version) => {
      const text = readFileSync(`scenarios/upstream/${bug}.yaml`, 'utf8')
      const { 'expected-failure': _, narration: __, ...input } = parse(text)
      const run = runScenario(scenario({ ...input, 'etcd-version': version }))

      expect(run.violations).toEqual([])
      expect(run.verdict.knownBugs).toBeUndefined()
    },
  )
})
