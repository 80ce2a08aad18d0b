import { statSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { openScenarios } from '../open-scenario.ts'
import { pathKind } from '../path-kind.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

const POLL_INTERVAL_MS = 200

/**
 * Implements `--watch`: calls `runOnce` now and whenever a scenario or an included file changes, until
 * interrupted. Returns the last exit code.
 *
 * Polling works on every file system, and is cheap for so few files.
 */
export async function watchFiles(
  args: readonly string[],
  runOnce: () => Promise<ExitCode>,
  terminal: Terminal,
): Promise<ExitCode> {
  let isInterrupted = false
  void terminal.interrupted?.().then(() => {
    isInterrupted = true
  })
  for (;;) {
    const paths = await findWatchedPaths(args)
    const before = statSignature(paths)
    const code = await runOnce()
    if (!isInterrupted) terminal.err('Waiting for changes. Press Ctrl-C to stop.\n')
    while (!isInterrupted && statSignature(paths) === before) await setTimeout(POLL_INTERVAL_MS)
    if (isInterrupted) return code
  }
}

/** Returns the scenario files, even missing ones, and the files that they include. */
async function findWatchedPaths(args: readonly string[]): Promise<readonly string[]> {
  const { paths, invalidFiles } = await openScenarios(args)
  return [...invalidFiles.map(({ file }) => file), ...paths]
}

const statSignature = (paths: readonly string[]): string =>
  paths
    .map((path) => {
      const stats =
        pathKind(path) === 'file' ? statSync(path, { throwIfNoEntry: false }) : undefined
      return `${stats?.mtimeMs} ${stats?.size}`
    })
    .join()
