// Runs test/protocol against the bundle of with-bug.ts that `ETCDSIM_BUNDLE` names.

import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'

export default defineConfig({
  resolve: { alias: { 'etcdsim/testing': String(process.env.ETCDSIM_BUNDLE) } },
  test: {
    root: fileURLToPath(new URL('../..', import.meta.url)),
    include: ['test/protocol/*.test.ts'],
    isolate: false,
    maxWorkers: 1,
  },
})
