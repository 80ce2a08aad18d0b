import type { SimTime } from '../../../base/time.ts'
import type { Style } from '../ansi.ts'
import type { Label } from '../label.ts'
import type { LaneMarker } from '../lane-marker.ts'
import type { BoundStep } from '../narration.ts'
import type { PartName } from '../picture-parts.ts'

/** The host that sends requests from outside the scenario's machines. */
export const OPERATOR = 'operator'

/** One row of a walkthrough, before layout. */
export type WalkRow =
  | { readonly kind: 'step'; readonly step: BoundStep }
  | MarkerRow
  | ArrowRow
  | NoteRow
  | CollapsedRow

/** An event on a single lane. */
export interface MarkerRow extends LaneMarker {
  readonly kind: 'marker'
  readonly t: SimTime
  /** The machine whose lane shows the marker. */
  readonly actor: string
  /** Present if only a paragraph that shows this part has the row. */
  readonly part?: PartName
  /** True if the row describes a client on that machine. */
  readonly isClient?: boolean
  /** True if the row starts the TTL of a lease. */
  readonly startsTtl?: boolean
}

/** A one-line summary that replaces a cluster's bootstrap rows or a series of retries. */
export interface CollapsedRow {
  readonly kind: 'collapsed'
  /** The time of the last hidden row. */
  readonly t: SimTime
  readonly text: string
  /** The hidden rows. */
  readonly rows: readonly (MarkerRow | ArrowRow)[]
}

/** A full-width row that belongs to no lane. */
export interface NoteRow {
  readonly kind: 'note'
  readonly t: SimTime
  readonly text: string
  readonly style: Style
}

/** A message between two hosts. One of them may have no lane. */
export interface ArrowRow {
  readonly kind: 'arrow'
  readonly t: SimTime
  /** The machine that sent the request. */
  readonly actor: string
  readonly from: string
  readonly to: string
  readonly label: Label
  readonly style: Style
  /** True if the request registers a peer address at the discovery URL. */
  readonly isRegistration?: boolean
  /** Present for a Raft message, which only a paragraph that shows this part has. */
  readonly part?: PartName
  /** True if a client sent the request. */
  readonly isClient?: boolean
  /** True for the keep-alives of a lease. */
  readonly startsTtl?: boolean
  /** True if the request failed or the message was lost. */
  readonly isFailed: boolean
}
