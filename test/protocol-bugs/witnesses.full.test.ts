// Each property of test/protocol must fail by itself for a bug. The properties run unchanged, in a
// Vitest of their own, against a bundle of the library that has the bug.

import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { CACHE_DIR, createBundler, toChanges } from '../../scripts/mutate/bundle.ts'
import { WITNESSES } from './bugs.ts'

const FOLDER = 'test/protocol-bugs'
/** A search ends at its first failure, so this only bounds one that finds none. */
const MAX_RUNS = '60'

const outfile = join(CACHE_DIR, `protocol-${process.pid}.mjs`)
const { bundle, dispose } = await createBundler({ entryPoints: [`${FOLDER}/with-bug.ts`], outfile })
afterAll(async () => {
  await dispose()
  rmSync(outfile, { force: true })
})

test.each(WITNESSES.map((witness, index) => [witness.property, witness, index] as const))(
  'fails with its bug: %s',
  async (property, { patch, isForced }, index) => {
    await bundle(patch ? toChanges(readFileSync(join(FOLDER, patch), 'utf8'), patch) : new Map())

    const args = ['run', '--config', `${FOLDER}/vitest.config.ts`, '-t', `^${property}`]
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['node_modules/vitest/vitest.mjs', ...args],
      {
        encoding: 'utf8',
        env: {
          ...process.env,
          NO_COLOR: '1',
          ETCDSIM_BUNDLE: outfile,
          ETCDSIM_WITNESS: String(index),
          ETCDSIM_PROTOCOL_RUNS: isForced ? '1' : MAX_RUNS,
        },
      },
    )

    expect(stdout + stderr).toMatch(/Tests +1 failed \| \d+ skipped/)
    expect(stderr).toMatch(/The property has failed|Caused by: AssertionError/)
  },
)

test('every property has a bug', () => {
  const titles = readdirSync('test/protocol')
    .flatMap((file) => [
      ...readFileSync(`test/protocol/${file}`, 'utf8').matchAll(/^describe\('(.+?)'/gm),
    ])
    .map(([, title = '']) => title)

  expect(titles).not.toEqual([])
  expect(
    titles.filter((title) => !WITNESSES.some((one) => one.property.startsWith(title))),
  ).toEqual([])
})
