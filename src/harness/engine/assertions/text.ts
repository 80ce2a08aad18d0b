import type { TextMatcher } from '../../scenario/scenario.ts'

export function matchesText(matcher: TextMatcher, text: string): boolean {
  if (typeof matcher === 'string') return matcher === text
  if ('contains' in matcher) return text.includes(matcher.contains)
  return new RegExp(matcher.matches).test(text)
}

/**
 * Returns the texts of which a text must contain one in order to match. Returns undefined for an
 * exact text, and for a regular expression that is more than a choice between plain texts.
 */
export function listSubstrings(matcher: TextMatcher): readonly string[] | undefined {
  if (typeof matcher === 'string') return undefined
  if ('contains' in matcher) return [matcher.contains]
  return /[\\^$.?*+()[\]{}]/.test(matcher.matches) ? undefined : matcher.matches.split('|')
}

export const trimFinalNewline = (text: string): string => text.replace(/\n$/, '')

/** Matches the output of a command or the body of a response, whose final newline is optional. */
export function matchesOutput(matcher: TextMatcher, text: string): boolean {
  const trimmed = trimFinalNewline(text)
  return matchesText(matcher, trimmed) || (trimmed !== text && matchesText(matcher, text))
}
