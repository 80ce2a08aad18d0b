// Bundles the benchmarks as the package is bundled, and runs them. Loaded file by file by tsx, a write takes twice as long.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { build } from 'esbuild'
import { PACKAGE_FOLDER } from '../../src/package.ts'
import { FOR_CHECKOUT } from '../build/bundle.ts'

const program = join(PACKAGE_FOLDER, '.start', 'bench.js')
await build({
  ...FOR_CHECKOUT,
  entryPoints: [join(PACKAGE_FOLDER, 'scripts/bench/main.ts')],
  outfile: program,
})
const { status } = spawnSync(process.execPath, [program, ...process.argv.slice(2)], {
  stdio: 'inherit',
})
process.exitCode = status ?? 1
