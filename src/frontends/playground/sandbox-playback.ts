// The playback of a sandbox. Each action of the user is one stop, which rests where the next action
// starts. The last one rests once its effects have settled.

import { PLAIN_CAPTION } from '../../analysis/render/playback/captions.ts'
import { type Frame, frameIndexAt } from '../../analysis/render/playback/frames.ts'
import {
  findKeyEvents,
  joinKeyEvents,
  type KeyEvent,
} from '../../analysis/render/playback/key-events.ts'
import type { Playback } from '../../analysis/render/playback/playback.ts'
import type { PlaybackStep } from '../../analysis/render/playback/steps.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import type { Run } from '../../harness/run/run.ts'
import { type AddedStep, formatStep, isPause, timeOf } from './added-step.ts'
import { describeAwaited, describeProgress } from './awaited.ts'

/** A stop rests this long before the next action. Steps that are closer together form one action. */
const GAP_US = ms(1)

/** Returns the times at which the bootstrap and all actions but the last come to rest. */
export const listRestTimes = (steps: readonly AddedStep[]): readonly SimTime[] =>
  steps
    .map((step) => Math.max(0, timeOf(step) - GAP_US))
    .filter((t, position) => t > timeOf(steps[position - 1] ?? { at: '0s' }))

/**
 * Returns the key events that are captions, each with the time at which it ends. A restart loop tells
 * each reason once, and no exit after that.
 */
function listKeyEvents({ trace, scenario }: Run): readonly KeyEvent[] {
  const events = [...trace.unrepeated()]
  const all = findKeyEvents(events, new Set(scenario.machines.map(({ name }) => name)))
  const failures = new Map<string | null, string[]>()
  return events.flatMap(({ seq, t, machine, event: { kind } }) => {
    if (kind === 'machine.powered-on' || kind === 'raft.became-follower') failures.set(machine, [])
    const own = all.filter(({ endSeq, shownAs }) => endSeq === seq && shownAs !== 'cause')
    if (kind !== 'discovery.failed' && kind !== 'process.exited')
      return own.map((one) => ({ ...one, t }))
    const told = failures.get(machine) ?? []
    const isExplained = kind === 'process.exited' && told.length > 0
    const news = own.filter(({ text }) => !isExplained && !told.includes(text))
    told.push(...news.map(({ text }) => text))
    return news.map((one) => ({ ...one, t }))
  })
}

/**
 * Returns the whole second at which the effects of an action have settled, which is at least a second
 * after the last new thing. What only repeats, such as a failed election or a restart, is not new.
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
  const times = [...states.filter(isNew), ...listKeyEvents(run)].map(({ t }) => t)
  return seconds(Math.ceil(Math.max(actionAt, ...times) / seconds(1)) + 1)
}

/** Replaces the stops by one for the bootstrap and one for each action, all with the same picture. */
export function withSandboxStops(
  playback: Playback,
  run: Run,
  steps: readonly AddedStep[],
): Playback {
  const { frames, raft, violations } = playback
  const keyEvents = listKeyEvents(run)
  const hasRegistry = run.scenario.token !== null
  const show: PlaybackStep['show'] = [
    ...(hasRegistry ? (['registry', 'ttls', 'peers', 'clusters'] as const) : (['terms'] as const)),
    ...(['requests', 'votes', 'logs', 'appends'] as const),
    ...violations.map(({ invariant }) => ({ violation: invariant })),
  ]
  const rests = [...listRestTimes(steps).filter((t) => t < run.end.at), run.end.at]
  const stops = rests.map((until, position): PlaybackStep => {
    const from = rests[position - 1] ?? -1
    const [previous, last] = [frameIndexAt(frames, from), frameIndexAt(frames, until)]
    const step = steps.findLast((one) => timeOf(one) <= until)
    const [before, rest] = [frames[previous], frames[last] as Frame]
    const state = [
      ...(before ? describeProgress(playback, before, rest) : []),
      ...describeAwaited(playback, rest),
    ]
    const events = keyEvents.filter(({ t }) => from < t && t <= until)
    const story = step ? describeAction(step, events, state) : [OPENING]
    return {
      ...PLAIN_CAPTION,
      step: position + 1,
      text: [...story, ...state].join(' '),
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

/** About 30 words. */
const MAX_CAPTION_LENGTH = 180

/** Returns the sentence of an action, and its latest effects that leave room for those of the `state`. */
function describeAction(
  step: AddedStep,
  events: readonly KeyEvent[],
  state: readonly string[],
): readonly string[] {
  const [first, ...others] = events
  const hasOwn = first !== undefined && !isPause(step)
  const sentences = [hasOwn ? first.text : `${formatStep(step)}.`]
  const effects = hasOwn ? others : events
  const followers = effects.filter(({ role }) => role === 'follower')
  const told = effects.filter(({ role }) => role !== 'follower')
  // A new leader implies its followers.
  const isImplied = followers.length === 0 || told.some(({ role }) => role === 'leader')
  sentences.push(...told.map(({ text }) => text))
  if (!isImplied) sentences.push(joinKeyEvents(followers).text)
  while (sentences.length > 2 && [...sentences, ...state].join(' ').length > MAX_CAPTION_LENGTH)
    sentences.splice(1, 1)
  return sentences
}
