import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { HELP_LINK, LINK_PREVIEW } from '../../src/frontends/playground/embedded.ts'
import type { Lesson } from '../../src/frontends/playground/lesson.ts'
import { play } from '../../src/frontends/playground/play.ts'
import type { ScenarioLibrary } from '../../src/frontends/playground/run-spec.ts'
import { PACKAGE_FOLDER, packageVersion } from '../../src/harness/files/package.ts'
import { LESSONS, TWO_WORLDS } from '../../src/harness/scenario/lessons.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { readLibrary } from './library.ts'
import { thirdPartyNotices } from './notices.ts'

const FIRST_RUN = { scenarioName: 'new-cluster', steps: [], edits: {} }

/**
 * Builds the playground as one HTML file that works offline.
 *
 * The playback of the first scenario is computed here and embedded in the UI script, so the first
 * frame appears before the engine is parsed. The engine is inert text until the UI starts a worker.
 * It is compressed, because otherwise most of the page's loading time goes into scanning it as HTML.
 */
export async function buildPage(): Promise<string> {
  const library = readLibrary()
  const played = play(FIRST_RUN, library)
  if (played.kind !== 'run') throw new Error(`The scenario ${FIRST_RUN.scenarioName} is invalid.`)
  const pageData = {
    release: packageVersion(),
    runSpec: FIRST_RUN,
    currentRun: played.run,
    lessons: groupByLesson(library),
  }
  const [style, ui, engine] = await Promise.all([
    bundleForBrowser('page.css'),
    bundleForBrowser('main.tsx', { PAGE_DATA: JSON.stringify(pageData) }),
    bundleForBrowser('worker.ts', { LIBRARY: JSON.stringify(library) }),
  ])
  const notices = thirdPartyNotices(PACKAGE_FOLDER, [...ui.inputs, ...engine.inputs])
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width"><title>etcdsim</title>',
    ...Object.entries(LINK_PREVIEW).map(
      ([name, text]) => `<meta property="${name}" content="${text}">`,
    ),
    // An empty icon keeps the browser from requesting /favicon.ico.
    '<link rel="icon" href="data:,">',
    HELP_LINK,
    `<style>${style.text}</style><body><div id="app"></div><script>${inScript(ui.text)}</script>`,
    `<script type="text/plain" id="engine">${gzipSync(engine.text).toString('base64')}</script>`,
    `<script type="text/plain" id="third-party-notices">\n${inScript(notices)}\n</script></html>`,
  ].join('')
}

async function bundleForBrowser(entry: string, define: Record<string, string> = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: PACKAGE_FOLDER,
    entryPoints: [`src/frontends/playground/${entry}`],
    define,
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    format: 'iife',
    platform: 'browser',
    target: 'es2022',
    logLevel: 'warning',
  })
  return { text: outputFiles[0]?.text.trim() ?? '', inputs: Object.keys(metafile.inputs) }
}

/** Escapes the sequences that would end or nest a `<script>` element. */
const inScript = (text: string): string => text.replace(/<(?=\/script|!--|script)/gi, '\\x3c')

/** Groups the scenarios by lesson. Scenarios that belong to no lesson form a last group. */
function groupByLesson({ scenarios, files }: ScenarioLibrary): readonly Lesson[] {
  const titled = (names: readonly string[]) =>
    names.map((name) => {
      const source = { file: name, read: (path: string) => files[path] }
      if (name === TWO_WORLDS.name)
        return { name, title: TWO_WORLDS.title, etcdVersion: TWO_WORLDS.etcdVersion }
      const { title, etcdVersion, narration } = parseScenario(scenarios[name] ?? '', source)
      return { name, title, etcdVersion, description: narration.description }
    })
  const inLessons = LESSONS.flatMap((lesson) => lesson.scenarios)
  const others = Object.keys(scenarios).filter((name) => !inLessons.includes(name))
  return [
    ...LESSONS.map((lesson) => ({ title: lesson.title, scenarios: titled(lesson.scenarios) })),
    { title: 'More scenarios', scenarios: titled(others) },
  ]
}
