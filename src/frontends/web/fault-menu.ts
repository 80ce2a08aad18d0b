import type { Picture } from '../../analysis/render/playback/frames.ts'
import type { Fault } from './fault.ts'
import type { Reel } from './play.ts'

type Choice = Pick<Fault, 'does' | 'who'>

/** How many are offered. */
const MOST = 4

/** The faults that fit a moment, most telling first; the last one always lets a week pass. */
export function choicesAt({ machines, service }: Reel, picture: Picture): readonly Choice[] {
  const { actors, islands, cuts, focus } = picture
  const names = machines.map(({ name }) => name)
  const markOf = (name: string): string => actors[name]?.mark ?? 'off'
  const running = names.filter((name) => markOf(name) !== 'off')
  const free = running.filter((name) => !islands.flat().includes(name))
  const leader = free.find((name) => markOf(name) === 'leader')
  const off = names.find((name) => actors[name]?.word === 'off' && picture.t > 0)
  const cut = [focus, ...free].find((name) => free.includes(name) && name !== leader)
  const choices: readonly (Choice | undefined)[] = [
    cuts.length > 0 ? { does: 'heal', who: '' } : undefined,
    choiceOf('off', leader ?? running[0]),
    choiceOf('cut', cut ?? leader),
    service !== null && running.length < names.length ? { does: 'list', who: '' } : undefined,
    choiceOf('on', off),
    choiceOf('new', off),
    choiceOf('cut', leader),
  ]
  const fitting = choices.filter((choice) => choice !== undefined)
  const distinct = fitting.filter(
    ({ does, who }, position) =>
      fitting.findIndex((other) => other.does === does && other.who === who) === position,
  )
  return [...distinct.slice(0, MOST - 1), { does: 'week', who: '' }]
}

const choiceOf = (does: Choice['does'], who: string | undefined): Choice | undefined =>
  who === undefined ? undefined : { does, who }
