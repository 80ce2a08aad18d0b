// The files that commands write.
//
// A command tells its `FileGuard` (`Terminal.files`) which files it reads, and claims each output
// before it writes it. The outputs that the user names are claimed together, before any work
// starts. Those whose names depend on the runs, such as traces, are claimed one by one.

import { randomUUID } from 'node:crypto'
import {
  accessSync,
  appendFileSync,
  type BigIntStats,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { errorMessage, SimError, throwIssue } from '../../base/errors.ts'
import { toRealPath } from '../../harness/files/real-path.ts'
import type { SerializedScenario } from '../../harness/scenario/serialize/serialize.ts'
import { isOwnFile } from './own-file.ts'
import { pathKind } from './path-kind.ts'

export interface OutputFile {
  readonly path: string
  /** A valid use of the option, shown in the error hint: `--cast walk.cast`. Absent if the user cannot choose the path. */
  readonly example?: string
  /** Whether claiming the file creates its directory. Default: the directory must exist. */
  readonly createsDirectory?: boolean
  /** For an output that is a scenario: whether the existing file is an earlier version of it. It replaces no other. */
  readonly isEarlierVersion?: (path: string) => boolean
}

/** A file that a command reads or writes. Plain JSON data, so that it can be sent to a worker. */
export interface FileUse {
  readonly path: string
  readonly role: 'input' | 'output'
}

/**
 * Keeps each output of a command from overwriting one of its inputs, another output, or any scenario
 * or user-data.
 */
export class FileGuard {
  /** By each result of `identifyFile`. */
  private readonly byIdentity = new Map<string, FileUse>()

  constructor(uses: readonly FileUse[] = []) {
    // The shell may have redirected these to a file.
    for (const path of ['/dev/stdout', '/dev/stderr']) this.add({ path, role: 'output' })
    for (const use of uses) this.add(use)
  }

  get uses(): readonly FileUse[] {
    return [...new Set(this.byIdentity.values())]
  }

  /** @throws {SimError} CLI_OUTPUT_CONFLICT if the shell has redirected the output to the file. */
  readonly addInput = (path: string): void => {
    const input = { path, role: 'input' } as const
    const stream = this.listUses(input).find((use) => use.role === 'output' && isStream(use.path))
    if (stream !== undefined && !isStream(path))
      throwConflict({ path: stream.path, example: '> out.txt' }, input)
    this.add(input)
  }

  /**
   * Reserves files for writing, and checks that they are writable. Changes none of them.
   * @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_FILE_EXISTS, CLI_CANNOT_WRITE.
   */
  claim(files: readonly OutputFile[]): void {
    for (const file of files) {
      // What is written to an open descriptor is appended.
      const other = this.listUses(file).find((use) => !(isStream(use.path) && isStream(file.path)))
      if (other !== undefined) throwConflict(file, other)
      this.add({ path: file.path, role: 'output' })
    }
    // All directories come first, because one of them may have the name of another output.
    for (const file of files)
      if (file.createsDirectory) writeOrThrow(file, () => createDirectory(dirname(file.path)))
    for (const file of files) checkWritable(file)
    for (const file of files) requireReplaceable(file)
  }

  /**
   * Checks a claimed file again just before it is written, because it may have become a link since.
   * @throws {SimError} CLI_OUTPUT_CONFLICT.
   */
  recheck(file: OutputFile): void {
    const other = this.byIdentity.get(toRealPath(file.path))
    if (other !== undefined && other.path !== file.path && !isStream(file.path))
      throwConflict(file, other)
  }

  private listUses({ path }: OutputFile): readonly FileUse[] {
    return identifyFile(path).flatMap((key) => this.byIdentity.get(key) ?? [])
  }

  private add(use: FileUse): void {
    for (const key of identifyFile(use.path)) this.byIdentity.set(key, use)
  }
}

/**
 * Returns keys of which two paths share one if they name the same file: the real path, and the
 * inode for hard links. A device such as /dev/null has no content to lose, and so no key.
 */
function identifyFile(path: string): readonly string[] {
  const realPath = toRealPath(path)
  const stats = tryStat(path) ?? tryStat(realPath)
  if (stats?.isFile() === false) return []
  // Some network file systems report 0 as the inode of every file.
  return stats?.ino ? [realPath, `${stats.dev}:${stats.ino}`] : [realPath]
}

function tryStat(path: string): BigIntStats | undefined {
  try {
    return statSync(path, { bigint: true, throwIfNoEntry: false })
  } catch {
    return undefined
  }
}

function throwConflict({ path, example }: OutputFile, other: FileUse): never {
  const victim = other.role === 'input' ? 'an input' : 'another output'
  const alias = other.path === path ? '' : `, "${other.path}"`
  return throwIssue({
    code: 'CLI_OUTPUT_CONFLICT',
    message: `Writing "${path}" would overwrite ${victim} of this command${alias}.`,
    hint: `Choose another path, as in \`${example}\`.`,
  })
}

function requireReplaceable({ path, example, isEarlierVersion }: OutputFile): void {
  if (!tryStat(path)?.size || isStream(path)) return
  const existing = toRealPath(path)
  if (
    isEarlierVersion
      ? isEarlierVersion(existing)
      : !writeOrThrow({ path }, () => isOwnFile(existing))
  )
    return
  throwIssue({
    code: 'CLI_FILE_EXISTS',
    message: `Writing "${path}" would replace a file of your own.`,
    hint: `Name the file to write, as in \`${example}\`, or remove this one first.`,
  })
}

/** Matches the names of files that the shell has opened, as for `>(gzip)`. */
const OPEN_DESCRIPTOR = /^\/(dev\/std(out|err)|(dev|proc\/self)\/fd\/\d+)$/

/** Returns true for a device, pipe or open descriptor, whose content cannot be replaced. */
export const isStream = (path: string): boolean =>
  OPEN_DESCRIPTOR.test(path) || tryStat(path)?.isFile() === false

/**
 * Checks up front that a file is writable, so that a long command does not fail at its end. Leaves
 * no empty file behind, because the command may still fail for another reason.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function checkWritable(file: OutputFile): void {
  const { path } = file
  writeOrThrow(file, () => {
    const stats = tryStat(path)
    // Opening a named pipe blocks until it has a reader, and closing it ends that reader.
    if (stats?.isFIFO() && !OPEN_DESCRIPTOR.test(path)) throw new Error('it is a named pipe')
    appendFileSync(path, '')
    if (stats === undefined) rmSync(toRealPath(path))
  })
}

/**
 * Creates or replaces a file. It writes a temporary file and renames it, so that a full disk or an
 * interrupt neither leaves a truncated file nor destroys the previous content. Follows a symbolic
 * link.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeOutputFile(file: OutputFile, blocks: Iterable<string | Uint8Array>): void {
  writeOrThrow(file, () => {
    if (isStream(file.path)) {
      for (const block of blocks) appendFileSync(file.path, block)
      return
    }
    const path = toRealPath(file.path)
    const partial = join(dirname(path), `.${randomUUID()}.partial`)
    try {
      writeFileSync(partial, '', { mode: statSync(path, { throwIfNoEntry: false })?.mode })
      for (const block of blocks) appendFileSync(partial, block)
      renameSync(partial, path)
    } finally {
      rmSync(partial, { force: true })
    }
  })
}

/**
 * Writes one part of a file that grows while the command runs.
 * @param isFirst True discards the previous content.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function appendToFile(file: OutputFile, text: string, isFirst = false): void {
  const flag = isFirst && !isStream(file.path) ? 'w' : 'a'
  writeOrThrow(file, () => writeFileSync(file.path, text, { flag }))
}

/**
 * Writes a scenario to a claimed file, and next to it the files that it includes. One that already
 * has the right content is kept, because it may be an input: its name is derived from its content.
 * @throws {SimError} CLI_OUTPUT_CONFLICT, CLI_CANNOT_WRITE.
 */
export function writeScenario(
  guard: FileGuard,
  file: OutputFile,
  { yaml, files }: SerializedScenario,
): void {
  const included = [...files]
    .map(([name, text]) => ({
      ...file,
      path: join(dirname(file.path), name),
      bytes: Buffer.from(text, 'latin1'),
    }))
    .filter((one) => !writeOrThrow(one, () => hasContent(one.path, one.bytes)))
  guard.recheck(file)
  guard.claim(included)
  for (const one of included) writeOutputFile(one, [one.bytes])
  writeOutputFile(file, [yaml])
}

export const hasContent = (path: string, bytes: Buffer): boolean =>
  tryStat(path)?.isFile() === true && bytes.equals(readFileSync(path))

/**
 * Creates a directory for output files, if it does not exist, and checks that it is writable.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function createOutputDirectory(directory: OutputFile): void {
  writeOrThrow(directory, () => {
    createDirectory(directory.path)
    accessSync(directory.path, constants.W_OK)
  })
}

/** Node's recursive `mkdirSync` never returns for a path under /proc. */
function createDirectory(path: string): void {
  const parent = dirname(path)
  if (parent !== path && pathKind(parent) === 'missing') createDirectory(parent)
  try {
    mkdirSync(path)
  } catch (thrown) {
    if (pathKind(path) !== 'directory') throw thrown
  }
}

/** The part of a system error that names the temporary file of `writeOutputFile`. */
const TEMPORARY_FILE = /, \w+ '[^']*\.partial'.*/

const NO_SPACE_CODES = ['ENOSPC', 'EDQUOT', 'EFBIG']

/**
 * Runs file operations, and reports their failure as invalid input.
 * @throws {SimError} CLI_CANNOT_WRITE.
 */
export function writeOrThrow<T>({ path, example }: OutputFile, write: () => T): T {
  try {
    return write()
  } catch (thrown) {
    if (thrown instanceof SimError) throw thrown
    const isFull = NO_SPACE_CODES.includes((thrown as NodeJS.ErrnoException).code ?? '')
    return throwIssue({
      code: 'CLI_CANNOT_WRITE',
      message: `Cannot write "${path}": ${errorMessage(thrown).replace(TEMPORARY_FILE, '')}.`,
      hint: isFull
        ? 'Free some space, or write to another disk.'
        : example === undefined
          ? 'Make the file and its directory writable.'
          : `Use a writable path in an existing directory, such as \`${example}\`.`,
    })
  }
}

/** @throws {SimError} CLI_FILE_EXISTS. */
export function requireNewFile(file: string, hint: string): void {
  if (!existsSync(toRealPath(file))) return
  throwIssue({ code: 'CLI_FILE_EXISTS', message: `The file "${file}" already exists.`, hint })
}
