import { nearestName } from '../../base/text/suggest.ts'

/** A name that is none, and those that are. */
export interface Named {
  readonly name: string
  readonly known: readonly string[]
}

/** Names in a sentence. */
export const listed = (names: readonly string[]): string =>
  names.length === 0 ? 'none' : names.join(', ')

/** The nearest name, then what else can be done. */
export const suggest = (named: Named, otherwise: string): string => {
  const close = nearestName(named.name, named.known)
  return close === undefined ? otherwise : `Did you mean "${close}"? ${otherwise}`
}

/** What is said about a mistake, by what is known of it. */
export interface Words<D> {
  readonly message: (data: D) => string
  readonly hint: (data: D) => string
}

/** Gives the words of one mistake their type. */
export const words = <D>(entry: Words<D>): Words<D> => entry
