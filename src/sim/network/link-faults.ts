import type { Micros } from '../../base/time.ts'

/**
 * What can be wrong with a link, that is with one direction between two hosts. Rates are whole numbers
 * per million.
 */
export type LinkFault =
  /** Nothing arrives. */
  | { readonly kind: 'cut' }
  /** Dials get no answer; connections that stand keep working. All ports without `port`. */
  | { readonly kind: 'block'; readonly port?: number }
  /** Everything arrives so much later. */
  | { readonly kind: 'slow'; readonly byUs: Micros }
  /** Some packets are lost, and sent again as TCP does. */
  | { readonly kind: 'lose'; readonly perMillion: number }
  /** Some packets arrive twice. */
  | { readonly kind: 'duplicate'; readonly perMillion: number }
  /** Some packets take a detour: they arrive up to `byUs` later than others. */
  | { readonly kind: 'reorder'; readonly perMillion: number; readonly byUs: Micros }

/** What the faults of a link make of it together. Each packet looks here, and never at the faults. */
export interface LinkState {
  cut: boolean
  /** Dials that get no answer: port numbers, or every port. */
  blockedPorts: 'none' | 'all' | readonly number[]
  slowUs: Micros
  losePerMillion: number
  duplicatePerMillion: number
  reorderPerMillion: number
  reorderUs: Micros
}

type Of<K extends LinkFault['kind']> = Extract<LinkFault, { readonly kind: K }>

/** What each kind of fault adds to the state of a link. Spans add up; rates are independent chances. */
const EFFECTS: { readonly [K in LinkFault['kind']]: (link: LinkState, fault: Of<K>) => void } = {
  cut(link) {
    link.cut = true
  },
  block(link, { port }) {
    if (port === undefined) link.blockedPorts = 'all'
    else if (link.blockedPorts === 'none') link.blockedPorts = [port]
    else if (link.blockedPorts !== 'all') link.blockedPorts = [...link.blockedPorts, port]
  },
  slow(link, { byUs }) {
    link.slowUs += byUs
  },
  lose(link, { perMillion }) {
    link.losePerMillion = either(link.losePerMillion, perMillion)
  },
  duplicate(link, { perMillion }) {
    link.duplicatePerMillion = either(link.duplicatePerMillion, perMillion)
  },
  reorder(link, { perMillion, byUs }) {
    link.reorderPerMillion = either(link.reorderPerMillion, perMillion)
    link.reorderUs += byUs
  },
}

/** The chance that at least one of two things happens, per million as they are. */
const either = (one: number, other: number): number =>
  one + other - Math.floor((one * other) / 1_000_000)

/** The kinds of faults that a link can have. */
export const LINK_FAULT_KINDS = Object.keys(EFFECTS) as readonly LinkFault['kind'][]

/** A fault of a link, with the number that tells it from the others there. */
export interface NumberedFault {
  readonly number: number
  readonly fault: LinkFault
}

/** A link as far as its faults are concerned. */
export interface FaultyLink extends LinkState {
  /** All that it has, in the order in which they began. */
  faults: readonly NumberedFault[]
}

/** No fault at all: links share it. */
export const NO_FAULTS: readonly NumberedFault[] = []

/** Gives a link one more fault. */
export function addFault(link: FaultyLink, number: number, fault: LinkFault): void {
  link.faults = [...link.faults, { number, fault }]
  addEffect(link, fault)
}

/** Takes the fault of a number off a link; nothing happens when it has none. The others stay. */
export function removeFault(link: FaultyLink, number: number): void {
  const left = link.faults.filter((one) => one.number !== number)
  if (left.length === link.faults.length) return
  link.faults = left.length === 0 ? NO_FAULTS : left
  link.cut = false
  link.blockedPorts = 'none'
  link.slowUs = 0
  link.losePerMillion = 0
  link.duplicatePerMillion = 0
  link.reorderPerMillion = 0
  link.reorderUs = 0
  for (const { fault } of left) addEffect(link, fault)
}

function addEffect(link: LinkState, fault: LinkFault): void {
  const add: (link: LinkState, fault: never) => void = EFFECTS[fault.kind]
  add(link, fault as never)
}
