// `npm start`: runs the CLI from a bundle of the current sources. Bundling costs a fraction of
// loading the sources one by one through tsx. A bundle is kept in .start/ under the hash of the
// sources' content, so an edit always causes a new one. This file is JavaScript so that Node can run
// it without a loader.

import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
const BUNDLES = join(ROOT, '.start')

/** Together with src/, these determine the bundle. The lock file has the version of esbuild. */
const CONFIGURATION = ['package.json', 'package-lock.json', 'tsconfig.json', 'scripts/start.js']

/**
 * The number of bundles to keep. A command that started before an edit may still load chunks from
 * an older bundle.
 */
const MAX_BUNDLES = 10

/** A file in each bundle, with the hash of the bundle's other files. */
const CHECKSUM_FILE = '.checksum'

/** Leaves out hidden files, such as the lock files of editors. */
function listFiles(folder) {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.'))
    .flatMap((entry) => {
      const path = join(folder, entry.name)
      return entry.isDirectory() ? listFiles(path) : [path]
    })
}

/** Hashes the content of the files, and their paths relative to `folder`. */
function hashFiles(folder, paths) {
  const hash = createHash('sha256')
  for (const path of paths) hash.update(`\0${relative(folder, path)}\0`).update(readFileSync(path))
  return hash.digest('hex').slice(0, 16)
}

/** Returns the folder for the bundle of the sources as they are now. It may not exist. */
function locateBundle() {
  const paths = [...CONFIGURATION.map((file) => join(ROOT, file)), ...listFiles(join(ROOT, 'src'))]
  return join(BUNDLES, hashFiles(ROOT, paths))
}

const checksumOf = (bundle) => hashFiles(bundle, listFiles(bundle))

/**
 * Whether a bundle exists but has changed since it was built. For example, a power loss can leave
 * empty files, which Node would run without an error.
 */
function isDamaged(bundle) {
  if (!existsSync(bundle)) return false
  const file = join(bundle, CHECKSUM_FILE)
  return !existsSync(file) || readFileSync(file, 'utf8') !== checksumOf(bundle)
}

/**
 * Creates `bundle` atomically. Discards the result if the sources have changed during the build.
 */
async function createBundle(bundle) {
  const { build } = await import('esbuild')
  mkdirSync(BUNDLES, { recursive: true })
  const outdir = mkdtempSync(join(BUNDLES, 'partial-'))
  try {
    await build({
      absWorkingDir: ROOT,
      entryPoints: ['src/frontends/cli/main.ts', 'src/frontends/cli/worker.ts'],
      outdir,
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'es2022',
      packages: 'external',
    })
    writeFileSync(join(outdir, CHECKSUM_FILE), checksumOf(outdir))
    if (locateBundle() === bundle) renameSync(outdir, bundle)
  } catch (thrown) {
    // Another `npm start` may have created the same bundle first.
    if (!existsSync(bundle)) throw thrown
  } finally {
    rmSync(outdir, { recursive: true, force: true })
  }
}

function removeLeastRecentlyUsed() {
  const usedAt = (folder) => statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const folders = readdirSync(BUNDLES).map((name) => join(BUNDLES, name))
  for (const folder of folders.sort((a, b) => usedAt(b) - usedAt(a)).slice(MAX_BUNDLES)) {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns the folder of an intact bundle of the current sources, and builds it if necessary. */
async function prepareBundle() {
  let bundle = locateBundle()
  if (isDamaged(bundle)) rmSync(bundle, { recursive: true, force: true })
  while (!existsSync(bundle)) {
    await createBundle(bundle)
    bundle = locateBundle()
  }
  try {
    utimesSync(bundle, new Date(), new Date())
    removeLeastRecentlyUsed()
  } catch {
    // The bundle can be used even if the cache is read-only or belongs to another user.
  }
  return bundle
}

const bundle = await prepareBundle().catch((thrown) => {
  // An error with `errors` comes from esbuild, which has already printed them.
  if (thrown.errors === undefined) {
    console.error(`Cannot bundle the sources in ${BUNDLES}: ${thrown.message}`)
    console.error('To run without a bundle, use `npx tsx src/frontends/cli/main.ts`.')
  }
  process.exit(1)
})

// npm forwards SIGTERM to its shell, and a shell such as dash then exits without passing it on.
if (process.env.npm_lifecycle_event === 'start') {
  const shell = process.ppid
  const poll = setInterval(() => {
    if (process.ppid === shell) return
    clearInterval(poll)
    process.kill(process.pid, 'SIGTERM')
  }, 100).unref()
}

await import(pathToFileURL(join(bundle, 'main.js')).href)
