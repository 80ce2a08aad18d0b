import { INVARIANTS } from '../../analysis/invariants/registry.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { type Issue, SimError } from '../../base/errors.ts'
import { hours, seconds } from '../../base/time.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { playbackRun } from '../../harness/run/view/film.ts'
import { parseScenario } from '../../harness/scenario/parse.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { readTyped, TYPED } from '../../harness/scenario/shell-command.ts'
import { documentIssues } from '../../harness/scenario/user-data-issues.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Action } from '../../world/runtime/action.ts'
import { commandsOf, typedOf, withRows } from './commands.ts'
import { STORY } from './documents.ts'
import { type Fault, actionOf, WEEK } from './fault.ts'

/** Texts of stories by name, and of the files beside them by path. */
export interface Library {
  readonly stories: Readonly<Record<string, string>>
  readonly files: Readonly<Record<string, string>>
  /** Of the package. */
  readonly version: string
}

/** What is to be played. */
export interface Ask {
  /** Name of a story of the library. */
  readonly story: string
  /** The story's own when left out. */
  readonly seed?: string
  /** By time. */
  readonly faults: readonly Fault[]
  /** What was written anew: `story` or a path of a file beside it. */
  readonly edits: Readonly<Record<string, string>>
}

/** A run ready to be shown, or what keeps it from being run. */
export type Played =
  | { readonly kind: 'reel'; readonly reel: Reel }
  | { readonly kind: 'invalid'; readonly issues: readonly Issue[] }

/** A film with what stands around it. */
export interface Reel {
  readonly title: string
  /** What is at stake, and what should stay; empty for none. */
  readonly why: string
  readonly remember: string
  readonly edition: string
  readonly seed: string
  readonly fingerprint: string
  /** Where the list is, without `https://`; null without one. */
  readonly service: string | null
  /** Key of the list and the index of its first write; null when nobody has written it. */
  readonly directory: { readonly key: string; readonly index: number } | null
  /** Date of the beginning, in microseconds since 1970. */
  readonly startUs: number
  readonly machines: readonly { readonly name: string; readonly ip: string }[]
  readonly playback: Playback
  /** True when the film ends before the story does: more happens than can be shown. */
  readonly isCut: boolean
  /** Number of the event that answers what was typed last; null when nothing was. */
  readonly answered: number | null
  readonly checks: readonly { readonly name: string; readonly claim: string }[]
  /** The story first, then user-data, each with the machines that get it. */
  readonly documents: readonly Document[]
}

/** A text that can be edited. */
export interface Document {
  readonly file: string
  readonly text: string
  readonly machines: readonly string[]
}

/** A run goes on at least this long after something was broken: what comes of it takes time. */
const AFTERMATH = seconds(30)

const textOf = ({ story, edits }: Ask, { stories }: Library): string =>
  edits[STORY] ?? stories[story] ?? ''

/**
 * The story that is played, with what was broken as steps of its own.
 *
 * @throws {SimError} all codes of `parseScenario` and `readTyped`.
 */
export function scenarioOf(ask: Ask, library: Library): Scenario {
  const read = (path: string): string | undefined => ask.edits[path] ?? library.files[path]
  const told = parseScenario(textOf(ask, library), { file: ask.story, read })
  // Expectations judge a story as it is told, not one that somebody breaks.
  return withFaults({ ...told, seed: ask.seed ?? told.seed, expect: [] }, ask.faults)
}

/** Runs a story with all that was broken in it. */
export function play(ask: Ask, library: Library): Played {
  try {
    return { kind: 'reel', reel: reelOf(runOf(ask, library), ask, library) }
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    const fileOf = ({ file }: Issue): string => (file === TYPED ? TYPED : STORY)
    const issues = thrown.issues.map((issue) => ({ ...issue, file: fileOf(issue) }))
    return { kind: 'invalid', issues }
  }
}

/**
 * The run that is shown, at its end.
 *
 * @throws {SimError} the codes of `scenarioOf`.
 */
export function runOf(ask: Ask, library: Library): Simulation {
  const simulation = Simulation.start(scenarioOf(ask, library))
  runToEnd(simulation, ask)
  return simulation
}

/** Quiet times pass at once; where somebody asks for votes a week long, nobody wants to wait for all of it. */
const [SLICE, MAX_EVENTS] = [hours(1), 30_000]

/** Runs to the end, or until too much has happened to be shown. What is done after a week gets as much room again. */
export function runToEnd(simulation: Simulation, { faults }: Ask): StopReason {
  const { endsAt } = simulation.scenario
  const most = MAX_EVENTS * (faults.length - faults.findLastIndex(({ does }) => does === 'week'))
  let end = simulation.runUntil(Math.min(endsAt, SLICE))
  while (simulation.now < endsAt && simulation.trace.length < most) {
    end = simulation.runUntil(Math.min(endsAt, simulation.now + SLICE))
  }
  return end
}

/**
 * The same story with a step more for each fault: a terminal can run it, too, and gets the same fingerprint. When
 * a week passes, all that was to come comes a week later.
 */
function withFaults(scenario: Scenario, faults: readonly Fault[]): Scenario {
  const names = scenario.machines.map(({ name }) => name)
  let story = scenario
  for (const [position, fault] of faults.entries()) {
    const at = fault.at + 1
    const found = actionOf(fault, names)
    const does =
      fault.does === 'type'
        ? readTyped(typedOf(fault, position), scenario)
        : found && [...diskOf(fault), found]
    if (does === undefined) story = delayed(story, fault.at)
    else {
      const steps = [...story.steps, { at, does }].sort((a, b) => a.at - b.at)
      story = { ...story, steps, endsAt: Math.max(story.endsAt, at + AFTERMATH) }
    }
  }
  return story
}

/** A new machine in an old one's place has an empty disk. */
const diskOf = ({ does, who }: Fault): readonly Action[] =>
  does === 'new' ? [{ kind: 'wipe', machine: who }] : []

function delayed(story: Scenario, from: number): Scenario {
  const later = (at: number): number => (at > from ? at + WEEK : at)
  return {
    ...story,
    steps: story.steps.map((step) => ({ ...step, at: later(step.at) })),
    machines: story.machines.map((machine) => ({
      ...machine,
      bootsAt: machine.bootsAt === null ? null : later(machine.bootsAt),
    })),
    endsAt: Math.max(story.endsAt, from + AFTERMATH) + WEEK,
  }
}

function reelOf(simulation: Simulation, ask: Ask, library: Library): Reel {
  const { faults, edits } = ask
  // Whoever only types something leaves the story as it is told.
  const change = faults.find(({ does }) => does !== 'type')
  // With other user-data a machine may do anything: the story's sentences are not about it.
  const isOther =
    !(STORY in edits) && Object.entries(edits).some(([file, text]) => text !== library.files[file])
  const { rows, answers } = commandsOf(simulation, faults)
  const told = playbackRun(simulation, {
    answers,
    changedAt: isOther ? 0 : change === undefined ? null : change.at + 1,
    pauses: faults.filter(({ does }) => does === 'week').map(({ at }) => at),
  })
  const { scenario, fingerprint, seed } = simulation
  const { title, edition, machines, token, discovery, story } = scenario
  return {
    title,
    why: story.why,
    remember: isOther ? '' : story.remember,
    edition,
    seed,
    fingerprint,
    service:
      token === null
        ? null
        : `${discovery?.names[0] ?? discovery?.ip ?? 'token'}/${token.slice(0, 8)}…`,
    directory: directoryOf(simulation),
    startUs: scenario.startUs,
    machines: machines.map(({ name, privateIpv4, publicIpv4 }) => ({
      name,
      ip: privateIpv4 ?? publicIpv4 ?? '',
    })),
    playback: withRows(told, rows),
    isCut: simulation.now < scenario.endsAt,
    answered: answers.at(-1) ?? null,
    checks: INVARIANTS.map(({ name, claim }) => ({ name, claim })),
    documents: [{ file: STORY, text: textOf(ask, library), machines: [] }, ...userDataOf(scenario)],
  }
}

function directoryOf(simulation: Simulation): Reel['directory'] {
  const key = simulation.registry()?.directory
  if (key === undefined) return null
  for (const { event } of simulation.happened(new Set(['store.changed']))) {
    if (event.kind === 'store.changed' && event.key.startsWith(key))
      return { key, index: event.index }
  }
  return null
}

function userDataOf({ machines }: Scenario): readonly Document[] {
  const documents = new Map<string, Document>()
  for (const { name, userData, userDataFile } of machines) {
    if (userData === null || userDataFile === null) continue
    const known = documents.get(userDataFile)
    documents.set(userDataFile, {
      file: userDataFile,
      text: userData,
      machines: [...(known?.machines ?? []), name],
    })
  }
  return [...documents.values()]
}

/** What `etcdsim validate` says of a text, in the order of its lines. */
export function look(file: string, text: string, library: Library): readonly Issue[] {
  const read = (path: string): string | undefined => library.files[path]
  return documentIssues(file, text, { read })
}
