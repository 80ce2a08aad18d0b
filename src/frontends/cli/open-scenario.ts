import { type Issue, SimError } from '../../base/errors.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { BrokenFile } from './reporters/reporter.ts'
import { type FoundFile, findFile, findFiles, openFile } from './scenario-files.ts'

/**
 * Opens one scenario by path or by the name of one that comes with the package.
 *
 * @throws {SimError} CLI_NO_SCENARIO and all codes of `loadScenario`.
 */
export const openScenario = async (word: string): Promise<Scenario> =>
  (await openFile(findFile(word))).scenario

/** What became of the words of a command. */
export interface OpenedFiles {
  readonly scenarios: readonly Scenario[]
  readonly broken: readonly BrokenFile[]
  readonly warnings: readonly Issue[]
}

/**
 * Opens the scenarios behind the words of a command, in the order given; a folder gives its files
 * by name. What cannot be opened keeps nothing else from being run.
 *
 * @param also Further files.
 */
export async function openScenarios(
  words: readonly string[],
  also: readonly FoundFile[] = [],
): Promise<OpenedFiles> {
  const scenarios: Scenario[] = []
  const broken: BrokenFile[] = []
  const warnings: Issue[] = []
  const attempt = async <T>(file: string, open: () => T | Promise<T>): Promise<T | undefined> => {
    try {
      return await open()
    } catch (thrown) {
      if (!(thrown instanceof SimError)) throw thrown
      broken.push({ file, issues: thrown.issues })
      return undefined
    }
  }
  const open = async (found: FoundFile): Promise<void> => {
    const opened = await attempt(found.shownAs, () => openFile(found))
    if (opened === undefined) return
    scenarios.push(opened.scenario)
    warnings.push(...opened.warnings)
  }
  for (const word of words) {
    for (const found of (await attempt(word, () => findFiles(word))) ?? []) await open(found)
  }
  for (const found of also) await open(found)
  return { scenarios, broken, warnings }
}
