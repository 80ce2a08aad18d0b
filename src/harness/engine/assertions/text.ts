import type { TextMatcher } from '../../scenario/scenario.ts'

export function matchesText(matcher: TextMatcher, text: string): boolean {
  if (typeof matcher === 'string') return matcher === text
  if ('contains' in matcher) return text.includes(matcher.contains)
  return new RegExp(matcher.matches).test(text)
}

export const trimFinalNewline = (text: string): string => text.replace(/\n$/, '')

/** Matches the output of a command or the body of a response, whose final newline is optional. */
export function matchesOutput(matcher: TextMatcher, text: string): boolean {
  const trimmed = trimFinalNewline(text)
  return matchesText(matcher, trimmed) || (trimmed !== text && matchesText(matcher, text))
}
