import { type ConfigReading, readConfig } from '../../../src/etcd/server/options/config.ts'
import type { OutputLine } from '../../../src/etcd/server/options/output-line.ts'
import type { PromptKind } from '../kind.ts'
import { compareRun } from './compare-run.ts'
import { runEtcd34 } from './run-etcd34.ts'
import { linesOf, type Vector } from './vector.ts'

/** Starts of etcd 3.4.23: command line, environment and files, and what the process printed. */
export const etcdFlags: PromptKind = {
  extension: '.json',
  play(text) {
    const vector = JSON.parse(text) as Vector
    if (vector.compared === 'exit-code') {
      return differ('exit code', runEtcd34(vector).exitCode, vector.exitCode)
    }
    const reading = readConfig({
      args: vector.input.argv,
      env: new Map(Object.entries(vector.input.env)),
      files: (path) => vector.input.files?.[path],
    })
    return reading.kind === 'exits'
      ? compareEnd(reading, vector)
      : (compareStart(reading, vector) ?? compareRun(runEtcd34(vector), vector))
  },
}

type Ended = Extract<ConfigReading, { kind: 'exits' }>
type Configured = Extract<ConfigReading, { kind: 'config' }>

/** A process that ends over its configuration: everything it printed is known. */
function compareEnd(reading: Ended, vector: Vector): string | undefined {
  return (
    differ('exit code', reading.code, vector.exitCode) ??
    firstDifference('stdout', printedOn('stdout', reading.lines), linesOf(vector.stdout)) ??
    firstDifference('stderr', printedOn('stderr', reading.lines), linesOf(vector.stderr))
  )
}

/** A process that goes on: what it printed until it looked at its data directory. */
function compareStart(reading: Configured, vector: Vector): string | undefined {
  const printed = printedOn('stderr', reading.lines)
  const recorded = linesOf(vector.stderr).slice(0, printed.length)
  return differ('stdout', '', vector.stdout) ?? firstDifference('stderr', printed, recorded)
}

/** The log goes to stderr; its stamps were taken off the recording. */
function printedOn(stream: 'stdout' | 'stderr', lines: readonly OutputLine[]): readonly string[] {
  return lines.flatMap((line) => {
    if ('stream' in line) return line.stream === stream ? [line.text] : []
    return stream === 'stderr'
      ? [withoutCounts(`${line.level} | ${line.package}: ${line.text}`)]
      : []
  })
}

/** Counts of processors are an N in the recordings. */
function withoutCounts(line: string): string {
  return line.includes('number of CPUs') ? line.replaceAll(/\d+/g, 'N') : line
}

function firstDifference(
  what: string,
  printed: readonly string[],
  recorded: readonly string[],
): string | undefined {
  for (let position = 0; position < Math.max(printed.length, recorded.length); position += 1) {
    const wrong = differ(`${what} line ${position + 1}`, printed[position], recorded[position])
    if (wrong !== undefined) return wrong
  }
  return undefined
}

function differ(what: string, simulated: unknown, recorded: unknown): string | undefined {
  if (simulated === recorded) return undefined
  return `${what}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
