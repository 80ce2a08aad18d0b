import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { toPortablePath } from '../../src/harness/files/platform.ts'

/** Tests that fail on purpose save their runs here, in the checkout. */
const OUTPUT_DIR = '.etcdsim'

const listOutputs = (): readonly string[] => (existsSync(OUTPUT_DIR) ? readdirSync(OUTPUT_DIR) : [])

/**
 * Global setup: points `tmpdir()` at a new directory and removes it after all tests. In the suites
 * of test/vitest.config.ts its name has a space, to expose paths that lack quoting.
 *
 * After `npm test`, it also removes what the tests have added to `.etcdsim/`, unless one has failed:
 * its `Rerun` command needs those files. The other suites keep theirs, because `.ci/run full` runs
 * several of them at once.
 */
export default function setup({ config, vitest }: TestProject): () => void {
  const prefix = config.env?.ETCDSIM_SUITE === undefined ? 'etcdsim-tests-' : 'etcdsim tests-'
  // The path has a symbolic link on macOS, and may have a short name such as RUNNER~1 on Windows.
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), prefix)))
  // Workers inherit the environment. With `node:path/posix`, they get paths as the CLI prints them.
  process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = toPortablePath(folder)
  // Commands that tests start in other folders would print how to get there from the checkout.
  delete process.env.INIT_CWD
  const earlier = listOutputs()
  return () => {
    rmSync(folder, { recursive: true, force: true })
    // If a test has started this Vitest, the new files may belong to other tests of the outer one.
    const isNested = process.env.VITEST_WORKER_ID !== undefined
    const isNpmTest = config.env?.ETCDSIM_SUITE === 'default' && !isNested
    if (!isNpmTest || vitest.state.getCountOfFailedTests() > 0) return
    const added = listOutputs().filter((name) => !earlier.includes(name))
    const paths = earlier.length === 0 ? [OUTPUT_DIR] : added.map((name) => join(OUTPUT_DIR, name))
    for (const path of paths) rmSync(path, { recursive: true, force: true })
  }
}
