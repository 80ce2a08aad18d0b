import { type JsonValue, lines, TRACE_SCHEMA } from '../../../world/trace/ndjson.ts'
import { compile } from '../compile.ts'
import type { Run } from '../run.ts'

/** What a trace file of a run holds besides its events. */
export interface TraceOptions {
  /** Version of the package. */
  readonly version: string
}

/**
 * The trace of a run as lines of JSON, without line ends: a header, one line per event, a footer with the
 * fingerprint. `etcdsim run --trace` writes the same.
 *
 * @example
 * ```ts
 * import { runScenario, traceRun } from 'etcdsim'
 * import { loadScenario, packageVersion } from 'etcdsim/node'
 *
 * const run = runScenario(loadScenario('scenarios/new-cluster.yaml'))
 * const file = [...traceRun(run, { version: packageVersion() })].join('\n')
 * ```
 */
export function serializeTrace(run: Run, options: TraceOptions): Generator<string> {
  const { scenario, seed, bugs, fingerprint, end } = run
  const header = {
    kind: 'etcdsim-trace',
    schema: TRACE_SCHEMA,
    version: options.version,
    seed,
    scenario: {
      name: scenario.name,
      file: scenario.file,
      title: scenario.title,
      source: scenario.source,
      // Blueprint and story are plain data through and through; their interfaces do not say so.
      worldConfig: compile(scenario, { seed, bugs }) as unknown as JsonValue,
      why: scenario.story.why,
      remember: scenario.story.remember,
      story: scenario.story.steps as unknown as JsonValue,
    },
  } as const
  const verdicts = [
    ...run.checks.map(({ name, holds }) => ({ name, holds })),
    ...run.expectations.map(({ expectation, holds }) => ({ name: expectation.text, holds })),
  ]
  const footer = { fingerprint, verdicts, end: { kind: end.kind, at: end.at } }
  return lines(header, run.trace, footer)
}
