import { showName, shown, showUpstream } from '../../base/text/shown.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { ButaneEntry } from '../ignition/butane-report.ts'
import type { ButaneStruct, ButaneType } from '../ignition/butane-type.ts'
import { describeButaneReport } from './butane-report-messages.ts'
import type { LintText } from './issues.ts'
import { lintWarning, ownText } from './messages.ts'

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
export function reportEntryToIssue(schema: ButaneStruct, entry: ButaneEntry): LintText {
  if (entry.isKey === true) return { ...unusedKey(schema, entry), severity: entry.kind }
  if (entry.isLocalFile === true) return localFile(entry)
  return valueEntryToIssue(entry)
}

/** Converts a report entry about a value, rather than a key, to an issue. */
export function valueEntryToIssue(entry: ButaneEntry): LintText {
  return { severity: entry.kind, ...describeButaneReport(showUpstream(entry.message)) }
}

const localFile = ({ kind, message }: ButaneEntry): LintText => ({
  severity: kind,
  code: 'LOCAL_FILE',
  message: showUpstream(message),
  hint: shown`Use the Ignition file that it prints as the user-data. A merged config is not applied, so copy its entries into this one if etcd needs them.`,
})

function unusedKey(schema: ButaneStruct, { path }: ButaneEntry): LintText {
  const name = String(path.at(-1))
  const known = keysAt(schema, path.slice(0, -1))
  const equivalent = LEGACY_KEYS.get(name)
  const isApplicable =
    equivalent !== undefined && (known.includes(equivalent) || equivalent.includes('.'))
  const suggestion = isApplicable ? equivalent : findClosestName(name, known)
  return lintWarning('UNKNOWN_KEY', {
    format: 'butane',
    key: showName(name),
    suggestion: ownText(suggestion),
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
