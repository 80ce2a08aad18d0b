import type { Frame } from '../../../analysis/render/playback/frames.ts'
import type { Playback } from '../../../analysis/render/playback/playback.ts'
import type { ParticipantState } from '../../../analysis/render/playback/scene.ts'
import { isPoweredOff } from '../../../analysis/render/playback/scene.ts'
import { hours, type SimTime } from '../../../base/time.ts'
import { findLeader } from '../../../sim/host/cluster-status.ts'
import type { UntimedStep } from '../added-step.ts'
import type { PlaygroundRun } from '../play.ts'

const MAX_CHOICES = 4

/** Returns true if a machine has been powered on at or before the time `t`, even if it is off again. */
export const hasBooted = ({ boots }: Playback, machine: string, t: SimTime): boolean =>
  boots[machine]?.some((at) => at <= t) === true

/** Suggests faults for a frame, most instructive first, and then a week's skip if that is possible and a registration can expire. */
export function suggestFaults(
  { machines, service, playback, endedAt }: PlaygroundRun,
  frame: Frame,
): readonly UntimedStep[] {
  const { actors, isolatedGroups, partitions, focus } = frame
  const names = machines.map(({ name }) => name)
  const stateOf = (name: string): string => actors[name]?.state ?? 'off'
  const running = names.filter((name) => stateOf(name) !== 'off')
  const free = running.filter((name) => !isolatedGroups.flat().includes(name))
  const leader = findLeader(
    free.map((name) => ({ name, view: { role: stateOf(name), term: actors[name]?.term ?? 0 } })),
  )?.name
  const off = names.find((name) => isPoweredOff(actors[name]) && frame.t > 0)
  const cut = [focus, ...free].find((name) => free.includes(name) && name !== leader)
  const victim = leader ?? running[0]
  const hasRun = off !== undefined && hasBooted(playback, off, frame.t)
  // If days are still to come, a fault must not lead to endless elections, which cannot be
  // fast-forwarded. The scenario's own later faults may take away the rest of a quorum.
  if (endedAt - frame.t > hours(1)) {
    const safe: readonly (UntimedStep | false)[] = [
      running.length === 1 && victim !== undefined && { crash: victim },
      service !== null && { discovery: 'silent' },
      hasRun && { boot: off },
    ]
    return safe.filter((choice) => choice !== false)
  }
  const choices: readonly (UntimedStep | false)[] = [
    partitions.length > 0 && { heal: true },
    victim !== undefined && { crash: victim },
    cut !== undefined && { isolate: cut },
    service !== null && running.length < names.length && { discovery: 'silent' },
    off !== undefined && { boot: off },
    hasRun && { wipe: off },
    leader !== undefined && { isolate: leader },
  ]
  const fitting = choices.filter((choice) => choice !== false)
  return [
    ...fitting.slice(0, MAX_CHOICES - 1),
    ...(service !== null && canSkipWeek(playback, frame) ? [{ 'skip-week': true } as const] : []),
  ]
}

/**
 * Whether a week can be skipped after a frame, to let registrations expire. Only a periodic world is
 * fast-forwarded: an idle cluster, or machines that restart without one. Elections, partitions and a
 * mixture of the two would stop at the event limit, and so can a restart loop before a scheduled boot.
 */
export function canSkipWeek({ boots }: Playback, { t, actors, partitions }: Frame): boolean {
  const on = Object.values(actors).filter((actor) => !isPoweredOff(actor))
  const count = (...states: ParticipantState[]) =>
    on.filter(({ state }) => states.includes(state)).length
  const members = count('leader', 'follower')
  const isBootDue = Object.values(boots).some(([first = t]) => first > t)
  return members === 0
    ? count('candidate') === 0 && (on.length === 0 || !isBootDue)
    : members === count('leader', 'follower', 'candidate', 'running') &&
        partitions.length === 0 &&
        (count('leader') > 0 || members > 1)
}
