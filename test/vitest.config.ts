// `npm test` runs the default mode. `npm run test:long` runs `--mode long`: the same tests with
// full property run counts (support/long-suite.ts), plus LONG_ONLY.

import { randomInt } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** These need real etcd or Chromium, and have configurations of their own. */
const OTHER_SUITES = ['test/interop/**', 'test/page/**']

const LONG_ONLY = ['test/property/**', 'test/**/*.long.test.ts']

/** This small file takes a fifth of the long suite's time. */
const SLOWEST_FILE = 'test/property/any-seed.test.ts'

/** Without earlier timings, Vitest starts small files last, and one worker would finish minutes late. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (moduleId.endsWith(SLOWEST_FILE) ? 0 : 1)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

const TESTING_ENTRY = new URL('../src/frontends/testing/testing.ts', import.meta.url)

/** Fixed by default, so that a property that fails in CI fails on every machine. */
const DEFAULT_PROPERTY_SEED = '20140810'

/** Reads `ETCDSIM_PROPERTY_SEED`: an integer, or `random`. */
function choosePropertySeed(): string {
  const requested = process.env.ETCDSIM_PROPERTY_SEED ?? DEFAULT_PROPERTY_SEED
  if (requested === 'random') return String(randomInt(2 ** 31))
  if (/^-?\d+$/.test(requested)) return requested
  throw new Error(`ETCDSIM_PROPERTY_SEED must be an integer or "random", not "${requested}".`)
}

/** Reads `ETCDSIM_PROPERTY_SCALE`: the factor by which `propertyRuns` multiplies run counts. */
function choosePropertyScale(isLong: boolean): string {
  const requested = process.env.ETCDSIM_PROPERTY_SCALE ?? (isLong ? '1' : '0.1')
  if (Number(requested) > 0) return requested
  throw new Error(`ETCDSIM_PROPERTY_SCALE must be a positive number, not "${requested}".`)
}

export default defineConfig(({ mode }) => {
  const isLong = mode === 'long'
  const seed = choosePropertySeed()
  const scale = choosePropertyScale(isLong)
  if (isLong || seed !== DEFAULT_PROPERTY_SEED) {
    console.error(
      `Property tests use ETCDSIM_PROPERTY_SEED=${seed} ETCDSIM_PROPERTY_SCALE=${scale}`,
    )
  }
  return {
    // The example projects import the package by its name.
    resolve: { alias: { 'etcdsim/testing': fileURLToPath(TESTING_ENTRY) } },
    test: {
      root: fileURLToPath(new URL('..', import.meta.url)),
      include: ['test/**/*.test.ts'],
      exclude: isLong ? OTHER_SUITES : [...OTHER_SUITES, ...LONG_ONLY],
      env: {
        ETCDSIM_SUITE: isLong ? 'long' : 'default',
        ETCDSIM_PROPERTY_SEED: seed,
        ETCDSIM_PROPERTY_SCALE: scale,
      },
      globalSetup: ['test/support/temporary-folder.ts'],
      setupFiles: ['test/support/setup.ts'],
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
