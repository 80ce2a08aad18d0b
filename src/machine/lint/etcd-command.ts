import { isLoopbackAddress } from '../../base/address.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import { lintWarning } from './messages.ts'
import type { UnitContent, UnitIssue } from './unit-issue.ts'

/** Matches an ExecStart line that runs etcd, directly or through Flatcar's etcd-wrapper. */
const ETCD = /^\s*ExecStart=[-@:+!]*\S*\/etcd2?(?:-wrapper)?(?:\s|$)/

/** Returns the lines of etcd commands, including continuation lines, with their 0-based indexes. */
function commandLines(text: string): readonly { readonly line: string; readonly at: number }[] {
  let isEtcd = false
  let isContinued = false
  return text.split('\n').flatMap((line, at) => {
    if (!isContinued) isEtcd = ETCD.test(line)
    isContinued = /\\\s*$/.test(line)
    return isEtcd ? [{ line, at }] : []
  })
}

/** The flags of the etcd version that the linted file targets. */
export interface KnownFlags {
  /** The flag names, without leading dashes. */
  readonly names: readonly string[]
  /**
   * Describes which other etcd versions have a flag that the target version lacks. Returns
   * undefined if there are none.
   */
  describeVersions(name: string): string | undefined
}

/**
 * Reports `ETCD_*` variables that only other etcd versions know. The target version ignores them
 * and only logs a warning.
 */
export const findIgnoredVariables = (
  { text, at: path }: UnitContent,
  flags: KnownFlags,
): readonly UnitIssue[] =>
  text.split('\n').flatMap((line, at) =>
    [...line.matchAll(/(?<=^\s*Environment=.*)\bETCD_(\w+)(?==)/g)].flatMap(
      ([variable, name = '']): UnitIssue[] => {
        const versions = flags.describeVersions(name.toLowerCase().replaceAll('_', '-'))
        return versions === undefined
          ? []
          : [{ path, line: at + 1, text: lintWarning('IGNORED_VARIABLE', { variable, versions }) }]
      },
    ),
  )

/** Reports unknown flags, which make etcd exit at start-up. */
export const findUnknownFlags = (
  { text, at: path }: UnitContent,
  { names, describeVersions }: KnownFlags,
): readonly UnitIssue[] =>
  commandLines(text).flatMap(({ line, at }) =>
    [...line.matchAll(/(?:^|\s)--?([a-z][\w.-]*)/g)].flatMap(([, flag = '']): UnitIssue[] => {
      if (names.includes(flag)) return []
      const data = {
        flag: `--${flag}`,
        suggestion: findClosestName(flag, names) ?? null,
        versions: describeVersions(flag) ?? null,
      }
      return [{ path, line: at + 1, text: lintWarning('UNKNOWN_FLAG', data) }]
    }),
  )

/** Matches a peer URL setting, as a flag or an environment variable. */
const PEER_URLS =
  /(?:--?|ETCD_)((?:initial[-_]advertise|listen)[-_]peer[-_]urls)=["']?([^\s"'\\]+)/gi
/** Matches a discovery URL or an initial cluster with several members. */
const MULTI_MEMBER = /(?:--?|ETCD_)(?:discovery=["']?http|initial[-_]cluster=["']?[^\s"',]+,)/i

/** Reports loopback peer URLs in a multi-member cluster. */
export function findLoopbackPeerUrls(contents: readonly UnitContent[]): readonly UnitIssue[] {
  if (!contents.some(({ text }) => MULTI_MEMBER.test(text))) return []
  return contents.flatMap(({ text, at: path }) =>
    text.split('\n').flatMap((line, at) =>
      [...line.matchAll(PEER_URLS)].flatMap(([, name = '', value = '']): UnitIssue[] => {
        const isLoopback = value.split(',').every(isLoopbackAddress)
        if (!isLoopback || /^\s*[#;]/.test(line)) return []
        const flag = `--${name.toLowerCase().replaceAll('_', '-')}`
        return [
          {
            path,
            line: at + 1,
            text: lintWarning('LOOPBACK_ADDRESS', { source: 'flag', flag, value }),
          },
        ]
      }),
    ),
  )
}
