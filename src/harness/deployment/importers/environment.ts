import type { SourceText } from '../../../base/text/source.ts'
import { parseEnvironmentFile } from '../../../machine/systemd/environment-file.ts'
import type { Position, Word } from '../deployment.ts'

/** Returns the last line that matches and is not a comment, or undefined. */
export function findLine(
  source: SourceText,
  matches: (line: string) => boolean,
): Position | undefined {
  const index = source.text
    .split('\n')
    .findLastIndex((line) => !/^\s*[#;]/.test(line) && matches(line))
  return index < 0 ? undefined : { source, line: index + 1 }
}

/** Reads `NAME=value` lines. As in Compose, a line may begin with `export`. */
export function readVariables(source: SourceText): ReadonlyMap<string, Word> {
  const variables = parseEnvironmentFile(source.text.replace(/^[ \t]*export[ \t]+/gm, ''))
  return new Map(
    [...variables].map(([name, text]) => {
      const assignment = new RegExp(`^\\s*(export\\s+)?${name}\\s*=`)
      const at = findLine(source, (line) => assignment.test(line)) ?? { source, line: 1 }
      return [name, { text, at }]
    }),
  )
}
