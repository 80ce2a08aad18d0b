// Reads the files of a run: the scenario and what it includes, each as the user has written it.

import { gunzipSync, strFromU8 } from 'fflate'
import { throwIssue } from '../../base/errors.ts'
import { toByteArray } from '../../base/text/bytes.ts'
import { parseSavedRun, type SavedRun } from '../../harness/run/saved-run.ts'
import type { ParseOptions } from '../../harness/scenario/parse.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { decodeDocument, encodeDocument } from '../../harness/scenario/serialize/companion-files.ts'
import { parseFuzzName } from '../../search/clusters/names.ts'
import { formatDocument } from '../../search/document.ts'
import { generateCases } from '../../search/generated.ts'
import { SCENARIO_FILE } from './documents.ts'
import type { RunSpec, ScenarioLibrary } from './run-spec.ts'
import { formatSandboxScenario, sandboxOf } from './sandbox.ts'

/**
 * The most recently parsed trace. Every request from the page includes the text of the open trace,
 * which is slow to parse.
 */
let lastTrace: { readonly text: string; readonly saved: SavedRun } | undefined

/**
 * Returns the run in the spec's trace file, or undefined if it has none.
 *
 * @throws {SimError} all codes of `parseSavedRun`.
 */
export function readSavedRun(spec: RunSpec): SavedRun | undefined {
  const { trace, file, scenarioName } = spec
  if (trace === undefined) return undefined
  if (lastTrace?.text !== trace) {
    lastTrace = { text: trace, saved: parseSavedRun(readTraceText(spec), file ?? scenarioName) }
  }
  return lastTrace.saved
}

export const readTraceText = ({ trace = '', isCompressed }: RunSpec): string =>
  isCompressed ? strFromU8(gunzipSync(toByteArray(atob(trace)))) : trace

/** Returns the text of the scenario file. */
export function readScenarioText(spec: RunSpec, library: ScenarioLibrary): string {
  const { scenarioName, edits, trace } = spec
  const edited = edits[SCENARIO_FILE]
  if (edited !== undefined) return edited
  if (trace !== undefined) return readSavedRun(spec)?.replay.yaml ?? ''
  const sandbox = sandboxOf(spec)
  if (sandbox !== undefined) return formatSandboxScenario(sandbox)
  return generate(spec)?.yaml ?? library.scenarios[scenarioName] ?? ''
}

/** The most recently generated scenario. Placing its faults takes two runs. */
let lastGenerated:
  | { readonly key: string; readonly scenario: Scenario; readonly yaml: string }
  | undefined

/** Returns the scenario that a name such as `fuzz:3.6` stands for, and undefined for any other name. */
export function generate({ scenarioName, seed = '1', bugs = [], etcdVersion }: RunSpec) {
  const named = parseFuzzName(scenarioName)
  if (named === undefined) return undefined
  const options = { ...named, etcdVersion: etcdVersion ?? named.etcdVersion }
  const key = JSON.stringify([options, seed, bugs])
  if (lastGenerated?.key !== key) {
    const { run, document } = generateCases(options, seed, { extensions: { bugs } }).run()
    lastGenerated = { key, scenario: run.scenario, yaml: formatDocument(document).yaml }
  }
  return lastGenerated
}

/** Returns an included file that came with a built-in scenario or a trace, so that the user lacks it. */
function readSuppliedFile(spec: RunSpec, library: ScenarioLibrary, path: string) {
  const bytes = readSavedRun(spec)?.replay.files.get(path)
  if (bytes !== undefined) return decodeDocument(bytes)
  return spec.file === undefined ? library.files[path] : undefined
}

/** Returns how to parse the scenario file of a spec, and to read the files that it includes. */
export function toParseOptions(spec: RunSpec, library: ScenarioLibrary) {
  const file = spec.file ?? spec.scenarioName
  const read = (path: string): string =>
    spec.edits[path] ??
    readSuppliedFile(spec, library, path) ??
    throwIssue({
      code: 'SCENARIO_MISSING_FILE',
      message: `This page does not have the file "${path}".`,
      hint: 'Open the scenario with `etcdsim playground FILE`, which reads the files that it includes.',
    })
  // What a trace or the library holds has been published. A text from the editor has not.
  const isPublic = (text: string) =>
    Object.keys(spec.edits).length === 0 || Object.values(library.files).includes(text)
  const readBytes = (path: string) => encodeDocument(read(path))
  const follow = (path: string) => spec.links?.[path] ?? path
  return {
    file,
    read,
    readBytes,
    follow,
    projectPath: spec.projectPath,
    isPublic,
  } satisfies ParseOptions
}
