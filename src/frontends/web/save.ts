import { castLines } from '../../analysis/render/walk/asciicast.ts'
import { evaluateRun, type Run } from '../../harness/run/run.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { serializeTrace } from '../../harness/run/view/trace.ts'
import { walkRunPieces } from '../../harness/run/view/walk.ts'
import { serializeScenario } from '../../harness/scenario/write.ts'
import { type Ask, type Library, runToEnd, scenarioOf } from './play.ts'

/** Files that tell a run: the story, its events as `etcdsim trace` prints them, and a recording for terminals. */
export type SavedAs = 'yaml' | 'ndjson' | 'cast'

/** Columns of a recording. */
const WIDTH = 80

/**
 * The run as one file. A story has what was broken as steps of its own: `etcdsim run` gives it the same fingerprint.
 *
 * @throws {SimError} all codes of `parseScenario` and `readTyped`.
 */
export function writeRun(ask: Ask, library: Library, as: SavedAs): string {
  const scenario = scenarioOf(ask, library)
  if (as === 'yaml') return serializeScenario(scenario).yaml
  const simulation = Simulation.start(scenario)
  const run = evaluateRun(simulation, runToEnd(simulation, ask))
  const lines = as === 'cast' ? castOf(run) : serializeTrace(run, { version: library.version })
  return `${[...lines].join('\n')}\n`
}

function castOf(run: Run): Iterable<string> {
  const { name, title } = run.scenario
  const pieces = walkRunPieces(run, { width: WIDTH, color: true })
  return castLines(pieces, { title, command: `etcdsim walk ${name}.yaml`, width: WIDTH })
}
