/**
 * Characters with which text could control a terminal or disguise itself: C0 and C1 controls, lone
 * surrogates, line separators and bidirectional overrides.
 */
export const UNSAFE_CHARACTERS = /[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069]/gu

/**
 * Matches the first character of a CI workflow command. GitHub Actions recognizes `::error::` at
 * the start of a line. Its older syntax `##[error]`, and `##vso[` and `##teamcity[` of other CI
 * systems, are recognized anywhere in a line.
 */
const WORKFLOW_COMMAND = /:(?=:)(?<=^[^\S\n]*:)|#(?=#[a-z]*\[)/gim

/**
 * Makes untrusted text safe to print to a terminal or a CI log. Tabs and newlines are kept. Everything
 * unsafe becomes a `\uXXXX` escape, so JSON text still parses to the same value.
 */
export const escapeOutput = (text: string): string =>
  text
    .replace(UNSAFE_CHARACTERS, (char) => (char === '\n' || char === '\t' ? char : toEscape(char)))
    .replace(WORKFLOW_COMMAND, toEscape)

/** Returns the `\uXXXX` escape of one UTF-16 code unit, as JSON and YAML write it. */
export const toEscape = (char: string): string =>
  `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`
