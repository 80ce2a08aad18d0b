import { memoize } from '../../base/memoize.ts'
import { classifyUserData, isButane } from '../cloudinit/user-data.ts'
import type { DocumentFlaw } from '../cloudinit/user-data-source.ts'
import { lintButane } from './butane.ts'
import { lintUserData } from './lint.ts'
import { matchRule } from './messages.ts'

/**
 * What is wrong with user-data that a machine applies all the same, in file order: keys left out, a
 * placeholder, an address that becomes empty.
 *
 * @param datasource As coreos-cloudinit names it: "ec2-metadata-service".
 */
export function documentFlaws(datasource: string, userData: string): readonly DocumentFlaw[] {
  return readFlaws(`${datasource}\n${userData}`)
}

/**
 * Many machines boot by one document, and to look through it takes longer than everything else in a
 * boot.
 */
const readFlaws = memoize((input: string): readonly DocumentFlaw[] => {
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
      code: issue.code,
      line: issue.line ?? 0,
      data: issue.data ?? {},
      variable: match?.rule === 'EMPTY_ADDRESS' ? match.data.variable : null,
    }
  })
})
