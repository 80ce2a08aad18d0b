import { mistakeAt, placeAt, type SourceText, sourceText } from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import { type ButaneEntry, entryMark } from '../ignition/butane-report.ts'
import { camelCase } from '../ignition/json.ts'
import { readIgnition } from '../ignition/read.ts'
import { valueFinding } from './butane-entries.ts'
import { unitTroubles } from './butane-units.ts'
import { type Finding, type FindingText, inFileOrder } from './finding.ts'

/**
 * Everything in a configuration of Ignition that its writer should know, in file order.
 *
 * Codes: IGNITION_ with JSON, UNKNOWN_KEY, and those of `lintButane` for what is wrong with values and units.
 *
 * @param datasource Whose metadata fill the variables; any that tells all when left out.
 */
export function lintIgnition(file: string, text: string, datasource?: Datasource): Finding[] {
  const source = sourceText(file, text)
  const reading = readIgnition(text)
  if (reading.kind === 'refused')
    return [findingIn(source, reading.at, unreadable(reading.problem))]
  const { document, entries, config } = reading
  const troubles = unitTroubles(config, { datasource }).map(({ path, text: said }) => {
    const steps = path.map((step) => (typeof step === 'string' ? camelCase(step) : step))
    const at = entryMark(document, { kind: 'warning', path: steps, message: '' })
    return findingIn(source, at.index, said)
  })
  const told = entries.map((entry) =>
    findingIn(source, entryMark(document, entry).index, textOf(entry)),
  )
  return inFileOrder([...told, ...troubles])
}

function findingIn(source: SourceText, at: number, text: FindingText): Finding {
  const { severity, code, what, remedy } = text
  const mistake = mistakeAt(source, placeAt(source, at), { code: `IGNITION_${code}`, what, remedy })
  return { severity, mistake }
}

const unreadable = (problem: string): FindingText => ({
  severity: 'error',
  code: 'JSON',
  what: `Ignition cannot read the file: ${problem}.`,
  remedy: 'Correct it here, or translate the Butane document again.',
})

function textOf(entry: ButaneEntry): FindingText {
  if (entry.isKey === true) {
    const what = `Ignition knows no key "${entry.path.at(-1)}" here: it is left out.`
    return { severity: 'warning', code: 'UNKNOWN_KEY', what, remedy: 'Correct or remove it.' }
  }
  return valueFinding(entry)
}
