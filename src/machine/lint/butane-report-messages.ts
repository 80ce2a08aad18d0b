/** Our code, message and hint for each message that Butane or Ignition reports about a value. */

import { capitalize } from '../../base/text/capitalize.ts'
import { notUserData, type Shown } from '../../base/text/shown.ts'
import type { LintText } from './issues.ts'

/**
 * Maps a Butane or Ignition message to our code, message and hint. The code has no format prefix.
 */
export function describeButaneReport(report: Shown): LintText {
  const mapping = REPORT_MAPPINGS.find(({ pattern }) => pattern.test(report))
  return {
    code: mapping?.code ?? 'INVALID_CONFIG',
    message: (mapping?.message ?? `${capitalize(report).replace(/\.$/, '')}.`) as Shown,
    hint: notUserData(mapping?.hint ?? 'Correct the value, or remove the key.'),
  }
}

interface ReportMapping {
  readonly pattern: RegExp
  readonly code?: string
  /** Replaces Butane's message if that is unclear. */
  readonly message?: string
  readonly hint: string
}

const REPORT_MAPPINGS: readonly ReportMapping[] = [
  {
    pattern: /^context tree does not match/,
    code: 'EMPTY_SECTION',
    message: 'This key is empty and has no effect.',
    hint: 'Indent its contents under it, or remove the key.',
  },
  {
    pattern: /^duplicate entry/,
    code: 'DUPLICATE_ENTRY',
    message: 'Duplicate entry: the list already has one with the same name or path.',
    hint: 'Merge the two entries.',
  },
  {
    pattern: /^invalid systemd unit extension/,
    code: 'UNIT_SUFFIX',
    message: 'The unit name is missing or has no valid systemd suffix.',
    hint: 'Use a full unit name, such as "etcd-member.service".',
  },
  {
    pattern: /^invalid systemd drop-in extension/,
    code: 'DROP_IN_SUFFIX',
    message: 'The drop-in name is missing or does not end in ".conf".',
    hint: 'Use a name such as "20-clct-etcd-member.conf".',
  },
  {
    pattern: /^invalid unit content: found garbage/,
    code: 'UNIT_TEXT',
    hint: 'Put the section header on its own line. Use "contents: |" instead of ">" to preserve newlines.',
  },
  {
    pattern: /^invalid unit content/,
    code: 'UNIT_TEXT',
    hint: 'Write each line as NAME=value, under a section such as [Service].',
  },
  {
    pattern: /no install section/,
    code: 'NO_INSTALL_SECTION',
    hint: 'Add "[Install]" and "WantedBy=multi-user.target" to its contents.',
  },
  {
    pattern: /^path not /,
    code: 'PATH',
    hint: 'Use an absolute path, such as "/etc/hostname".',
  },
  {
    pattern: /^unreasonable mode/,
    code: 'MODE',
    hint: 'Write the mode in octal with a leading zero, such as 0644.',
  },
  {
    pattern: /^permissions unset/,
    code: 'MODE',
    hint: 'Add "mode" in decimal, such as 420 for 0644.',
  },
  {
    pattern: /^no filesystem specified|^the filesystem .* was not defined/,
    hint: 'Set "filesystem" to "root", or to a name under storage.filesystems.',
  },
  {
    pattern: /^only one of the following/,
    code: 'TWO_SOURCES',
    hint: 'Keep one of the keys and remove the others.',
  },
  {
    pattern: /^path conflicts with systemd/,
    code: 'UNIT_PATH_CONFLICT',
    hint: 'Define the file under either systemd.units or storage.files, not both.',
  },
]
