// Writes the files of a failed test: its replay, its trace and its scenario.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { listAllowedViolations } from '../../harness/engine/simulation-options.ts'
import { formatEtcdsimCommand, inWorkingDirectory } from '../../harness/files/launch.ts'
import { packageVersion } from '../../harness/files/package.ts'
import { quotePath, toUserShell } from '../../harness/files/platform.ts'
import type { ClientRow } from '../../harness/report/calls.ts'
import type { Report } from '../../harness/report/report.ts'
import { listKeyChanges } from '../../harness/report/writes.ts'
import { THIS_FOLDER } from '../../harness/run/needs.ts'
import { evaluateRun } from '../../harness/run/run.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { serializeScenario } from '../../harness/scenario/serialize/serialize.ts'
import { serializeTrace } from '../../harness/view/trace.ts'
import type { AppSpec } from '../../interop/apps/runtime/apps.ts'
import type { Timeline } from '../../interop/apps/timeline.ts'
import { type Replay, type TestIdentity, withoutUserData } from './replay.ts'

/** Directory for the scenario files of failed tests, relative to the working directory. */
export const OUTPUT_DIR = '.etcdsim'

/** The simulation of a failed test. */
export interface FailedRun {
  readonly run: Simulation
  /** Base name of the files to write. Default: derived from the test and the fingerprint. */
  readonly name: string | undefined
  readonly timeline: Timeline
  readonly test: TestIdentity
  readonly replay: Replay
  /** The steps of the `faults` option that have started, with times as in a scenario. */
  readonly steps: readonly Step[]
  readonly apps: readonly Pick<AppSpec, 'host' | 'finishes'>[]
  /** A sentence for each application that restarted again and again without ever starting. */
  readonly loadFailures: readonly string[]
  /** A sentence that names the application that threw the error, if one did. */
  readonly thrower: string | undefined
  /** Whether the test is being replayed, in which case the report is verbose. */
  readonly isReplay: boolean
  /** Whether the case is already among the test's `examples`. */
  readonly isExample: boolean
}

/** Saves a replay file, and returns the command that reruns the test: to print, and for `needs`. */
export function saveReplay(baseName: string, replay: Replay, test: TestIdentity) {
  const stored = { release: packageVersion(), ...withoutUserData(replay) }
  const file = writeOutput(`${baseName}.json`, `${JSON.stringify(stored, null, 2)}\n`)
  return {
    rerun: inWorkingDirectory(formatReplayCommand(file, test), process.env),
    command: formatReplayCommand(`${THIS_FOLDER}/${basename(file)}`, test),
  }
}

export const formatReplayCommand = (path: string, test: TestIdentity): string =>
  toUserShell(`ETCDSIM_REPLAY=${path} ${test.command}`)

export function formatPlaygroundLine(trace: string): string {
  const command = `${formatEtcdsimCommand()} playground ${quotePath(trace)}`
  return `Open in the browser: ${inWorkingDirectory(command, process.env)}`
}

export const toBaseName = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '-')
    .replace(/^-/, '')

/**
 * Returns true if the run uses custom programs or custom bugs, which a scenario file cannot
 * contain.
 */
export function usesCustomCode({ options }: Simulation): boolean {
  const { bugs = [], programs = [], properties = [] } = options
  return programs.length > 0 || properties.length > 0 || bugs.some((bug) => typeof bug !== 'string')
}

interface SaveOptions extends Pick<Scenario, 'title' | 'saved' | 'needs'> {
  /** File name without the extension. */
  readonly baseName: string
  /** Empty for an invariant violation, which the replay reports itself. */
  readonly description: string
}

/** Returns a scenario that replays the cluster's side of the test. */
function toScenario(
  { run }: FailedRun,
  { title, description, saved, needs }: SaveOptions,
): Scenario {
  const recorded = run.toScenario()
  const narration = { ...recorded.narration, description }
  const violated = new Set(run.violations().map(({ invariant }) => invariant))
  const expect = listAllowedViolations(run)
    .filter((name) => violated.has(name))
    .map((invariant) => ({
      timing: { kind: 'at', at: recorded.endsAt } as const,
      assertions: [{ kind: 'violated', invariant } as const],
      text: `violated: ${invariant}`,
      location: null,
    }))
  return { ...recorded, title, saved, needs, narration, expect }
}

/** Saves the run as a scenario file, beside the files that it includes. The test's own code is not part of it. */
export function writeScenario(failed: FailedRun, options: SaveOptions): void {
  const { yaml, files } = serializeScenario(toScenario(failed, options))
  for (const [name, bytes] of files) writeOutput(name, Buffer.from(bytes, 'latin1'))
  const { baseName } = options
  // The user's own name stands for the latest failure.
  const name = failed.name === undefined ? chooseName(baseName, '.yaml', yaml) : baseName
  writeOutput(`${name}.yaml`, yaml)
}

/** Adds a number to the name of a scenario file if it exists with another text, such as the user's notes. */
export function chooseName(name: string, suffix: string, text: string): string {
  for (let count = 1; ; count += 1) {
    const numbered = count === 1 ? name : `${name}-${count}`
    const path = `${OUTPUT_DIR}/${numbered}${suffix}`
    if (!existsSync(path) || readFileSync(path, 'utf8') === text) return numbered
  }
}

/** Adds the report's rows about the writes that were committed although their client saw no success. */
function withUnacknowledgedWrites(
  rows: readonly ClientRow[],
  run: Simulation,
  { events }: Report,
): readonly ClientRow[] {
  if (rows.length === 0) return rows
  const seqs = new Set(
    listKeyChanges(run).flatMap((change) => (change.isUnacknowledged ? change.record.seq : [])),
  )
  const writes = events
    .filter(({ seq }) => seqs.has(seq))
    .map(({ t, actor, text }) => ({ at: t, host: actor, kind: 'server', text }) as const)
  return [...rows, ...writes].sort((a, b) => a.at - b.at)
}

/** Saves the run as a trace, with its report and the applications' log. Returns the path. */
export function writeTrace(failed: FailedRun, options: SaveOptions, report: Report): string {
  const { run, timeline } = failed
  const { title, baseName, description, needs } = options
  const result = evaluateRun(run)
  // The narration does not describe what the test has done, and would replace the report in the page.
  const narration = { ...run.scenario.narration, description, takeaway: '', steps: [] }
  const scenario = usesCustomCode(run)
    ? { ...run.scenario, title, needs, narration }
    : toScenario(failed, options)
  // A test can end at any time, so the scenario's pending assertions and steps are not failures.
  const saved = { ...result, scenario, failures: report.failures, report: () => report }
  const applicationLog = withUnacknowledgedWrites(timeline.list('all'), run, report).map(
    ({ call: _, ...row }) => row,
  )
  const lines = serializeTrace(saved, { version: packageVersion(), applicationLog })
  return writeOutput(`${baseName}.ndjson`, `${[...lines].join('\n')}\n`)
}

/** Writes a file under `.etcdsim/`, and returns its path. */
export function writeOutput(name: string, content: string | Buffer): string {
  const path = `${OUTPUT_DIR}/${name}`
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}
