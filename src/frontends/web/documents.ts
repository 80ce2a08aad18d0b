/** The key of the scenario file in `RunSpec.edits`. All other keys are paths of user-data files. */
export const SCENARIO_FILE = 'scenario'
