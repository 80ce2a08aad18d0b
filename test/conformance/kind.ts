// The interface between the conformance runner and its drivers.
//
// A conformance test replays a recording of a real program (test/fixtures) in the simulator and
// compares the outputs. Each subfolder has the driver for one kind of recording and exports it as a
// `ConformanceKind`. The *.test.ts files run the drivers under Vitest, and main.ts runs them from
// the command line. See docs/internals/conformance.md.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'

export interface Recording {
  readonly name: string
  read(): string
}

/** A driver that replays one kind of recording and compares the output. */
export interface ConformanceKind {
  /** File extension of the recordings, including the dot. */
  readonly extension: '.json' | '.ndjson' | '.txt'
  /**
   * Replays one file. Returns the first difference, which may span several lines, or undefined if
   * there is none.
   */
  play(text: string, name: string): string | undefined | Promise<string | undefined>
  /** Lists the recordings at a path. Default: the files of `conformanceFiles`. */
  list?(path: string): readonly Recording[]
  /** Returns all differences in one file, for debugging with `--all`. */
  all?(text: string): Iterable<string>
  /** Returns a message if a required program is missing. The recordings are then skipped. */
  skipReason?(): string | undefined
  /** Releases the resources that `play` acquired. */
  close?(): Promise<void>
}

/** A driver that replays synchronously, in this process. */
export interface SyncConformanceKind extends ConformanceKind {
  play(text: string, name: string): string | undefined
}

/**
 * Lists a driver's files in a folder, sorted by name, or returns `path` itself if it is a file.
 * Skips hidden files and editor backups (`.name`, `name~`, `#name#`).
 */
export function conformanceFiles(kind: ConformanceKind, path: string): readonly string[] {
  if (!existsSync(path)) return []
  if (!statSync(path).isDirectory()) return [path]
  return readdirSync(path)
    .filter((name) => name.endsWith(kind.extension) && !name.startsWith('.'))
    .sort()
    .map((name) => join(path, name))
}

export function listRecordings(kind: ConformanceKind, path: string): readonly Recording[] {
  const toRecording = (file: string) => ({
    name: basename(file, kind.extension),
    read: () => readFileSync(file, 'utf8'),
  })
  return kind.list?.(path) ?? conformanceFiles(kind, path).map(toRecording)
}

/**
 * Replays recordings in order, printing `ok NAME` or `not ok NAME: difference` for each and then a
 * summary.
 */
export async function runKind(
  kind: ConformanceKind,
  recordings: readonly Recording[],
  print: (line: string) => void,
): Promise<{ readonly passed: number; readonly failed: number }> {
  let passed = 0
  for (const { name, read } of recordings) {
    const difference = await catchAsDifference(() => kind.play(read(), name))
    if (difference === undefined) passed += 1
    print(difference === undefined ? `ok ${name}` : `not ok ${name}: ${difference}`)
  }
  const failed = recordings.length - passed
  print(`${passed} passed, ${failed} failed`)
  return { passed, failed }
}

/**
 * Prints every difference in each file, or only the first if the driver does not implement `all`.
 */
export async function printAllDifferences(
  kind: ConformanceKind,
  recordings: readonly Recording[],
  print: (line: string) => void,
): Promise<void> {
  for (const { name, read } of recordings) {
    const text = read()
    const found = kind.all?.(text) ?? [(await kind.play(text, name)) ?? []].flat()
    for (const difference of found) print(`${name}: ${difference}`)
  }
}

async function catchAsDifference(
  play: () => ReturnType<ConformanceKind['play']>,
): Promise<string | undefined> {
  try {
    return await play()
  } catch (error) {
    return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  }
}
