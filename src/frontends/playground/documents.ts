import { resolvePath } from '../../base/text/path.ts'
import { parseFuzzName } from '../../search/clusters/names.ts'
import { parseSandboxName } from './sandbox.ts'

/** The key of the scenario file in `RunSpec.edits`. All other keys are paths of included files. */
export const SCENARIO_FILE = 'scenario'

/** Returns true if the scenario is generated from its name alone, like `fuzz:3.6` and `sandbox`. */
export const isGeneratedScenario = (name: string): boolean =>
  (parseFuzzName(name) ?? parseSandboxName(name)) !== undefined

/** Returns the name under which a scenario or trace file is opened. */
export const scenarioNameOf = (fileName: string): string =>
  fileName.replace(/\.(ya?ml|ndjson)(\.gz)?$/, '')

/** Returns the path by which messages name a file of a run. */
export function toDisplayPath(run: { scenarioName: string; file?: string }, file: string): string {
  const scenario = run.file ?? run.scenarioName
  return file === SCENARIO_FILE ? scenario : resolvePath(scenario, file)
}
