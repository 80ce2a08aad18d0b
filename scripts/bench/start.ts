// Bundles the benchmarks the way the package is bundled and runs them, so that they measure what
// users install. Loaded module by module through tsx, a write takes twice as long.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { build } from 'esbuild'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

const program = join(PACKAGE_FOLDER, '.bench', 'bench.js')
await build({
  entryPoints: [join(import.meta.dirname, 'main.ts')],
  outfile: program,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'es2022',
  packages: 'external',
})
const { status } = spawnSync(process.execPath, [program, ...process.argv.slice(2)], {
  stdio: 'inherit',
})
process.exitCode = status ?? 1
