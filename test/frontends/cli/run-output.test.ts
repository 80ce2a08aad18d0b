import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { runCommandLine } from '../../../src/frontends/cli/command-line.ts'
import { longTest } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, getTempFolder, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const folder = getTempFolder()

describe('run', () => {
  test('prints the result of each file and the totals', async () => {
    const path = writeTempFile('good.yaml', IDLE_MACHINE)

    expect(await etcdsim('run', path, path)).toEqual({
      code: 0,
      out: expect.stringMatching(
        /^(ok {6}good .* seed 1 {2}5s .*\n){2}2 passed, 0 failed \(etcdsim .*\)\n$/,
      ),
      err: '',
    })
  })

  test('exits with 1 and prints the reasons and the reproduce command when a scenario fails', async () => {
    const path = writeTempFile('bad-end.yaml', `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`)
    const { code, out } = await etcdsim('run', path, '--seed', '7')

    expect(code).toBe(1)
    expect(out.split('\n').slice(1)).toEqual([
      '  No etcd is running.',
      '    Expected: leader: "m1"',
      '    Received: leader: "none"',
      `    Source:   ${path}:6:10`,
      '       6 | expect: [{ by: 3s, leader: m1 }]',
      expect.stringMatching(/^ {2}At 3\.000s, no machine /),
      '  Troubleshooting: docs/troubleshooting/README.md#etcd-never-starts-after-a-boot',
      `  Reproduce: etcdsim run '${path}' --seed 7`,
      '',
    ])
  })

  test('runs a seed range', async () => {
    const { code, out } = await etcdsim(
      'run',
      writeTempFile('good.yaml', IDLE_MACHINE),
      '--seeds',
      '1..20',
    )

    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(
        /^ok {6}good {19}seeds 1\.\.20 {2}20 of 20 as expected {2}0 assertions, .*\n$/,
      ),
    })
  })

  test('runs the scenarios of a directory in name order, and skips user-data', async () => {
    const inner = mkdtempSync(join(folder, 'inner-'))
    writeFileSync(join(inner, 'b.yaml'), IDLE_MACHINE)
    writeFileSync(join(inner, 'a.yaml'), IDLE_MACHINE)
    writeFileSync(join(inner, 'cloud.yaml'), '#cloud-config\nhostname: m1\n')
    writeFileSync(join(inner, 'butane.yaml'), 'variant: flatcar\nversion: 1.0.0\n')
    const { code, out } = await etcdsim('run', inner)

    expect(code).toBe(0)
    expect(out.match(/^\w+ +\w+/gm)).toEqual(['ok      a', 'ok      b', '2 passed'])
  })

  longTest('--bug injects a bug that violates an invariant', async () => {
    const { code, out } = await etcdsim('run', 'stale-token', '--bug', 'assume-dead-means-new')

    expect(code).toBe(1)
    expect(out).toContain('Invariant one-bootstrap-per-token was violated')
    expect(out).toContain('Reproduce: etcdsim run stale-token --seed 1 --bug assume-dead-means-new')
  })

  test('--trace writes the trace of each run', async () => {
    const traces = join(folder, 'traces', 'deep')
    await etcdsim(
      'run',
      writeTempFile('good.yaml', IDLE_MACHINE),
      '--seeds',
      '1..2',
      '--trace',
      traces,
    )

    expect(readdirSync(traces)).toEqual(['good-1.ndjson', 'good-2.ndjson'])
    const lines = readFileSync(join(traces, 'good-2.ndjson'), 'utf8').trim().split('\n')
    expect(JSON.parse(lines[0] ?? '')).toMatchObject({ kind: 'etcdsim-trace', seed: '2' })
    expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ kind: 'end', events: lines.length - 2 })
  })
})

describe('run --trace', () => {
  test('writes separate traces for same-named files and leaves no partial files', async () => {
    const traces = join(folder, 'twins')
    const others = mkdtempSync(join(folder, 'others-'))
    writeFileSync(join(others, 'good.yaml'), IDLE_MACHINE)
    await etcdsim(
      'run',
      writeTempFile('good.yaml', IDLE_MACHINE),
      others,
      '--trace',
      traces,
      '--seed',
      'a/b c',
    )

    expect(readdirSync(traces)).toEqual(['good-a_b_c-2.ndjson', 'good-a_b_c.ndjson'])
  })
})

describe('a failing run', () => {
  const failing = `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`

  test('is reported in full for only the first of the seeds that fail in the same way', async () => {
    const { code, out } = await etcdsim(
      'run',
      writeTempFile('many.yaml', failing),
      '--seeds',
      '1..13',
    )

    expect(code).toBe(1)
    expect(out.match(/^ {2}Reproduce: .* --seed \d+$/gm)?.length).toBe(1)
    expect(out.split('\n').slice(-3)).toEqual([
      'failed with 13 of 13 seeds: 1-13',
      'FAILED  many                   seeds 1..13  0 of 13 as expected',
      '',
    ])
  })

  test.skipIf(IS_WINDOWS)(
    'prints a reproduce command that is correctly quoted for sh',
    async () => {
      const { out } = await etcdsim(
        'run',
        writeTempFile("it's my.yaml", failing),
        '--seed',
        '$HOME',
      )
      const command = /Reproduce: etcdsim (.*)$/m.exec(out)?.[1] ?? ''
      const args = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8' })

      expect(args.trim().split('\n')).toEqual([
        'run',
        join(folder, "it's my.yaml"),
        '--seed',
        '$HOME',
      ])
    },
  )
})

test('shows progress only in a terminal, and clears it afterwards', async () => {
  const args = ['run', writeTempFile('good.yaml', IDLE_MACHINE), '--seeds', '1..3']
  const piped = await etcdsim(...args)
  let err = ''
  await runCommandLine(args, {
    name: 'etcdsim',
    out: () => undefined,
    err: (text) => {
      err += text
    },
    env: {},
    isTerminal: true,
    isErrTerminal: true,
    columns: 80,
  })

  expect(piped.err).toBe('')
  const shown = err.replace(/, [\d.]+ per second, \S+ left/g, '').split('\r\x1b[K')
  expect(shown).toEqual(['', ...[1, 2, 3].map((done) => `good: ${done} of 3 seeds`), ''])
})
