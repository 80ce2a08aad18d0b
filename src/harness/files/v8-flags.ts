import * as modules from 'node:module'
import { setFlagsFromString } from 'node:v8'

const IS_NODE_20 = process.versions.node.startsWith('20.')

/** In bytes of bytecode: how much runs before a function is optimized, and how much is inlined into it. */
const DEFAULT_BUDGETS = { interrupt: 66 * 1024, inlining: 920 }
const REDUCED_BUDGETS = { interrupt: 400_000, inlining: 100 }

/**
 * How far the heap may grow beyond the live data before V8 collects garbage, in percent. Most
 * garbage is old events. With V8's default, a busy simulation that needs 60 MB takes several
 * hundred.
 */
const MAX_GARBAGE_PERCENT = 50

/** The flags that are changed here, and those that imply one. `NODE_OPTIONS` allows none of them. */
const TUNED_FLAG =
  /^--(no.?)?(interrupt.budget|max.inlined.bytecode|parallel.scavenge|single.threaded|predictable)/

let activeReductions = 0

/**
 * Makes Node 20 optimize later, inline less and collect young objects on one thread. By default, its
 * background threads take up to 40% of the CPU time of a search, which ends before their work pays off.
 * Does nothing if the user has passed one of these flags to Node.
 * @returns A function that restores the defaults, once every caller has called it.
 */
export function reduceBackgroundWork(): () => void {
  if (!IS_NODE_20 || process.execArgv.some((arg) => TUNED_FLAG.test(arg))) return () => undefined
  activeReductions += 1
  setCompilerBudgets(REDUCED_BUDGETS)
  setFlagsFromString('--no-parallel-scavenge')
  return () => {
    activeReductions -= 1
    if (activeReductions > 0) return
    setCompilerBudgets(DEFAULT_BUDGETS)
    setFlagsFromString('--parallel-scavenge')
  }
}

function setCompilerBudgets({ interrupt, inlining }: typeof DEFAULT_BUDGETS): void {
  setFlagsFromString(`--interrupt-budget=${interrupt}`)
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${inlining}`)
}

/**
 * Tunes V8 for short-lived commands. Call it before loading any large module, because Node 22 can
 * then cache their compiled code between starts.
 */
export function tuneV8(): void {
  // Node 20's type definitions lack `enableCompileCache`.
  const { enableCompileCache } = modules as { readonly enableCompileCache?: () => void }
  enableCompileCache?.()
  reduceBackgroundWork()
}

/** Tunes V8 for a server that has finished starting. */
export function tuneV8ForServer(): void {
  setFlagsFromString(`--heap-growing-percent=${MAX_GARBAGE_PERCENT}`)
  // Few young objects survive a request, so collecting them on several threads only adds CPU time.
  setFlagsFromString('--no-parallel-scavenge')
  // After one burst, V8 would allocate some per-request objects in the old generation for good. Each
  // of those keeps its whole request alive until the next major collection.
  setFlagsFromString('--no-allocation-site-pretenuring')
  // Restore the default budgets. With the others, much of the request-handling code is still
  // unoptimized after 20,000 requests.
  if (IS_NODE_20) setCompilerBudgets(DEFAULT_BUDGETS)
}
