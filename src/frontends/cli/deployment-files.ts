import { createReadStream, readdirSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { errorMessage, throwIssue } from '../../base/errors.ts'
import { createSourceText, type SourceText } from '../../base/text/source.ts'
import { decodeUtf8Lossless } from '../../base/text/utf8.ts'
import { detectFormat } from '../../harness/deployment/formats.ts'
import { normalizeText } from '../../harness/run/fixes/diff.ts'
import { readDocument } from '../../load-scenario.ts'
import { toPortablePath } from '../../platform.ts'
import { pathKind } from './path-kind.ts'
import type { ProcessIo } from './terminal.ts'

const toSource = (file: string, text: string): SourceText =>
  createSourceText(toPortablePath(normalize(file)), normalizeText(text))

export const readSource = (file: string): SourceText => toSource(file, readDocument(file))

/**
 * The maximum size of an input, in bytes. It is this high because a log can be much larger than any
 * other input.
 */
const MAX_INPUT_SIZE = 128 * 1_048_576

/**
 * Reads a file, a pipe or, for `-`, standard input. Returns undefined for any other path.
 * @throws {SimError} CLI_BAD_COMMAND, FILE_TOO_LARGE, FILE_UNREADABLE.
 */
export async function readInput(
  path: string,
  { input }: ProcessIo,
): Promise<SourceText | undefined> {
  if (path !== '-' && pathKind(path) !== 'file') return undefined
  const file = path === '-' ? 'stdin' : path
  const stream = path === '-' ? (input ?? throwNoInput()) : createReadStream(path)
  const chunks: Uint8Array[] = []
  let size = 0
  try {
    for await (const chunk of stream) {
      chunks.push(chunk)
      size += chunk.length
      if (size > MAX_INPUT_SIZE) break
    }
  } catch (thrown) {
    const message = `The file cannot be read: ${errorMessage(thrown)}.`
    throwIssue({ code: 'FILE_UNREADABLE', file, message, hint: 'Check its permissions.' })
  }
  if (size > MAX_INPUT_SIZE) {
    const message = `The input is larger than ${MAX_INPUT_SIZE / 1_048_576} MiB.`
    throwIssue({
      code: 'FILE_TOO_LARGE',
      file,
      message,
      hint: 'Pass only the last part of the log, as `tail` prints it.',
    })
  }
  if (size === 0 && path === '-') throwNoInput()
  return toSource(file, decodeUtf8Lossless(Buffer.concat(chunks)))
}

function throwNoInput(): never {
  return throwIssue({
    code: 'CLI_BAD_COMMAND',
    message: 'No file was named, and there is nothing on standard input.',
    hint: 'Name a file, as in `diagnose compose.yml`, or pipe a log into the command.',
  })
}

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
 * @param inputs The result of `readInput` for each path. A pipe cannot be read a second time.
 * @throws {SimError} CLI_EMPTY_FOLDER and the codes of `readDocument`.
 */
export function readDeploymentFiles(
  paths: readonly string[],
  inputs: readonly (SourceText | undefined)[] = [],
): {
  readonly sources: readonly SourceText[]
  readonly skipped: readonly string[]
} {
  const sources = new Map<string, SourceText>()
  const skipped: string[] = []
  for (const [index, path] of paths.entries()) {
    const isDirectory = pathKind(path) === 'directory'
    const found = isDirectory
      ? listCandidates(path).map(readSource)
      : [inputs[index] ?? readSource(path)]
    const usable = isDirectory ? found.filter(isDeploymentFile) : found
    if (usable.length === 0) throwEmptyDirectory(path)
    for (const source of usable) sources.set(source.file, source)
    skipped.push(...found.filter((source) => !usable.includes(source)).map(({ file }) => file))
  }
  return { sources: [...sources.values()], skipped }
}

const isDeploymentFile = ({ text }: SourceText): boolean =>
  !['unknown', 'scenario', 'shell script', 'log'].includes(detectFormat(text))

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
