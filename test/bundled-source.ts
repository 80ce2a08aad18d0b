import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { type Plugin as BuildPlugin, build } from 'esbuild'
import type { Plugin } from 'vitest/config'
import { FOR_CHECKOUT } from '../scripts/build/bundle.ts'

/** What tests import by itself: the page, and what runs as soon as it is loaded. */
const APART = /^src\/frontends\/(web\/|cli\/main\.ts$)/

/**
 * Lets tests import the sources from one bundle. Loaded file by file, a simulation takes half as long again: V8 does
 * not look through the imports between them.
 */
export async function bundledSource(root: string): Promise<Plugin> {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .map((file) => `src/${file.replaceAll(sep, '/')}`)
    .filter((file) => file.endsWith('.ts') && !APART.test(file))
  const outfile = join(root, '.start', 'tests', 'source.js')
  await build({
    ...FOR_CHECKOUT,
    sourcemap: 'linked',
    outfile,
    stdin: {
      contents: files.map((file) => `export * as ${nameOf(file)} from './${file}'`).join('\n'),
      resolveDir: root,
    },
    plugins: [ownPlaces],
  })
  const modules: Readonly<Record<string, object>> = await import(pathToFileURL(outfile).href)
  return {
    name: 'bundled-source',
    enforce: 'pre',
    load(id) {
      const file = id.startsWith(root) ? id.slice(root.length).replace(/^\//, '') : ''
      const found = modules[nameOf(file)]
      if (found === undefined) return undefined
      const names = Object.keys(found).join(', ')
      return `import { ${nameOf(file)} as all } from ${JSON.stringify(outfile)}\nexport const { ${names} } = all`
    },
  }
}

/** A file as the bundle exports it: `src/base/go/url.ts` as `src_go_url_ts`. */
const nameOf = (file: string): string => file.replace(/\W/g, '_')

/** Files that ask where they are find themselves at their own places. */
const ownPlaces: BuildPlugin = {
  name: 'own-places',
  setup: ({ onLoad }) => {
    onLoad({ filter: /[\\/]src[\\/].+\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8')
      if (!text.includes('import.meta.url')) return undefined
      const place = JSON.stringify(pathToFileURL(path).href)
      return { loader: 'ts', contents: text.replaceAll('import.meta.url', place) }
    })
  },
}
