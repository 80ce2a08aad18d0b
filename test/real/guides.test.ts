// Follows the guides that need real programs, with the package as `npm run build` last built it.
// The guide to `serve` uses the default ports, so no other file may.

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'vitest'
import { PAGES_FOR_REAL_PROGRAMS } from '../../scripts/docs/followed-pages.ts'
import { runPage } from '../../scripts/docs/run-page.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { requireInput } from '../support/required-input.ts'

const isBuilt = requireInput({
  name: 'build',
  isPresent: existsSync(join(PACKAGE_FOLDER, 'dist/etcdsim.js')),
  hint: 'Run `npm run build`.',
})

/** Creates a project like that of docs/install.md, from the checkout instead of the registry. */
function createProject(): string {
  const project = mkdtempSync(join(tmpdir(), 'guide-'))
  const modules = join(project, 'node_modules')
  mkdirSync(join(modules, '.bin'), { recursive: true })
  writeFileSync(join(project, 'package.json'), '{}')
  for (const name of ['package.json', 'dist', 'scenarios', 'docs'])
    cpSync(join(PACKAGE_FOLDER, name), join(modules, 'etcdsim', name), { recursive: true })
  symlinkSync('../etcdsim/dist/etcdsim.js', join(modules, '.bin/etcdsim'))
  const installed = join(PACKAGE_FOLDER, 'node_modules')
  const packages = readdirSync(installed).filter((name) => !name.startsWith('.'))
  for (const name of [...packages, '.bin/vitest'])
    symlinkSync(join(installed, name), join(modules, name))
  return project
}

test.runIf(isBuilt).each(PAGES_FOR_REAL_PROGRAMS)(
  '%s does what it says',
  (page) => runPage(readFileSync(join(PACKAGE_FOLDER, page), 'utf8'), page, createProject()),
  900_000,
)
