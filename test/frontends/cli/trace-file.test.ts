import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { beforeAll, expect, test } from 'vitest'
import { etcdsim, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const folder = mkdtempSync(join(dirname(writeTempFile('lonely.yaml', IDLE_MACHINE)), 'saved-'))
const saved = join(folder, 'one-member-1.ndjson')

beforeAll(async () => {
  await etcdsim('run', 'one-member', '--trace', folder)
})

test('walk prints the same output for a trace file as for its scenario', async () => {
  const fromTrace = await etcdsim('walk', saved)

  expect(fromTrace).toEqual(await etcdsim('walk', 'one-member'))
})

test('journal and trace read trace files, including gzipped ones', async () => {
  const gzipped = `${saved}.gz`
  writeFileSync(gzipped, gzipSync(readFileSync(saved)))
  const only = ['--only', 'raft.became-leader']

  expect(await etcdsim('inspect', 'journal', gzipped)).toEqual(
    await etcdsim('inspect', 'journal', 'one-member'),
  )
  expect(await etcdsim('inspect', 'trace', gzipped, ...only)).toEqual(
    await etcdsim('inspect', 'trace', 'one-member', ...only),
  )
  expect((await etcdsim('inspect', 'trace', saved)).out).toBe(readFileSync(saved, 'utf8'))
  expect(readdirSync(folder)).toHaveLength(2)
})

test('rejects --seed with a trace file', async () => {
  const { code, err } = await etcdsim('walk', saved, '--seed', '2')

  expect({ code, hasErrorCode: err.includes('[CLI_TRACE_OPTION_CONFLICT]') }).toEqual({
    code: 2,
    hasErrorCode: true,
  })
})
