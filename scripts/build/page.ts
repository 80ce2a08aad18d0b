import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { type JsMinifyOptions, minify } from '@swc/core'
import { type BuildOptions, build } from 'esbuild'
import lzma from 'lzma-native'
import type { Lesson } from '../../src/frontends/web/lesson.ts'
import { type Library, play } from '../../src/frontends/web/play.ts'
import { LESSONS } from '../../src/harness/scenario/lessons.ts'
import { packageVersion } from '../../src/package.ts'
import type { BundlePlace } from './bundle.ts'
import { leftOut } from './left-out.ts'

const SHARED: BuildOptions = {
  bundle: true,
  minify: true,
  write: false,
  format: 'iife',
  platform: 'browser',
  target: 'es2022',
  legalComments: 'none',
  logLevel: 'warning',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  plugins: [leftOut],
  // Its other generators are of no use here.
  alias: { seedrandom: 'seedrandom/seedrandom.js' },
}

/** What esbuild has left is looked through again: it packs a twentieth smaller. */
const SMALLER: JsMinifyOptions = {
  compress: { passes: 4 },
  mangle: true,
  toplevel: true,
  ecma: 2022,
}

/** What the whole page may weigh when a server packs it; bytes. */
const MOST_BYTES = 400_000
const FIRST = { story: 'new-cluster', faults: [], edits: {} }

/**
 * Writes the playground as one file: style and page first, with the first film in it, then the engine and all
 * stories as packed text. So there is a picture before the engine has been read.
 *
 * @returns What it weighs when a server packs it; bytes.
 */
export async function writePage({ root, dist }: BundlePlace): Promise<number> {
  const library = readLibrary(join(root, 'scenarios'))
  const bundle = async (entry: string, define: Record<string, string> = {}): Promise<string> => {
    const { outputFiles } = await build({
      ...SHARED,
      absWorkingDir: root,
      entryPoints: [join('src/frontends/web', entry)],
      define,
    })
    const text = outputFiles?.[0]?.text.trim() ?? ''
    return entry.endsWith('.css') ? text : (await minify(text, SMALLER)).code
  }
  const played = play(FIRST, library)
  if (played.kind !== 'reel') throw new Error('The first story cannot be played.')
  const given = { ask: FIRST, reel: played.reel, lessons: lessonsOf(library) }
  const [style, page, unpack, engine] = await Promise.all([
    bundle('style.css'),
    bundle('main.tsx', { GIVEN: JSON.stringify(given) }),
    bundle('unpack.ts'),
    bundle('worker.ts', { LIBRARY: JSON.stringify(library) }),
  ])
  const packed = await pack(engine)
  const html = [
    '<!doctype html><html lang="en"><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width"><title>etcdsim</title>',
    // Without it a browser asks the server for one.
    '<link rel="icon" href="data:,">',
    `<style>${style}</style><body><div id="app"></div><script>${inScript(page)}</script>`,
    `<script type="text/plain" id="unpack">${inScript(unpack)}</script>`,
    `<script type="text/plain" id="engine">${packed.toString('base64')}</script></html>`,
  ].join('')
  writeFileSync(join(dist, 'playground.html'), html)
  // The package has this one only: two thirds of the size.
  writeFileSync(join(dist, 'playground.html.br'), brotliCompressSync(html))
  const size = gzipSync(html, { level: 9 }).length
  if (size > MOST_BYTES) throw new Error(`The page has ${size} bytes packed, not ${MOST_BYTES}.`)
  return size
}

/** The format that `src/frontends/web/lzma.ts` reads: with its length at its place. */
async function pack(text: string): Promise<Buffer> {
  const stream = lzma.createStream('aloneEncoder', { preset: 9 })
  stream.end(text)
  const packed = await buffer(stream)
  packed.writeBigUInt64LE(BigInt(Buffer.byteLength(text)), 5)
  return packed
}

/** Nothing in a script may end it. */
const inScript = (text: string): string => text.replace(/<(?=\/script|!--|script)/gi, '\\x3c')

/** The key `expect` with all that stands below it. */
const EXPECTATIONS = /^expect:.*\n(?:(?:[ #-].*)?\n)*/m

function readLibrary(folder: string): Library {
  const textsIn = (path: string): readonly (readonly [string, string])[] =>
    readdirSync(join(folder, path), { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => name)
      .sort()
      .map((name) => [join(path, name), readFileSync(join(folder, path, name), 'utf8')])
  // The page judges nobody: a quarter of the texts are expectations.
  const stories = textsIn('').map(([name, text]) => [
    name.replace(/\.ya?ml$/, ''),
    text.replace(EXPECTATIONS, ''),
  ])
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
