import type { ButanePath } from '../ignition/butane-report.ts'
import type { LintText } from './issues.ts'

/** A lint issue in a systemd unit of a Butane or Ignition config. */
export interface UnitIssue {
  /** The path of the offending value in the config. */
  readonly path: ButanePath
  /** 1-based line within that value; undefined for the value as a whole. */
  readonly line: number | undefined
  readonly text: LintText
}

/** The content of a unit or drop-in, and its path in the config. */
export interface UnitContent {
  /** The path on the machine. */
  readonly file: string
  readonly text: string
  readonly at: ButanePath
}
