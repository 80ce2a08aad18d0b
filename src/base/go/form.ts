import { decodeHex } from '../text/bytes.ts'

/** Form fields with their values in order, like Go's `url.Values`. */
export type FormValues = ReadonlyMap<string, readonly string[]>

/**
 * Parses `a=b&c` into byte strings, like Go's `url.ParseQuery`: `+` is a space, and pairs with an
 * invalid escape are dropped.
 */
export function parseForm(text: string, into: Map<string, string[]> = new Map()): FormValues {
  for (const pair of text.split('&')) {
    if (pair === '') continue
    const equals = pair.indexOf('=')
    const name = unescapeBytes(equals === -1 ? pair : pair.slice(0, equals), 'form')
    const value = unescapeBytes(equals === -1 ? '' : pair.slice(equals + 1), 'form')
    if (name === undefined || value === undefined) continue
    const values = into.get(name)
    if (values === undefined) into.set(name, [value])
    else values.push(value)
  }
  return into
}

/** Returns the first value of a field, or an empty string if the field is absent. */
export function formValue(form: FormValues, name: string): string {
  return form.get(name)?.[0] ?? ''
}

export const INVALID_ESCAPE = /%(?![0-9A-Fa-f]{2})/

/**
 * Decodes `%XX` escapes to bytes and, in a form, `+` to a space. Returns undefined if an escape is
 * invalid.
 */
export function unescapeBytes(text: string, mode: 'path' | 'form'): string | undefined {
  const spaced = mode === 'form' && text.includes('+') ? text.replaceAll('+', ' ') : text
  if (!spaced.includes('%')) return spaced
  if (INVALID_ESCAPE.test(spaced)) return undefined
  return spaced.replace(/%(..)/g, (_, digits: string) => decodeHex(digits))
}
