/** The characters that a backslash escapes inside double quotes (POSIX shell, section 2.2.3). */
const ESCAPED_IN_DOUBLE_QUOTES = '$`"\\\n'

/**
 * Splits a command line into arguments with a POSIX shell's quoting rules, without expansions.
 * Returns undefined when a quote is not closed.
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
    } else if (sign === '\\' && isEscaped(text[place + 1], quote)) {
      place += 1
      // An escaped newline continues the line.
      if (text[place] !== '\n') word = `${word ?? ''}${text.charAt(place)}`
    } else word = `${word ?? ''}${sign}`
  }
  if (quote !== '') return undefined
  return word === undefined ? words : [...words, word]
}

function isEscaped(next: string | undefined, quote: string): boolean {
  if (next === undefined || quote === "'") return false
  return quote === '' || ESCAPED_IN_DOUBLE_QUOTES.includes(next)
}
