// Conformance driver for the start-up of etcd 3.4.23.
//
// Each recording (vector.ts) holds a command line, environment variables and files, with the output
// and exit code of the real process. The driver first compares the result of parsing the
// configuration. If the configuration is valid, it also runs the member in a simulation
// (run-server.ts), with the data directory and discovery registry that the recording had
// (environment.ts), and compares its log (compare-run.ts).

import { type ConfigResult, parseEtcdConfig } from '../../../src/etcd/server/options/config.ts'
import type { OutputLine } from '../../../src/etcd/server/options/output-line.ts'
import type { SyncConformanceKind } from '../kind.ts'
import { compareRun } from './compare-run.ts'
import { runEtcdServer } from './run-server.ts'
import { splitLines, type Vector } from './vector.ts'

export const etcdFlags: SyncConformanceKind = {
  extension: '.json',
  play(text) {
    const vector = JSON.parse(text) as Vector
    if (vector.compared === 'exit-code') {
      return differ('exit code', runEtcdServer(vector).exitCode, vector.exitCode)
    }
    const result = parseEtcdConfig({
      etcdVersion: '3.4',
      args: vector.input.argv,
      env: new Map(Object.entries(vector.input.env)),
      files: (path) => vector.input.files?.[path],
    })
    return result.kind === 'exits'
      ? compareExit(result, vector)
      : (compareStart(result, vector) ?? compareRun(runEtcdServer(vector), vector))
  },
}

type ExitResult = Extract<ConfigResult, { kind: 'exits' }>
type ValidResult = Extract<ConfigResult, { kind: 'config' }>

/** Compares the complete output of a process that exits while parsing its configuration. */
function compareExit(result: ExitResult, vector: Vector): string | undefined {
  return (
    differ('exit code', result.code, vector.exitCode) ??
    firstDifference('stdout', printedOn('stdout', result.lines), splitLines(vector.stdout)) ??
    firstDifference('stderr', printedOn('stderr', result.lines), splitLines(vector.stderr))
  )
}

/**
 * Compares the output of a process with a valid configuration, up to where it opens its data
 * directory.
 */
function compareStart(result: ValidResult, vector: Vector): string | undefined {
  const printed = printedOn('stderr', result.lines)
  const recorded = splitLines(vector.stderr).slice(0, printed.length)
  return differ('stdout', '', vector.stdout) ?? firstDifference('stderr', printed, recorded)
}

/**
 * Returns the lines written to a stream. The log goes to stderr, without timestamps as in the
 * recordings.
 */
function printedOn(stream: 'stdout' | 'stderr', lines: readonly OutputLine[]): readonly string[] {
  return lines.flatMap((line) => {
    if ('stream' in line) return line.stream === stream ? [line.text] : []
    return stream === 'stderr'
      ? (line.capnslog ?? []).map(([level, source, text]) =>
          maskCpuCounts(`${level} | ${source}: ${text}`),
        )
      : []
  })
}

/** Replaces CPU counts with `N`, as the recordings do. */
function maskCpuCounts(line: string): string {
  return line.includes('number of CPUs') ? line.replaceAll(/\d+/g, 'N') : line
}

function firstDifference(
  label: string,
  printed: readonly string[],
  recorded: readonly string[],
): string | undefined {
  for (let position = 0; position < Math.max(printed.length, recorded.length); position += 1) {
    const difference = differ(
      `${label} line ${position + 1}`,
      printed[position],
      recorded[position],
    )
    if (difference !== undefined) return difference
  }
  return undefined
}

function differ(label: string, simulated: unknown, recorded: unknown): string | undefined {
  if (simulated === recorded) return undefined
  return `${label}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
