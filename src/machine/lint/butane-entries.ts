import type { IssueText } from '../../base/text/source.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { ButaneEntry } from '../ignition/butane-report.ts'
import type { ButaneStruct, ButaneType } from '../ignition/butane-type.ts'
import { describeButaneReport } from './butane-report-messages.ts'
import { lintWarning } from './messages.ts'

/** The Butane equivalents of cloud-config and Container Linux Config keys. */
const LEGACY_KEYS: ReadonlyMap<string, string> = new Map([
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

/** Converts an entry of Butane's report to an issue with a hint. */
export function reportEntryToIssue(schema: ButaneStruct, entry: ButaneEntry): IssueText {
  if (entry.isKey === true) return { ...unusedKey(schema, entry), severity: entry.kind }
  if (entry.isLocalFile === true) return localFile(entry)
  return valueEntryToIssue(entry)
}

/** Converts a report entry about a value, rather than a key, to an issue. */
export function valueEntryToIssue(entry: ButaneEntry): IssueText {
  const report = entry.message
  return { severity: entry.kind, ...describeButaneReport(report) }
}

const localFile = ({ kind, message }: ButaneEntry): IssueText => ({
  severity: kind,
  code: 'LOCAL_FILE',
  message,
  hint: 'Use the Ignition file that it prints as the user-data. A merged config is not applied, so copy its entries into this one if etcd needs them.',
})

function unusedKey(schema: ButaneStruct, { path }: ButaneEntry): IssueText {
  const name = String(path.at(-1))
  const known = keysAt(schema, path.slice(0, -1))
  const equivalent = LEGACY_KEYS.get(name)
  const isApplicable =
    equivalent !== undefined && (known.includes(equivalent) || equivalent.includes('.'))
  const suggestion = isApplicable ? equivalent : findClosestName(name, known)
  return lintWarning('UNKNOWN_KEY', {
    format: 'butane',
    key: name,
    suggestion: suggestion ?? null,
    known,
  })
}

/** Returns the keys that the schema allows at a path. */
function keysAt(schema: ButaneStruct, path: ButaneEntry['path']): string[] {
  let type: ButaneType | undefined = schema
  for (const step of path) {
    if (type?.kind === 'list') type = type.of
    else if (type?.kind === 'struct') type = type.fields.find(({ name }) => name === step)?.type
  }
  return type?.kind === 'struct' ? type.fields.map(({ name }) => name) : []
}
