// Builds the package into dist/: library, CLI, declarations, scenario schema and playground.

import { execFileSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { scenarioJsonSchema } from '../../src/harness/scenario/schema.ts'
import { PACKAGE_FOLDER } from '../../src/package.ts'
import { bundlePackage } from './bundle.ts'
import { buildPage } from './page.ts'

const dist = join(PACKAGE_FOLDER, 'dist')

rmSync(dist, { recursive: true, force: true })
await bundlePackage(dist)
writeFileSync(join(dist, 'playground.html'), await buildPage())
writeFileSync(join(dist, 'scenario.schema.json'), JSON.stringify(scenarioJsonSchema()))

const typescript = dirname(createRequire(import.meta.url).resolve('typescript/package.json'))
execFileSync(
  process.execPath,
  [join(typescript, 'bin', 'tsc'), '--project', join(import.meta.dirname, 'tsconfig.types.json')],
  { stdio: 'inherit' },
)
