import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type ConformanceKind, conformanceFiles, listRecordings, runKind } from './kind.ts'

/** A stub driver that passes files containing "good". */
const stubKind: ConformanceKind = {
  extension: '.txt',
  play(text) {
    if (text === 'broken') throw new RangeError('it broke')
    return text === 'good' ? undefined : `line 1\n    ${text}`
  },
}

let folder = ''

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'conformance-'))
  for (const name of ['b.txt', '.a.txt', 'b.txt~', '#b.txt#', 'README.md']) {
    writeFileSync(join(folder, name), 'good')
  }
  writeFileSync(join(folder, 'a.txt'), 'bad')
  writeFileSync(join(folder, 'c.txt'), 'broken')
})

afterAll(() => rmSync(folder, { recursive: true }))

test('lists files by extension, sorted by name, skipping hidden and backup files', () => {
  const names = conformanceFiles(stubKind, folder).map((file) => basename(file))

  expect(names).toEqual(['a.txt', 'b.txt', 'c.txt'])
  expect(conformanceFiles(stubKind, join(folder, 'b.txt'))).toEqual([join(folder, 'b.txt')])
  expect(conformanceFiles(stubKind, join(folder, 'missing'))).toEqual([])
})

test('prints one line per file and a summary', async () => {
  const lines: string[] = []

  const outcome = await runKind(stubKind, listRecordings(stubKind, folder), (line) =>
    lines.push(line),
  )

  expect(outcome).toEqual({ passed: 1, failed: 2 })
  expect(lines).toEqual([
    'not ok a: line 1\n    bad',
    'ok b',
    'not ok c: RangeError: it broke',
    '1 passed, 2 failed',
  ])
})
