import * as modules from 'node:module'
import { setFlagsFromString } from 'node:v8'

/**
 * Sets the JavaScript engine to short runs. To be called before anything large is loaded.
 *
 * Node 22 keeps what it has compiled for the next start. Node 20 cannot; its engine optimizes every
 * function that is called a little more often, and most commands are over before that pays: by
 * default it is a quarter of their processor time. Long runs take as long either way.
 */
export function tuneEngine(): void {
  // Types of Node 20 know nothing of it.
  const { enableCompileCache } = modules as { readonly enableCompileCache?: () => void }
  enableCompileCache?.()
  if (process.versions.node.startsWith('20.')) setFlagsFromString('--interrupt-budget=1000000')
}
