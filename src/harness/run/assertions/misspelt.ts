// Detects misspellings in the free text of `never` assertions. No list of all possible output
// exists to check such text against. However, a misspelling hides a failure only if the intended
// text occurs in the run, so the run's own output is enough.

/**
 * Matches a word of at least five letters. A typo in a shorter word too often gives another word.
 */
const WORD = /[a-z]{5,}/gi

/**
 * Returns the text that `forbidden` was probably meant to be: one that occurs in `texts`, and in
 * which one word has a letter more or less, or two letters swapped. A word that itself occurs in
 * `texts` or `known` is not a misspelling.
 */
export function findIntendedText(
  forbidden: string,
  texts: readonly string[],
  known: string,
): string | undefined {
  const all = texts.join('\n')
  const printed = [...new Set(all.match(/[a-z]{4,}/gi))]
  for (const word of forbidden.match(WORD) ?? []) {
    if (all.includes(word) || known.includes(word)) continue
    const intended = printed
      .filter((other) => isTypoOf(word, other))
      .map((other) => forbidden.replace(word, other))
      .find((text) => all.includes(text))
    if (intended !== undefined) return intended
  }
  return undefined
}

/**
 * Returns true if two words differ by one added, missing or swapped letter. A different first
 * letter or an added last letter does not count, because that often makes another word, as in
 * `remove` and `removed`.
 */
function isTypoOf(word: string, other: string): boolean {
  const index = [...word].findIndex((letter, position) => letter !== other[position])
  if (index <= 0 || index === other.length) return false
  const [rest, otherRest] = [word.slice(index), other.slice(index)]
  const swapped = rest.charAt(1) + rest.charAt(0) + rest.slice(2)
  return rest.slice(1) === otherRest || rest === otherRest.slice(1) || swapped === otherRest
}
