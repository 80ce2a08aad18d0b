import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, runCli, writeTempFile } from './run-cli.ts'

const good = writeTempFile('good.yaml', IDLE_MACHINE)
const bad = writeTempFile('bad.yaml', `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`)
const odd = writeTempFile('odd.yaml', IDLE_MACHINE.replace('One machine', 'Odd <&"> #1'))

describe('selecting and limiting runs', () => {
  const listRuns = async (...args: readonly string[]): Promise<readonly string[]> => {
    const { out } = await etcdsim('run', ...args, '--reporter', 'ndjson')
    const reports = out.split('\n').slice(0, -1)
    return reports.map((line) => JSON.parse(line)).map(({ name, seed }) => `${name} ${seed}`)
  }

  longTest('splits runs evenly across shards, each exactly once', async () => {
    const files = [good, odd, bad]
    const parts = await Promise.all(
      [1, 2, 3, 4].map((part) => listRuns(...files, '--seeds', '1..3', '--shard', `${part}/4`)),
    )

    expect(parts.map(({ length }) => length)).toEqual([3, 2, 2, 2])
    expect(parts.flat().sort()).toEqual(
      await listRuns(...files.toReversed(), '--seeds', '1..3').then((all) => [...all].sort()),
    )
  })

  test('--bail and --max-time stop the job early and report it', async () => {
    const bailed = await etcdsim('run', bad, '--seeds', '1..9', '--bail', '2')
    const timed = await etcdsim('run', good, '--seeds', '1..9', '--max-time', '0s')

    // A job that ran nothing must not pass.
    expect([bailed.code, timed.code]).toEqual([1, 1])
    expect(bailed.out).toMatch(/stopped after 2 of 9 runs, so 7 did not run\.\n$/)
    expect(timed.out).toMatch(/stopped after 0 of 9 runs, so 9 did not run\.\n$/)
  })

  longTest('--max-time runs seeds in rounds across scenarios', async () => {
    const { out } = await etcdsim('run', good, odd, '--seeds', '1..60', '--max-time', '1h')

    expect(
      out.match(/(good|odd) .*(?= {2}\d+ of)/g)?.map((line) => line.replace(/ +/g, ' ')),
    ).toEqual([
      'good seeds 1..25',
      'odd seeds 1..25',
      'good seeds 26..50',
      'odd seeds 26..50',
      'good seeds 51..60',
      'odd seeds 51..60',
    ])
  })

  longTest('an interrupted job of one run exits with 1 too', async () => {
    const interrupted = () => Promise.resolve()

    expect(await runCli(['run', 'new-cluster'], { interrupted })).toMatchObject({ code: 1 })
  })

  test('an interrupted job reports its finished runs and exits with 1', async () => {
    const interrupted = () => Promise.resolve()
    const args = ['run', good, '--seeds', '1..9', '--reporter', 'junit']
    const { code, out } = await runCli(args, { interrupted })

    expect(code).toBe(1)
    expect(out).toMatch(
      /<error message="Incomplete: stopped after \d of 9 runs.*<\/testsuites>\n$/s,
    )
  })

  test('--failed reruns the failures of an earlier report', async () => {
    const report = writeTempFile('earlier.json', '')
    const repaired = writeTempFile('repaired.yaml', 'title: Nothing else\n')
    await etcdsim('run', good, bad, repaired, '--seeds', '1..2', '--reporter', `json=${report}`)
    writeTempFile('repaired.yaml', IDLE_MACHINE)

    expect(await listRuns('--failed', report)).toEqual(['repaired 1', 'bad 1', 'bad 2'])
  })

  test('ignores --seeds for a scenario with a fixed seed', async () => {
    const fixedSeed = writeTempFile('own.yaml', `${IDLE_MACHINE}fixed-seed: true\n`)
    const { out } = await etcdsim('run', fixedSeed, '--seeds', '5..9')

    expect(out).toMatch(/^ok {6}own .* seed 1 .*\(fixed-seed: true, so --seeds is ignored\)$/m)
  })
})

describe('directories', () => {
  test('are searched recursively, except for user-data', async () => {
    const folder = mkdtempSync(join(dirname(good), 'deep-'))
    for (const subdirectory of ['', 'inner', 'user-data']) {
      mkdirSync(join(folder, subdirectory), { recursive: true })
      writeFileSync(join(folder, subdirectory, 'a.yaml'), IDLE_MACHINE)
    }

    expect((await etcdsim('run', folder)).out).toContain('2 passed, 0 failed')
  })

  test('a missing "scenarios" directory does not fall back to the built-in scenarios', async () => {
    const before = process.cwd()
    process.chdir(dirname(good))
    const { code, err } = await etcdsim('run', 'scenarios').finally(() => process.chdir(before))

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "The directory "scenarios" does not exist. Use --builtin to run the built-in scenarios. [CLI_NO_FOLDER]
      ",
      }
    `)
  })
})
