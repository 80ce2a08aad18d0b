// Bundles the command and the library into dist/, and writes the library's types and the schema of scenarios.
// `tsx scripts/build/build.ts --no-types` leaves the types out.

import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { scenarioJsonSchema } from '../../src/harness/scenario/schema.ts'
import { bundlePackage, writeReadyScenarios } from './bundle.ts'
import { writePage } from './page.ts'
import { writeTypes } from './types.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const dist = join(root, 'dist')

rmSync(dist, { recursive: true, force: true })
await bundlePackage({ root, dist })
await writeReadyScenarios({ root, dist })
const size = await writePage({ root, dist })
process.stdout.write(`The playground weighs ${Math.round(size / 1000)} kB packed.\n`)
writeFileSync(join(dist, 'scenario.schema.json'), JSON.stringify(scenarioJsonSchema()))
if (!process.argv.includes('--no-types')) writeTypes({ root, dist })
