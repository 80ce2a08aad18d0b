/** Our code, message and hint for each message that Butane or Ignition reports about a value. */
import type { Issue } from '../../base/errors.ts'

/** Looks up a message of Butane or Ignition. The code lacks the prefix of the format. */
export function describeButaneReport(report: string): Pick<Issue, 'code' | 'message' | 'hint'> {
  const known = KNOWN.find(({ pattern }) => pattern.test(report))
  return {
    code: known?.code ?? 'REFUSED',
    message:
      known?.message ?? `${report.charAt(0).toUpperCase()}${report.slice(1).replace(/\.$/, '')}.`,
    hint: known?.hint ?? 'Correct it as said, or leave the key out.',
  }
}

interface Known {
  readonly pattern: RegExp
  readonly code: string
  /** Where Butane's own words do not say enough. */
  readonly message?: string
  readonly hint: string
}

const KNOWN: readonly Known[] = [
  {
    pattern: /^context tree does not match/,
    code: 'EMPTY_SECTION',
    message: 'Nothing stands below this key: it has no effect.',
    hint: 'Indent what belongs to it, or remove the key.',
  },
  {
    pattern: /^duplicate entry/,
    code: 'DUPLICATE_ENTRY',
    message: 'The list has this entry already, by the same name or path.',
    hint: 'Put both into one entry.',
  },
  {
    pattern: /^invalid systemd unit extension/,
    code: 'UNIT_SUFFIX',
    message: 'The name of the unit is missing, or does not end as systemd wants it.',
    hint: 'Write it with its ending, such as "etcd-member.service".',
  },
  {
    pattern: /^invalid systemd drop-in extension/,
    code: 'DROP_IN_SUFFIX',
    message: 'The name of the drop-in is missing, or does not end in ".conf".',
    hint: 'Write it as "20-clct-etcd-member.conf".',
  },
  {
    pattern: /^invalid unit content: found garbage/,
    code: 'UNIT_TEXT',
    hint: 'End the line behind the bracket; keep line ends by "contents: |" instead of ">".',
  },
  {
    pattern: /^invalid unit content/,
    code: 'UNIT_TEXT',
    hint: 'Give every line the form NAME=value below a section such as [Service].',
  },
  {
    pattern: /no install section/,
    code: 'NO_INSTALL_SECTION',
    hint: 'Add "[Install]" and "WantedBy=multi-user.target" to its contents.',
  },
  {
    pattern: /^path not /,
    code: 'PATH',
    hint: 'Write the path from the root, such as "/etc/hostname".',
  },
  { pattern: /^unreasonable mode/, code: 'MODE', hint: 'Write it with a leading zero: "0644".' },
  {
    pattern: /^only one of the following/,
    code: 'TWO_SOURCES',
    hint: 'Keep one of the keys and remove the others.',
  },
  {
    pattern: /^local file paths/,
    code: 'LOCAL_FILE',
    message: 'Files beside the document are not read here.',
    hint: 'Put the text itself under "inline" or "contents".',
  },
  {
    pattern: /^path conflicts with systemd/,
    code: 'PATH_OF_UNIT',
    hint: 'Give the text under systemd.units only, or under storage.files only.',
  },
]
