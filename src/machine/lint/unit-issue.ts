import type { IssueText } from '../../base/text/source.ts'
import type { ButanePath } from '../ignition/butane-report.ts'

/** Something that is applied as it stands, and yet not what was meant. */
export interface UnitTrouble {
  /** Of a value of the document. */
  readonly path: ButanePath
  /** Line inside that value, from 1; undefined for the value itself. */
  readonly line: number | undefined
  readonly text: IssueText
}

/** The text of a unit or of a drop-in, and where it stands in the document. */
export interface UnitTextAt {
  readonly text: string
  readonly at: ButanePath
}
