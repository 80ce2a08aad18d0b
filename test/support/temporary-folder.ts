import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { toPortablePath } from '../../src/harness/files/platform.ts'

/**
 * Global setup: points `tmpdir()` at a new directory and removes it after all tests. In the suites
 * of test/vitest.config.ts its name has a space, to expose paths that lack quoting.
 */
export default function setup({ config }: TestProject): () => void {
  const prefix = config.env?.ETCDSIM_SUITE === undefined ? 'etcdsim-tests-' : 'etcdsim tests-'
  // The path has a symbolic link on macOS, and may have a short name such as RUNNER~1 on Windows.
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), prefix)))
  // Workers inherit the environment. With `node:path/posix`, they get paths as the CLI prints them.
  process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = toPortablePath(folder)
  return () => rmSync(folder, { recursive: true, force: true })
}
