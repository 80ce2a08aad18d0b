// Puts scenarios, traces and reports into the built playground, for `etcdsim playground` and the
// HTML reporter.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { IncludedFiles, readDocument } from '../../harness/files/load-scenario.ts'
import { PACKAGE_FOLDER, PLAYGROUND_PAGE } from '../../harness/files/package.ts'
import { parseScenario } from '../../harness/scenario/parse.ts'
import { reduceScenarioFiles } from '../../harness/scenario/reduce/scenario-text.ts'
import { decodeDocument } from '../../harness/scenario/serialize/companion-files.ts'
import { SCENARIO_FILE } from '../playground/documents.ts'
import {
  type CustomScenario,
  EMBEDDED_ID,
  type EmbeddedContent,
  HELP_LINK,
} from '../playground/embedded.ts'
import { resolveScenarioFile } from './scenario-files.ts'

/** Builds the page if it is missing or outdated. A checkout has this script; the package does not. */
const UPDATE_SCRIPT = join(PACKAGE_FOLDER, 'scripts', 'build', 'update-page.ts')

/** Returns false if the build failed. The script prints its own progress and errors. */
function updatePage(): boolean {
  if (!existsSync(UPDATE_SCRIPT)) return true
  const { status } = spawnSync(process.execPath, ['--import', 'tsx', UPDATE_SCRIPT], {
    cwd: PACKAGE_FOLDER,
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  return status === 0
}

/**
 * Reads the built page. A page that is to be saved has no link to the guide, because the link is
 * relative.
 * @throws {SimError} CLI_PLAYGROUND_NOT_BUILT.
 */
export function readPage(use: 'serve' | 'save'): string {
  if (!updatePage() || !existsSync(PLAYGROUND_PAGE)) {
    throwIssue({
      code: 'CLI_PLAYGROUND_NOT_BUILT',
      message: 'The playground is missing or could not be built.',
      hint: 'In a checkout, run `npm ci` and `npm run build`. Otherwise reinstall etcdsim.',
    })
  }
  const page = readFileSync(PLAYGROUND_PAGE, 'utf8')
  return use === 'serve' ? page : page.replace(HELP_LINK, '')
}

/**
 * Reads a scenario and the files that it references, and returns them with the scenario's seed.
 * Parsing the scenario here reports errors before a browser opens.
 * @param etcdVersion The version for which the scenario must be valid. Default: its own.
 * @param onRead Receives the path of each of these files.
 * @throws {SimError} CLI_NO_SCENARIO and all codes of `loadScenario`.
 */
export function readCustomScenario(
  arg: string,
  etcdVersion?: EtcdVersion,
  onRead?: (path: string) => void,
): { custom: CustomScenario; seed: string } {
  const { path, displayName: file } = resolveScenarioFile(arg)
  const text = readDocument(path)
  const included = new IncludedFiles(path)
  const files = new Map<string, string>()
  const { name, title, seed } = parseScenario(text, {
    file,
    etcdVersion,
    read(other) {
      const content = included.read(other)
      if (content !== undefined) files.set(other, content)
      return content
    },
    readBytes(other) {
      const bytes = included.readBytes(other)
      if (bytes !== undefined) files.set(other, decodeDocument(bytes))
      return bytes
    },
  })
  for (const one of [path, ...included.paths.values()]) onRead?.(one)
  const edits = { ...Object.fromEntries(files), [SCENARIO_FILE]: text }
  return { custom: { name, title, file, edits }, seed }
}

/**
 * Returns the page with `content` embedded as JSON. `<` is escaped, so that the content cannot
 * close its script element.
 * @param use Only a served page, whose editor has the user's own files, keeps their secrets.
 */
export function embedInPage(
  page: string,
  content: EmbeddedContent,
  use: 'serve' | 'save' = 'save',
): string {
  const scenarios = use === 'serve' ? content.scenarios : content.scenarios.map(withoutSecrets)
  const json = JSON.stringify({ ...content, scenarios }).replaceAll('<', '\\u003c')
  // Use a replacer function, because `$&` is special in a replacement string.
  return page.replace(
    '<body>',
    () => `<body><script type="application/json" id="${EMBEDDED_ID}">${json}</script>`,
  )
}

function withoutSecrets(custom: CustomScenario): CustomScenario {
  const { [SCENARIO_FILE]: written, ...included } = custom.edits
  if (written === undefined) return custom
  const { text, files } = reduceScenarioFiles(written, new Map(Object.entries(included)))
  return { ...custom, edits: { ...Object.fromEntries(files), [SCENARIO_FILE]: text } }
}
