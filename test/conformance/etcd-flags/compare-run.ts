import { differ } from '../differ.ts'
import { splitLines, type Vector } from './vector.ts'

/** The output of a simulated process, without timestamps, and its exit code. */
export interface Run {
  readonly lines: readonly string[]
  /** Null if the process is still running. */
  readonly exitCode: number | null
}

/** Log lines that are not compared: elections, housekeeping and libraries. */
const IGNORED = /^raft|^. \| (?:raft|auth|pkg\/fileutil|rafthttp): /
/**
 * Log lines in a deterministic order, because one goroutine handles configuration and discovery.
 */
const ORDERED = /^(?:\[WARNING\]|. \| (?:etcdmain|discovery|pkg\/flags|pkg\/osutil): )/

/**
 * Compares a whole run. A process that exited must print the same lines in the same order. For a
 * process that kept running, `ORDERED` lines are compared in order and the rest as a set.
 * Duplicates are dropped, because the number of logged retries depends on when the recording
 * stopped.
 */
export function compareRun(run: Run, vector: Vector): string | undefined {
  const printed = run.lines.map(maskUnstable)
  const recorded = splitLines(vector.stderr).map(maskUnstable)
  const [actual, expected] =
    vector.exitCode === null
      ? [toCanonicalOrder(printed), toCanonicalOrder(recorded)]
      : [printed, recorded]
  return firstDifference(actual, expected) ?? differ('exit code', run.exitCode, vector.exitCode)
}

/** Masks the CPU count and the discovery registry's index, which vary between runs. */
function maskUnstable(line: string): string {
  if (line.includes('number of CPUs')) return line.replaceAll(/\b\d+\b/g, 'N')
  return line.replace(/(Key not found \([^)]*\)) \[\d+\]/, '$1 [N]')
}

function toCanonicalOrder(lines: readonly string[]): readonly string[] {
  const unique = [...new Set(lines)].filter((line) => !IGNORED.test(line))
  const others = unique.filter((line) => !ORDERED.test(line))
  return [...unique.filter((line) => ORDERED.test(line)), ...others.sort()]
}

function firstDifference(
  printed: readonly string[],
  recorded: readonly string[],
): string | undefined {
  for (let position = 0; position < Math.max(printed.length, recorded.length); position += 1) {
    const difference = differ(`run line ${position + 1}`, printed[position], recorded[position])
    if (difference !== undefined) return difference
  }
  return undefined
}
