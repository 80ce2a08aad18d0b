import type { ButanePath } from '../ignition/butane-report.ts'
import type { FindingText } from './finding.ts'

/** Something that is applied as it stands, and yet not what was meant. */
export interface UnitTrouble {
  /** Of a value of the document. */
  readonly path: ButanePath
  /** Line inside that value, from 1; undefined for the value itself. */
  readonly line: number | undefined
  readonly text: FindingText
}

/** The text of a unit or of a drop-in, and where it stands in the document. */
export interface UnitTextAt {
  readonly text: string
  readonly at: ButanePath
}

/** Words about something that is applied as it stands. */
export const warning = (code: string, what: string, remedy: string): FindingText => ({
  severity: 'warning',
  code,
  what,
  remedy,
})
