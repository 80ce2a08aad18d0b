import { buildFrames, type Frame } from '../../analysis/render/playback/frames.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { listClusters } from '../../harness/report/outcome.ts'
import { TWO_WORLDS } from '../../harness/scenario/lessons.ts'
import { computeTwoWorlds, type TwoWorlds, type WorldsStep } from '../../harness/view/two-worlds.ts'
import { buildScenario } from './build-scenario.ts'
import { type PlaygroundRun, type PlayResult, play } from './play.ts'
import type { RunSpec, ScenarioLibrary } from './run-spec.ts'
import { computeContactIntervals } from './stage/contact-intervals.ts'
import { createPlainStep, observeFrames } from './stage/observe.ts'

/** One world at one moment, in both views. */
export interface WorldPicture
  extends Readonly<Record<WorldsStep<null>['view'], Frame | undefined>> {
  readonly machines: PlaygroundRun['machines']
  /** The members of each running cluster. */
  readonly clusters: readonly (readonly string[])[]
}

export interface TwoWorldsRun extends PlaygroundRun {
  readonly twoWorlds: TwoWorlds<WorldPicture>
}

/**
 * Computes the lesson `two-worlds`. Its playback has one frame for each step, for the question, for
 * the result and for the takeaway, so that the keys and links work as in any other lesson.
 */
export function playTwoWorlds(spec: RunSpec, library: ScenarioLibrary): PlayResult {
  const base = { ...spec, scenarioName: TWO_WORLDS.base }
  const played = play(base, library)
  if (played.kind !== 'run') return played
  const twoWorlds = computeTwoWorlds(buildScenario(base, library), drawWorld, spec.seed)
  const { playback } = played.run
  const frames = playback.frames
    .slice(0, twoWorlds.steps.length + 3)
    .map((frame, seq) => ({ ...frame, seq }))
  const stops = frames.map((_, at) => createPlainStep(at, '', at, at))
  const run: TwoWorldsRun = {
    ...played.run,
    title: TWO_WORLDS.title,
    canRerun: false,
    playback: { ...playback, frames, stops, raft: null },
    twoWorlds,
  }
  return { kind: 'run', run }
}

function drawWorld(simulation: Simulation): WorldPicture {
  const { scenario, trace, now, world } = simulation
  const machines = scenario.machines.map(({ name, privateIpv4 }) => ({
    name,
    ip: privateIpv4 ?? '',
  }))
  const frames = buildFrames([...trace.unrepeated()], machines, world.scenes, new Set(), [now])
  const observer = {
    name: TWO_WORLDS.machine,
    machines,
    contacts: computeContactIntervals(simulation),
  }
  const inside = observeFrames({ frames, journal: [], memberMachines: {} }, observer).at(-1)
  const clusters = listClusters(simulation).map(({ members }) => members)
  return { machines, clusters, outside: frames.at(-1), inside }
}
