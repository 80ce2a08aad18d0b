import { parseFuzzName } from '../../search/clusters/names.ts'
import { parseSandboxName } from './sandbox.ts'

/** The key of the scenario file in `RunSpec.edits`. All other keys are paths of user-data files. */
export const SCENARIO_FILE = 'scenario'

/** Returns true if the scenario is generated from its name alone, like `fuzz:3.6` and `sandbox`. */
export const isGeneratedScenario = (name: string): boolean =>
  (parseFuzzName(name) ?? parseSandboxName(name)) !== undefined

/** Returns the name under which a scenario or trace file is opened. */
export const scenarioNameOf = (fileName: string): string =>
  fileName.replace(/\.(ya?ml|ndjson)(\.gz)?$/, '')
