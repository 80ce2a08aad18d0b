import type { Micros } from '../../base/time.ts'

/**
 * A fault on a link, which is one direction between two hosts. Rates are integers in parts per
 * million.
 */
export type LinkFault =
  /** Drops every packet. */
  | { readonly kind: 'partition-oneway' }
  /** Adds `byUs` to the latency. */
  | { readonly kind: 'delay'; readonly byUs: Micros }
  /** Keeps every packet until the fault ends, and then replays them within twice `replayUs`. */
  | { readonly kind: 'hold'; readonly replayUs: Micros }
  /** Drops packets at random; TCP retransmits them. */
  | { readonly kind: 'packet-loss'; readonly perMillion: number }
  /** Delivers packets twice at random. */
  | { readonly kind: 'duplicate'; readonly perMillion: number }
  /** Delays random packets by up to `byUs`, so that later ones overtake them. */
  | { readonly kind: 'reorder'; readonly perMillion: number; readonly byUs: Micros }

/** The combined effect of a link's active faults, precomputed for the per-packet path. */
export interface LinkState {
  cut: boolean
  isHeld: boolean
  slowUs: Micros
  losePerMillion: number
  duplicatePerMillion: number
  reorderPerMillion: number
  reorderUs: Micros
}

type FaultOfKind<K extends LinkFault['kind']> = Extract<LinkFault, { readonly kind: K }>

/**
 * Applies each kind of fault to a link's state. Delays add up; rates combine as independent
 * probabilities.
 */
const EFFECTS: {
  readonly [K in LinkFault['kind']]: (link: LinkState, fault: FaultOfKind<K>) => void
} = {
  'partition-oneway'(link) {
    link.cut = true
  },
  delay(link, { byUs }) {
    link.slowUs += byUs
  },
  hold(link) {
    link.isHeld = true
  },
  'packet-loss'(link, { perMillion }) {
    link.losePerMillion = combineRates(link.losePerMillion, perMillion)
  },
  duplicate(link, { perMillion }) {
    link.duplicatePerMillion = combineRates(link.duplicatePerMillion, perMillion)
  },
  reorder(link, { perMillion, byUs }) {
    link.reorderPerMillion = combineRates(link.reorderPerMillion, perMillion)
    link.reorderUs += byUs
  },
}

/** The probability of at least one of two independent events, in parts per million. */
const combineRates = (a: number, b: number): number => a + b - Math.floor((a * b) / 1_000_000)

export const LINK_FAULT_KINDS = Object.keys(EFFECTS) as readonly LinkFault['kind'][]

/** An active link fault with its ID. */
export interface ActiveLinkFault {
  readonly number: number
  readonly fault: LinkFault
}

/** A link's active faults and their combined effect. */
export interface FaultyLink extends LinkState {
  /** In order of activation. */
  faults: readonly ActiveLinkFault[]
}

/** Shared by all healthy links. */
export const NO_FAULTS: readonly ActiveLinkFault[] = []

export function addLinkFault(link: FaultyLink, number: number, fault: LinkFault): void {
  link.faults = [...link.faults, { number, fault }]
  addEffect(link, fault)
}

/** Removes the fault with the given ID, if present, and recomputes the link's state. */
export function removeLinkFault(link: FaultyLink, number: number): void {
  const remaining = link.faults.filter((active) => active.number !== number)
  if (remaining.length === link.faults.length) return
  link.faults = remaining.length === 0 ? NO_FAULTS : remaining
  link.cut = false
  link.isHeld = false
  link.slowUs = 0
  link.losePerMillion = 0
  link.duplicatePerMillion = 0
  link.reorderPerMillion = 0
  link.reorderUs = 0
  for (const { fault } of remaining) addEffect(link, fault)
}

function addEffect(link: LinkState, fault: LinkFault): void {
  const add: (link: LinkState, fault: never) => void = EFFECTS[fault.kind]
  add(link, fault as never)
}
