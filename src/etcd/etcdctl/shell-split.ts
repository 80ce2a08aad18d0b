/** The characters that a backslash escapes inside double quotes (POSIX shell, section 2.2.3). */
const ESCAPED_IN_DOUBLE_QUOTES = '$`"\\\n'

/**
 * Splits a command line into arguments with a POSIX shell's quoting rules, without expansions.
 * Returns undefined when a quote is not closed.
 */
export function shellSplit(text: string): readonly string[] | undefined {
  const words: string[] = []
  let word: string | undefined
  let quote = ''
  for (let index = 0; index < text.length; index += 1) {
    const char = text.charAt(index)
    if (quote === '' && /\s/.test(char)) {
      if (word !== undefined) words.push(word)
      word = undefined
    } else if (char === quote) quote = ''
    else if (quote === '' && (char === '"' || char === "'")) {
      quote = char
      word ??= ''
    } else if (char === '\\' && isEscaped(text[index + 1], quote)) {
      index += 1
      // An escaped newline continues the line.
      if (text[index] !== '\n') word = `${word ?? ''}${text.charAt(index)}`
    } else word = `${word ?? ''}${char}`
  }
  if (quote !== '') return undefined
  return word === undefined ? words : [...words, word]
}

function isEscaped(next: string | undefined, quote: string): boolean {
  if (next === undefined || quote === "'") return false
  return quote === '' || ESCAPED_IN_DOUBLE_QUOTES.includes(next)
}

const QUOTED = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs
/** `&` and `;` count only at the end of a word, because URLs contain them. */
const OPERATOR = /\|\|?|&&|>>?|<|\$\(|[&;](?=\s|$)/

/** Returns the first unquoted pipe, redirection, list operator or `$(` of a command line. */
export const findShellOperator = (text: string): string | undefined =>
  OPERATOR.exec(text.replace(QUOTED, '_'))?.[0]
