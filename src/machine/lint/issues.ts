import type { Issue } from '../../base/errors.ts'
import type { Shown } from '../../base/text/shown.ts'
import {
  type IssueText,
  issueAt,
  type SourceLocation,
  type SourceText,
} from '../../base/text/source.ts'
import { compareIssues } from '../../base/text/yaml-errors.ts'

/** An issue of user-data, without its location. */
export interface LintText extends IssueText {
  readonly message: Shown
  readonly hint: Shown
}

/** `issueAt` for user-data. */
export const lintIssueAt: (source: SourceText, location: SourceLocation, text: LintText) => Issue =
  issueAt

/** Locates an issue of a cloud-config and prefixes its code with `CLOUD_CONFIG_`. */
export function cloudConfigIssueAt(
  source: SourceText,
  location: SourceLocation,
  text: LintText,
): Issue {
  return issueAt(source, location, { ...text, code: `CLOUD_CONFIG_${text.code}` })
}

/** Sorts issues by location and removes duplicates. */
export function sortAndDedupeIssues(issues: readonly Issue[]): Issue[] {
  const sorted = [...issues].sort(compareIssues)
  return sorted.filter((issue, position) => {
    const before = sorted[position - 1]
    return before === undefined || compareIssues(before, issue) !== 0
  })
}
