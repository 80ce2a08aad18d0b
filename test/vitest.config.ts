// `npm test` runs the default mode, `npm run test:long` the mode `long`, and `npm run test:full` the
// mode `full`. Each adds files, and the tests and cases that support/long-suite.ts selects.

import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { relative, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { register } from 'tsx/esm/api'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { toPortablePath } from '../src/harness/files/platform.ts'

const ROOT = fileURLToPath(new URL('..', import.meta.url))

/** These need real etcd or Chromium, and have configurations of their own. */
const OTHER_SUITES = ['test/real/**', 'test/page/**']

const FULL_ONLY = ['test/**/*.full.test.ts']

const EXCLUDED = {
  default: [...OTHER_SUITES, ...FULL_ONLY, 'test/property/**', 'test/**/*.long.test.ts'],
  long: [...OTHER_SUITES, ...FULL_ONLY],
  full: OTHER_SUITES,
}

/** These files are small, but each takes a minute or more. */
const SLOWEST_FILES =
  /\/(any-seed|applications\.full|client-kinds\.long|long-pause\.long)\.test\.ts$/

/** Without earlier timings, Vitest starts small files last, and one worker would finish minutes late. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (SLOWEST_FILES.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

const TESTING_ENTRY = new URL('../src/frontends/testing/testing.ts', import.meta.url)

/**
 * The sources that Node imports by itself in the longer suites. Vitest's module runner turns each use of an
 * import into the call of a getter, so a simulation takes half as long again. Coverage and watching need it.
 */
const NATIVE_SOURCES = new RegExp(`^${toPortablePath(ROOT).replace(/\W/g, '\\$&')}src/`)

/** Fixed by default, so that a property that fails in CI fails on every machine. */
const DEFAULT_PROPERTY_SEED = '20140810'

const SMALL_SCALE = '0.1'

/** The generated runs of each test in test/protocol, before its weight. */
const PROTOCOL_RUNS = { default: '1', long: '2', full: '4' }

/** Reads `ETCDSIM_PROPERTY_SEED`: an integer, or `random`. */
function choosePropertySeed(): string {
  const requested = process.env.ETCDSIM_PROPERTY_SEED ?? DEFAULT_PROPERTY_SEED
  if (requested === 'random') return String(randomInt(2 ** 31))
  if (/^-?\d+$/.test(requested)) return requested
  throw new Error(`ETCDSIM_PROPERTY_SEED must be an integer or "random", not "${requested}".`)
}

/** Reads `ETCDSIM_PROPERTY_SCALE`: the factor by which `propertyRuns` multiplies run counts. */
function choosePropertyScale(isFull: boolean): string {
  const requested = process.env.ETCDSIM_PROPERTY_SCALE ?? (isFull ? '1' : SMALL_SCALE)
  if (Number(requested) > 0) return requested
  throw new Error(`ETCDSIM_PROPERTY_SCALE must be a positive number, not "${requested}".`)
}

/** Returns the first of the npm scripts that runs a test file, or the files of a folder. */
function findScript(path: string): string {
  if (path.startsWith('test/real/')) return 'test:real'
  if (path.startsWith('test/page/')) return 'test:page'
  if (path.endsWith('.full.test.ts/')) return 'test:full'
  return path.startsWith('test/property/') || path.endsWith('.long.test.ts/') ? 'test:long' : 'test'
}

const INCLUDED_SCRIPTS = {
  default: ['test'],
  long: ['test', 'test:long'],
  full: ['test', 'test:long', 'test:full'],
}

/** Exits if the command line names a file or a folder that the suite would silently leave out. */
function requireNamedFilesIncluded(suite: keyof typeof EXCLUDED): void {
  const { argv } = process
  for (const arg of argv.filter(
    (one, index) => argv[index - 1] !== '--exclude' && existsSync(one),
  )) {
    const script = findScript(`${relative(ROOT, resolve(arg)).replaceAll(sep, '/')}/`)
    if (INCLUDED_SCRIPTS[suite].includes(script)) continue
    console.error(`This suite leaves out ${arg}. Run: npm run ${script} -- ${arg}`)
    process.exit(2)
  }
}

export default defineConfig(({ mode }) => {
  const suite = mode === 'long' || mode === 'full' ? mode : 'default'
  requireNamedFilesIncluded(suite)
  const seed = choosePropertySeed()
  const scale = choosePropertyScale(suite === 'full')
  if (suite !== 'default' || seed !== DEFAULT_PROPERTY_SEED) {
    console.error(
      `Property tests use ETCDSIM_PROPERTY_SEED=${seed} ETCDSIM_PROPERTY_SCALE=${scale}`,
    )
  }
  const runs = process.env.ETCDSIM_PROTOCOL_RUNS ?? PROTOCOL_RUNS[suite]
  // Another seed, scale or number of runs changes what the property tests simulate.
  const hasBudget =
    suite === 'default' &&
    seed === DEFAULT_PROPERTY_SEED &&
    scale === SMALL_SCALE &&
    runs === PROTOCOL_RUNS.default
  const isNative = suite !== 'default'
  // The global set-up runs in this process, and imports some of the sources too.
  if (isNative) register()
  return {
    // The example projects and test/protocol import the package by its name.
    resolve: { alias: { 'etcdsim/testing': fileURLToPath(TESTING_ENTRY) } },
    test: {
      root: ROOT,
      include: ['test/**/*.test.ts'],
      exclude: EXCLUDED[suite],
      env: {
        ETCDSIM_SUITE: suite,
        ETCDSIM_PROPERTY_SEED: seed,
        ETCDSIM_PROPERTY_SCALE: scale,
        ETCDSIM_PROTOCOL_RUNS: runs,
        // The printed commands depend on the package manager.
        npm_config_user_agent: 'npm',
      },
      globalSetup: ['test/support/temporary-folder.ts'],
      setupFiles: [
        ...(isNative ? ['test/support/native-sources.ts'] : []),
        'test/support/setup.ts',
        ...(hasBudget ? ['test/support/event-budget.ts'] : []),
      ],
      ...(isNative && { server: { deps: { external: [NATIVE_SOURCES] } } }),
      // Every search prints a summary.
      silent: suite === 'default' && 'passed-only',
      testTimeout: 600_000,
      hookTimeout: 600_000,
      // Load the sources once per worker instead of once per file. They hold no state between runs.
      isolate: false,
      maxWorkers: '100%',
      sequence: { sequencer: SlowestFirst },
      experimental: { fsModuleCache: true },
      coverage: {
        include: ['src/**/*.ts'],
        // The playground is tested in Chromium, where no coverage is collected.
        exclude: ['src/frontends/playground/**'],
        reporter: ['text-summary', 'html', 'lcovonly'],
      },
    },
  }
})
