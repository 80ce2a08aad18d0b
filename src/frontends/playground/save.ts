import { renderAsciicast } from '../../analysis/render/walk/asciicast.ts'
import type { Run } from '../../harness/run/run.ts'
import {
  type SerializedScenario,
  serializeScenario,
} from '../../harness/scenario/serialize/serialize.ts'
import { serializeTrace } from '../../harness/view/trace.ts'
import { renderWalkthroughSections } from '../../harness/view/walk.ts'
import { execute } from './execute.ts'
import { withObservedAssertions } from './regression.ts'
import type { RunSpec, ScenarioLibrary } from './run-spec.ts'
import { sandboxOf } from './sandbox.ts'

/** A scenario file, a trace as printed by `etcdsim inspect trace`, or an asciinema recording. */
export type ExportFormat = 'yaml' | 'ndjson' | 'cast'

export interface ExportedRun {
  readonly text: string
  /** The files that must be saved next to the scenario file, by name. */
  readonly files: SerializedScenario['files']
}

/** Terminal width of a recording, in columns. */
const WIDTH = 80

/**
 * Serializes a run. A scenario file keeps its assertions and includes the user's steps,
 * so `etcdsim run` reproduces the fingerprint and the verdict. A sandbox gets assertions that
 * describe the run.
 *
 * @throws {SimError} all codes of `execute`.
 */
export function exportRun(
  spec: RunSpec,
  library: ScenarioLibrary,
  format: ExportFormat,
): ExportedRun {
  const { run, saved, isTruncated } = execute(spec, library)
  if (format === 'yaml') {
    const isObservable = sandboxOf(spec) !== undefined && !isTruncated
    const { yaml, files } = serializeScenario(
      isObservable ? withObservedAssertions(run.scenario) : run.scenario,
    )
    return { text: yaml, files }
  }
  if (format === 'ndjson' && saved !== null) return { text: spec.trace ?? '', files: new Map() }
  const lines =
    format === 'cast' ? renderRecording(run) : serializeTrace(run, { version: library.version })
  return { text: `${[...lines].join('\n')}\n`, files: new Map() }
}

function renderRecording(run: Run): Iterable<string> {
  const { name, title } = run.scenario
  const sections = renderWalkthroughSections(run, { width: WIDTH, color: true })
  return renderAsciicast(sections, { title, command: `etcdsim walk ${name}.yaml`, width: WIDTH })
}
