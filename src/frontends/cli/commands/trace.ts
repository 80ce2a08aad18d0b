import { throwIssue } from '../../../base/errors.ts'
import type { SimTime } from '../../../base/time.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import { renderMermaid } from '../../../harness/view/mermaid.ts'
import { serializeTrace } from '../../../harness/view/trace.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { expandEventKinds } from '../../../world/trace/event-schema.ts'
import { serializeRecord } from '../../../world/trace/ndjson.ts'
import { joinIntoBlocks } from '../buffered-output.ts'
import { reportVerdict } from '../failure-report.ts'
import { openScenario } from '../open-scenario.ts'
import { requireWithinRun } from '../run-at.ts'
import { loadTraceFile, type RunOverrides } from '../saved-trace.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/**
 * Options of `etcdsim inspect trace`. If `from`, `to` or `only` is set, the header and footer lines are
 * omitted.
 */
export interface TraceCommandOptions extends RunOverrides {
  readonly format: 'ndjson' | 'mermaid'
  /** Start of the time range, inclusive. */
  readonly from?: SimTime
  /** End of the time range, inclusive. */
  readonly to?: SimTime
  /** Event kinds to print. A pattern such as `raft.*` matches by prefix. */
  readonly only?: readonly string[]
}

/** Implements `etcdsim inspect trace`: prints the trace of a run. */
export async function traceCommand(
  file: string,
  options: TraceCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { from, to, only, bug: bugs = [] } = options
  if (from !== undefined && to !== undefined && from > to) throwIssue(REVERSED_RANGE_ISSUE)
  if (options.format !== 'ndjson' && only !== undefined) throwIssue(ONLY_REQUIRES_NDJSON_ISSUE)
  findBugs(bugs)
  const kinds = only === undefined ? undefined : new Set(only.flatMap(expandEventKinds))
  const run = loadTraceFile(file, options) ?? (await runFile(file, options, terminal))
  requireWithinRun('--from', from ?? 0, run.scenario.name, run.end.at)
  const lines = formatTrace(run, { format: options.format, from, to, kinds })
  for (const block of joinIntoBlocks(lines)) terminal.out(block)
  return reportVerdict(run, terminal)
}

async function runFile(
  file: string,
  { seed, bug: bugs = [], etcdVersion }: RunOverrides,
  terminal: Terminal,
): Promise<Run> {
  const scenario = await openScenario(file, terminal, seed, { bugs }, etcdVersion)
  return runScenario(scenario, { seed: seed ?? scenario.seed, bugs })
}

const REVERSED_RANGE_ISSUE = {
  code: 'CLI_RANGE_REVERSED',
  message: '--to is earlier than --from.',
  hint: 'Swap the two times, as in `--from 1s --to 5s`.',
}

const ONLY_REQUIRES_NDJSON_ISSUE = {
  code: 'CLI_ONLY_REQUIRES_NDJSON',
  message: '--only requires --format ndjson.',
  hint: 'Remove --only, and use --from and --to to select part of the run.',
}

function formatTrace(
  run: Run,
  filter: TraceFilter & { readonly format: TraceCommandOptions['format'] },
): Iterable<string> {
  const { format, from, to, kinds } = filter
  if (format === 'mermaid') return renderMermaid(run, { from, to })
  const isUnfiltered = from === undefined && to === undefined && kinds === undefined
  return isUnfiltered
    ? serializeTrace(run, { version: packageVersion() })
    : formatMatchingEvents(run, filter)
}

interface TraceFilter {
  readonly from: SimTime | undefined
  readonly to: SimTime | undefined
  readonly kinds: ReadonlySet<string> | undefined
}

function* formatMatchingEvents(
  run: Run,
  { from = 0, to = Infinity, kinds }: TraceFilter,
): Generator<string> {
  for (const record of run.trace) {
    const { t, event } = record
    if (t < from || t > to || kinds?.has(event.kind) === false) continue
    yield serializeRecord(record)
  }
}
