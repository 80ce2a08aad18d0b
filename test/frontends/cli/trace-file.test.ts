import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { beforeAll, expect, test } from 'vitest'
import { etcdsim, fileOf, LONELY } from './session.ts'

const folder = mkdtempSync(join(dirname(fileOf('lonely.yaml', LONELY)), 'saved-'))
const saved = join(folder, 'one-member-1.ndjson')

beforeAll(async () => {
  await etcdsim('run', 'one-member', '--trace', folder)
})

test('walk tells a saved run as it tells the run itself', async () => {
  const told = await etcdsim('walk', saved)

  expect(told).toEqual(await etcdsim('walk', 'one-member'))
})

test('journal and trace read it, too, also when it is packed', async () => {
  const packed = `${saved}.gz`
  writeFileSync(packed, gzipSync(readFileSync(saved)))
  const only = ['--only', 'raft.became-leader']

  expect(await etcdsim('journal', packed)).toEqual(await etcdsim('journal', 'one-member'))
  expect(await etcdsim('trace', packed, ...only)).toEqual(
    await etcdsim('trace', 'one-member', ...only),
  )
  expect((await etcdsim('trace', saved)).out).toBe(readFileSync(saved, 'utf8'))
  expect(readdirSync(folder)).toHaveLength(2)
})

test('it has its seed already', async () => {
  const { code, err } = await etcdsim('walk', saved, '--seed', '2')

  expect({ code, isTold: err.includes('[CLI_TRACE_IS_DONE]') }).toEqual({ code: 2, isTold: true })
})
