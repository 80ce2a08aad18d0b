import type { StageView } from '../../analysis/render/playback/steps.ts'
import { TWO_WORLDS } from '../../harness/scenario/lessons.ts'
import { parseLinkSteps, throwDamagedLink } from './added-step.ts'
import { isGeneratedScenario } from './documents.ts'
import type { RunSpec } from './run-spec.ts'
import { viewpoint } from './stage/machine-view.ts'
import { chosenView } from './stage/raft/state.ts'
import {
  activeTab,
  currentFrame,
  cursor,
  defaultRunSpec,
  departureStep,
  findScenario,
  frameIndexOf,
  playback,
  runSpec,
  selectedMachine,
} from './state.ts'

/** The view state stored in the URL fragment. */
export interface UrlState {
  readonly runSpec: RunSpec
  /** Sequence number of the event to seek to. */
  readonly seq: number
  /** The number of frames to advance from that event's first frame. */
  readonly offset: number
  /** Index of the step to which a changed run leads back, or null. */
  readonly departureStep: number | null
  /** The view that the user chose for the stage, or null. */
  readonly view: StageView | null
  readonly tab: string
  /** The selected machine and the viewpoint machine. Each is null if unset. */
  readonly selectedMachine: string | null
  readonly viewpointMachine: string | null
}

/** Version of the fragment format. */
const VERSION = '1'

const PARAMETERS = ['p', 's', 'seed', 'b', 'steps', 'c', 'f', 'w', 'v', 'm', 'l', 'r']

/** Serializes the scenario name, seed, bugs, steps, cursor and view. Edited files are not included. */
function currentHash(): string {
  const { scenarioName, seed, steps, bugs = [] } = runSpec.value
  const parts = new URLSearchParams({ p: VERSION, s: scenarioName })
  if (seed !== undefined) parts.set('seed', seed)
  for (const bug of bugs) parts.append('b', bug)
  if (steps.length > 0) parts.set('steps', JSON.stringify(steps))
  if (cursor.value > 0) parts.set('c', String(currentFrame.value.seq))
  const offset = cursor.value - frameIndexOf(playback.value.frames, currentFrame.value.seq)
  if (offset > 0) parts.set('f', String(offset))
  if (chosenView.value !== null) parts.set('w', chosenView.value)
  if (activeTab.value !== 'journal') parts.set('v', activeTab.value)
  if (selectedMachine.value !== null) parts.set('m', selectedMachine.value)
  if (viewpoint.value !== null) parts.set('l', viewpoint.value.name)
  if (departureStep.value !== null) parts.set('r', String(departureStep.value))
  // Encode spaces as `%20`, because not every tool that decodes URLs reads a plus as a space.
  return parts.toString().replaceAll('+', '%20')
}

export const currentUrl = (): string => `${location.href.replace(/#.*$/, '')}#${currentHash()}`

/** Updates the address bar without adding a history entry. */
export function updateAddressBar(): void {
  history.replaceState(null, '', `#${currentHash()}`)
}

/** Adds a history entry for a scenario that starts to load, unless the address has asked for it. */
export function addHistoryEntry(scenarioName: string | null): void {
  const named = new URLSearchParams(location.hash.slice(1)).get('s')
  if (scenarioName === null || named === null || named === scenarioName) return
  updateAddressBar()
  history.pushState(null, '', `#s=${encodeURIComponent(scenarioName)}`)
}

/**
 * Parses a URL fragment. Returns undefined if it names no scenario.
 *
 * @throws {SimError} LINK_DAMAGED.
 */
export function parseUrlState(hash: string): UrlState | undefined {
  const parts = new URLSearchParams(hash.replace(/^#/, ''))
  const scenarioName = parts.get('s')
  if (scenarioName === null) return undefined
  if (!isGeneratedScenario(scenarioName) && findScenario(scenarioName) === undefined)
    throwDamagedLink(`this page has no scenario "${scenarioName}"`)
  const unknown = [...parts.keys()].find((name) => !PARAMETERS.includes(name))
  if (unknown !== undefined) throwDamagedLink(`it has the unknown parameter "${unknown}"`)
  const seed = parts.get('seed')
  const steps = parseLinkSteps(parts.get('steps') ?? '[]')
  const bugs = parts.getAll('b')
  const isLesson =
    scenarioName === TWO_WORLDS.name && defaultRunSpec(scenarioName).file === undefined
  if (isLesson && steps.length + bugs.length > 0)
    throwDamagedLink(`${scenarioName} takes no steps and no bugs`)
  return {
    runSpec: {
      ...defaultRunSpec(scenarioName),
      steps,
      ...(seed === null ? {} : { seed }),
      ...(bugs.length === 0 ? {} : { bugs }),
    },
    seq: Number(parts.get('c') ?? 0) || 0,
    offset: Number.parseInt(parts.get('f') ?? '', 10) || 0,
    departureStep: parts.has('r') ? Number(parts.get('r')) : null,
    view: (['cluster', 'raft'] as const).find((view) => view === parts.get('w')) ?? null,
    tab: parts.get('v') ?? '',
    selectedMachine: parts.get('m'),
    viewpointMachine: parts.get('l'),
  }
}
