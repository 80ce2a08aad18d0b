// The rules by which a member pieces its state together at a start, and the bugs that follow from them.
// The outcomes were measured on 3.4.23, 3.5.30, 3.6.14 and 3.7.1.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { recordsOf } from '../../../src/harness/engine/run-view.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/index.ts'
import {
  listProcedures,
  type Release,
  startProcedure,
  stopAt,
} from '../../property/crash-points.ts'

function finish(run: Simulation, machine: string) {
  run.runToEnd()
  const outputs = recordsOf(run, 'etcdctl.exited')
  return {
    run,
    reads: recordsOf(run, 'data-dir.read', machine).map(({ event }) => event),
    errors: recordsOf(run, 'etcd.failed', machine)
      .map(({ event }) => event.error)
      .join('\n'),
    isHealthy: run.healthProblems()?.length === 0,
    outputOf: (id: string) => outputs.find(({ event }) => event.id === id)?.event.output.trim(),
  }
}

const runYaml = (release: Release, yaml: string, machine: string) =>
  finish(Simulation.start(scenario({ ...parse(yaml), 'etcd-version': release })), machine)

const NO_DATABASE = /backend from snapshot.*snapshot file doesn't exist/
const GAP = /slice bounds out of range/

describe.for(['3.4', '3.5', '3.6', '3.7'] as const)('etcd %s', (release) => {
  const loseFile = (file: string, snapshotCount: number) =>
    runYaml(
      release,
      `
cluster: { size: 1, flags: [--snapshot-count=${snapshotCount}] }
steps:
  - { at: 5s, etcdctl: put k old, repeat: 15, every: 10ms }
  - { at: 6s, crash: m1, duration: 2s }
  - { at: 7s, wipe: { machine: m1, file: ${file} } }
  - { at: 12s, etcdctl: { run: put other 1, timeout: 1s }, as: write }
  - { at: 14s, etcdctl: get k --print-value-only, as: read }
duration: 15s`,
      'm1',
    )
  const procedures = listProcedures(release)
  const killAt = (name: keyof typeof procedures, step: Parameters<typeof stopAt>[1]) => {
    const procedure = procedures[name]
    return finish(
      startProcedure(release, procedure, stopAt(procedure, step, 'kill')),
      procedure.machine,
    )
  }

  test('R1, R6: without a WAL, it bootstraps again, keeps its database, and answers no request up to its index', () => {
    const { run, reads, outputOf } = loseFile('wal', 1000)
    expect(recordsOf(run, 'cluster.bootstrapped')).toHaveLength(2)
    expect(reads).toMatchObject([{ lastIndex: 0, databaseIndex: 19 }])
    expect(['k', 'other'].map((key) => run.members()[0]?.view.getV3?.(key))).toEqual([
      'old',
      undefined,
    ])
    expect(outputOf('write')).toMatch(/deadline exceeded/)
    // From 3.6 on, the member's own publication is skipped too, so it accepts no write.
    expect(run.violations().some(({ data }) => data?.skippedIndex)).toBe(release < '3.6')
  })

  test('R2: a snapshot file counts only with its record', () => {
    expect(killAt('own snapshot', 'snapshot-file').reads[0]).toMatchObject({
      snapshotFiles: [11],
      snapshotIndex: 0,
    })
    expect(killAt('own snapshot', 'snapshot-record').reads[0]).toMatchObject({ snapshotIndex: 11 })
  })

  test('R2: a record counts only once a HardState commits its index', () => {
    const { reads, isHealthy } = killAt('received snapshot', 'receive-record')
    expect(reads[1]?.snapshotFiles.at(-1)).toBeGreaterThan(20)
    expect(reads[1]?.snapshotIndex).toBe(reads[0]?.snapshotIndex)
    expect(isHealthy).toBe(true)
  })

  test('R2: without snapshot files, it reads the log from the start, and 3.7 from the last record', () => {
    const { reads, outputOf, run } = loseFile('snapshot', 10)
    expect(reads).toMatchObject([{ snapshotFiles: [], snapshotIndex: release === '3.7' ? 11 : 0 }])
    expect([outputOf('write'), outputOf('read'), run.violations()]).toEqual(['OK', 'old', []])
  })

  test('R3: a received database replaces one that is behind the snapshot', () => {
    const { reads, isHealthy } = killAt('received snapshot', 'receive-hard-state')
    expect(reads[1]?.snapshotIndex).toBeGreaterThan(20)
    expect(reads[1]?.databaseIndex).toBe(reads[1]?.snapshotIndex)
    expect(isHealthy).toBe(true)
  })

  test('R3: a missing database is rebuilt from the log, but not after a snapshot', () => {
    const { outputOf, run } = loseFile('database', 1000)
    expect([outputOf('read'), run.violations()]).toEqual(['old', []])
    expect(loseFile('database', 10).errors).toMatch(NO_DATABASE)
  })

  test('R2: a restored member can do without its snapshot file', () => {
    const wipe = { at: '32.5s', wipe: { machine: 'm1', file: 'snapshot' } } as const
    const { run, isHealthy } = finish(
      startProcedure(release, procedures['restore alone'], wipe),
      'm1',
    )
    expect([isHealthy, run.violations()]).toEqual([true, []])
  })

  test('R3: a defragmentation brings back the deleted database of a running member', () => {
    const wipe = { at: '10s', wipe: { machine: 'm1', file: 'database' } } as const
    const defrag = { at: '11s', etcdctl: { run: 'defrag', to: 'm1' } }
    expect(
      finish(startProcedure(release, procedures['own snapshot'], wipe, defrag), 'm1').errors,
    ).toBe('')
  })

  test('R4: without the file of a received snapshot, the log has a gap, except on 3.7', () => {
    const wipe = { at: '32.5s', wipe: { machine: 'm3', file: 'snapshot' } } as const
    const { errors } = finish(startProcedure(release, procedures['received snapshot'], wipe), 'm3')
    expect(errors).toMatch(release === '3.7' ? /^$/ : GAP)
  })

  test('R5: a torn last record is cut off', () => {
    const procedure = procedures['own snapshot']
    const [kept, torn] = (['kept', 'torn'] as const).map((disk) =>
      finish(startProcedure(release, procedure, stopAt(procedure, 'wal-append', disk)), 'm1'),
    )
    expect(torn?.reads[0]?.lastIndex).toBe((kept?.reads[0]?.lastIndex ?? 0) - 1)
    expect(torn?.isHealthy).toBe(true)
  })

  test('after a restart, it still tells a removed member of the removal', () => {
    const { run } = runYaml(
      release,
      `
cluster: 2
steps:
  - { at: 5s, crash: [m1, m2] }
  - { at: 6s, boot: { machine: m1, flags: [--force-new-cluster] } }
  - { at: 11s, reboot: { machine: m1, flags: [] } }
  - { at: 16s, boot: m2 }
duration: 20s`,
      'm2',
    )
    expect(run.members().map(({ machine }) => machine)).toEqual(['m1'])
  })

  /** Runs a scenario of scenarios/upstream/, optionally with a replacement that makes it a control. */
  function runBug(name: string, machine: string, from: string | RegExp = '', to = '') {
    const text = readFileSync(`scenarios/upstream/${name}.yaml`, 'utf8')
    expect(text).toMatch(from)
    const yaml = text.replace(from, to).replace(/^narration:\n( .*\n)*/m, '')
    return runYaml(
      release,
      release === '3.4' ? yaml.replaceAll('etcdutl:', 'etcdctl:') : yaml,
      machine,
    )
  }

  test('R4: overwritten entries return, unless a write follows the snapshot', () => {
    const name = 'overwritten-entries-return'
    expect(runBug(name, 'm1').outputOf('read')).toBe('')
    expect(runBug(name, 'm1', 'after: 10ms', 'after: 110ms').outputOf('read')).toBe('k\nv')
  })

  test('after an interrupted restore, a healthy member reads the old value', () => {
    const name = 'interrupted-restore'
    const step = release === '3.4' ? 'restore-database' : 'restore-members'
    const { outputOf, isHealthy } = runBug(name, 'm3', 'restore-members', step)
    expect([outputOf('read'), isHealthy]).toEqual(['owner\nold', true])
    expect(runBug(name, 'm3', 'restore-members', 'restore-index').outputOf('read')).toBe(
      'owner\nnew',
    )
  })

  test('only 3.7 cannot restart after overlapping snapshots', () => {
    const name = 'snapshot-records-out-of-order'
    const { errors, outputOf } = runBug(name, 'm3', 'put k 3, to: m3 }', '$&, as: write')
    expect(outputOf('write')).toBe('OK')
    expect(errors).toMatch(release === '3.7' ? GAP : /^$/)
    expect(runBug(name, 'm3', 'by: 20s', 'by: 1ms').isHealthy).toBe(true)
  })

  test('after a first start whose database is ahead, 3.7 commits alone, and 3.6 does not serve', () => {
    const name = 'first-start-with-db-ahead'
    const { run, outputOf } = runBug(name, 'm1')
    expect(outputOf('write') === 'OK').toBe(release === '3.7')
    expect(recordsOf(run, 'raft.became-leader').length === 0).toBe(release === '3.6')
    expect(runBug(name, 'm1', 'unsynced-lost', 'kept').outputOf('write')).toMatch(/^Error/)
  })

  test('from 3.6 on, a forced start with the database ahead damages the WAL', () => {
    const name = 'forced-start-with-db-ahead'
    const damage = /state.commit \d+ is out of range.*cannot be repaired/s
    expect(runBug(name, 'm3').errors).toMatch(release >= '3.6' ? damage : /^$/)
    expect(runBug(name, 'm3', 'by: 2s', 'by: 1ms').errors).toBe('')
  })
})

test('a long run keeps five snapshot files, and drops the start of its WAL', () => {
  // A v2 key with a TTL makes the leader append two entries each second.
  const { reads, errors, run } = runYaml(
    '3.4',
    `
cluster: { size: 1, flags: [--enable-v2, --snapshot-count=2000] }
steps:
  - { at: 5s, put: { key: /a, value: "1", ttl: 100000, api: v2 } }
  - { at: 5h, crash: m1, duration: 1s }
  - { at: 5h1m, wipe: { machine: m1, file: snapshot } }
  - { at: 5h2m, crash: m1, duration: 1s }
duration: 5h2m5s`,
    'm1',
  )
  expect(reads[0]?.snapshotFiles).toHaveLength(5)
  expect(reads[0]?.indexAfterGap).toBeNull()
  expect(reads[1]?.indexAfterGap).toBeGreaterThan(20_000)
  expect(errors).toMatch(GAP)
  expect(run.violations()).toEqual([])
})
