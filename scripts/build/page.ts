import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import type { Lesson } from '../../src/frontends/web/lesson.ts'
import { type Library, play } from '../../src/frontends/web/play.ts'
import { LESSONS } from '../../src/harness/scenario/lessons.ts'
import { PACKAGE_FOLDER, packageVersion } from '../../src/package.ts'
import { thirdPartyNotices } from './notices.ts'

const FIRST = { story: 'new-cluster', faults: [], edits: {} }

/**
 * Builds the playground as one HTML file that works offline.
 *
 * The playback of the first scenario is computed here and embedded in the UI script, so the first
 * frame appears before the engine is parsed. The engine is inert text until the UI starts a worker.
 */
export async function buildPage(): Promise<string> {
  const library = readLibrary(join(PACKAGE_FOLDER, 'scenarios'))
  const played = play(FIRST, library)
  if (played.kind !== 'reel') throw new Error(`The scenario ${FIRST.story} is invalid.`)
  const given = { ask: FIRST, reel: played.reel, lessons: lessonsOf(library) }
  const [style, ui, engine] = await Promise.all([
    bundleForBrowser('style.css'),
    bundleForBrowser('main.tsx', { GIVEN: JSON.stringify(given) }),
    bundleForBrowser('worker.ts', { LIBRARY: JSON.stringify(library) }),
  ])
  const notices = thirdPartyNotices(PACKAGE_FOLDER, [...ui.inputs, ...engine.inputs])
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width"><title>etcdsim</title>',
    // An empty icon keeps the browser from requesting /favicon.ico.
    '<link rel="icon" href="data:,">',
    `<style>${style.text}</style><body><div id="app"></div><script>${inScript(ui.text)}</script>`,
    `<script type="text/plain" id="engine">${inScript(engine.text)}</script>`,
    `<script type="text/plain" id="third-party-notices">\n${inScript(notices)}\n</script></html>`,
  ].join('')
}

async function bundleForBrowser(entry: string, define: Record<string, string> = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: PACKAGE_FOLDER,
    entryPoints: [join('src/frontends/web', entry)],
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

function readLibrary(folder: string): Library {
  const textsIn = (path: string): readonly (readonly [string, string])[] =>
    readdirSync(join(folder, path), { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => name)
      .sort()
      .map((name) => [join(path, name), readFileSync(join(folder, path, name), 'utf8')])
  const stories = textsIn('').map(([name, text]) => [name.replace(/\.ya?ml$/, ''), text])
  return {
    stories: Object.fromEntries(stories),
    files: Object.fromEntries(textsIn('user-data')),
    version: packageVersion(),
  }
}

/** The way through the stories, then those beside it. */
function lessonsOf({ stories }: Library): readonly Lesson[] {
  const titleOf = (name: string): string => /^title: *(.*)$/m.exec(stories[name] ?? '')?.[1] ?? name
  const titled = (names: readonly string[]) => names.map((name) => ({ name, title: titleOf(name) }))
  const way = LESSONS.flatMap((lesson) => lesson.stories)
  const others = Object.keys(stories).filter((name) => !way.includes(name))
  return [
    ...LESSONS.map((lesson) => ({ title: lesson.title, stories: titled(lesson.stories) })),
    { title: 'Beside the way', stories: titled(others) },
  ]
}
