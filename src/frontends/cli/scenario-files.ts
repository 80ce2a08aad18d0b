import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Issue } from '../../base/errors.ts'
import { throwIssue } from '../../base/errors.ts'
import { likelyNames } from '../../base/text/suggest.ts'
import { readStormWord } from '../../harness/fuzz/names.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { PACKAGE_FOLDER, builtinScenarios, scenarioFiles } from '../../package.ts'
import { pathKind } from './path-kind.ts'

/** A scenario file as it is opened and as it is called. */
export interface FoundFile {
  readonly path: string
  /** As the person named it: it works in a command again. */
  readonly shownAs: string
}

/**
 * Reads the scenario of a file.
 *
 * @throws {SimError} all codes of `loadScenario`.
 */
export async function openFile({ path, shownAs }: FoundFile): Promise<OpenedFile> {
  const storm = readStormWord(path)
  if (storm !== undefined) {
    const { stormOf } = await import('../../harness/fuzz/generate.ts')
    return { scenario: stormOf(storm, '1'), warnings: [] }
  }
  const { openScenarioFile } = await import('../../load-scenario.ts')
  return openScenarioFile(path, shownAs)
}

/** A scenario with what its writer should look at again. */
export interface OpenedFile {
  readonly scenario: Scenario
  readonly warnings: readonly Issue[]
}

/** The stories that come with the package, each under its name. */
export const packagedFiles = (): readonly FoundFile[] =>
  builtinScenarios().map((name) => ({ path: packagedPath(name), shownAs: name }))

const packagedPath = (name: string): string => join(PACKAGE_FOLDER, 'scenarios', `${name}.yaml`)

/**
 * Files behind a word of a command: a folder gives its own by name, and those of folders in it.
 *
 * @throws {SimError} CLI_NO_SCENARIO, CLI_NO_FOLDER, CLI_EMPTY_FOLDER, CLI_UNREADABLE_FOLDER.
 */
export function findFiles(word: string): readonly FoundFile[] {
  if (pathKind(word) !== 'folder') return [findFile(word)]
  const names = namesIn(word, word)
  if (names.length > 0) {
    return names.map((name) => ({ path: join(word, name), shownAs: join(word, name) }))
  }
  return throwIssue({
    code: 'CLI_EMPTY_FOLDER',
    file: word,
    message: 'There is no scenario in this folder.',
    hint: 'Name a folder with .yaml files, such as scenarios.',
  })
}

function namesIn(folder: string, word: string): readonly string[] {
  try {
    return filesIn(folder)
  } catch (thrown) {
    return throwIssue({
      code: 'CLI_UNREADABLE_FOLDER',
      file: word,
      message: `The folder cannot be read: ${thrown instanceof Error ? thrown.message : thrown}.`,
      hint: 'Check its permissions.',
    })
  }
}

/** Folders in which there are other files than scenarios. */
const OTHER = /^(user-data|node_modules|\..*)$/

/** Scenario files by their paths from a folder: its own first, then those of the folders in it. */
function filesIn(folder: string): readonly string[] {
  const below = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !OTHER.test(entry.name))
    .map(({ name }) => name)
    .sort()
  return [
    ...scenarioFiles(folder),
    ...below.flatMap((name) => filesIn(join(folder, name)).map((file) => join(name, file))),
  ]
}

/**
 * The file that a word means: a path, the name of a scenario that comes with the package, or storms, which have
 * no file (`storm:3.4`).
 *
 * @throws {SimError} CLI_NO_SCENARIO.
 */
export function findFile(word: string): FoundFile {
  const isStorm = readStormWord(word) !== undefined
  if (isStorm || pathKind(word) !== 'nothing') return { path: word, shownAs: word }
  const known = builtinScenarios()
  if (known.includes(word)) return { path: packagedPath(word), shownAs: word }
  // A planted bug's own story.
  const isOfBug = /^bugs\/[a-z-]+$/.test(word) && pathKind(packagedPath(word)) === 'file'
  if (isOfBug) return { path: packagedPath(word), shownAs: word }
  if (/^scenarios\/?$/.test(word)) refuseFolder(word)
  const name = word.replace(/^scenarios\//, '').replace(/\.ya?ml$/, '')
  const likely = likelyNames(name, known).map((one) => `"${one}"`)
  const question =
    likely.length === 0 ? 'Name a file or a story' : `Did you mean ${likely.join(' or ')}`
  return throwIssue({
    code: 'CLI_NO_SCENARIO',
    message: `There is no file "${shortened(word)}", and no scenario of that name.`,
    hint: `${question}${likely.length === 0 ? '.' : '?'} \`walk\` lists all stories.`,
  })
}

function refuseFolder(word: string): never {
  return throwIssue({
    code: 'CLI_NO_FOLDER',
    message: `There is no folder "${word}" here.`,
    hint: 'The stories that come with etcdsim are run by --packaged.',
  })
}

/** Enough of a word to know it again. */
const shortened = (word: string): string => (word.length > 200 ? `${word.slice(0, 199)}…` : word)
