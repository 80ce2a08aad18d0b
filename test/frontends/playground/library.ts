import { readLibrary } from '../../../scripts/build/library.ts'
import { type PlaygroundRun, play } from '../../../src/frontends/playground/play.ts'
import type { RunSpec, ScenarioLibrary } from '../../../src/frontends/playground/run-spec.ts'
import { exportRun } from '../../../src/frontends/playground/save.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import type { Scenario } from '../../../src/index.ts'

export const LIBRARY: ScenarioLibrary = { ...readLibrary(), version: '1.2.3' }

/** Fails on line 7, because the new leader extends the lease. */
export const FAILING_SCENARIO = `cluster: 3
steps:
  - { at: 20s, etcdctl: lease grant 10, as: l }
  - { at: 21s, etcdctl: put /job w --lease=$l, as: w }
  - { at: 26s, crash: leader }
  - { at: 33s, etcdctl: { run: get /job, from: leader }, as: r }
expect: [{ at: 39s, response: r, output: "" }, { at: 19s, leader: any }]
duration: 40s
`

export const specOf = (spec: Partial<RunSpec>): RunSpec => ({
  scenarioName: 'c',
  steps: [],
  edits: {},
  ...spec,
})

export function playValid(spec: Partial<RunSpec>, original?: Partial<RunSpec>): PlaygroundRun {
  const result = play(specOf(spec), LIBRARY, original && specOf(original))
  if (result.kind !== 'run') throw new Error(JSON.stringify(result.issues))
  return result.run
}

/** Returns the scenario that the Save button gives. */
export function saveScenario(spec: Partial<RunSpec>): Scenario {
  const { text, files } = exportRun(specOf(spec), LIBRARY, 'yaml')
  return parseScenario(text, { file: 'saved.yaml', read: (name) => files.get(name) })
}
