// Runs that a search must not report. Each file in test/fixtures/false-alarms/ is decided as if the
// generator had written it, and as if the search had drawn its steps whose name begins with `fault`.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { Step } from '../../src/harness/scenario/schema.ts'
import { documentFromText, edit, set } from '../../src/search/document.ts'
import { runGeneratedBaseline } from '../../src/search/generated.ts'
import { type CaseResult, FaultCases, onlyBaseline } from '../../src/search/scenario-cases.ts'
import { nameExemptions } from './subjects.ts'

const isFault = ({ as }: Step) => `${as}`.startsWith('fault')

/** @param members Those that the model of a lifecycle predicts for the end. */
function runCase(name: string, members?: readonly string[], version?: string): CaseResult {
  const file = `test/fixtures/false-alarms/${name}.yaml`
  const saved = documentFromText(readFileSync(file, 'utf8'), { file, read: () => undefined })
  const whole = version ? edit(saved, [set(['etcd-version'], version)]) : saved
  const { steps = [] } = whole.input
  const [own, faults] = [steps.filter((step) => !isFault(step)), steps.filter(isFault)]
  const first = runGeneratedBaseline(edit(whole, [set(['steps'], own)]), {}, members)
  if (faults.length === 0) return onlyBaseline(first).run()
  expect(first.decision.failures).toEqual([])
  return new FaultCases(first, '1', {}).run(0, faults)
}

test.each([
  ['moved-member-needs-snapshot', 'readdressed'],
  ['voter-without-machine', 'off'],
  ['overdue-key-in-history', 'snapshot-drops-pending-write'],
  ['followers-joined-by-snapshot', 'stuck-snapshotting'],
  ['blocking-log-beside-cut-off-leader', 'logs-block-election'],
  ['panic-at-each-restart', 'snapshot-installed-again'],
  ['panic-after-forgotten-join', 'snapshot-installed-again'],
  ['majority-with-outdated-members', 'restart-forgets-commits'],
])('%s is attributed to %s', (name, exemptions) => {
  const result = runCase(name)

  expect(result.run.verdict.kind).toBe('expected-failure')
  expect(nameExemptions(result)).toBe(exemptions)
})

// docs/track-record.md lists this kind of false alarm. An excuse for it would also cover the defects that set off a known bug.
test('a step that hangs for a known bug fails if a later step removes the cause', () => {
  expect(runCase('step-hangs-for-known-bug').run.verdict.kind).toBe('failed')
})

test('the predicted members are not required after a permanent fault, even if it has ended', () => {
  const { run } = runCase('permanent-pause-ended', ['m1', 'm2', 'm3'])

  expect(run.failures).toEqual([])
})

test('a machine that is cut off for ever from its only peer does not have to join', () => {
  expect(runCase('joiner-cut-off-from-only-peer').run.failures).toEqual([])
})

test.each([
  ['leader-hangs-unnoticed', 'removed-member-hangs'],
  ['standby-beside-blocking-log', 'logs-block-election'],
])('in %s, the missing progress is attributed to %s', (name, bug) => {
  expect(runCase(name).run.verdict).toEqual({ kind: 'passed', knownBugs: [bug] })
})

test('a fault ends after all if it would keep a cluster from forming', () => {
  const { run, faults } = runCase('first-member-lost-for-ever')

  expect(run.failures).toEqual([])
  expect(faults).toMatchObject([{ crash: 'm1', duration: '20s' }])
})

test('a member takes the members of the database in a snapshot, even if they are newer than its index', () => {
  const { run } = runCase('snapshot-with-later-members')

  expect(run.failures).toEqual([])
})

test('a joiner may exit while its peers have yet to apply its addition again', () => {
  const { run, exemptions } = runCase('joiner-after-power-loss')

  expect(run.failures).toEqual([])
  expect(exemptions).toMatchObject([{ kind: 'exit', machine: 'm3' }])
})

test('a member need not catch up while its leaders take turns', () => {
  const { run } = runCase('leaders-take-turns')

  expect(run.violations).toEqual([])
})

test('a watcher need not catch up while its member is paused', () => {
  expect(runCase('paused-before-watcher-catches-up').run.violations).toEqual([])
})

test.each(['proxy-refresh-after-power-loss', 'former-sole-voter-elects-itself'])(
  '%s goes as the generated operator allows',
  (name) => {
    expect(runCase(name).run.verdict.kind).toBe('passed')
  },
)

test('on 3.4, a new member may exit for a heartbeat that was meant for its predecessor', () => {
  const { run, exemptions } = runCase('replaced-through-current-follower')

  expect(run.failures).toEqual([])
  expect(exemptions).toMatchObject([
    {
      error: expect.stringContaining('tocommit'),
      cause: { text: expect.stringContaining('removes member') },
    },
  ])
})

test.each(['3.4', '3.5', '3.6', '3.7'])(
  'on %s, a joiner may panic after a stale member list has given it a removed ID',
  (version) => {
    const { run, exemptions } = runCase('replaced-under-blocked-leader', undefined, version)

    expect(run.failures).toEqual([])
    expect(exemptions).toMatchObject([
      {
        error: expect.stringContaining('tocommit'),
        cause: { text: expect.stringContaining('stale member list') },
      },
    ])
  },
)
