import type { Frame } from '../../analysis/render/playback/frames.ts'
import { findLeader } from '../../sim/host/cluster-status.ts'
import type { Fault } from './fault.ts'
import type { PlaygroundRun } from './play.ts'

type Choice = Pick<Fault, 'action' | 'target'>

const MAX_CHOICES = 4

/** Suggests faults for a frame, most instructive first. The last choice always skips a week. */
export function suggestFaults(
  { machines, service }: PlaygroundRun,
  frame: Frame,
): readonly Choice[] {
  const { actors, isolatedGroups, partitions, focus } = frame
  const names = machines.map(({ name }) => name)
  const stateOf = (name: string): string => actors[name]?.state ?? 'off'
  const running = names.filter((name) => stateOf(name) !== 'off')
  const free = running.filter((name) => !isolatedGroups.flat().includes(name))
  const leader = findLeader(
    free.map((name) => ({ name, view: { role: stateOf(name), term: actors[name]?.term ?? 0 } })),
  )?.name
  const off = names.find((name) => actors[name]?.status === 'off' && frame.t > 0)
  const cut = [focus, ...free].find((name) => free.includes(name) && name !== leader)
  const choices: readonly (Choice | undefined)[] = [
    partitions.length > 0 ? { action: 'heal', target: '' } : undefined,
    choiceOf('crash', leader ?? running[0]),
    choiceOf('isolate', cut ?? leader),
    service !== null && running.length < names.length
      ? { action: 'discovery-down', target: '' }
      : undefined,
    choiceOf('boot', off),
    choiceOf('replace', off),
    choiceOf('isolate', leader),
  ]
  const fitting = choices.filter((choice) => choice !== undefined)
  const distinct = fitting.filter(
    ({ action, target }, position) =>
      fitting.findIndex((other) => other.action === action && other.target === target) === position,
  )
  return [...distinct.slice(0, MAX_CHOICES - 1), { action: 'skip-week', target: '' }]
}

const choiceOf = (action: Choice['action'], target: string | undefined): Choice | undefined =>
  target === undefined ? undefined : { action, target }
