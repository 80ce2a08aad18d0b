import type { Issue } from '../../base/errors.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { notUserData, showName, shown, showUpstream } from '../../base/text/shown.ts'
import { createSourceText, locationAt, type SourceText } from '../../base/text/source.ts'
import { type ButaneEntry, locateEntry } from '../ignition/butane-report.ts'
import { chooseImage } from '../ignition/image.ts'
import { toIgnitionKey } from '../ignition/json.ts'
import { findVersionWithoutSchema, parseIgnition, SCHEMA_VERSIONS } from '../ignition/read.ts'
import { valueEntryToIssue } from './butane-entries.ts'
import { lintButaneUnits } from './butane-units.ts'
import type { EtcdLintOptions } from './etcd-command.ts'
import { type LintText, lintIssueAt, sortAndDedupeIssues } from './issues.ts'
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

function ignitionIssueAt(source: SourceText, at: number, text: LintText): Issue {
  return lintIssueAt(source, locationAt(source, at), { ...text, code: `IGNITION_${text.code}` })
}

const versionIssue = (version: string): LintText => ({
  severity: 'error',
  code: 'VERSION',
  message: shown`etcdsim does not know the Ignition version "${showName(version)}".`,
  hint: shown`It knows ${notUserData(formatNameList(SCHEMA_VERSIONS))}. Write the config for one of them.`,
})

const BYTE_ORDER_MARK: LintText = {
  code: 'JSON',
  message: shown`The file starts with a byte order mark, which Ignition cannot parse.`,
  hint: shown`Save the file as UTF-8 without a byte order mark.`,
}

const parseIssue = (problem: string): LintText => ({
  severity: 'error',
  code: 'JSON',
  message: shown`Ignition cannot parse the file: ${showUpstream(problem)}.`,
  hint: shown`Correct the JSON, or regenerate it from the Butane config.`,
})

function entryToIssue(entry: ButaneEntry): LintText {
  if (entry.isKey === true) {
    return lintWarning('UNKNOWN_KEY', {
      format: 'ignition',
      key: showName(String(entry.path.at(-1))),
    })
  }
  return valueEntryToIssue(entry)
}
