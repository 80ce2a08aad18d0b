// Builds the package into dist/: library, CLI, declarations, scenario schema and playground.

import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGE_FOLDER, PLAYGROUND_PAGE } from '../../src/harness/files/package.ts'
import { scenarioJsonSchema } from '../../src/harness/scenario/schema.ts'
import { bundlePackage } from './bundle.ts'
import { buildDeclarations } from './declarations.ts'
import { buildPage } from './page.ts'

const dist = join(PACKAGE_FOLDER, 'dist')

rmSync(dist, { recursive: true, force: true })
await bundlePackage(dist)
writeFileSync(PLAYGROUND_PAGE, await buildPage())
writeFileSync(join(dist, 'scenario.schema.json'), JSON.stringify(scenarioJsonSchema()))
buildDeclarations()
