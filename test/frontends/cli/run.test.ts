import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, normalizeOutput, writeTempFile } from './run-cli.ts'

const good = writeTempFile('good.yaml', IDLE_MACHINE)
const bad = writeTempFile('bad.yaml', `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`)

test('an expected failure succeeds when it fails and fails when it passes', async () => {
  const expected = writeTempFile(
    'known.yaml',
    `${IDLE_MACHINE}expected-failure: leader\nexpect: [{ by: 3s, leader: m1 }]\n`,
  )
  const fixed = writeTempFile('fixed.yaml', `${IDLE_MACHINE}expected-failure: leader\n`)
  const first = await etcdsim('run', expected, '--reporter', 'junit')
  const second = await etcdsim('run', fixed)

  expect([first.code, second.code]).toEqual([0, 1])
  expect(first.out).toMatch(/<skipped [^>]+>[^<]+it has `expected-failure: leader`/)
  expect(second.out).toContain(
    'The scenario passed, but is marked as an expected failure (leader).',
  )
})

describe('traces', () => {
  test('--trace-on failed writes traces of failed runs only', async () => {
    const traces = join(dirname(good), 'failed')
    await etcdsim('run', good, bad, '--trace', traces, '--trace-on', 'failed')

    expect(readdirSync(traces)).toEqual(['bad-1.ndjson'])
  })
})

test('prints warnings and still runs the scenario', async () => {
  const odd = `${IDLE_MACHINE}expect: [{ by: 1s, journal: "became.*leader" }]\nexpected-failure: journal\n`
  const { code, err } = await etcdsim('run', writeTempFile('pattern.yaml', odd))

  expect({ code, err: normalizeOutput(err).split('\n')[0] }).toMatchInlineSnapshot(`
    {
      "code": 0,
      "err": "warning: pattern.yaml:6:29: "became.*leader" is matched literally, not as a regular expression. For a regular expression, write \`journal: { matches: "became.*leader" }\`. [SCENARIO_PLAIN_PATTERN]",
    }
  `)
})

test('--check-determinism passes for a deterministic scenario', async () => {
  const { code, out } = await etcdsim('run', good, '--check-determinism')

  expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^ok /) })
})

test('--etcd-version replaces the version, also in the reproduce command and for --failed', async () => {
  const file = writeTempFile(
    'version.yaml',
    `etcd-version: "3.5"
cluster: 1
steps: [{ at: 3s, curl: { url: "http://10.10.10.1:2379/version" }, as: version }]
expect: [{ at: 4s, response: version, body: { contains: 3.5.0 } }]
duration: 4s
`,
  )
  const json = writeTempFile('version.json', '')
  const other = await etcdsim('run', file, '--etcd-version', '3.6', '--reporter', `json=${json}`)

  expect(await etcdsim('run', file)).toMatchObject({ code: 0 })
  expect(other.out).toContain(`Reproduce: etcdsim run '${file}' --seed 1 --etcd-version 3.6\n`)
  expect(await etcdsim('run', '--failed', json)).toMatchObject({ code: 1, out: other.out })
})

longTest('a JSON report does not execute the skipped cycles of a week for their hash', async () => {
  const text = 'cluster: 3\nsteps: [{ at: 20s, remove-member: m3 }]\nduration: 7d'

  const { out } = await etcdsim('run', writeTempFile('week.yaml', text), '--reporter', 'json')

  expect(JSON.parse(out).runs[0]).toMatchObject({ verdict: 'passed', stats: { traceHash: null } })
})
