import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'

const root = fileURLToPath(new URL('..', import.meta.url))

export default defineConfig({
  test: {
    root,
    include: ['test/**/*.test.ts'],
    // They need real etcds and a browser: `npm run test:interop`, `npm run test:page`.
    exclude: ['test/interop/**', 'test/page/**'],
    globalSetup: ['test/support/temporary-folder.ts'],
    setupFiles: ['test/support/setup.ts'],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // Modules are loaded once per worker, not once per file: nothing in them changes.
    isolate: false,
    maxWorkers: '100%',
    experimental: { fsModuleCache: true },
  },
})
