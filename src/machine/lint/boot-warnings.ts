import { memoize } from '../../base/memoize.ts'
import { classifyUserData, isButane } from '../cloudinit/user-data.ts'
import type { UserDataWarning } from '../cloudinit/user-data-source.ts'
import { lintButane } from './butane.ts'
import { lintUserData } from './lint.ts'
import { matchRule } from './messages.ts'

/**
 * Lints user-data for the warnings to emit at boot, in file order: ignored keys, placeholders,
 * addresses that expand to an empty string, and so on.
 *
 * @param datasource - The datasource type, e.g. "ec2-metadata-service".
 */
export function findBootWarnings(datasource: string, userData: string): readonly UserDataWarning[] {
  return lintMemoized(`${datasource}\n${userData}`)
}

/** Memoized because many machines share one document and linting is the slowest part of a boot. */
const lintMemoized = memoize((input: string): readonly UserDataWarning[] => {
  const end = input.indexOf('\n')
  const datasource = { type: input.slice(0, end), suppliesPrivate: false, suppliesPublic: false }
  const text = input.slice(end + 1)
  const isForButane = classifyUserData(text) === 'unknown' && isButane(text)
  const issues = isForButane
    ? lintButane('user-data', text, { datasource })
    : lintUserData('user-data', text, { datasource })
  return issues.map((issue) => {
    const match = matchRule(issue)
    return {
      kind: 'config.warning',
      issueCode: issue.code,
      line: issue.line ?? 0,
      data: issue.data ?? {},
      variable: match?.rule === 'EMPTY_ADDRESS' ? match.data.variable : null,
    }
  })
})
