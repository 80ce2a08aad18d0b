import type { Issue } from '../../base/errors.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import type { IssueText } from '../../base/text/source.ts'
import { createSourceText, issueAt, locationAt, type SourceText } from '../../base/text/source.ts'
import { type ButaneEntry, locateEntry } from '../ignition/butane-report.ts'
import { chooseImage } from '../ignition/image.ts'
import { toIgnitionKey } from '../ignition/json.ts'
import { findVersionWithoutSchema, parseIgnition, SCHEMA_VERSIONS } from '../ignition/read.ts'
import { valueEntryToIssue } from './butane-entries.ts'
import { lintButaneUnits } from './butane-units.ts'
import type { EtcdLintOptions } from './etcd-command.ts'
import { sortAndDedupeIssues } from './issues.ts'
import { lintWarning } from './messages.ts'

/**
 * Lints an Ignition config and returns the issues in file order.
 *
 * Codes have the prefix IGNITION_. They are JSON, VERSION, UNKNOWN_KEY, and the codes of `lintButane` for
 * values and units.
 */
export function lintIgnition(file: string, text: string, options: EtcdLintOptions): Issue[] {
  const source = createSourceText(file, text)
  const version = findVersionWithoutSchema(text)
  if (version !== undefined) {
    const at = Math.max(0, text.search(/"(ignitionV|v)ersion"/))
    return [ignitionIssueAt(source, at, versionIssue(version))]
  }
  if (text.startsWith('\ufeff')) return [ignitionIssueAt(source, 0, BYTE_ORDER_MARK)]
  const parsed = parseIgnition(text)
  if (parsed.kind === 'failed')
    return [ignitionIssueAt(source, parsed.at, parseIssue(parsed.problem))]
  const { document, entries, config } = parsed
  const { image } = chooseImage(config, parsed.version)
  const unitIssues = lintButaneUnits(config, image, options).map(({ path, text: issue }) => {
    const steps = path.map((step) => (typeof step === 'string' ? toIgnitionKey(step) : step))
    const at = locateEntry(document, { kind: 'warning', path: steps, message: '' })
    return ignitionIssueAt(source, at.index, issue)
  })
  const reportIssues = entries.map((entry) =>
    ignitionIssueAt(source, locateEntry(document, entry).index, entryToIssue(entry)),
  )
  return sortAndDedupeIssues([...reportIssues, ...unitIssues])
}

function ignitionIssueAt(source: SourceText, at: number, text: IssueText): Issue {
  return issueAt(source, locationAt(source, at), { ...text, code: `IGNITION_${text.code}` })
}

const versionIssue = (version: string): IssueText => ({
  severity: 'error',
  code: 'VERSION',
  message: `etcdsim does not know the Ignition version "${version}".`,
  hint: `It knows ${formatNameList(SCHEMA_VERSIONS)}. Write the config for one of them.`,
})

const BYTE_ORDER_MARK: IssueText = {
  code: 'JSON',
  message: 'The file starts with a byte order mark, which Ignition cannot parse.',
  hint: 'Save the file as UTF-8 without a byte order mark.',
}

const parseIssue = (problem: string): IssueText => ({
  severity: 'error',
  code: 'JSON',
  message: `Ignition cannot parse the file: ${problem}.`,
  hint: 'Correct the JSON, or regenerate it from the Butane config.',
})

function entryToIssue(entry: ButaneEntry): IssueText {
  if (entry.isKey === true) {
    return lintWarning('UNKNOWN_KEY', { format: 'ignition', key: String(entry.path.at(-1)) })
  }
  return valueEntryToIssue(entry)
}
