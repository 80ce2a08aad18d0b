import type { SimTime } from '../../../base/time.ts'
import type { Style } from '../ansi.ts'
import type { Label } from '../label.ts'
import type { Mark } from '../lane-marker.ts'
import type { BoundStep } from '../narration.ts'

/** Name of the discovery service's host, and of its lane. */
export const DISCOVERY = 'discovery'

/** Whom requests from outside all machines come from. */
export const OPERATOR = 'operator'

/** One row of a walkthrough, before it is laid out. */
export type WalkRow =
  | { readonly kind: 'step'; readonly step: BoundStep }
  | MarkRow
  | ArrowRow
  | NoteRow
  | KnownRow

/** Something that happens on one lane. */
export interface MarkRow extends Mark {
  readonly kind: 'mark'
  readonly t: SimTime
  /** The machine on whose lane it stands. */
  readonly actor: string
  /** True: a client on that machine tells it. */
  readonly isClient?: boolean
}

/** How a cluster came to be, in one line. */
export interface KnownRow {
  readonly kind: 'known'
  /** When the last of it happened. */
  readonly t: SimTime
  readonly text: string
  /** What is not shown. */
  readonly rows: readonly (MarkRow | ArrowRow)[]
}

/** Something about the whole world. */
export interface NoteRow {
  readonly kind: 'note'
  readonly t: SimTime
  readonly text: string
  readonly style: Style
}

/** Something that goes from one lane to another; one of them may be no lane of the picture. */
export interface ArrowRow {
  readonly kind: 'arrow'
  readonly t: SimTime
  /** The machine whose request it belongs to. */
  readonly actor: string
  readonly from: string
  readonly to: string
  readonly label: Label
  readonly style: Style
  /** True: a machine hands in its address. */
  readonly isRegistration?: boolean
  /** True: it does not arrive. */
  readonly isBroken: boolean
}
