// Finds the scenarios in a directory, and accounts for everything that could be one but is left out.

import { readdirSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { errorMessage, throwIssue, unlessInvalid } from '../../base/errors.ts'
import { readDocument, resolveIncludedFile } from '../../harness/files/load-scenario.ts'
import { toPortablePath } from '../../harness/files/platform.ts'
import { toRealPath } from '../../harness/files/real-path.ts'
import { isUserData } from '../../harness/scenario/lint-document.ts'
import type { SkippedFile } from './error-handler.ts'
import { pathKind } from './path-kind.ts'

export interface ScenarioDirectory {
  /** The paths of the scenarios, by name. A directory's files come before its subdirectories. */
  readonly paths: readonly string[]
  readonly skipped: readonly SkippedFile[]
}

const IGNORED_DIRECTORIES = /^(user-data|node_modules|\..*)$/

/**
 * Searches a directory recursively, also through symbolic links. A YAML file that cannot be read,
 * such as a dangling link, counts as a scenario, so that loading it reports the reason.
 * @throws {SimError} CLI_EMPTY_FOLDER, CLI_UNREADABLE_FOLDER.
 */
export function searchDirectory(root: string): ScenarioDirectory {
  const paths: string[] = []
  const skipped: SkippedFile[] = []
  const skip = (path: string, reason: string) => skipped.push({ path, reason })
  const visit = (folder: string, ancestors: readonly string[]): void => {
    const names = listOrThrow(folder)
    const folders = names.filter((name) => pathKind(join(folder, name)) === 'directory')
    for (const name of names.filter((one) => !folders.includes(one))) {
      const path = join(folder, name)
      const isDangling = pathKind(path) === 'missing'
      if (!/\.ya?ml$/i.test(name)) {
        if (isDangling) skip(path, 'it is a broken link')
      } else if (!isDangling && !statSync(path).isFile()) skip(path, 'it is not a regular file')
      else if (isUserData(unlessInvalid(() => readDocument(path)) ?? ''))
        skip(path, 'it is user-data')
      else paths.push(path)
    }
    for (const name of folders) {
      const path = join(folder, name)
      const realPath = toRealPath(path)
      if (IGNORED_DIRECTORIES.test(name)) skip(path, 'directories of this name are not searched')
      else if (ancestors.includes(realPath)) skip(path, 'it links to a directory that contains it')
      else if (unlessInvalid(() => requireAllowed(root, path)) === undefined)
        skip(path, 'it links to a hidden directory, or to one outside the project')
      else visit(path, [...ancestors, realPath])
    }
  }
  visit(root, [toRealPath(root)])
  if (paths.length > 0) return { paths, skipped }
  const names = skipped.map(({ path }) => toPortablePath(path)).join(', ')
  return throwIssue({
    code: 'CLI_EMPTY_FOLDER',
    file: root,
    message: `This directory contains no scenarios${names && ` (skipped: ${names})`}.`,
    hint: 'Pass a directory that contains scenarios in .yaml files.',
  })
}

/**
 * Returns the real path of an entry. A link may lead only where an included file may be, because
 * error messages quote its target.
 * @throws {SimError} SCENARIO_FILE_NOT_ALLOWED.
 */
export function requireAllowed(root: string, path: string): string {
  const name = relative(root, path)
  const realPath = toRealPath(path)
  const isLinked = realPath !== join(toRealPath(root), name)
  return isLinked && pathKind(path) !== 'missing' ? resolveIncludedFile(root, name) : realPath
}

function listOrThrow(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort()
  } catch (thrown) {
    return throwIssue({
      code: 'CLI_UNREADABLE_FOLDER',
      file: folder,
      message: `Cannot read the directory: ${errorMessage(thrown)}.`,
      hint: 'Check its permissions.',
    })
  }
}
