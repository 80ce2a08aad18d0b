import { basename, dirname, join } from 'node:path'
import { unlessInvalid } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { type ShrunkFiles, shrinkToFiles } from '../../../harness/explore/shrink.ts'
import {
  includeOverrides,
  type ScenarioText,
  shrinkText,
} from '../../../harness/explore/shrink-text.ts'
import type { ShrinkerOptions } from '../../../harness/explore/shrinker.ts'
import { parseScenario, stripByteOrderMark } from '../../../harness/scenario/parse.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { IncludedFiles, readDocument } from '../../files/load-scenario.ts'
import { loadDiagnoserIfAsserted } from '../load-diagnosis.ts'
import { resolveScenarioFile } from '../scenario-files.ts'
import { writeWithDirectory } from '../write-file.ts'
import { loadExtensions } from './extensions.ts'
import { FaultRunner } from './fault-runs.ts'
import type { RunTask } from './plan.ts'
import type { RunSettings } from './run-task.ts'

export interface ShrinkTask extends RunTask {
  /** Names the run, for the `source` of a shrunk fuzz run. */
  readonly label: string
  /** The scenario file to write. */
  readonly path: string
  readonly timeoutMs: number
}

/** Shrinks one run, writes the resulting scenario and returns a summary. */
export async function shrinkToFile(
  original: Scenario,
  task: ShrinkTask,
  { bugs, faults, extensions }: RunSettings,
  onProgress: (text: string) => void,
): Promise<string> {
  const deadline = Date.now() + task.timeoutMs
  const loaded = loadExtensions(extensions, bugs)
  const options: ShrinkerOptions = {
    ...loaded,
    diagnoser: await loadDiagnoserIfAsserted(original),
    shouldStop: () => Date.now() > deadline,
    onProgress: (size, tries) => onProgress(`size ${size} after ${tries} attempts`),
  }
  const faulty = faults && (await new FaultRunner(faults, loaded).toScenario(original, task))
  const scenario = faulty?.scenario ?? original
  const builtIn = loaded.bugs.filter((bug) => typeof bug === 'string')
  const run = { ...scenario, seed: task.seed, bugs: [...new Set([...scenario.bugs, ...builtIn])] }
  const file = original.fuzz === undefined ? original.file : null
  const { yaml, files, size, tries, isMinimal } =
    (file === null ? undefined : shrinkFile(file, run, faulty?.addedSteps, options)) ??
    shrinkToFiles(run, task.label, options)
  const write = (name: string, content: string | Buffer): void =>
    writeWithDirectory({ path: join(dirname(task.path), name), example: '--output out' }, content)
  write(basename(task.path), yaml)
  for (const [name, bytes] of files) write(name, Buffer.from(bytes, 'latin1'))
  return `${size}; ${isMinimal ? 'minimal' : 'time limit reached, may not be minimal'} (${tries} attempts)`
}

/**
 * Shrinks the text of a scenario file. Returns undefined if the steps are not in that text, as in a
 * long recording, or if the file cannot be read again, as with a pipe.
 */
function shrinkFile(
  file: string,
  run: Scenario,
  addedSteps: readonly Step[] | undefined,
  options: ShrinkerOptions,
): ShrunkFiles | undefined {
  const { path } = resolveScenarioFile(file)
  const { read, readBytes, paths } = new IncludedFiles(path)
  const parse = (text: string): Scenario => parseScenario(text, { file, read, readBytes })
  const source = unlessInvalid((): ScenarioText => {
    const text = stripByteOrderMark(readDocument(path))
    return { parse, text: includeOverrides({ parse, text }, run, addedSteps) }
  })
  if (source === undefined || /^steps-file:/m.test(source.text)) return undefined
  const shrunk = shrinkText(source, options)
  if (shrunk === undefined) return undefined
  paths.clear()
  parse(shrunk.text)
  let yaml = shrunk.text
  const files = new Map<string, string>()
  for (const name of [...paths.keys()]) {
    // A file from outside the scenario's directory is copied into the output directory too.
    const copy = name.replace(/^(?:[a-z]:)?[/\\]|\.\.[/\\]/gi, '_')
    const bytes = readBytes(name)
    if (bytes !== undefined) files.set(copy, bytes)
    yaml = yaml.replaceAll(name, () => copy)
  }
  const { before, after } = shrunk.steps
  return { ...shrunk, yaml, files, size: `${after} of ${formatCount(before, 'step')}` }
}
