import { throwIssue } from '../../../base/errors.ts'
import type { SimTime } from '../../../base/time.ts'
import { type Run, runScenario } from '../../../harness/run/run.ts'
import { exportRun } from '../../../harness/run/view/export.ts'
import type { EXPORTS } from '../../../harness/run/view/formats.ts'
import { renderMermaid } from '../../../harness/run/view/mermaid.ts'
import { serializeTrace } from '../../../harness/run/view/trace.ts'
import { packageVersion } from '../../../package.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { eventKindsOf } from '../../../world/trace/event-schema.ts'
import { formatEvent } from '../../../world/trace/ndjson.ts'
import { inBlocks } from '../buffered-output.ts'
import { failureLines } from '../failure-report.ts'
import { openScenario } from '../open-scenario.ts'
import { openTrace } from '../saved-trace.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** What `etcdsim trace` was asked. Any of `from`, `to` and `only` leaves out header and footer. */
export interface TraceCommandOptions {
  readonly format: 'ndjson' | 'mermaid' | (typeof EXPORTS)[number]
  /** The first time that is printed. */
  readonly from?: SimTime
  /** The last one. */
  readonly to?: SimTime
  /** Kinds to print (`raft.*`: all that begin so). */
  readonly only?: readonly string[]
  readonly seed?: string
  readonly bug?: readonly string[]
}

/** Prints the trace of a run. */
export async function trace(
  file: string,
  options: TraceCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { from, to, only, bug: bugs = [] } = options
  if (from !== undefined && to !== undefined && from > to) throwIssue(REVERSED)
  if (options.format !== 'ndjson' && only !== undefined) throwIssue(ONLY_WITH_EVENTS)
  findBugs(bugs)
  const kinds = only === undefined ? undefined : new Set(only.flatMap(eventKindsOf))
  const run = openTrace(file, options) ?? (await runOf(file, options.seed, bugs))
  const lines = linesOf(run, { format: options.format, from, to, kinds })
  for (const block of inBlocks(lines)) terminal.out(block)
  if (run.verdict.kind === 'passed') return 0
  terminal.err(`${failureLines(run, terminal.name).join('\n')}\n`)
  return 1
}

async function runOf(
  file: string,
  seed: string | undefined,
  bugs: readonly string[],
): Promise<Run> {
  const scenario = await openScenario(file)
  return runScenario(scenario, { seed: seed ?? scenario.seed, bugs })
}

const REVERSED = {
  code: 'CLI_SPAN_REVERSED',
  message: '--to is earlier than --from.',
  hint: 'Write the earlier time after --from, such as `--from 1s --to 5s`.',
}

const ONLY_WITH_EVENTS = {
  code: 'CLI_ONLY_WITH_EVENTS',
  message: 'A diagram is not made of single kinds of events.',
  hint: 'Leave --only out, and choose a part of the run by --from and --to.',
}

function linesOf(
  run: Run,
  part: Part & { readonly format: TraceCommandOptions['format'] },
): Iterable<string> {
  const { format, from, to, kinds } = part
  if (format === 'mermaid') return renderMermaid(run, { from, to })
  if (format !== 'ndjson') return exportRun(run, format, { from, to })
  const isWhole = from === undefined && to === undefined && kinds === undefined
  return isWhole ? serializeTrace(run, { version: packageVersion() }) : partOf(run, part)
}

interface Part {
  readonly from: SimTime | undefined
  readonly to: SimTime | undefined
  readonly kinds: ReadonlySet<string> | undefined
}

function* partOf(run: Run, { from = 0, to = Infinity, kinds }: Part): Generator<string> {
  for (const recorded of run.trace) {
    const { t, event } = recorded
    if (t < from || t > to || kinds?.has(event.kind) === false) continue
    yield formatEvent(recorded)
  }
}
