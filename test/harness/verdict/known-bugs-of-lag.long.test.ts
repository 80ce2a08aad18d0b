// The three known upstream bugs that need a queue: their outcomes on real etcd, and the limits of the
// rules that recognize them.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { V3_VERSIONS } from '../../../src/base/version.ts'
import type { RunOptions } from '../../../src/harness/run/run.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { type Run, runScenario } from '../../../src/index.ts'

type Edit = readonly [from: string | RegExp, to: string]

const runText = (text: string, options: RunOptions = {}): Run =>
  runScenario(parseScenario(text, { file: 'lag.yaml', read: () => undefined }), options)

/** Runs the scenario of a bug without its `expected-failure` and its narration, after some edits. */
function runEdited(name: string, edits: readonly Edit[], options: RunOptions = {}): Run {
  const original = readFileSync(`scenarios/upstream/${name}.yaml`, 'utf8')
  const plain: readonly Edit[] = [
    [/^expected-failure:.*\n/m, ''],
    [/^narration:\n( .*\n)*/m, ''],
  ]
  const text = [...plain, ...edits].reduce((edited, [from, to]) => {
    expect(edited).toMatch(from)
    return edited.replace(from, to)
  }, original)
  return runText(text, options)
}

const onVersion = (version: string): Edit => [/^etcd-version:.*/m, `etcd-version: "${version}"`]
const addSteps = (...steps: readonly string[]): Edit => [
  /^expect:/m,
  `${steps.map((step) => `  - ${step}\n`).join('')}expect:`,
]
const NO_EXPECTATIONS: Edit = [/^expect:\n( .*\n)*/m, '']
const NO_SLOW_DISK: Edit = [/^ {2}- \{ at: \w+, slow-disk:.*\n/gm, '']
const LEFT_MAY_FAIL: Edit = ['as: left }', 'as: left, allow-failure: true }']

function outputOf({ trace }: Run, id: string): string | undefined {
  for (const { event } of trace)
    if (event.kind === 'etcdctl.exited' && event.id === id) return event.output.trim()
  return undefined
}

const listCauses = ({ failures }: Run) => [
  ...new Set(failures.map(({ knownBug }) => knownBug?.name)),
]

describe('leader-commits-with-old-voters', () => {
  const BUG = 'leader-commits-with-old-voters'

  test.each(V3_VERSIONS)('on %s, both sides acknowledge a write, and one is lost', (version) => {
    const run = runEdited(BUG, [onVersion(version)])

    expect(run.expectations.filter(({ holds }) => !holds)).toEqual([])
    expect(run.violations.map(({ invariant }) => invariant)).toContain('committed-entries-durable')
    expect(listCauses(run)).toEqual([BUG])
  })

  test('after the partition, the minority answers no linearizable read', () => {
    const reads = ['m1', 'm3'].map(
      (to) =>
        `{ at: 96s, etcdctl: { run: get /owner, to: ${to} }, as: ${to}-read, allow-failure: true }`,
    )
    const run = runEdited(BUG, [addSteps(...reads), ['duration: 84s', 'duration: 102s']])

    for (const id of ['m1-read', 'm3-read']) expect(outputOf(run, id)).toMatch(/deadline exceeded/)
  })

  test.each(V3_VERSIONS)('on %s, only the majority writes without the slow disk', (version) => {
    const run = runEdited(BUG, [onVersion(version), NO_SLOW_DISK, NO_EXPECTATIONS, LEFT_MAY_FAIL])

    expect(run.verdict).toEqual({ kind: 'passed' })
    expect([outputOf(run, 'right'), outputOf(run, 'left') === 'OK']).toEqual(['OK', false])
  })

  const LAGGING_LEADER = `
cluster: { size: 3, flags: [--strict-reconfig-check=false] }
steps:
  - { at: 8s, etcdctl: move-leader $m1 }
  - { at: 9s, slow-disk: { machine: m1, by: 30s, file: defrag } }
  - { at: 10s, etcdctl: { run: defrag, to: m1 }, allow-failure: true }
  - { at: 11s, etcdctl: { run: put /a 1, to: m2 } }`
  const addLearner = (at: string, number: number) =>
    `  - { at: ${at}, etcdctl: { run: "member add m${number} --learner --peer-urls=http://10.10.10.${number}:2380", to: m2 }, allow-failure: true }`

  test('is named if the deposed leader campaigns with a queued change', () => {
    const { verdict } = runText(`etcd-version: "3.4"${LAGGING_LEADER}
${addLearner('12s', 4)}
  - { at: 14s, isolate: m1 }
duration: 20s`)

    expect(verdict).toEqual({ kind: 'passed', knownBugs: [BUG] })
  })

  test('does not excuse a second change while the first is uncommitted', () => {
    const run = runText(`bugs: [two-changes-at-once]${LAGGING_LEADER}
  - { at: 11.5s, slow-disk: { machine: [m2, m3], by: 300ms, file: wal } }
${addLearner('12s', 4)}
${addLearner('12s', 5)}
duration: 14s`)

    expect(run.failures).toMatchObject([{ name: 'one-change-at-a-time' }])
    expect(listCauses(run)).toEqual([undefined])
  })

  test('does not excuse a split that another defect causes after the leader has caught up', () => {
    const run = runText(`bugs: [ack-before-fsync]${LAGGING_LEADER}
${addLearner('12s', 4)}
${addLearner('13s', 5)}
  - { at: 42s, partition: [[m3], [m1, m2]], duration: 2s }
  - { at: 42s, slow-disk: { machine: m2, by: 2s, file: wal }, duration: 1s }
  - { at: 42.5s, etcdctl: { run: put /a 2, to: m1 } }
  - { at: 43s, crash: { machine: m2, disk: unsynced-lost }, duration: 1s }
  - { at: 43s, isolate: m1 }
duration: 55s`)
    const split = run.failures.find(({ name }) => name === 'committed-entries-durable')

    expect(run.verdict.knownBugs).toEqual([BUG])
    expect(split).toBeDefined()
    expect(split?.knownBug).toBeUndefined()
  })
})

describe('change-applied-after-snapshot', () => {
  const BUG = 'change-applied-after-snapshot'

  test.each(['3.6', '3.7'])('on %s, both sides acknowledge a write', (version) => {
    const run = runEdited(BUG, [onVersion(version)])

    expect(run.expectations.filter(({ holds }) => !holds)).toEqual([])
    expect(listCauses(run)).toEqual([BUG])
  })

  /** Earlier releases allow one learner. The run ends before any data is at risk. */
  const WITH_ONE_LEARNER: readonly Edit[] = [
    ['--max-learners=2, ', ''],
    [/^.*(member add m5|promote: m5|move-leader \$m3|partition:|as: right|as: left).*\n/gm, ''],
    ['join: [m4, m5]', 'join: m4'],
    [/^expect:\n( .*\n)*/m, 'expect: [{ at: 96s, members: [m1, m2, m3, m4], on: m3 }]\n'],
  ]

  test.each(V3_VERSIONS)('on %s, Raft lacks a voter although the list is right', (version) => {
    const run = runEdited(BUG, [onVersion(version), ...WITH_ONE_LEARNER], { failOnKnownBugs: true })

    expect(run.failures).toMatchObject([
      { name: 'voters-match-log', knownBug: expect.objectContaining({ name: BUG }) },
    ])
  })

  test.each(V3_VERSIONS)('on %s, Raft keeps a learner that has been removed', (version) => {
    const edits: readonly Edit[] = [
      ...WITH_ONE_LEARNER,
      ['promote: m4', 'remove-member: m4'],
      ['m3, m4], on', 'm3], on'],
    ]
    const run = runEdited(BUG, [onVersion(version), ...edits], { failOnKnownBugs: true })

    expect(run.failures).toContainEqual(
      expect.objectContaining({
        message: expect.stringMatching(/Raft has a learner that the log .* has removed/),
        knownBug: expect.objectContaining({ name: BUG }),
      }),
    )
  })

  test.each(['3.6', '3.7'])('on %s, only the majority writes without the slow disk', (version) => {
    const run = runEdited(BUG, [
      onVersion(version),
      NO_SLOW_DISK,
      NO_EXPECTATIONS,
      LEFT_MAY_FAIL,
      ['duration: 108s', 'duration: 112s'],
    ])

    expect(run.verdict).toEqual({ kind: 'passed' })
    expect([outputOf(run, 'right'), outputOf(run, 'left') === 'OK']).toEqual(['OK', false])
  })

  test('does not excuse wrong voters that have another cause', () => {
    const run = runText(`
bugs: [learner-counts]
cluster: 3
steps: [{ at: 10s, join: { machine: m4, learner: true } }]
duration: 20s`)

    expect(run.failures).toContainEqual(expect.objectContaining({ name: 'voters-match-log' }))
    expect(run.verdict.knownBugs).toBeUndefined()
  })
})

describe('queued-revokes-outlive-leader', () => {
  const BUG = 'queued-revokes-outlive-leader'

  /** Returns how many leases end, of those that are renewed at 23s. It uses the limits of real etcd. */
  function countLostLeases(version: string, count: number) {
    const ids = Array.from({ length: count }, (_, index) => index + 1)
    const post = (at: string, path: string, body: string) =>
      `  - { at: ${at}, curl: { url: "http://10.10.10.2:2379/v3/lease/${path}", method: POST, body: '${body}' } }`
    const run = runText(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 6s, etcdctl: move-leader $m2 }
${ids.map((id) => post('7s', 'grant', `{"ID":${id},"TTL":10}`)).join('\n')}
  - { at: 9s, etcdctl: move-leader $m1 }
  - { at: 19.7s, partition: [[m1], [m2, m3]], duration: 4s }
${ids.map((id) => post('23s', 'keepalive', `{"ID":${id}}`)).join('\n')}
  - { at: 30s, etcdctl: { run: lease list, to: m2 }, as: list }
duration: 31s`)
    const left = Number(/found (\d+) leases/.exec(outputOf(run, 'list') ?? '')?.[1])
    return { lost: count - left, verdict: run.verdict }
  }

  test.each(V3_VERSIONS)('on %s, 24 of 40 renewed leases end, and none of 16', (version) => {
    expect(countLostLeases(version, 40)).toEqual({
      lost: 24,
      verdict: { kind: 'passed', knownBugs: [BUG] },
    })
    expect(countLostLeases(version, 16)).toEqual({ lost: 0, verdict: { kind: 'passed' } })
  })

  test('both leases survive if they are renewed in time, without the partition', () => {
    const edits: Edit[] = [NO_EXPECTATIONS, [/^.*partition:.*\n/m, ''], [/at: 24s/g, 'at: 19s']]
    const run = runEdited(BUG, edits)

    expect([run.verdict, outputOf(run, 'read')]).toEqual([{ kind: 'passed' }, '1\n2'])
  })

  test('does not excuse a new leader that fails to refresh the leases', () => {
    const run = runEdited(BUG, [
      NO_EXPECTATIONS,
      [/^cluster:/m, 'bugs: [lease-not-refreshed-on-promote]\n$&'],
    ])

    expect(run.failures.find(({ name }) => name === 'lease-never-early')).not.toHaveProperty(
      'knownBug',
    )
  })
})
