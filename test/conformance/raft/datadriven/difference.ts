const CONTEXT = 3

/**
 * Returns a line diff: `-` marks expected lines and `+` actual ones. It has a single hunk, from the
 * first to the last differing line, with three lines of context.
 */
export function diffLines(expected: string, actual: string): readonly string[] {
  const expectedLines = linesOf(expected)
  const actualLines = linesOf(actual)
  const before = commonPrefixLength(expectedLines, actualLines)
  const limit = Math.min(expectedLines.length, actualLines.length) - before
  const after = Math.min(
    limit,
    commonPrefixLength([...expectedLines].reverse(), [...actualLines].reverse()),
  )
  return [
    ...(before > CONTEXT ? ['  ...'] : []),
    ...expectedLines.slice(Math.max(0, before - CONTEXT), before).map((line) => `  ${line}`),
    ...expectedLines.slice(before, expectedLines.length - after).map((line) => `- ${line}`),
    ...actualLines.slice(before, actualLines.length - after).map((line) => `+ ${line}`),
    ...expectedLines
      .slice(expectedLines.length - after)
      .slice(0, CONTEXT)
      .map((line) => `  ${line}`),
    ...(after > CONTEXT ? ['  ...'] : []),
  ]
}

function commonPrefixLength(first: readonly string[], second: readonly string[]): number {
  let count = 0
  while (count < first.length && count < second.length && first[count] === second[count]) count += 1
  return count
}

function linesOf(text: string): readonly string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n')
}
