import type { Issue } from '../../base/errors.ts'
import { notUserData } from '../../base/text/shown.ts'
import { lineText } from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import { cloudConfigIssueAt } from './issues.ts'
import { lintWarning, TYPOGRAPHIC_CHARACTERS } from './messages.ts'
import type { LintContext } from './node.ts'
import { lineAbove } from './parse-errors.ts'

const TYPOGRAPHIC = new RegExp(`[${[...TYPOGRAPHIC_CHARACTERS.keys()].join('')}]`)

/** Runs the checks that work on raw lines, ignoring comments. */
export function lintLines(lint: LintContext, datasource: Datasource | undefined): void {
  let hasSecondDocument = false
  for (let line = 2; line <= lint.source.lineStarts.length; line += 1) {
    const text = lineText(lint.source, line).replace(/(^|\s)#.*$/, '')
    const typographic = TYPOGRAPHIC.exec(text)
    if (typographic !== null) lint.issues.push(typographyIssue(lint, line, typographic))
    lint.issues.push(...lintVariables(lint, line, text, datasource))
    if (!hasSecondDocument && /^---(\s|$)/.test(text) && lineAbove(lint.source, line) < line) {
      hasSecondDocument = true
      lint.issues.push(secondDocument(lint, line))
    }
  }
}

function typographyIssue(
  lint: LintContext,
  line: number,
  { index, 0: character }: RegExpExecArray,
): Issue {
  return cloudConfigIssueAt(
    lint.source,
    { line, column: index + 1 },
    lintWarning('TYPOGRAPHY', { character: notUserData(character) }),
  )
}

const VARIABLE = /\$(private|public)_ipv4/g

function* lintVariables(
  lint: LintContext,
  line: number,
  text: string,
  datasource: Datasource | undefined,
): Generator<Issue> {
  for (const match of text.matchAll(VARIABLE)) {
    const location = { line, column: match.index + 1 }
    const variable = match[1] === 'private' ? 'private_ipv4' : 'public_ipv4'
    const before = text.slice(0, match.index)
    if (before.endsWith('\\')) continue
    if (/\$(private|public)_ipv[46]$/.test(before)) {
      yield cloudConfigIssueAt(
        lint.source,
        location,
        lintWarning('ADJACENT_VARIABLES', { variable }),
      )
    }
    if (datasource === undefined) continue
    const isSupplied =
      match[1] === 'private' ? datasource.suppliesPrivate : datasource.suppliesPublic
    if (isSupplied) continue
    yield cloudConfigIssueAt(
      lint.source,
      location,
      lintWarning('EMPTY_ADDRESS', { datasource: notUserData(datasource.type), variable }),
    )
  }
}

function secondDocument(lint: LintContext, line: number): Issue {
  return cloudConfigIssueAt(lint.source, { line, column: 1 }, lintWarning('SECOND_DOCUMENT', {}))
}
