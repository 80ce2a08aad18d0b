import { displayWidth } from './display-width.ts'
import { truncateToWidth } from './line.ts'

/** Alternative wordings of a label, longest first. */
export type Label = readonly [string, ...string[]]

/** Returns the first wording that fits in `width` columns, if any. */
export function findFittingLabel(label: Label, width: number, ascii: boolean): string | undefined {
  return label.find((text) => displayWidth(text, ascii) <= width)
}

/** Returns the first wording that fits, or else the shortest one, truncated. */
export function fitLabel(label: Label, width: number, ascii: boolean): string {
  return (
    findFittingLabel(label, width, ascii) ?? truncateToWidth(label.at(-1) ?? label[0], width, ascii)
  )
}
