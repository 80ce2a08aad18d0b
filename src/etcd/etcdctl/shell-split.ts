/**
 * Splits a command line as a shell does: blanks part words, quotes keep them together, and a backslash takes the
 * character behind it as it is. Undefined when a quote is not closed.
 */
export function splitWords(text: string): readonly string[] | undefined {
  const words: string[] = []
  let word: string | undefined
  let quote = ''
  for (let place = 0; place < text.length; place += 1) {
    const sign = text.charAt(place)
    if (quote === '' && /\s/.test(sign)) {
      if (word !== undefined) words.push(word)
      word = undefined
    } else if (sign === quote) quote = ''
    else if (quote === '' && (sign === '"' || sign === "'")) {
      quote = sign
      word ??= ''
    } else if (sign === '\\' && quote !== "'" && place + 1 < text.length) {
      place += 1
      word = `${word ?? ''}${text.charAt(place)}`
    } else word = `${word ?? ''}${sign}`
  }
  if (quote !== '') return undefined
  return word === undefined ? words : [...words, word]
}
