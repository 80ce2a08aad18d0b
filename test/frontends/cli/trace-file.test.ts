import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { beforeAll, describe, expect, test } from 'vitest'
import { blameEditedTrace } from '../../../src/frontends/cli/saved-trace.ts'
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

describe('a malformed trace', () => {
  const walkEdited = async (from: string | RegExp, to: string) => {
    const { out } = await etcdsim('inspect', 'trace', 'new-cluster')
    return etcdsim('walk', writeTempFile('edited.ndjson', out.replace(from, to)))
  }

  test('names the invalid field of its narration', async () => {
    const { code, err } = await walkEdited('"clauses":[{"text"', '"clauses":[{"txt"')

    expect(code).toBe(2)
    expect(err).toMatch(/edited\.ndjson:1: .*"scenario\.narration\.\d+\.clauses\.0\.text"/)
  })

  test('names the edited part, if a nested value is invalid', async () => {
    const { code, err } = await walkEdited(/("action.applied",.*"action":\{"kind":")/, '$1no-')

    expect([code, err]).toEqual([2, expect.stringMatching(/its events: .*\[TRACE_EDITED\]/)])
  })

  test('is not blamed for a defect, unless it was edited', () => {
    const text = readFileSync(saved, 'utf8')
    const blame = (content: string) => () =>
      blameEditedTrace(writeTempFile('blamed.ndjson', content), new TypeError('a defect'))

    expect(blame(text.replaceAll('\n', '\r\n'))).not.toThrow()
    expect(blame(text.replace('"startUs":', '"startUs":1'))).toThrow('its header or footer')
    expect(blame(text.replace('"time-reached"', '"other"'))).toThrow('its header or footer')
  })
})
