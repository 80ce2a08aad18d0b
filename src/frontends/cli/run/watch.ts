import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { openScenarios } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

const POLL_INTERVAL_MS = 200

/**
 * Implements `--watch`: calls `runOnce` now and whenever a scenario or its user-data changes, until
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
    terminal.err('Waiting for changes. Press Ctrl-C to stop.\n')
    while (!isInterrupted && statSignature(paths) === before) await setTimeout(POLL_INTERVAL_MS)
    if (isInterrupted) return code
  }
}

/**
 * Returns the scenario files and their user-data files. For an invalid scenario, only the file
 * itself is watched.
 */
async function findWatchedPaths(args: readonly string[]): Promise<readonly string[]> {
  const { scenarios, invalidFiles } = await openScenarios(args)
  return [...invalidFiles.map(({ file }) => file), ...scenarios.flatMap(listInputFiles)]
}

function listInputFiles({ file, machines }: Scenario): readonly string[] {
  if (file === null) return []
  const referenced = machines.flatMap(({ userDataFile, datasources = [] }) => [
    userDataFile,
    ...datasources.map((source) => source.userDataFile),
  ])
  return [file, ...referenced.flatMap((path) => (path === null ? [] : [join(dirname(file), path)]))]
}

const statSignature = (paths: readonly string[]): string =>
  paths
    .map((path) => {
      const stats = statSync(path, { throwIfNoEntry: false })
      return `${stats?.mtimeMs} ${stats?.size}`
    })
    .join()
