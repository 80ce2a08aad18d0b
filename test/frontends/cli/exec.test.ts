import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { formatFaults } from '../../../src/frontends/cli/exec/report.ts'
import type { Execution } from '../../../src/interop/exec/execution.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, writeTempFile } from './run-cli.ts'

const node = (script: string) => ['--', process.execPath, '--input-type=module', '-e', script]

/** Fails if its only write does. */
const PUT = `
  const [url] = process.env.ETCD_ENDPOINTS.split(',')
  await fetch(url + '/v3/kv/put', { method: 'POST', body: '{"key": "YQ=="}' })`

const withStep = (step: string): string =>
  writeTempFile(
    'saved.yaml',
    `cluster: 3\nmachines: [{ name: client-1, private-ipv4: 10.1.0.1, bare: true }]\nsteps: [{ ${step}, allow-failure: true }]\nduration: 20s\n`,
  )

test.each(
  sampleCases([
    ['EXEC_CANNOT_START', ['--', 'no-such-program']],
    ['CLI_CANNOT_WRITE', ['--output', join(process.execPath, 'out'), ...node('')]],
    ['greater than zero', ['--timeout', '0s', ...node('')]],
    ['EXEC_NO_REQUEST', node('')],
    ['EXEC_FAILS_WITHOUT_FAULTS', node(`${PUT}; process.exit(3)`)],
  ]),
)('rejects a command with %s', async (issue, command) => {
  expect(await etcdsim('exec', ...command)).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining(issue),
  })
})

test.skipIf(IS_WINDOWS)('says how to run a file that is not executable', async () => {
  const { err } = await etcdsim('exec', '--', writeTempFile('script.py', ''))

  expect(err).toContain('Make the file executable')
})

test('names --max-time if that ended the search before any fault', async () => {
  const { code, err } = await etcdsim('exec', '--max-time', '1ms', ...node(PUT))

  expect([code, err]).toEqual([1, expect.stringContaining('Raise --max-time')])
})

test('--strict fails a run that has a warning', async () => {
  const yaml = '{ cluster: 1, allow-skipped: [--no-such-item], duration: 10s }'
  const options = ['--scenario', writeTempFile('warns.yaml', yaml), '--max-time', '1ms']
  const exec = (...args: string[]) => etcdsim('exec', ...options, ...args, ...node(PUT))

  expect((await exec()).err).not.toContain('EXEC_FAILS_WITHOUT_FAULTS')
  expect((await exec('--strict')).err).toMatch(/no-such-item.*EXEC_FAILS_WITHOUT_FAULTS/s)
})

test('fails for what is not simulated, with the line that accepts it', async () => {
  const yaml = '{ cluster: { size: 1, flags: [--host-whitelist=a] }, duration: 10s }'

  const { code, err } = await etcdsim(
    'exec',
    '--scenario',
    writeTempFile('a.yaml', yaml),
    ...node(PUT),
  )

  expect(code).toBe(2)
  expect(err).toMatch(/cannot tell.*^allow-skipped: \["--host-whitelist"\]$/ms)
})

test("prints a command's output after the hint", async () => {
  const { err } = await etcdsim('exec', ...node("console.log('boom')"))

  expect(err).toMatch(/ETCD_ENDPOINTS\..*\nOutput:\n {2}boom\n$/)
})

longTest('rejects a command whose failure needs no fault', async () => {
  const marker = JSON.stringify(join(mkdtempSync(join(tmpdir(), 'exec-')), 'marker'))
  const passesOnce = `${PUT}; (await import('node:fs')).mkdirSync(${marker})`

  const { code, out, err } = await etcdsim('exec', '--jobs', '1', ...node(passesOnce))

  expect([code, err]).toEqual([2, expect.stringContaining('passed when it ran alone')])
  // The first request is at 15 s, in the faults as in the events.
  expect(out).toMatch(/Faults:\n +- \{ at: '15/)
  expect(out).toContain('0 of 1 as expected, 29 not run')
})

longTest(
  'counts the replays that fail, and rejects a replay whose faults touch nothing',
  async () => {
    const replay = (step: string) => etcdsim('exec', '--replay', withStep(step), ...node(PUT))

    const lost = await replay('at: 15s, drop-response: { from: client-1 }')
    const idle = await replay('at: 15s, drop-response: { from: operator }')

    expect(lost).toMatchObject({ code: 1, out: expect.stringContaining('10 of 10 replays failed') })
    expect(idle).toMatchObject({ code: 1, out: expect.stringMatching(/^FAILED.*tested nothing/s) })
    expect(idle.out).not.toContain('0 of 10 replays failed')
  },
)

test.each([
  [1, true],
  [2, false],
])('says whether a listed fault never started, with %i of 2 applied', (applied, isSaid) => {
  const execution = { run: { evidence: { faults: { generated: { applied } } } } } as Execution

  const lines = formatFaults(execution, [{ crash: 'm1' }, { crash: 'm2' }])

  expect(lines.includes('Not every fault started before the run ended.')).toBe(isSaid)
})
