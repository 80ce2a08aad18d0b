import { readdirSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import { createSourceText, type SourceText } from '../../base/text/source.ts'
import { detectFormat } from '../../harness/deployment/formats.ts'
import { normalizeText } from '../../harness/run/fixes/diff.ts'
import { readDocument } from '../../load-scenario.ts'
import { toPortablePath } from '../../platform.ts'
import { pathKind } from './path-kind.ts'

export const readSource = (file: string): SourceText =>
  createSourceText(toPortablePath(normalize(file)), normalizeText(readDocument(file)))

/**
 * Reads a file that a deployment file refers to, such as Compose's `.env`. The file may be hidden
 * or in another directory, which is safe because only etcd's own settings are read from it.
 */
export function readRelative(from: SourceText, path: string): SourceText | undefined {
  const file = join(dirname(from.file), path)
  return pathKind(file) === 'file' ? readSource(file) : undefined
}

/** Matches the names of files that may describe a deployment. */
const CANDIDATE =
  /^[^.].*(\.(ya?ml|json|service|conf|env|bu|ign)|etcd[\w-]*)$|^(etcd[\w-]*|user-data)$/

/**
 * Reads the named files and, recursively, the files in the named directories that are in a known
 * format.
 *
 * @throws {SimError} CLI_EMPTY_FOLDER and the codes of `readDocument`.
 */
export function readDeploymentFiles(paths: readonly string[]): {
  readonly sources: readonly SourceText[]
  readonly skipped: readonly string[]
} {
  const sources = new Map<string, SourceText>()
  const skipped: string[] = []
  for (const path of paths) {
    const isDirectory = pathKind(path) === 'directory'
    const found = (isDirectory ? listCandidates(path) : [path]).map(readSource)
    const usable = isDirectory ? found.filter(isDeploymentFile) : found
    if (usable.length === 0) throwEmptyDirectory(path)
    for (const source of usable) sources.set(source.file, source)
    skipped.push(...found.filter((source) => !usable.includes(source)).map(({ file }) => file))
  }
  return { sources: [...sources.values()], skipped }
}

const isDeploymentFile = ({ text }: SourceText): boolean =>
  !['unknown', 'scenario', 'shell script'].includes(detectFormat(text))

function listCandidates(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(directory, entry.name)
      if (entry.isDirectory())
        return /^(\.|node_modules$)/.test(entry.name) ? [] : listCandidates(path)
      return entry.isFile() && CANDIDATE.test(entry.name) ? path : []
    })
}

function throwEmptyDirectory(path: string): never {
  return throwIssue({
    code: 'CLI_EMPTY_FOLDER',
    file: path,
    message: 'This directory contains no deployment files.',
    hint: 'Name a file to see why it is not recognized.',
  })
}
