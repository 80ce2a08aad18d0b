import type { Issue } from '../../../base/errors.ts'
import {
  createSourceText,
  formatCodeFrame,
  lineText,
  type SourceText,
} from '../../../base/text/source.ts'
import { decompressUserData } from '../../../machine/cloudinit/user-data.ts'
import { maskCommand } from './mask.ts'
import { reduceUserData } from './reduce.ts'

/** Lints user-data as it is written, but takes what an issue quotes from its reduction. */
export function lintWithoutSecrets(
  raw: string,
  lint: (text: string) => readonly Issue[],
): readonly Issue[] {
  const reduced = reduceUserData(raw)
  const issues = lint(raw)
  if (reduced === raw || issues.length === 0) return issues
  const source = createSourceText('', decompressUserData(reduced).text)
  const twins = new Map<string, Issue[]>()
  const keyOf = ({ code, line }: Issue) => `${code} ${line}`
  for (const twin of lint(reduced).toReversed()) {
    const others = twins.get(keyOf(twin)) ?? []
    twins.set(keyOf(twin), others)
    others.push(twin)
  }
  return issues.map((issue) => {
    const { data: _, ...rest } = issue
    const { line, column = 1, message, hint } = issue
    const twin = twins.get(keyOf(issue))?.pop()
    if (line === undefined) return twin ?? issue
    if (twin !== undefined) return { ...twin, column }
    const excerpt = formatCodeFrame(source, { line, column })
    return { ...rest, message: maskCommand(message), hint: maskCommand(hint), excerpt }
  })
}

/** Replaces the code frame of a syntax error in a scenario, which may be in the midst of user-data. */
export function withFrameFrom(written: SourceText, reduced: SourceText, issue: Issue): Issue {
  const { line, column = 1 } = issue
  if (line === undefined || !/user-data["']?: *[|>]/.test(written.text)) return issue
  const lines = reduced.lineStarts.map((_, at) => lineText(reduced, at + 1))
  const shown = lines.map((one, at) => (at === line - 1 || at === line - 2 ? maskCommand(one) : ''))
  return {
    ...issue,
    excerpt: formatCodeFrame(createSourceText('', shown.join('\n')), { line, column }),
  }
}
