import { defineConfig } from 'vitest/config'

/** Tests the built page in browsers. Files run serially so that they do not compete for CPU. */
export default defineConfig({
  test: {
    root: new URL('../..', import.meta.url).pathname,
    include: ['test/page/**/*.test.ts'],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 120_000,
  },
})
