import { escapeOutput } from './escape.ts'

const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`

/** Quotes an argument for a POSIX shell if necessary. The result is safe to print. */
export function shellQuote(arg: string): string {
  if (/^[\w./:@+-]+$/.test(arg)) return arg
  const quoted = quote(arg)
  if (escapeOutput(quoted) === quoted && !/[\t\n]/.test(arg)) return quoted
  // Output shows a control character as an escape, which single quotes would keep. Not every shell
  // has $'...', and a command substitution drops the newlines at its end.
  const [, text = '', newlines = ''] = /^(.*?)(\n*)$/s.exec(arg) ?? []
  const format = text.replace(/^-|[%\\#]|[^ -~]/gu, toOctalEscapes)
  return `"$(printf ${quote(format)})"${newlines && quote(newlines)}`
}

const toOctalEscapes = (char: string): string =>
  [...new TextEncoder().encode(char)]
    .map((byte) => `\\${byte.toString(8).padStart(3, '0')}`)
    .join('')

/** Like `shellQuote`, for a path that a command must not take for an option. */
export const shellQuotePath = (path: string): string =>
  shellQuote(path.startsWith('-') ? `./${path}` : path)
