import * as modules from 'node:module'
import { setFlagsFromString } from 'node:v8'

/**
 * Tunes V8 for short-lived commands. Call it before loading any large module.
 *
 * Node 22 can cache compiled code between starts. Node 20 cannot, and its optimizing compiler
 * starts so early that it takes a quarter of the CPU time of a typical command, which exits before
 * the work pays off. A larger interrupt budget delays optimization and does not slow down long
 * runs.
 */
export function tuneV8(): void {
  // Node 20's type definitions lack `enableCompileCache`.
  const { enableCompileCache } = modules as { readonly enableCompileCache?: () => void }
  enableCompileCache?.()
  if (process.versions.node.startsWith('20.')) setFlagsFromString('--interrupt-budget=1000000')
}
