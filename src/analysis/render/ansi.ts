/**
 * The semantic style of a piece of text. Colour is never the only cue: words and symbols carry the
 * same meaning.
 */
export type Style = 'plain' | 'heading' | 'leader' | 'fault' | 'registry' | 'not-yet'

const ESCAPE = '\u001b'

/**
 * SGR codes. Only the 16 named colours and font weights are used, so the terminal's theme picks the
 * shades.
 */
const CODES: ReadonlyMap<Style, string> = new Map([
  ['heading', '1'],
  ['leader', '1'],
  ['fault', '31'],
  ['registry', '36'],
  ['not-yet', '2'],
])

/**
 * Wraps text in the ANSI escapes for `style`. Returns it unchanged if colour is off, the style is
 * `plain` or the text is empty.
 */
export function paint(text: string, style: Style, color: boolean): string {
  const code = CODES.get(style)
  if (!color || code === undefined || text === '') return text
  return `${ESCAPE}[${code}m${text}${ESCAPE}[0m`
}

/** Removes the ANSI escapes added by `paint`. */
export function stripAnsi(text: string): string {
  const [first = '', ...others] = text.split(`${ESCAPE}[`)
  return first + others.map((part) => part.slice(part.indexOf('m') + 1)).join('')
}
