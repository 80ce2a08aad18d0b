// Bundles the sources with changes that exist only in memory: a mutant, or a planted defect.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { applyPatch, parsePatch } from 'diff'
import { type BuildOptions, context } from 'esbuild'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
export const DEFECTS_DIR = join(ROOT, 'test/planted/defects')
/** A bundle in this folder finds the project's packages. */
export const CACHE_DIR = join(ROOT, 'node_modules/.cache/mutate/')

/** The new text of each changed file of src/etcd, by its absolute path. */
export type Changes = ReadonlyMap<string, string>

/** Returns a bundler that parses the unchanged files only once. It builds one bundle at a time. */
export async function createBundler(options: BuildOptions) {
  let current: Changes = new Map()
  const { rebuild, dispose } = await context({
    absWorkingDir: ROOT,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    ...options,
    plugins: [
      {
        name: 'changes',
        setup: (build) =>
          build.onLoad({ filter: /[\\/]src[\\/]etcd[\\/]/ }, ({ path }) => {
            const contents = current.get(path)
            return contents === undefined ? undefined : { contents, loader: 'ts' }
          }),
      },
    ],
  })
  const bundle = (changes: Changes) => {
    current = changes
    return rebuild()
  }
  return { bundle, dispose }
}

/**
 * Returns the changes of a unified diff against src/etcd.
 * @param name Names the patch in errors.
 * @throws {Error} If the patch does not apply.
 */
export function toChanges(patch: string, name: string): Changes {
  const changes = new Map<string, string>()
  for (const diff of parsePatch(patch)) {
    const file = diff.oldFileName?.replace(/^a\//, '') ?? ''
    if (!file.startsWith('src/etcd/')) throw new Error(`${name} must be a diff against src/etcd.`)
    const path = join(ROOT, file)
    const text =
      existsSync(path) && applyPatch(changes.get(path) ?? readFileSync(path, 'utf8'), diff)
    if (text === false)
      throw new Error(
        `${name} no longer applies to ${file}. Plant the same defect in the current code.`,
      )
    changes.set(path, text)
  }
  return changes
}
