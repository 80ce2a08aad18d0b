// Set-up: lets Node import the TypeScript files of `src`, which vitest.config.ts keeps from Vitest's module runner.

import { register } from 'tsx/esm/api'

// A worker runs its set-up again for each test file.
const worker = globalThis as { hasTypeScriptLoader?: true }
if (!worker.hasTypeScriptLoader) register()
worker.hasTypeScriptLoader = true
