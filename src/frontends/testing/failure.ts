import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inspect, stripVTControlCharacters } from 'node:util'
import { isNativeError } from 'node:util/types'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import { errorMessage, SimError } from '../../base/errors.ts'
import { formatLiteral } from '../../base/text/format-literal.ts'
import { createSourceText, formatCodeFrame, lineCount } from '../../base/text/source.ts'
import {
  describeViolation,
  type FailureFacts,
  type RunFailure,
  signatureOf,
  toRunFailures,
} from '../../harness/engine/failure.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { locateTroubleshootingPage, packageVersion } from '../../harness/files/package.ts'
import { toPortablePath, toUserShell } from '../../harness/files/platform.ts'
import type { ClientRow } from '../../harness/report/events.ts'
import { formatCause, formatFailure, formatFailures } from '../../harness/report/format-failures.ts'
import { formatFacts, formatReport } from '../../harness/report/format-report.ts'
import { createFailureReport, type Report } from '../../harness/report/report.ts'
import { listKeyChanges } from '../../harness/report/writes.ts'
import { findNeeds, writeNeeds } from '../../harness/run/needs.ts'
import { evaluateRun, type Run } from '../../harness/run/run.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { serializeScenario } from '../../harness/scenario/serialize/serialize.ts'
import type { Decision } from '../../harness/verdict/verdict.ts'
import { serializeTrace } from '../../harness/view/trace.ts'
import type { Timeline } from '../../interop/apps/timeline.ts'
import type { Replay, TestIdentity } from './replay.ts'

/** Directory for the scenario files of failed tests, relative to the working directory. */
const OUTPUT_DIR = '.etcdsim'
const MAX_TITLE_LENGTH = 200
/** A longer shrunk scenario is only named. */
const MAX_SCENARIO_LINES = 25
const MAX_NAME_LENGTH = 40

/** The simulation of a failed test. */
export interface FailedRun {
  readonly run: Simulation
  /** Base name of the files to write. Default: derived from the test and the fingerprint. */
  readonly name: string | undefined
  /** Names of the invariants that the test allows to be violated. */
  readonly allowViolations: readonly string[]
  readonly timeline: Timeline
  readonly test: TestIdentity
  readonly replay: Replay
  /** The steps of the `faults` option that have started, with times as in a scenario. */
  readonly steps: readonly Step[]
  /** A sentence for each application that restarted again and again without ever starting. */
  readonly loadFailures: readonly string[]
  /** A sentence that names the application that threw the error, if one did. */
  readonly thrower: string | undefined
  /** Whether the test is being replayed, in which case the report is verbose. */
  readonly isReplay: boolean
  /** Whether the case is already among the test's `examples`. */
  readonly isExample: boolean
}

/** The failure of a run, before a report has been attached to it. */
export interface Failure {
  /**
   * Identifies where the failure came from. Two failures can have the same signature and different
   * messages.
   */
  readonly signature: string
  /** Returns the error, with a note and the report appended to its message. */
  annotate(note?: string): Error
}

// `instanceof` alone is not enough: under Jest, errors come from two realms.
export const toError = (thrown: unknown): Error =>
  isNativeError(thrown) || thrown instanceof Error ? thrown : new Error(String(thrown))

export function createFailure(failed: FailedRun, thrown: unknown): Failure {
  const error = toError(thrown)
  const frames = listFrames(error)
  const origin = `${error.name} ${frames.find(isUserFrame) ?? frames[0]}`
  const signature =
    error instanceof InvariantViolationError || error instanceof VerdictError
      ? error.signature
      : origin
  // An invalid argument needs no report, unless generated faults or an input may have led to it.
  const isPlain =
    isArgumentError(error) && failed.replay.faults.length === 0 && !failed.replay.input
  return { signature, annotate: (note) => (isPlain ? error : annotateFailure(failed, error, note)) }
}

/** The codes of a `SimError` that depend on what happened in the run. */
const RUN_TIME_CODES = ['TESTING_NO_SUCH_ROLE', 'TESTING_NOT_SIMULATED', 'TESTING_BODY_STUCK']

export const isArgumentError = (error: Error): boolean =>
  error instanceof SimError && !error.issues.some(({ code }) => RUN_TIME_CODES.includes(code))

const listFrames = ({ stack }: Pick<Error, 'stack'>): readonly string[] =>
  stack?.match(/^ {4}at .*/gm) ?? []

/** The folder of the bundle, or of all sources. */
const OWN_FOLDER = toPortablePath(dirname(fileURLToPath(import.meta.url))).replace(
  /\/frontends\/testing$/,
  '',
)

const isUserFrame = (frame: string): boolean =>
  /:\d+:\d+\)?$/.test(frame) &&
  !/node_modules|node:/.test(frame) &&
  !toPortablePath(frame).includes(`${OWN_FOLDER}/`)

/** Thrown for a failed verdict, with each of its reasons. */
export class VerdictError extends Error {
  readonly #signature: string
  readonly #decided: { readonly failures: readonly FailureFacts[]; readonly run: Simulation }

  constructor(
    { verdict, failures }: Pick<Decision, 'verdict' | 'failures'>,
    simulation: Simulation,
  ) {
    const remarks = verdict.kind === 'passed' ? [] : verdict.reasons.slice(failures.length)
    const described = toRunFailures(failures, simulation).map((one) => ({
      ...one,
      message:
        one.kind === 'expectation' && one.expected !== undefined
          ? `The scenario's expectation { ${one.name} } failed. ${formatCause(one)}`
          : one.message,
    }))
    super([...formatFailures(described), ...remarks].join('\n'))
    this.#signature = failures[0] === undefined ? 'verdict' : signatureOf(failures[0])
    this.#decided = { failures, run: simulation }
  }

  /** The failures, and the simulation that has continued until they were decided. */
  get decided() {
    return this.#decided
  }

  get signature(): string {
    return this.#signature
  }
}

const formatSource = (location: RunFailure['location']): readonly string[] =>
  formatFailure({ kind: 'test', name: '', message: '', at: 0, location }).slice(1)

/** Thrown for an invariant violation. The simulation may have run past it by then. */
export class InvariantViolationError extends Error {
  readonly #violation: Violation

  constructor(violation: Violation) {
    const { invariant, message, isOfProperty } = violation
    super(isOfProperty ? message : `${invariant}: ${message}`)
    this.#violation = violation
  }

  get signature(): string {
    return this.#violation.invariant
  }

  get failure(): FailureFacts {
    return describeViolation(this.#violation)
  }
}

/** Returns the report of a test's run at the failure that an error stands for. */
function createTestReport(
  { run, timeline, test }: FailedRun,
  thrown: Error,
  error: TestError,
): Report {
  const clientRows = timeline.list()
  if (thrown instanceof VerdictError)
    return createFailureReport(thrown.decided.run, { ...thrown.decided, clientRows })
  const failure =
    thrown instanceof InvariantViolationError
      ? thrown.failure
      : ({ kind: 'test', name: test.name, at: run.now, ...error } as const)
  return createFailureReport(run, { failures: [failure], clientRows })
}

const annotated = new WeakSet<Error>()

/**
 * Appends the report of the run, and a command that reruns the test, to an error's
 * message. The report is created and the file is written only when the message is first read,
 * because shrinking produces hundreds of errors that are never shown.
 */
function annotateFailure(failed: FailedRun, error: Error, note: string | undefined): Error {
  if (annotated.has(error)) return error
  annotated.add(error)
  const { message, stack = '' } = error
  const frames = stack.slice(Math.max(0, stack.search(/^ {4}at /m)))
  // Read the values now, because vitest later replaces them by strings.
  const values = readComparedValues(error)
  let fullMessage: string | undefined
  const read = (): string => {
    if (fullMessage !== undefined) return fullMessage
    const location = findSourceLocation({ stack })
    const testError = { message: stripVTControlCharacters(message).trim(), ...values, location }
    fullMessage = [
      ...(error instanceof VerdictError ? [] : failed.loadFailures),
      message,
      ...(failed.thrower === undefined ? [] : [failed.thrower]),
      ...formatFailureReport(failed, testError, { note, thrown: error }),
    ].join('\n')
    return fullMessage
  }
  const defineLazy = (key: string, get: () => string) => {
    const set = (value: unknown): void => {
      Object.defineProperty(error, key, { value, writable: true, configurable: true })
    }
    Object.defineProperty(error, key, { get, set, configurable: true })
  }
  defineLazy('message', read)
  defineLazy('stack', () => `${error.name}: ${read()}\n${frames}`)
  return error
}

function formatFailureReport(
  failed: FailedRun,
  error: TestError,
  { note, thrown }: { readonly note: string | undefined; readonly thrown: Error },
): readonly string[] {
  const { message, expected, received, location } = error
  const { run, replay, steps, isReplay, test } = failed
  const isTestAssertion = !(thrown instanceof InvariantViolationError)
  const report = createTestReport(failed, thrown, error)
  const style = { isVerbose: isReplay, troubleshootingPage: locateTroubleshootingPage() }
  const hasValues =
    expected !== undefined && received !== undefined && !/^\s*Received/m.test(message)
  const ownSteps = run.scenario.steps.length > 0 ? ", with the scenario's own steps" : ''
  const lines = [
    ...(hasValues ? [`  Expected: ${toLine(expected)}`, `  Received: ${toLine(received)}`] : []),
    ...(/^ {2}Source: /m.test(message) ? [] : formatSource(location)),
    ...formatFacts(
      { ...report, notes: report.notes.filter((text) => !message.includes(text)) },
      style,
      message,
    ),
    ...(note === undefined ? [] : [note]),
    replay.isSearch
      ? `${failed.isExample ? 'Example' : 'Add to `examples`'}: ${formatExample(replay)}`
      : `Scenario of this run: ${formatLiteral({ seed: replay.seed, ...(steps.length > 0 && { steps }) })}${ownSteps}`,
  ]
  const baseName = toBaseName(
    failed.name ?? `${test.name.slice(0, MAX_NAME_LENGTH)}-${run.fingerprint.slice(0, 8)}`,
  )
  try {
    const rerun = saveReplay(baseName, replay, test)
    const needs = findNeeds(run.options, report.failures)
    const body = isTestAssertion && { body: test.name }
    const options = {
      title: (message.split('\n', 1)[0] ?? '').trim().slice(0, MAX_TITLE_LENGTH) || 'A failure',
      baseName,
      description: isTestAssertion ? REPLAY_DESCRIPTION : '',
      needs: needs || body ? { ...needs, ...body, command: rerun } : undefined,
    }
    const hint = `Rerun the test with: ${rerun}`
    const failures = report.failures.map((one) => (one.kind === 'test' ? { ...one, hint } : one))
    const trace = writeTrace(failed, options, { ...report, failures })
    if (!usesCustomCode(run)) writeScenario(failed, options)
    lines.push(`Open in the browser: npx etcdsim playground ${trace}`)
    lines.push(`Rerun the test in this world: ${rerun}`)
  } catch (writeError) {
    lines.push(`Could not save the run: ${errorMessage(writeError)}`)
  }
  return lines
}

function formatExample({ drawn, input, seed, faults }: Replay): string {
  const fields = [
    ...(drawn === undefined ? [] : [`cluster: ${formatLiteral(drawn)}`]),
    ...(input === undefined ? [] : [input.field]),
    `seed: ${seed}`,
    ...(faults.length === 0 ? [] : [`faults: ${formatLiteral(faults)}`]),
  ]
  return `{ ${fields.join(', ')} }`
}

/** Saves a replay file, and returns the command that reruns the test with it. */
function saveReplay(baseName: string, replay: Replay, { command }: TestIdentity): string {
  const file = writeOutput(`${baseName}.json`, `${JSON.stringify(replay, null, 2)}\n`)
  return toUserShell(`ETCDSIM_REPLAY=${file} ${command}`)
}

interface SavedScenario {
  readonly test: TestIdentity
  readonly scenarioFile: string
  readonly note?: string
}

const isOutput = (path: string): boolean => path.startsWith(`${OUTPUT_DIR}/`)

const toOutputName = (file: string): string =>
  isOutput(file) ? file.slice(OUTPUT_DIR.length + 1).replace(/\.yaml$/, '') : toBaseName(file)

/** Returns the command that reruns a test on a scenario file, which has its own seed and faults. */
export function saveScenarioReplay({ test, scenarioFile }: SavedScenario): string {
  const replay = { test: test.name, seed: '', faults: [], isSearch: true, scenarioFile }
  return saveReplay(toOutputName(scenarioFile), replay, test)
}

/** Returns the error for a failed run of a saved scenario. */
export function createScenarioError(run: Run, { test, scenarioFile, note }: SavedScenario): Error {
  const baseName = toOutputName(scenarioFile)
  const lines = serializeTrace(run, { version: packageVersion() })
  const trace = writeOutput(`${baseName}.ndjson`, `${[...lines].join('\n')}\n`)
  const { needs } = run.scenario
  // The message ends with the command anyway.
  const yaml = writeNeeds(
    readFileSync(scenarioFile, 'utf8'),
    needs && { ...needs, command: undefined },
  )
  const text = yaml.trimEnd().split('\n')
  return new Error(
    [
      ...formatReport(run.report(), { troubleshootingPage: locateTroubleshootingPage() }),
      ...(note === undefined ? [] : [note]),
      `Scenario of this run: ${scenarioFile}`,
      ...(text.length > MAX_SCENARIO_LINES ? [] : text.map((line) => `  ${line}`)),
      ...(isOutput(scenarioFile)
        ? [
            `Copy its folder into your project, and add the file's path to \`examples\`.`,
            'The file has its own steps and settings, so a fix to those must be made there too.',
          ]
        : []),
      `Open in the browser: npx etcdsim playground ${trace}`,
      `Rerun the test in this world: ${saveScenarioReplay({ test, scenarioFile })}`,
    ].join('\n'),
  )
}

function toLine(value: string): string {
  const line = value.replace(/\s*\n\s*/g, ' ')
  return line.length > MAX_TITLE_LENGTH ? `${line.slice(0, MAX_TITLE_LENGTH)}…` : line
}

const toBaseName = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '-')
    .replace(/^-/, '')

/** Description of a saved scenario whose failure is in the body of the test. */
const REPLAY_DESCRIPTION =
  "Saved by a test that failed with the message in the title. It replays the run but does not include the test's assertions."

/**
 * Returns true if the run uses custom programs or custom bugs, which a scenario file cannot
 * contain.
 */
function usesCustomCode({ options }: Simulation): boolean {
  const { bugs = [], programs = [], properties = [] } = options
  return programs.length > 0 || properties.length > 0 || bugs.some((bug) => typeof bug !== 'string')
}

interface SaveOptions {
  readonly title: string
  /** File name without the extension. */
  readonly baseName: string
  /** Empty for an invariant violation, which the replay reports itself. */
  readonly description: string
  readonly needs: Scenario['needs']
}

/** Returns a scenario that replays the cluster's side of the test. */
function toScenario(
  { run, allowViolations }: FailedRun,
  { title, description, needs }: SaveOptions,
): Scenario {
  const recorded = run.toScenario()
  const saved: Scenario = {
    ...recorded,
    title,
    needs,
    narration: { ...recorded.narration, description },
  }
  const violated = new Set(run.violations().map(({ invariant }) => invariant))
  const expect = allowViolations
    .filter((name) => violated.has(name))
    .map((invariant) => ({
      timing: { kind: 'at', at: saved.endsAt } as const,
      assertions: [{ kind: 'violated', invariant } as const],
      text: `violated: ${invariant}`,
      location: null,
    }))
  return { ...saved, expect }
}

/** Saves the cluster's side of the run as a scenario. */
function writeScenario(failed: FailedRun, options: SaveOptions): void {
  const { yaml, files } = serializeScenario(toScenario(failed, options))
  for (const [name, bytes] of files) writeOutput(name, Buffer.from(bytes, 'latin1'))
  writeOutput(`${options.baseName}.yaml`, yaml)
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
function writeTrace(failed: FailedRun, options: SaveOptions, report: Report): string {
  const { run, timeline } = failed
  const { title, baseName, description, needs } = options
  const result = evaluateRun(run)
  const scenario = usesCustomCode(run)
    ? { ...run.scenario, title, needs, narration: { ...run.scenario.narration, description } }
    : toScenario(failed, options)
  // A test can end at any time, so the scenario's pending assertions and steps are not failures.
  const saved = { ...result, scenario, failures: report.failures, report: () => report }
  const applicationLog = withUnacknowledgedWrites(timeline.list('all'), run, report)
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

/** A test's error, converted to the fields of a `RunFailure`. */
type TestError = Pick<RunFailure, 'message' | 'expected' | 'received' | 'location'>

/** Extracts the compared values from an error of `node:assert`, Vitest or Jest, if they differ. */
function readComparedValues(error: Error): Pick<TestError, 'expected' | 'received'> {
  const compared = Object('matcherResult' in error ? error.matcherResult : error)
  if (!('expected' in compared && 'actual' in compared)) return {}
  const [expected, received] = [formatValue(compared.expected), formatValue(compared.actual)]
  return expected === received ? {} : { expected, received }
}

const formatValue = (value: unknown): string => inspect(value, { depth: 4, breakLength: 48 })

/**
 * Returns the source location of the first stack frame outside libraries, or null if its file
 * cannot be read.
 */
export function findSourceLocation(error: Pick<Error, 'stack'>): RunFailure['location'] {
  const frame = listFrames(error).find(isUserFrame)
  const [, path = '', row, col] = /at (?:.* \(|async )?(.+):(\d+):(\d+)\)?$/.exec(frame ?? '') ?? []
  const position = { line: Number(row), column: Number(col) }
  try {
    const file = toPortablePath(
      relative(process.cwd(), path.startsWith('file:') ? fileURLToPath(path) : path),
    )
    const source = createSourceText(file, readFileSync(file, 'utf8'))
    if (position.line > lineCount(source)) return null
    return { file, ...position, excerpt: formatCodeFrame(source, position) }
  } catch {
    return null
  }
}
