import type { Issue } from '../../base/errors.ts'
import { lineText } from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import { cloudConfigIssueAt } from './issues.ts'
import { lintWarning, TYPOGRAPHY } from './messages.ts'
import type { Lint } from './node.ts'

const TYPOGRAPHIC = new RegExp(`[${[...TYPOGRAPHY.keys()].join('')}]`)

/** Looks at the lines themselves: comments are left out. */
export function lintLines(lint: Lint, datasource: Datasource | undefined): void {
  let hasSecondDocument = false
  for (let line = 2; line <= lint.source.lineStarts.length; line += 1) {
    const text = lineText(lint.source, line).replace(/(^|\s)#.*$/, '')
    const odd = TYPOGRAPHIC.exec(text)
    if (odd !== null) lint.issues.push(oddCharacter(lint, line, odd))
    lint.issues.push(...variablesOf(lint, line, text, datasource))
    if (!hasSecondDocument && /^---(\s|$)/.test(text) && hasContentBefore(lint, line)) {
      hasSecondDocument = true
      lint.issues.push(secondDocument(lint, line))
    }
  }
}

function oddCharacter(lint: Lint, line: number, { index, 0: character }: RegExpExecArray): Issue {
  return cloudConfigIssueAt(
    lint.source,
    { line, column: index + 1 },
    lintWarning('TYPOGRAPHY', { character }),
  )
}

const VARIABLE = /\$(private|public)_ipv4/g

function* variablesOf(
  lint: Lint,
  line: number,
  text: string,
  datasource: Datasource | undefined,
): Generator<Issue> {
  for (const match of text.matchAll(VARIABLE)) {
    const place = { line, column: match.index + 1 }
    const variable = match[1] === 'private' ? 'private_ipv4' : 'public_ipv4'
    const before = text.slice(0, match.index)
    if (before.endsWith('\\')) continue
    if (/\$(private|public)_ipv[46]$/.test(before)) {
      yield cloudConfigIssueAt(lint.source, place, lintWarning('ADJACENT_VARIABLES', { variable }))
    }
    if (datasource === undefined) continue
    const isSupplied =
      match[1] === 'private' ? datasource.suppliesPrivate : datasource.suppliesPublic
    if (isSupplied) continue
    yield cloudConfigIssueAt(
      lint.source,
      place,
      lintWarning('EMPTY_ADDRESS', { datasource: datasource.type, variable }),
    )
  }
}

function hasContentBefore(lint: Lint, line: number): boolean {
  for (let above = line - 1; above >= 1; above -= 1) {
    if (!/^\s*(#.*)?$/.test(lineText(lint.source, above))) return true
  }
  return false
}

function secondDocument(lint: Lint, line: number): Issue {
  return cloudConfigIssueAt(lint.source, { line, column: 1 }, lintWarning('SECOND_DOCUMENT', {}))
}
