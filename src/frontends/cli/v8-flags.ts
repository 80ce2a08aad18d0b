import * as modules from 'node:module'
import { setFlagsFromString } from 'node:v8'

const IS_NODE_20 = process.versions.node.startsWith('20.')
const DEFAULT_INTERRUPT_BUDGET = 66 * 1024

/**
 * How far the heap may grow beyond the live data before V8 collects garbage, in percent. Most
 * garbage is old events. With V8's default, a busy simulation that needs 60 MB takes several
 * hundred.
 */
const MAX_GARBAGE_PERCENT = 50

/**
 * Tunes V8 for short-lived commands. Call it before loading any large module.
 *
 * Node 22 can cache compiled code between starts. Node 20 cannot, and its optimizing compiler
 * starts so early that it takes a quarter of the CPU time of a typical command, which exits before
 * the work pays off. A larger interrupt budget delays optimization.
 */
export function tuneV8(): void {
  // Node 20's type definitions lack `enableCompileCache`.
  const { enableCompileCache } = modules as { readonly enableCompileCache?: () => void }
  enableCompileCache?.()
  if (IS_NODE_20) setFlagsFromString('--interrupt-budget=1000000')
}

/** Tunes V8 for a server that has finished starting. */
export function tuneV8ForServer(): void {
  setFlagsFromString(`--heap-growing-percent=${MAX_GARBAGE_PERCENT}`)
  // Few young objects survive a request, so collecting them on several threads only adds CPU time.
  setFlagsFromString('--no-parallel-scavenge')
  // After one burst, V8 would allocate some per-request objects in the old generation for good. Each
  // of those keeps its whole request alive until the next major collection.
  setFlagsFromString('--no-allocation-site-pretenuring')
  // Restore the default budget. With the larger one, much of the request-handling code is still
  // unoptimized after 20,000 requests.
  if (IS_NODE_20) setFlagsFromString(`--interrupt-budget=${DEFAULT_INTERRUPT_BUDGET}`)
}
