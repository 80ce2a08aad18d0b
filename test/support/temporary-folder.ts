import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Global setup: points TMPDIR at a new directory and removes it after all tests. */
export default function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-tests-'))
  // Workers inherit the environment.
  process.env.TMPDIR = folder
  return () => rmSync(folder, { recursive: true, force: true })
}
