import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { RAFT_3_4, RAFT_LATEST, type RaftVersion } from '../../src/etcd/raft/version.ts'
import { sampleCases } from '../support/long-suite.ts'
import { playSchedule, raft34 } from './raft/schedule/kind.ts'

const FOLDER = new URL('../fixtures/raft-3.4/', import.meta.url)
const schedules = readdirSync(FOLDER).filter((file) => file.endsWith('.ndjson'))

const read = (file: string): string => readFileSync(new URL(file, FOLDER), 'utf8')

test.each(sampleCases(schedules))('%s matches the raft library of etcd 3.4', (file) => {
  expect(raft34.play(read(file), file)).toBeUndefined()
})

/** For each behaviour that is specific to etcd 3.4, a recorded schedule that depends on it. */
const VERSION_DIFFERENCES: readonly (readonly [keyof RaftVersion, string])[] = [
  ['holdsResponsesUntilDurable', 'handed-again-1'],
  ['countsSelfImmediately', 'lone-9'],
  ['rejectionHint', 'demoted-target-1'],
  ['probesBelowMatch', 'foreign-log-1'],
  ['missingTermIsZero', 'quiet-compaction-1'],
  ['fullWindow', 'window-3'],
  ['resumesCaughtUpProbe', 'foreign-log-1'],
  ['resendsCommit', 'behind-snapshot-1'],
  ['snapshotEndsAt', 'part-of-snapshot-1'],
  ['readContext', 'lone-9'],
  ['forwardingRewritesSender', 'transfers-12'],
  ['acceptsReadIndexFromNonMembers', 'storm-8'],
  ['campaignChecks', 'slow-restore-1'],
  ['keepsTransferToDemoted', 'demoted-target-1'],
  ['repeatsUnstableEntries', 'handed-again-1'],
]

test.each(VERSION_DIFFERENCES)('with the latest behaviour for %s, %s diverges', (rule, name) => {
  const version = { ...RAFT_3_4, [rule]: RAFT_LATEST[rule] }

  expect(playSchedule(read(`${name}.ndjson`), version)).toMatch(/^line \d+ \(node \d, [a-z-]+\): /)
})

test('covers every behaviour that differs between 3.4 and the latest version', () => {
  const names = Object.keys(RAFT_LATEST) as (keyof RaftVersion)[]

  expect(names.filter((name) => RAFT_LATEST[name] !== RAFT_3_4[name])).toEqual(
    names.filter((name) => VERSION_DIFFERENCES.some(([needed]) => needed === name)),
  )
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['calm-1', '"timeouts":[16]', '"timeouts":[16,16]', 'extra timeouts drawn: expected 0'],
  ['calm-1', '"kind":"app-resp"', '"kind":"app-resp","commit":1', 'Ready: expected {'],
  ['calm-1', ',"refused":"proposal-dropped"', '', 'refused: expected undefined'],
  ['calm-1', '"conf":[{"voters":[1,2,3]}', '"conf":[{"voters":[1,2]}', 'conf: expected '],
  ['removed-winner-1', ',"panic":"removed-candidate-won"', '', 'panic: expected undefined'],
] as const)('in %s, reports a change to %s', (name, before, after, expected) => {
  const recorded = read(`${name}.ndjson`)

  expect(recorded.includes(before)).toBe(true)
  expect(raft34.play(recorded.replace(before, after), name)).toContain(expected)
})
