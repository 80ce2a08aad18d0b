// The playback of a sandbox. Each action of the user is one stop, which rests where the next action
// starts. The last one rests once its effects have settled.

import { PLAIN_CAPTION } from '../../analysis/render/playback/captions.ts'
import { type Frame, frameIndexAt } from '../../analysis/render/playback/frames.ts'
import {
  findKeyEvents,
  isEssential,
  joinKeyEvents,
  type KeyEvent,
} from '../../analysis/render/playback/key-events.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import { findStopEvents } from '../../analysis/render/playback/raft-frames.ts'
import type { PlaybackStep } from '../../analysis/render/playback/steps.ts'
import { findCurrentAt } from '../../base/sorted.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import type { Run } from '../../harness/run/run.ts'
import { type AddedStep, formatStep, isWait, timeOf } from './added-step.ts'
import { describeAwaited, describeProgress } from './awaited.ts'

/**
 * An action's last frame is this long before the next action, so that it shows nothing of that one.
 * Steps that are at most this far apart count as one action.
 */
const GAP_US = ms(1)

/** Returns the times at which the bootstrap and all actions but the last come to rest. */
export const listRestTimes = (steps: readonly AddedStep[]): readonly SimTime[] =>
  steps
    .map((step) => Math.max(0, timeOf(step) - GAP_US))
    .filter((t, position) => t > timeOf(steps[position - 1] ?? { at: '0s' }))

/**
 * Returns the key events that are captions, each with the time at which it ends. For a machine in a
 * restart loop, each distinct failure is reported once, and the exits that follow are left out.
 */
function listKeyEvents(
  { trace, scenario }: Run,
  { history, frames }: Playback,
): readonly KeyEvent[] {
  const events = [...trace.unrepeated()]
  const machines = scenario.machines.map(({ name, bare }) => ({ name, isBare: bare }))
  const all = [...findKeyEvents(events, machines, history), ...findStopEvents(frames, events)]
  const failures = new Map<string | null, string[]>()
  return events.flatMap(({ seq, t, machine, event: { kind } }) => {
    if (kind === 'machine.powered-on' || kind === 'raft.became-follower') failures.set(machine, [])
    const own = all.filter(({ endSeq, shownAs }) => endSeq === seq && shownAs !== 'cause')
    if (kind !== 'discovery.failed' && kind !== 'process.exited')
      return own.map((one) => ({ ...one, t }))
    const reported = failures.get(machine) ?? []
    const isExplained = kind === 'process.exited' && reported.length > 0
    const unreported = own.filter(({ text }) => !isExplained && !reported.includes(text))
    reported.push(...unreported.map(({ text }) => text))
    return unreported.map((one) => ({ ...one, t }))
  })
}

/**
 * Returns the whole second at which the effects of an action have settled, which is at least a second
 * after its last new event or state. What only repeats, such as a failed election or a restart, is not new.
 *
 * @param run - A run that continues well beyond the action.
 */
export function findSettledTime(run: Run, playback: Playback, actionAt: SimTime): SimTime {
  const states = playback.frames
    .filter(({ t }) => t >= actionAt)
    .map((frame) => ({ t: frame.t, awaited: describeAwaited(playback, frame).join() }))
  const isNew = ({ awaited }: (typeof states)[number], position: number): boolean =>
    awaited === ''
      ? states[position - 1]?.awaited !== ''
      : states.findIndex((one) => one.awaited === awaited) === position
  const times = [...states.filter(isNew), ...listKeyEvents(run, playback)].map(({ t }) => t)
  return seconds(Math.ceil(Math.max(actionAt, ...times) / seconds(1)) + 1)
}

/** Whether a step shuts down the member that the previous one has removed. The two are one action. */
function completesRemoval({ history }: Playback, step: AddedStep, previous: AddedStep | undefined) {
  const isMemberAt = (one: AddedStep) =>
    findCurrentAt(history.configurations, timeOf(one))?.members.some((name) => name === step.stop)
  return previous !== undefined && isMemberAt(previous) && !isMemberAt(step)
}

/** Replaces the stops by one for the bootstrap and one for each action, all with the same picture. */
export function withSandboxStops(
  playback: Playback,
  run: Run,
  steps: readonly AddedStep[],
): Playback {
  const { frames, raft, violations } = playback
  const keyEvents = listKeyEvents(run, playback)
  const hasRegistry = run.scenario.token !== null
  const show: PlaybackStep['show'] = [
    ...(hasRegistry ? (['registry', 'ttls', 'peers', 'clusters'] as const) : (['terms'] as const)),
    ...(['requests', 'votes', 'logs', 'appends'] as const),
    ...violations.map(({ invariant }) => ({ violation: invariant })),
  ]
  const actions = steps.filter((step, at) => !completesRemoval(playback, step, steps[at - 1]))
  const rests = [...listRestTimes(actions).filter((t) => t < run.end.at), run.end.at]
  const stops = rests.map((until, position): PlaybackStep => {
    const from = rests[position - 1] ?? -1
    const [previous, last] = [frameIndexAt(frames, from), frameIndexAt(frames, until)]
    const step = actions.findLast((one) => timeOf(one) <= until)
    const [before, rest] = [frames[previous], frames[last] as Frame]
    const state = [
      ...(before ? describeProgress(playback, before, rest) : []),
      ...describeAwaited(playback, rest),
    ]
    const events = keyEvents.filter(({ t }) => from < t && t <= until)
    const sentences = step ? describeAction(step, events, state) : [OPENING]
    return {
      ...PLAIN_CAPTION,
      step: position + 1,
      text: [...sentences, ...state].join(' '),
      first: Math.min(previous + 1, last),
      last,
      endSeq: null,
      show,
      view: hasRegistry ? 'cluster' : 'raft',
    }
  })
  return { ...playback, stops, raft: raft && { ...raft, stepMessages: [] } }
}

const OPENING = 'The machines boot, and bootstrap a cluster. Click one to act on it.'

/** The number of characters, about 30 words, above which a caption drops an action's earlier effects. */
const MAX_CAPTION_LENGTH = 180

/** Leaves out all but the last of equal sentences, and the end of a leader that another one replaces. */
function withoutRedundant(effects: readonly KeyEvent[]): readonly KeyEvent[] {
  const leader = effects.findLast(({ role }) => role === 'leader')
  return effects
    .filter((one) => one === effects.findLast(({ text }) => text === one.text))
    .filter(
      ({ role, machine }) => role !== 'former-leader' || !leader || leader.machine === machine,
    )
}

/**
 * Returns a sentence for an action, followed by its essential effects, its last one, and as many of
 * the latest others as fit into a caption.
 *
 * @param state - The sentences about the resulting state, which the caption must also hold.
 */
function describeAction(
  step: AddedStep,
  events: readonly KeyEvent[],
  state: readonly string[],
): readonly string[] {
  const first = events.find(({ isOfCluster }) => !isOfCluster)
  const hasOwn = first !== undefined && !isWait(step)
  const opening = hasOwn ? first.text : `${formatStep(step)}.`
  const effects = withoutRedundant(events.filter((one) => !hasOwn || one !== first))
  const followers = effects.filter(({ role }) => role === 'follower')
  const otherEffects = effects.filter(({ role }) => role !== 'follower')
  // A new leader implies its followers.
  const isImplied = followers.length === 0 || otherEffects.some(({ role }) => role === 'leader')
  const kept = otherEffects.map((one) => ({ text: one.text, isOptional: !isEssential(one) }))
  if (!isImplied) kept.push({ text: joinKeyEvents(followers).text, isOptional: true })
  const listSentences = () => [opening, ...kept.map(({ text }) => text)]
  for (const effect of kept.slice(0, -1).filter(({ isOptional }) => isOptional)) {
    if ([...listSentences(), ...state].join(' ').length <= MAX_CAPTION_LENGTH) break
    kept.splice(kept.indexOf(effect), 1)
  }
  return listSentences()
}
