import { renderAsciicast } from '../../analysis/render/walk/asciicast.ts'
import { evaluateRun, type Run } from '../../harness/run/run.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { serializeTrace } from '../../harness/run/view/trace.ts'
import { renderWalkthroughSections } from '../../harness/run/view/walk.ts'
import { serializeScenario } from '../../harness/scenario/serialize.ts'
import { buildScenario, type RunSpec, runToEnd, type ScenarioLibrary } from './play.ts'

/** A scenario file, a trace as printed by `etcdsim trace`, or an asciinema recording. */
export type ExportFormat = 'yaml' | 'ndjson' | 'cast'

/** Terminal width of a recording, in columns. */
const WIDTH = 80

/**
 * Serializes a run. A scenario file includes the user's faults as steps, so `etcdsim run`
 * reproduces the fingerprint.
 *
 * @throws {SimError} all codes of `parseScenario` and `parseShellCommand`.
 */
export function exportRun(spec: RunSpec, library: ScenarioLibrary, format: ExportFormat): string {
  const scenario = buildScenario(spec, library)
  if (format === 'yaml') return serializeScenario(scenario).yaml
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, runToEnd(simulation, spec))
  const lines =
    format === 'cast' ? renderRecording(run) : serializeTrace(run, { version: library.version })
  return `${[...lines].join('\n')}\n`
}

function renderRecording(run: Run): Iterable<string> {
  const { name, title } = run.scenario
  const sections = renderWalkthroughSections(run, { width: WIDTH, color: true })
  return renderAsciicast(sections, { title, command: `etcdsim walk ${name}.yaml`, width: WIDTH })
}
