// The packages that compile and resolve entry modules. They are slow to load and many tests have no
// entry module, so each is loaded on first use. Call these functions outside the sandbox, or a
// package would see the clock, the random numbers and the environment of a simulated process.

import { createRequire } from 'node:module'
import { throwIssue } from '../../../base/errors.ts'

const require = createRequire(import.meta.url)

export const loadEnhancedResolve = (): typeof import('enhanced-resolve') =>
  require('enhanced-resolve')

export const loadGetTsconfig = (): typeof import('get-tsconfig') => require('get-tsconfig')

export const loadSucrase = (): typeof import('sucrase') => require('sucrase')

/**
 * Loads esbuild, an optional peer dependency.
 * @param location The file and line of the code that needs it.
 * @throws {SimError} TESTING_NEEDS_ESBUILD.
 */
export function loadEsbuild(location: string): typeof import('esbuild') {
  try {
    require.resolve('esbuild')
  } catch {
    throwIssue({
      code: 'TESTING_NEEDS_ESBUILD',
      message: `${location}: Compiling a decorator or a namespace needs esbuild, which is not installed.`,
      hint: 'Run "npm install --save-dev esbuild".',
    })
  }
  return require('esbuild')
}
