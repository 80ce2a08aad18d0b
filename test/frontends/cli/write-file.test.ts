import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { checkWritable, writeOutputFile } from '../../../src/frontends/cli/write-file.ts'
import { sampleCases } from '../../support/long-suite.ts'
import { etcdsim, runCli, writeTempFile } from './run-cli.ts'

test('checking that a file is writable neither changes it nor leaves a new one behind', () => {
  const existing = writeTempFile('existing.yaml', 'text')
  const missing = `${existing}.new`

  for (const path of [existing, missing]) checkWritable({ path, example: '' })

  expect([readFileSync(existing, 'utf8'), existsSync(missing)]).toEqual(['text', false])
})

test('an atomic write that fails keeps the previous content', () => {
  const path = writeTempFile('atomic.yaml', 'old')
  function* failHalfway() {
    yield 'new'
    throw new Error('disk full')
  }

  expect(() => writeOutputFile({ path, example: '' }, failHalfway())).toThrow('disk full')
  expect(readFileSync(path, 'utf8')).toBe('old')
  expect(readdirSync(dirname(path)).filter((name) => name.endsWith('.partial'))).toEqual([])
})

const scenario = writeTempFile(
  'written.yaml',
  'cluster: 1\nexpect: [{ at: 5s, healthy: true }]\nduration: 5s\n',
)
const rejected = (code: string) => ({ code: 2, err: expect.stringContaining(`[${code}]`) })

describe.runIf(existsSync('/dev/full'))('a full disk is not reported as a bug', () => {
  test.each(['pretty', 'junit', 'json', 'ndjson', 'tap', 'github'])(
    'by the %s reporter',
    async (name) => {
      expect(await etcdsim('run', scenario, '--reporter', `${name}=/dev/full`)).toMatchObject(
        rejected('CLI_CANNOT_WRITE'),
      )
    },
  )

  test('in the job summary of GitHub Actions', async () => {
    const env = { GITHUB_STEP_SUMMARY: '/dev/full' }

    expect(await runCli(['run', scenario, '--reporter', 'github'], { env })).toMatchObject(
      rejected('CLI_CANNOT_WRITE'),
    )
  })
})

test.each(
  sampleCases([
    ['TRACE_NO_END', '', (text: string) => text.split('\n').slice(0, 20).join('\n')],
    ['TRACE_NOT_JSON', '', (text: string) => text.slice(0, -20)],
    ['FILE_UNREADABLE', '.gz', (text: string) => gzipSync(text).subarray(0, 500)],
  ]),
)('every command rejects a truncated trace with %s', async (code, extension, truncate) => {
  const folder = `${scenario}-${code}`
  await etcdsim('run', scenario, '--seeds', '1..2', '--trace', folder)
  const complete = `${folder}/written-2.ndjson`
  const truncated = truncate(readFileSync(complete, 'utf8'))
  rmSync(complete)
  writeFileSync(complete + extension, truncated)

  for (const args of [
    ['inspect', 'state', complete + extension],
    ['walk', complete + extension],
  ]) {
    expect(await etcdsim(...args)).toMatchObject(rejected(code))
  }
})

test('merge-reports rejects a truncated file, unless it may be incomplete', async () => {
  const part = writeTempFile('truncated-part.ndjson', '')
  await etcdsim('run', scenario, '--seeds', '1..2', '--resume', part)
  writeFileSync(part, readFileSync(part).subarray(0, -20))

  expect(await etcdsim('merge-reports', part)).toMatchObject(rejected('CLI_TRUNCATED_RESULTS'))
  expect(await etcdsim('merge-reports', part, '--allow-incomplete')).toMatchObject({ code: 0 })
})
