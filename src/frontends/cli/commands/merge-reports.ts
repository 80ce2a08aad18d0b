import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { REACHABLE } from '../../../harness/explore/coverage.ts'
import { pathKind } from '../path-kind.ts'
import { commandHere } from '../program-name.ts'
import { isFine, type RunReport } from '../reporters/run-report.ts'
import { reportsIn } from '../run/resume-file.ts'
import { saySeeds } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Seeds of one failure that are listed. */
const MAX_SEEDS = 30

/**
 * Puts the parts of a job together, from whatever machines they came, and tells them as one. The parts are files
 * that `run --resume` has written. However a job was cut, its report is the same.
 */
export function report(paths: readonly string[], terminal: Terminal): ExitCode {
  const files = paths.flatMap(filesIn)
  const runs = new Map<string, RunReport>()
  for (const file of files) {
    for (const one of reportsIn(readFileSync(file, 'utf8'))) runs.set(one.command, one)
  }
  if (runs.size === 0) refuseEmpty(paths)
  const all = [...runs.values()].sort(byFileAndSeed)
  const failed = all.filter((one) => !isFine(one))
  const known = all.filter(({ verdict }) => verdict === 'known').length
  const lines = [
    ...summaries(all),
    ...failures(failed, terminal.name),
    ...coverage(all),
    `${all.length - failed.length - known} passed, ${failed.length} failed, ${known} failed as known`,
  ]
  terminal.out(`${lines.join('\n')}\n`)
  return failed.length === 0 ? 0 : 1
}

function filesIn(path: string): readonly string[] {
  const kind = pathKind(path)
  if (kind === 'nothing') refuseEmpty([path])
  if (kind !== 'folder') return [path]
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ndjson'))
    .sort()
    .map((name) => join(path, name))
}

function refuseEmpty(paths: readonly string[]): never {
  return throwIssue({
    code: 'CLI_NO_PARTS',
    message: `There are no runs in ${paths.map((path) => `"${path}"`).join(', ')}.`,
    hint: 'Name the files that `run --resume out/part-1.ndjson` has written, or their folder.',
  })
}

function byFileAndSeed(a: RunReport, b: RunReport): number {
  if (a.file !== b.file) return a.file < b.file ? -1 : 1
  const difference = Number(a.seed) - Number(b.seed)
  if (difference !== 0 && !Number.isNaN(difference)) return difference
  return a.command < b.command ? -1 : a.command > b.command ? 1 : 0
}

function summaries(all: readonly RunReport[]): readonly string[] {
  const files = new Map<string, RunReport[]>()
  for (const one of all) files.set(one.file, [...(files.get(one.file) ?? []), one])
  return [...files].map(([file, own]) => {
    const good = own.filter(isFine).length
    return `${good === own.length ? 'ok    ' : 'FAILED'}  ${file.padEnd(22)} ${good} of ${own.length} as expected`
  })
}

/** One entry for each thing that is wrong, with its seeds. */
function failures(failed: readonly RunReport[], program: string): readonly string[] {
  const kinds = new Map<string, RunReport[]>()
  for (const one of failed) {
    const reason = (one.reasons[0] ?? '').replace(/\d+(\.\d+)?/g, '#').slice(0, 80)
    const kind = `${one.file} ${reason}`
    kinds.set(kind, [...(kinds.get(kind) ?? []), one])
  }
  return [...kinds.values()].flatMap((alike) => {
    const [first] = alike
    if (first === undefined) return []
    const seeds = saySeeds(
      alike.map(({ seed }) => seed),
      MAX_SEEDS,
    )
    return [
      `${first.file}, seeds ${seeds}: ${first.reasons[0] ?? ''}`,
      `  Repeat it: ${commandHere(first.command, program)}`,
    ]
  })
}

/** What storms came to, and what they never did. */
function coverage(all: readonly RunReport[]): readonly string[] {
  const counts = new Map<string, number>()
  let storms = 0
  for (const { reached = [] } of all) {
    if (reached.length > 0) storms += 1
    for (const name of reached) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  if (storms === 0) return []
  const rare = REACHABLE.filter((name) => (counts.get(name) ?? storms) * 50 < storms)
  const never = REACHABLE.filter((name) => !counts.has(name))
  return [
    `reached ${counts.size} of ${REACHABLE.length} things that storms can come to`,
    ...(rare.length === 0 ? [] : [`  seldom: ${rare.join(', ')}`]),
    ...(never.length === 0 ? [] : [`  never: ${never.join(', ')}`]),
  ]
}
