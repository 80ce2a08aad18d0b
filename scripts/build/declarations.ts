import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

interface Manifest {
  readonly exports: Readonly<Record<string, { readonly types: string }>>
}

/**
 * Writes the type declarations of the public API to dist/types. The compiler emits one file for
 * every module that the implementation imports, so the files that no entry point's declarations
 * reach are deleted afterwards.
 */
export function buildDeclarations(): void {
  tsc('--project', join(import.meta.dirname, 'tsconfig.types.json'))
  const manifest: Manifest = JSON.parse(readFileSync(join(PACKAGE_FOLDER, 'package.json'), 'utf8'))
  const entryPoints = Object.values(manifest.exports).map(({ types }) => types)
  const reached = tsc('--ignoreConfig', '--module', 'nodenext', '--listFilesOnly', ...entryPoints)
  const kept = new Set(reached.split(/\r?\n/).map((file) => resolve(PACKAGE_FOLDER, file)))
  deleteOtherFiles(join(PACKAGE_FOLDER, 'dist', 'types'), kept)
}

/** Runs the compiler and returns its output. Throws, with that output, if it fails. */
export function tsc(...args: string[]): string {
  const typescript = dirname(createRequire(import.meta.url).resolve('typescript/package.json'))
  return execFileSync(process.execPath, [join(typescript, 'bin', 'tsc'), ...args], {
    cwd: PACKAGE_FOLDER,
    encoding: 'utf8',
  })
}

/** Deletes the files under `folder` that are not in `kept`, and the folders that become empty. */
function deleteOtherFiles(folder: string, kept: ReadonlySet<string>): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) deleteOtherFiles(path, kept)
    else if (!kept.has(path)) rmSync(path)
  }
  if (readdirSync(folder).length === 0) rmdirSync(folder)
}
