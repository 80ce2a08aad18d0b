import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { openScenarios } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** How often files are looked at. */
const EVERY_MS = 200

/**
 * Runs, and again whenever a scenario or its user-data has changed, until somebody ends it. Gives how the last time
 * went.
 *
 * Files are looked at one by one: that works on every file system, and there are few.
 */
export async function watchFiles(
  words: readonly string[],
  runOnce: () => Promise<ExitCode>,
  terminal: Terminal,
): Promise<ExitCode> {
  let isEnded = false
  void terminal.interrupted?.().then(() => {
    isEnded = true
  })
  for (;;) {
    const paths = await pathsOf(words)
    const before = stateOf(paths)
    const code = await runOnce()
    terminal.err('Waiting for a change; Ctrl-C ends it.\n')
    while (!isEnded && stateOf(paths) === before) await setTimeout(EVERY_MS)
    if (isEnded) return code
  }
}

/** Everything that decides how the files are run; a file with mistakes is watched by itself. */
async function pathsOf(words: readonly string[]): Promise<readonly string[]> {
  const { scenarios, broken } = await openScenarios(words)
  return [...broken.map(({ file }) => file), ...scenarios.flatMap(filesOf)]
}

function filesOf({ file, machines }: Scenario): readonly string[] {
  if (file === null) return []
  const beside = machines.flatMap(({ userDataFile, datasources = [] }) => [
    userDataFile,
    ...datasources.map((source) => source.userDataFile),
  ])
  return [file, ...beside.flatMap((path) => (path === null ? [] : [join(dirname(file), path)]))]
}

const stateOf = (paths: readonly string[]): string =>
  paths
    .map((path) => {
      const found = statSync(path, { throwIfNoEntry: false })
      return `${found?.mtimeMs} ${found?.size}`
    })
    .join()
