import { defineConfig } from 'vitest/config'

/** Real programs against simulated ones: one file at a time, for they share ports and the machine. */
export default defineConfig({
  test: {
    root: new URL('../..', import.meta.url).pathname,
    include: ['test/interop/**/*.test.ts'],
    globalSetup: ['test/support/temporary-folder.ts', 'test/interop/needed-programs.ts'],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
})
