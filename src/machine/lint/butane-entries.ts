import type { IssueText } from '../../base/text/source.ts'
import { nearestName } from '../../base/text/suggest.ts'
import type { ButaneEntry } from '../ignition/butane-report.ts'
import type { ButaneStruct, ButaneType } from '../ignition/butane-type.ts'
import { describeButaneReport } from './butane-report-messages.ts'
import { lintWarning } from './messages.ts'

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
export function entryIssue(schema: ButaneStruct, entry: ButaneEntry): IssueText {
  if (entry.isKey === true) return { ...unusedKey(schema, entry), severity: entry.kind }
  return valueIssue(entry)
}

/** The same for an entry about a value. */
export function valueIssue(entry: ButaneEntry): IssueText {
  const report = entry.message
  return { severity: entry.kind, data: { report }, ...describeButaneReport(report) }
}

function unusedKey(schema: ButaneStruct, { path }: ButaneEntry): IssueText {
  const name = String(path.at(-1))
  const known = keysAt(schema, path.slice(0, -1))
  const brought = BROUGHT_ALONG.get(name)
  const isHere = brought !== undefined && (known.includes(brought) || brought.includes('.'))
  const near = isHere ? brought : nearestName(name, known)
  return lintWarning('UNKNOWN_KEY', {
    format: 'butane',
    key: name,
    suggestion: near ?? null,
    known,
  })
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
