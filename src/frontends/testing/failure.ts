import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import { evaluateRun } from '../../harness/run/run.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { renderLastRows } from '../../harness/run/view/last-rows.ts'
import { serializeTrace } from '../../harness/run/view/trace.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { serializeScenario } from '../../harness/scenario/serialize.ts'
import { packageVersion } from '../../package.ts'

/** Directory for the scenario files of failed tests, relative to the working directory. */
const OUTPUT_DIR = '.etcdsim'
const MAX_ROWS = 12
const WIDTH = 100
const MAX_TITLE_LENGTH = 200

/** The simulation of a failed test. */
export interface FailedRun {
  readonly run: Simulation
  /** Base name of the file to write. Default: derived from the fingerprint. */
  readonly name: string | undefined
  /** Names of the invariants that the test allows to be violated. */
  readonly allowViolations: readonly string[]
}

/** Thrown for an invariant violation. The simulation may have run past it by then. */
export class InvariantViolationError extends Error {
  /** Sequence number of the event at which the violation was detected. */
  readonly seq: number

  constructor({ invariant, message, seq }: Violation) {
    super(`${invariant}: ${message}`)
    this.seq = seq
  }
}

const annotated = new WeakSet<Error>()

/**
 * Appends the last events of the run, and a command that shows the whole run, to an error's
 * message. The events are rendered and the file is written only when the message is first read,
 * because shrinking produces hundreds of errors that are never shown.
 */
export function annotateFailure(failed: FailedRun, thrown: unknown): Error {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown))
  if (annotated.has(error)) return error
  annotated.add(error)
  const { message, stack = '' } = error
  const frames = stack.slice(Math.max(0, stack.search(/^ {4}at /m)))
  let fullMessage: string | undefined
  const read = (): string => {
    const upTo = error instanceof InvariantViolationError ? { upTo: error.seq } : {}
    fullMessage ??= `${message}\n${formatFailureReport(failed, { message, ...upTo })}`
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
  { message, ...upTo }: { readonly message: string; readonly upTo?: number },
): string {
  const rows = renderLastRows(failed.run, { count: MAX_ROWS, width: WIDTH, ...upTo })
  const isTestAssertion = upTo.upTo === undefined
  return [
    ...rows,
    ...(isTestAssertion
      ? ["The saved scenario replays the run but does not include the test's assertions."]
      : []),
    saveRun(failed, message, isTestAssertion ? REPLAY_DESCRIPTION : ''),
  ].join('\n')
}

/**
 * Description of a saved scenario that passes when replayed, because only an assertion in the test
 * failed.
 */
const REPLAY_DESCRIPTION =
  "Saved by a test that failed with the message in the title. It replays the run but does not include the test's assertions."

function saveRun(failed: FailedRun, message: string, description: string): string {
  const { run, name = `failure-${run.fingerprint.slice(0, 8)}` } = failed
  const title = (message.split('\n', 1)[0] ?? '').trim().slice(0, MAX_TITLE_LENGTH) || 'A failure'
  const baseName = name.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '-')
  try {
    const file = usesCustomCode(run)
      ? writeTrace(run, { title, baseName, description })
      : writeScenario(failed, { title, baseName, description })
    return `Full run: npx etcdsim walk ${file}`
  } catch (thrown) {
    return `Could not save the run: ${thrown instanceof Error ? thrown.message : thrown}`
  }
}

/**
 * Returns true if the run uses custom programs or custom bugs, which a scenario file cannot
 * contain.
 */
function usesCustomCode({ options: { bugs = [], programs = [] } }: Simulation): boolean {
  return programs.length > 0 || bugs.some((bug) => typeof bug !== 'string')
}

interface SaveOptions {
  readonly title: string
  /** File name without the extension. */
  readonly baseName: string
  /** Empty for an invariant violation, which the replay reports itself. */
  readonly description: string
}

/** Saves the run as a scenario that `etcdsim run` replays. Returns the path. */
function writeScenario(
  { run, allowViolations }: FailedRun,
  { title, baseName, description }: SaveOptions,
): string {
  const recorded = run.toScenario()
  const saved: Scenario = { ...recorded, title, narration: { ...recorded.narration, description } }
  const violated = new Set(run.violations().map(({ invariant }) => invariant))
  const expect = allowViolations
    .filter((name) => violated.has(name))
    .map((invariant) => ({
      timing: { kind: 'at', at: saved.endsAt } as const,
      assertions: [{ kind: 'violated', invariant } as const],
      text: `violated: ${invariant}`,
      location: null,
    }))
  const { yaml, files } = serializeScenario({ ...saved, expect })
  for (const [name, bytes] of files) write(name, Buffer.from(bytes, 'latin1'))
  return write(`${baseName}.yaml`, yaml)
}

/** Saves the run as a trace, which can be viewed but not replayed. Returns the path. */
function writeTrace(run: Simulation, { title, baseName, description }: SaveOptions): string {
  const result = evaluateRun(run, { kind: 'time-reached', at: run.now, events: run.eventCount })
  const narration = { ...result.scenario.narration, description }
  const scenario = { ...result.scenario, title, narration }
  const lines = serializeTrace({ ...result, scenario }, { version: packageVersion() })
  return write(`${baseName}.ndjson`, `${[...lines].join('\n')}\n`)
}

function write(name: string, content: string | Buffer): string {
  const path = join(OUTPUT_DIR, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}
