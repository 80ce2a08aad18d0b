// Conformance driver for Butane and for systemd's unit file parsing.
//
// A recording (vector.ts) is either a Butane config with the real program's output, with and
// without `--strict`, or a table of systemd cases: variable expansion, word splitting, environment
// files and unit verification. The driver gives the same input to the simulated implementation and
// returns the first difference.

import { runButane } from '../../../src/machine/ignition/butane.ts'
import { parseEnvironmentFile } from '../../../src/machine/systemd/environment-file.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { expandWord, splitWords } from '../../../src/machine/systemd/words.ts'
import { differ } from '../differ.ts'
import type { ConformanceKind } from '../kind.ts'
import type { Case, DocumentVector, TableVector, Vector, VerifyCase } from './vector.ts'

export const butane: ConformanceKind = {
  extension: '.json',
  play(text) {
    const vector = JSON.parse(text) as Vector
    return 'cases' in vector ? playTable(vector) : playDocument(vector)
  },
}

function playDocument(vector: DocumentVector): string | undefined {
  const run = runButane(vector.input, { isPretty: true })
  const strict = runButane(vector.input, { isPretty: true, isStrict: true })
  return (
    differ('exit code', run.exitCode, vector.exitCode) ??
    differ('stderr', run.stderr, vector.stderr) ??
    differ('stdout', run.stdout, vector.stdout) ??
    differ('strict exit code', strict.exitCode, vector.strict.exitCode) ??
    differ('strict stderr', strict.stderr, vector.strict.stderr) ??
    differ('strict stdout empty', strict.stdout === '', vector.strict.stdoutEmpty)
  )
}

function playTable({ input, cases }: TableVector): string | undefined {
  const environment = new Map((input?.env ?? []).map(splitVariable))
  for (const [position, row] of cases.entries()) {
    const difference = playCase(row, environment)
    if (difference !== undefined) return `case ${position + 1}, ${difference}`
  }
  return undefined
}

function splitVariable(text: string): [string, string] {
  const equals = text.indexOf('=')
  return [text.slice(0, equals), text.slice(equals + 1)]
}

function playCase(row: Case, environment: ReadonlyMap<string, string>): string | undefined {
  if ('argv' in row) {
    const words = row.argv.flatMap((word) => expandWord(word, environment))
    return differ('words', words, row.result)
  }
  if ('line' in row) return differ('words', splitWords(row.line), row.words)
  if ('content' in row) {
    const variables = [...parseEnvironmentFile(row.content)].map(
      ([name, value]) => `${name}=${value}`,
    )
    return differ('variables', variables, row.variables)
  }
  return playVerification(row)
}

const MACHINE = { machineId: '0', bootId: '0', hostname: 'localhost', kernel: '0' }
const UNIT = 'etcd-member.service'
const DROP_IN = `/etc/systemd/system/${UNIT}.d/20-test.conf`

/**
 * Compares a unit's load warnings. The recorded messages name the drop-in without its directory.
 */
function playVerification({ dropin, messages, unitRefused }: VerifyCase): string | undefined {
  const unit = loadUnit(UNIT, new Map([[DROP_IN, dropin]]), MACHINE)
  if (unit === undefined) return `${UNIT} is not shipped`
  // Departure: a warning has "..." where systemd repeats a value.
  const printed = unit.warnings.map((warning, position) => {
    const line = warning.replace(DROP_IN, '20-test.conf')
    const [start = '', end] = line.split('...')
    const recorded = messages[position] ?? ''
    return end !== undefined && recorded.startsWith(start) && recorded.endsWith(end)
      ? recorded
      : line
  })
  const loadErrors =
    unit.loadError === null
      ? []
      : [`${UNIT}: ${unit.loadError.message}`, `Unit ${UNIT} has a bad unit file setting.`]
  return (
    differ('messages', [...printed, ...loadErrors], messages) ??
    differ('refused', unit.loadError !== null, unitRefused)
  )
}
