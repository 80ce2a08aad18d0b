import { describeChange, formatHistory, shortenValue } from '../../../harness/report/history.ts'
import { type KeyChange, listKeyChanges } from '../../../harness/report/writes.ts'
import { runScenario } from '../../../harness/run/run.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import { reportVerdict } from '../failure-report.ts'
import { openScenario } from '../open-scenario.ts'
import { loadTraceFile, type RunOverrides } from '../saved-trace.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

export interface HistoryCommandOptions extends RunOverrides {
  /** A prefix. Default: all keys. */
  readonly key?: string
  readonly json?: boolean
}

/** Implements `etcdsim inspect history`: prints the changes of keys. */
export async function historyCommand(
  file: string,
  options: HistoryCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { key: prefix = '', seed, bug: bugs = [] } = options
  findBugs(bugs)
  const saved = loadTraceFile(file, options)
  const scenario =
    saved?.scenario ?? (await openScenario(file, terminal, seed, { bugs }, options.etcdVersion))
  const run = saved ?? runScenario(scenario, { seed: seed ?? scenario.seed, bugs })
  const appHosts = new Set(saved?.applicationLog.map(({ host }) => host))
  const changes = listKeyChanges({ eventsOfKind: (kinds) => run.trace.unrepeated(kinds) })
  const entries = changes
    .filter((change) => affectsPrefix(change, prefix))
    .map((change) => describeChange(change, appHosts))
  const lines = options.json
    ? [JSON.stringify(entries, null, 2)]
    : formatHistory(entries.map(shortenValue), run.end.at).map(({ start, text }) => start + text)
  for (const block of joinIntoBlocks(lines)) terminal.out(block)
  if (entries.length === 0)
    terminal.err(
      changes.length === 0
        ? 'No key has changed.\n'
        : `No key that begins with ${JSON.stringify(prefix)} has changed. Omit --key to list all changes.\n`,
    )
  return reportVerdict(run, terminal)
}

/** The v2 API adds a leading slash to a key, and deletes a directory with all that is in it. */
function affectsPrefix({ api, operation, key }: KeyChange, prefix: string): boolean {
  if (api === 'v3') return key.startsWith(prefix)
  const path = prefix.replace(/^\/?/, '/')
  return key.startsWith(path) || (operation === 'delete' && path.startsWith(`${key}/`))
}
