import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import { evaluateRun } from '../../harness/run/run.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { lastRows } from '../../harness/run/view/last-rows.ts'
import { serializeTrace } from '../../harness/run/view/trace.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { serializeScenario } from '../../harness/scenario/write.ts'
import { packageVersion } from '../../package.ts'

/** Where failures leave their stories, from the working directory. */
const FOLDER = '.etcdsim'
const ROWS = 12
const WIDTH = 100
const LONGEST_TITLE = 200

/** A run that a test has failed with. */
export interface FailedRun {
  readonly run: Simulation
  /** Of its story; undefined when the test has given none. */
  readonly name: string | undefined
  /** Invariants that may break here. */
  readonly allow: readonly string[]
}

/** An invariant was broken: the world may have gone on since. */
export class BrokenInvariant extends Error {
  /** Number of the event at which it showed. */
  readonly seq: number

  constructor({ invariant, claim, seq }: Violation) {
    super(`${invariant}: ${claim}`)
    this.seq = seq
  }
}

const told = new WeakSet<Error>()

/**
 * Adds to an error what happened last, and the command that shows all of it. The picture is drawn and the story
 * written when the message is first read: while a counterexample shrinks, hundreds of messages are read by nobody.
 */
export function tellStory(failed: FailedRun, thrown: unknown): Error {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown))
  if (told.has(error)) return error
  told.add(error)
  const { message, stack = '' } = error
  const frames = stack.slice(Math.max(0, stack.search(/^ {4}at /m)))
  let whole: string | undefined
  const read = (): string => {
    const upTo = error instanceof BrokenInvariant ? { upTo: error.seq } : {}
    whole ??= `${message}\n${storyOf(failed, { message, ...upTo })}`
    return whole
  }
  const replaceable = (key: string, get: () => string) => {
    const set = (value: unknown): void => {
      Object.defineProperty(error, key, { value, writable: true, configurable: true })
    }
    Object.defineProperty(error, key, { get, set, configurable: true })
  }
  replaceable('message', read)
  replaceable('stack', () => `${error.name}: ${read()}\n${frames}`)
  return error
}

function storyOf(
  failed: FailedRun,
  { message, ...upTo }: { readonly message: string; readonly upTo?: number },
): string {
  const rows = lastRows(failed.run, { count: ROWS, width: WIDTH, ...upTo })
  const isClaim = upTo.upTo === undefined
  return [
    ...rows,
    ...(isClaim
      ? ['Its story repeats what happened, and does not check what the test claims.']
      : []),
    writeStory(failed, message, isClaim ? WHY : ''),
  ].join('\n')
}

/** Stands below the title of a story that goes well: only the test can tell that something is wrong. */
const WHY =
  'A test has failed with the title. This repeats what happened, and does not check what the test claims.'

function writeStory(failed: FailedRun, message: string, why: string): string {
  const { run, name = `failure-${run.fingerprint.slice(0, 8)}` } = failed
  const title = (message.split('\n', 1)[0] ?? '').trim().slice(0, LONGEST_TITLE) || 'A failure'
  const place = name.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '-')
  try {
    const file = isOwnWorld(run)
      ? writeTrace(run, { title, place, why })
      : writeSteps(failed, { title, place, why })
    return `See all of it: npx etcdsim walk ${file}`
  } catch (thrown) {
    return `Its story could not be written: ${thrown instanceof Error ? thrown.message : thrown}`
  }
}

/** Whether a story would need code that only the test has. */
function isOwnWorld({ options: { bugs = [], programs = [] } }: Simulation): boolean {
  return programs.length > 0 || bugs.some((bug) => typeof bug !== 'string')
}

interface Written {
  readonly title: string
  /** Its name as a file, without an ending. */
  readonly place: string
  /** What a reader must know; empty when an invariant tells it. */
  readonly why: string
}

/** As a story: `etcdsim run` repeats it. */
function writeSteps({ run, allow }: FailedRun, { title, place, why }: Written): string {
  const recorded = run.recorded()
  const story: Scenario = { ...recorded, title, story: { ...recorded.story, why } }
  const broken = new Set(run.violations().map(({ invariant }) => invariant))
  const expect = allow
    .filter((name) => broken.has(name))
    .map((invariant) => ({
      moment: { kind: 'at', at: story.endsAt } as const,
      claims: [{ kind: 'violated', invariant } as const],
      text: `violated: ${invariant}`,
      place: null,
    }))
  const { yaml, files } = serializeScenario({ ...story, expect })
  for (const [name, bytes] of files) write(name, Buffer.from(bytes, 'latin1'))
  return write(`${place}.yaml`, yaml)
}

/** As a trace: nobody but the test can repeat it. */
function writeTrace(run: Simulation, { title, place, why }: Written): string {
  const judged = evaluateRun(run, { kind: 'time-reached', at: run.now, events: run.events })
  const story = { ...judged.scenario.story, why }
  const scenario = { ...judged.scenario, title, story }
  const lines = serializeTrace({ ...judged, scenario }, { version: packageVersion() })
  return write(`${place}.ndjson`, `${[...lines].join('\n')}\n`)
}

function write(name: string, content: string | Buffer): string {
  const path = join(FOLDER, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}
