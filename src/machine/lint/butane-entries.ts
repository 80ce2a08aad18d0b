import type { IssueText } from '../../base/text/source.ts'
import { quoteShort } from '../../base/text/source.ts'
import { nearestName } from '../../base/text/suggest.ts'
import type { ButaneEntry } from '../ignition/butane-report.ts'
import type { ButaneStruct, ButaneType } from '../ignition/butane-type.ts'

/** Keys that people bring along from cloud-config or Container Linux Config. */
const BROUGHT_ALONG: ReadonlyMap<string, string> = new Map([
  ['enable', 'enabled'],
  ['drop-ins', 'dropins'],
  ['drop_ins', 'dropins'],
  ['content', 'contents'],
  ['command', 'enabled'],
  ['write_files', 'storage.files'],
  ['hostname', 'storage.files with the path /etc/hostname'],
  ['users', 'passwd.users'],
  ['permissions', 'mode'],
])

/** An entry of Butane's report as a finding, with what to do about it. */
export function findingOf(schema: ButaneStruct, entry: ButaneEntry): IssueText {
  if (entry.isKey === true) return { severity: entry.kind, ...unusedKey(schema, entry) }
  return valueFinding(entry)
}

/** The same for an entry about a value. */
export function valueFinding(entry: ButaneEntry): IssueText {
  const severity = entry.kind
  const known = KNOWN.find(({ pattern }) => pattern.test(entry.message))
  if (known === undefined) {
    return { severity, code: 'REFUSED', message: sentence(entry.message), hint: OTHERWISE }
  }
  const { code, message, hint } = known
  return { severity, code, message: message ?? sentence(entry.message), hint }
}

const OTHERWISE = 'Correct it as said, or leave the key out.'

const sentence = (message: string): string =>
  `${message.charAt(0).toUpperCase()}${message.slice(1).replace(/\.$/, '')}.`

function unusedKey(schema: ButaneStruct, { path }: ButaneEntry): Omit<IssueText, 'severity'> {
  const name = String(path.at(-1))
  const known = keysAt(schema, path.slice(0, -1))
  const brought = BROUGHT_ALONG.get(name)
  const isHere = brought !== undefined && (known.includes(brought) || brought.includes('.'))
  const near = isHere ? brought : nearestName(name, known)
  return {
    code: 'UNKNOWN_KEY',
    message: `Butane knows no key ${quoteShort(name)} here: it is left out, with all below it.`,
    hint: near === undefined ? `Use one of ${known.join(', ')}.` : `Write "${near}".`,
  }
}

/** Names that the schema has at a path. */
function keysAt(schema: ButaneStruct, path: ButaneEntry['path']): string[] {
  let type: ButaneType | undefined = schema
  for (const step of path) {
    if (type?.kind === 'list') type = type.of
    else if (type?.kind === 'struct') type = type.fields.find(({ name }) => name === step)?.type
  }
  return type?.kind === 'struct' ? type.fields.map(({ name }) => name) : []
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
