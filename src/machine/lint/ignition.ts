import type { Issue } from '../../base/errors.ts'
import type { IssueText } from '../../base/text/source.ts'
import { issueAt, placeAt, type SourceText, sourceText } from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import { type ButaneEntry, entryMark } from '../ignition/butane-report.ts'
import { camelCase } from '../ignition/json.ts'
import { readIgnition } from '../ignition/read.ts'
import { valueIssue } from './butane-entries.ts'
import { unitTroubles } from './butane-units.ts'
import { inFileOrder } from './issues.ts'
import { lintWarning } from './messages.ts'

/**
 * Everything in a configuration of Ignition that its writer should know, in file order.
 *
 * Codes: IGNITION_ with JSON, UNKNOWN_KEY, and those of `lintButane` for what is wrong with values and units.
 *
 * @param datasource Whose metadata fill the variables; any that tells all when left out.
 */
export function lintIgnition(file: string, text: string, datasource?: Datasource): Issue[] {
  const source = sourceText(file, text)
  const reading = readIgnition(text)
  if (reading.kind === 'refused')
    return [ignitionIssueAt(source, reading.at, unreadable(reading.problem))]
  const { document, entries, config } = reading
  const troubles = unitTroubles(config, { datasource }).map(({ path, text: said }) => {
    const steps = path.map((step) => (typeof step === 'string' ? camelCase(step) : step))
    const at = entryMark(document, { kind: 'warning', path: steps, message: '' })
    return ignitionIssueAt(source, at.index, said)
  })
  const told = entries.map((entry) =>
    ignitionIssueAt(source, entryMark(document, entry).index, textOf(entry)),
  )
  return inFileOrder([...told, ...troubles])
}

function ignitionIssueAt(source: SourceText, at: number, text: IssueText): Issue {
  return issueAt(source, placeAt(source, at), { ...text, code: `IGNITION_${text.code}` })
}

const unreadable = (problem: string): IssueText => ({
  severity: 'error',
  code: 'JSON',
  message: `Ignition cannot read the file: ${problem}.`,
  hint: 'Correct it here, or translate the Butane document again.',
})

function textOf(entry: ButaneEntry): IssueText {
  if (entry.isKey === true) {
    return lintWarning('UNKNOWN_KEY', { format: 'ignition', key: String(entry.path.at(-1)) })
  }
  return valueIssue(entry)
}
