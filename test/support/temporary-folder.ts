import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Runs once around all tests: what they leave behind in the folder for temporary files goes with it. */
export default function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-tests-'))
  // Workers are started with the environment as it is now.
  process.env.TMPDIR = folder
  return () => rmSync(folder, { recursive: true, force: true })
}
