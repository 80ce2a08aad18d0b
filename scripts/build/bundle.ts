import { chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { brotliCompressSync, deflateRawSync } from 'node:zlib'
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild'
import { hashDigits } from '../../src/base/hash.ts'
import type { ReadyScenario } from '../../src/frontends/cli/ready-scenario.ts'
import { straightImports } from './straight-imports.ts'

/** For Node, from a checkout: packages are where `npm ci` has put them. */
export const FOR_CHECKOUT: BuildOptions = {
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'es2022',
  packages: 'external',
  logLevel: 'warning',
}

const SHARED: BuildOptions = {
  bundle: true,
  format: 'esm',
  // Nothing asks for Node unless node.ts or the command does: the library runs in a browser, too.
  platform: 'browser',
  target: 'es2022',
  legalComments: 'none',
  logLevel: 'warning',
}

/** Where the package's source is, and where the built files go. */
export interface BundlePlace {
  readonly root: string
  readonly dist: string
}

/**
 * Bundles the library and the command, and tells what became of which file.
 *
 * What they share is there once, in chunks that hold what the same commands need: none loads more than it uses. All is
 * minified, because reading a program costs more than running it; the source maps are for the trace of a defect in a
 * checkout, and no part of the package.
 */
export async function bundlePackage({ root, dist }: BundlePlace): Promise<Metafile> {
  const { metafile } = await build({
    ...SHARED,
    splitting: true,
    absWorkingDir: root,
    entryPoints: {
      index: 'src/index.ts',
      node: 'src/node.ts',
      testing: 'src/frontends/testing/testing.ts',
      'fast-check': 'src/frontends/testing/fast-check.ts',
      etcdsim: 'src/frontends/cli/main.ts',
    },
    outdir: dist,
    external: ['node:*', 'fast-check'],
    chunkNames: 'part-[hash]',
    minify: true,
    sourcemap: 'external',
    sourcesContent: false,
    metafile: true,
    plugins: [straightImports(root), builtinModules],
  })
  chmodSync(join(dist, 'etcdsim.js'), 0o755)
  return metafile
}

/** Commander is CommonJS and asks for Node's modules by `require`, which modules do not have. */
const builtinModules: Plugin = {
  name: 'builtin-modules',
  setup: ({ onLoad }) => {
    onLoad({ filter: /[\\/]commander[\\/]lib[\\/].+\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        /\brequire\(('node:\w+')\)/g,
        'globalThis.process.getBuiltinModule($1)',
      ),
    }))
  },
}

/**
 * Bundles the command as the sources are now into one file, to be run at once; gives its path.
 *
 * The file lies one folder below the root, as built and unbuilt sources do: there they look for what
 * comes with the package.
 */
export async function bundleToRun(root: string): Promise<string> {
  const folder = join(root, '.start')
  const { outputFiles } = await build({
    ...SHARED,
    absWorkingDir: root,
    entryPoints: { etcdsim: 'src/frontends/cli/main.ts' },
    outdir: folder,
    external: ['commander', 'node:*'],
    sourcemap: 'external',
    sourcesContent: false,
    write: false,
  })
  mkdirSync(folder, { recursive: true })
  for (const { path, contents } of outputFiles) {
    // Two that start at once never read half a file.
    const whole = `${path}.${process.pid}`
    writeFileSync(whole, contents)
    renameSync(whole, path)
  }
  return join(folder, 'etcdsim.js')
}

/** Writes every scenario of the package as the built library reads it, for the command. */
export async function writeReadyScenarios({ root, dist }: BundlePlace): Promise<void> {
  const folder = join(dist, 'ready')
  mkdirSync(folder)
  const library: typeof import('../../src/node.ts') = await import(
    pathToFileURL(join(dist, 'node.js')).href
  )
  const textOf = (name: string): string => {
    const path = join(root, 'scenarios', `${name}.yaml`)
    const scenario = library.loadScenario(path, name)
    const ready: ReadyScenario = { digits: hashDigits(readFileSync(path, 'utf8')), scenario }
    return JSON.stringify(ready)
  }
  const dictionary = Buffer.from(TYPICAL.map(textOf).join('')).subarray(-DEFLATE_WINDOW)
  writeFileSync(join(folder, 'dictionary.br'), brotliCompressSync(dictionary))
  for (const name of library.packagedScenarios()) {
    const packed = deflateRawSync(textOf(name), { dictionary, level: 9 })
    writeFileSync(join(folder, `${name}.yaml.json.deflate`), packed)
  }
}

/** Stories that the others have much in common with: packed by them, they take half. */
const TYPICAL = ['leader-partition-5', 'new-cluster', 'stale-token-sized']
const DEFLATE_WINDOW = 32_768
