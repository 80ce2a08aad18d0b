import type { FuzzOptions } from '../scenario/scenario.ts'

/** What can stand behind `--storms`. */
export const STORM_KINDS = ['3.4', '0.4', '3.4:beyond', '0.4:beyond'] as const

/** What commands and reports call a kind of storm: `storm:3.4`. */
export const stormWord = ({ edition, isBeyond }: FuzzOptions): string =>
  `storm:${edition}${isBeyond ? ':beyond' : ''}`

/** The storms that a word means; undefined for any other word. */
export function readStormWord(word: string): FuzzOptions | undefined {
  const [, edition, beyond] = /^storm:(0\.4|3\.4)(:beyond)?$/.exec(word) ?? []
  if (edition !== '0.4' && edition !== '3.4') return undefined
  return { edition, isBeyond: beyond !== undefined }
}
