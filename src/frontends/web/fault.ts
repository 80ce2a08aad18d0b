import type { SimTime } from '../../base/time.ts'
import { days } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'

/** Something broken, or mended, by whoever watches. Short enough for an address. */
export interface Fault {
  /** It happens right after all that happens then. */
  readonly at: SimTime
  readonly does: FaultKind
  /**
   * The machine, or two joined by `~` for a link (`way`: for what the first sends to the second); empty where none
   * is meant. For what is typed: the machine, a blank and the line.
   */
  readonly who: string
}

/** What can be done. */
export type FaultKind = (typeof KINDS)[number]

const KINDS = [
  ...(['off', 'on', 'new', 'cut', 'link', 'way', 'mend', 'heal'] as const),
  ...(['list', 'list-back', 'week', 'type', 'silence'] as const),
] as const

/** The name under which the cuts of a link are healed; `link` as in `Fault.who`, either way round. */
export const nameOfLink = (link: string): string => link.split('~').sort().join(' and ')

/** How long `week` lasts. */
export const WEEK = days(7)

/**
 * What a fault does to the world; undefined for a week that passes, which does nothing to it, and for what is typed,
 * which the engine must read.
 */
export function actionOf(
  { does, who }: Fault,
  machines: readonly string[],
): Action | undefined {
  const [one = '', other = ''] = who.split('~')
  const id = nameOfLink(who)
  switch (does) {
    case 'off':
      return { kind: 'crash', machine: who, disk: 'kept' }
    case 'on':
    case 'new':
      return { kind: 'boot', machine: who }
    case 'cut': {
      const others = machines.filter((name) => name !== who)
      return { kind: 'partition', groups: [[who], [...others, 'discovery']] }
    }
    case 'link':
      return { kind: 'partition', groups: [[one], [other]], id }
    case 'way':
      return { kind: 'cut', from: one, to: other, id }
    case 'mend':
      return { kind: 'heal', id }
    case 'heal':
      return { kind: 'heal' }
    case 'list':
      return { kind: 'discovery', state: 'silent' }
    case 'list-back':
      return { kind: 'discovery', state: 'up' }
    case 'silence':
      return { kind: 'bug', name: 'assume-dead-means-new' }
    case 'week':
    case 'type':
      return undefined
  }
}

/** A fault in a few words, as on its button: `m1 loses power`. */
export function sayFault({ does, who }: Pick<Fault, 'does' | 'who'>): string {
  switch (does) {
    case 'off':
      return `${who} loses power`
    case 'on':
      return `${who} is switched on`
    case 'new':
      return `a new ${who} is switched on`
    case 'cut':
      return `${who} is cut off`
    case 'link':
      return `${who.replace('~', ' and ')} lose each other`
    case 'way':
      return who.replace('~', ' is not heard by ')
    case 'mend':
      return `${who.replace('~', ' and ')} find each other again`
    case 'heal':
      return 'the network heals'
    case 'list':
      return 'the list is unreachable'
    case 'list-back':
      return 'the list is back'
    case 'week':
      return '7 days pass'
    case 'type':
      return who.replace(' ', ' $ ')
    case 'silence':
      return 'silence is taken for death'
  }
}

/** Faults as an address holds them: `4974123.cut.m2,9000000.heal.`; empty for none. */
export const writeFaults = (faults: readonly Fault[]): string =>
  faults
    .map(({ at, does, who }) => `${at}.${does}.${who.replace(/[%,]/g, encodeURIComponent)}`)
    .join(',')

/** The way back; what cannot be read is left out. */
export function readFaults(text: string): readonly Fault[] {
  return text.split(',').flatMap((part) => {
    const [at = '', kind, ...who] = part.split('.')
    const does = KINDS.find((known) => known === kind)
    return does === undefined || !/^\d+$/.test(at)
      ? []
      : [{ at: Number(at), does, who: decoded(who.join('.')) }]
  })
}

/** An address that somebody has cut off may end within a sign. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
