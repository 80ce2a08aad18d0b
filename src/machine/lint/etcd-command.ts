import { findClosestName } from '../../base/text/suggest.ts'
import { lintWarning } from './messages.ts'
import type { UnitContent, UnitIssue } from './unit-issue.ts'

/** Matches an ExecStart line that runs Flatcar's etcd-wrapper. */
const ETCD = /^\s*ExecStart=[-@:+!]*\S*\/etcd-wrapper(?:\s|$)/

/** Returns the lines of etcd commands, including continuation lines, with their 0-based indexes. */
function commandLines(text: string): readonly { readonly line: string; readonly at: number }[] {
  let isEtcd = false
  let isContinued = false
  return text.split('\n').flatMap((line, at) => {
    if (/^\s*[#;]/.test(line)) return []
    if (!isContinued) isEtcd = ETCD.test(line)
    isContinued = /\\\s*$/.test(line)
    return isEtcd ? [{ line, at }] : []
  })
}

/** The flags of the etcd version that the linted file targets. */
export interface KnownFlags {
  readonly version: string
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
          : [
              {
                path,
                line: at + 1,
                text: lintWarning('IGNORED_VARIABLE', {
                  variable,
                  version: flags.version,
                  versions,
                }),
              },
            ]
      },
    ),
  )

/** Reports the flags that the target version lacks. */
export const findUnknownFlags = (
  { text, at: path }: UnitContent,
  { version, names, describeVersions }: KnownFlags,
): readonly UnitIssue[] =>
  commandLines(text).flatMap(({ line, at }) =>
    [...line.matchAll(/(?:^|\s)--?([a-z][\w.-]*)/g)].flatMap(([, flag = '']): UnitIssue[] => {
      if (names.includes(flag)) return []
      const data = {
        flag: `--${flag}`,
        version,
        suggestion: findClosestName(flag, names) ?? null,
        versions: describeVersions(flag) ?? null,
      }
      return [{ path, line: at + 1, text: lintWarning('UNKNOWN_FLAG', data) }]
    }),
  )
