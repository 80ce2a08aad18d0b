import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { printReport, run } from './runs.ts'

const restartAfter = (step: string) => `
etcd-version: "3.7"
cluster: { size: 3, flags: [--snapshot-count=10] }
steps:
  - { at: 5s, etcdctl: put a 1, repeat: 15, every: 10ms }
  - { at: 6s, crash: m3, duration: 2s }
  - { at: 7s, ${step} }
duration: 15s`

const describeDirs = (text: string) =>
  run(text)
    .report()
    .dataDirs.map(({ subject, text }) => `${subject}: ${text}`)
    .join('\n')

test.each([
  ['wipe: { machine: m3, file: database }', /files at 11 and 22; .*1 to 23.*database at index 0$/],
  ['wipe: { machine: m3, file: wal }', /files at 11 and 22; no WAL; a database at index 23$/],
  ['corrupt-disk: m3', /and then a damaged record; a database at index 23$/],
])('shows the files of a member that cannot start after %s', (step, expected) => {
  expect(describeDirs(restartAfter(step))).toMatch(expected)
})

test.each([
  ['snapshot-records-out-of-order', 'entries 1 to 28 and 55, snapshot records at 54 and 21,'],
  ['forced-start-with-db-ahead', '1 to 10 and 15 to 16, commit index 9; a database at index 14'],
])('shows the gap in the WAL of %s', (name, expected) => {
  const report = printReport(readFileSync(`scenarios/upstream/${name}.yaml`, 'utf8'))

  expect(report).toContain('Data directories\n m3 m3.etcd has ')
  expect(report).toContain(expected)
})

test('shows no directory that a failed start has only just created', () => {
  expect(describeDirs(restartAfter('wipe: m3'))).toBe('')
})

test('does not mention the files of a member that has restarted, or is powered off', () => {
  const report = printReport(restartAfter('crash: m2'), { isVerbose: true, showsMembers: true })

  expect(report).toContain('starts etcd 3.7 with the data')
  expect(report).not.toMatch(/WAL|Data directories/)
})
