// `npm run planted -- DEFECT ARGS` runs the CLI with a planted defect. DEFECT is a name in
// test/planted/defects, or the path of a patch.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { CACHE_DIR, createBundler, DEFECTS_DIR, toChanges } from './bundle.ts'

const [defect = '', ...args] = process.argv.slice(2)
const path = defect.endsWith('.patch') ? defect : join(DEFECTS_DIR, `${defect}.patch`)
if (!existsSync(path)) {
  console.error(`There is no ${path}. Usage: npm run planted -- lease-revoked-late fuzz --runs 20`)
  process.exit(2)
}
const changes = toChanges(readFileSync(path, 'utf8'), path)
const outdir = join(CACHE_DIR, `cli-${process.pid}`)
const { bundle, dispose } = await createBundler({
  entryPoints: ['src/frontends/cli/main.ts', 'src/frontends/cli/worker.ts'],
  splitting: true,
  outdir,
  outExtension: { '.js': '.mjs' },
})
await bundle(changes).finally(dispose)
const { status } = spawnSync(process.execPath, [join(outdir, 'main.mjs'), ...args], {
  stdio: 'inherit',
})
rmSync(outdir, { recursive: true })
process.exitCode = status ?? 1
