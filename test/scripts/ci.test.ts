import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { IS_WINDOWS } from '../support/platform.ts'

const SCRIPT = join(PACKAGE_FOLDER, '.ci/run')
const { jobs } = parse(readFileSync(join(PACKAGE_FOLDER, '.github/workflows/ci.yml'), 'utf8'))

test.each([
  ['ci', 'default_tier'],
  ['nightly', 'full_tier'],
])('the job %s of the workflow runs every part of the %s', (job, tier) => {
  const [, stages] =
    new RegExp(`^${tier}=\\((.+?)\\)`, 'ms').exec(readFileSync(SCRIPT, 'utf8')) ?? []

  expect(jobs[job].strategy.matrix.part).toEqual(stages?.match(/[\w-]+/g))
})

test.skipIf(IS_WINDOWS)('.ci/run rejects an unknown part before it runs a known one', () => {
  const { status, stdout, stderr } = spawnSync(SCRIPT, ['check', 'tset'], { encoding: 'utf8' })

  expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
  expect(stderr).toMatch(/^Unknown part "tset"\. .* some of: check clients /)
})
