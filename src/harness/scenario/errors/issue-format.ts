import { findClosestName } from '../../../base/text/suggest.ts'

/** An unrecognized name and the valid alternatives. */
export interface UnknownName {
  readonly name: string
  readonly known: readonly string[]
}

export const formatList = (names: readonly string[]): string =>
  names.length === 0 ? 'none' : names.join(', ')

/** Prefixes `hint` with the closest valid name, if one is similar enough. */
export const withSuggestion = (unknown: UnknownName, hint: string): string => {
  const closest = findClosestName(unknown.name, unknown.known)
  return closest === undefined ? hint : `Did you mean "${closest}"? ${hint}`
}

/** Builds the message and hint of one issue code from its data. */
export interface IssueTemplate<D> {
  readonly message: (data: D) => string
  readonly hint: (data: D) => string
}

/** Identity function that fixes the data type of an issue template. */
export const defineIssue = <D>(entry: IssueTemplate<D>): IssueTemplate<D> => entry
