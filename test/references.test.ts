import { readdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { dirname, join } from 'node:path/posix'
import { expect, test } from 'vitest'
import { findDeadLinks, toPlainProse } from '../scripts/docs/links.ts'

const ROOT = resolve(import.meta.dirname, '..')

/** Returns the files and folders below a folder, relative to the root. */
function walk(folder: string): string[] {
  return readdirSync(resolve(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules' && !name.endsWith('.readme.ts'))
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`
      return entry.isDirectory() ? [path, ...walk(path)] : [path]
    })
}

const PATHS = ['README.md', ...['docs', 'scenarios', 'scripts', 'src', 'test'].flatMap(walk)]

/** Comments may shorten a path to its last components. */
const SUFFIXES = new Set(
  PATHS.flatMap((path) => path.split('/').map((_, index, parts) => parts.slice(index).join('/'))),
)

/** A path that starts in a top-level folder, or that names a TypeScript or Markdown file. */
const CITED_PATH =
  /(?<![\w./:*<>$-])(?:(?:docs|scenarios|scripts|src|test)\/[\w./-]*[\w/]|[\w./-]*\w\.(?:tsx?|md)\b)/g

/** In a `Source:` note, the files between a project's version and the next semicolon are upstream's. */
const UPSTREAM_CITATION = /Source: [\w-]+ v?\d[^;\n]*/g

const COMMENT = /^\s*(?:\/\*|\*|#).*|(?<=^|\s)\/\/ .*/gm

const read = (file: string): string => readFileSync(resolve(ROOT, file), 'utf8')

function missingPaths(file: string, text: string): string[] {
  const cited = text.replace(UPSTREAM_CITATION, '').match(CITED_PATH) ?? []
  return cited.filter(
    (path) => !SUFFIXES.has(path.replace(/\/$/, '')) && !PATHS.includes(join(dirname(file), path)),
  )
}

function missingInComments(file: string, code: string): string[] {
  return missingPaths(file, (code.match(COMMENT) ?? []).join('\n'))
}

/** Code blocks are skipped: their paths are often in the reader's project. */
function missingInMarkdown(file: string, markdown: string): string[] {
  return [...findDeadLinks(ROOT, file, markdown), ...missingPaths(file, toPlainProse(markdown))]
}

function findAll(files: readonly string[], find: typeof missingPaths): string[] {
  expect(files.length).toBeGreaterThan(0)
  return files.flatMap((file) => find(file, read(file)).map((path) => `${file}: ${path}`))
}

test('every path cited in a comment exists', () => {
  const files = PATHS.filter(
    (path) => /\.(tsx?|js|css|yaml)$/.test(path) && !path.startsWith('test/fixtures/'),
  )

  expect(findAll([...files, '.ci/run', '.dependency-cruiser.cjs'], missingInComments)).toEqual([])
})

test('every path and link in a Markdown file exists', () => {
  const files = PATHS.filter((path) => path.endsWith('.md'))

  expect(findAll(files, missingInMarkdown)).toEqual([])
})

test.each([
  ['/** See notes/raft.md, section 2. */', ['notes/raft.md']],
  [' * Source: etcd v3.4.23, raft/raft.go; notes/raft.md.', ['notes/raft.md']],
  ['// As in `gone.ts` and src/gone/.', ['gone.ts', 'src/gone/']],
  ['// See kernel/prng.ts and test/fixtures.', []],
  [' * Source: grpc-js 1.14.7, src/channel.ts.', []],
])('the comment %j has the dead references %j', (comment, expected) => {
  expect(missingInComments('src/index.ts', comment)).toEqual(expected)
})

test.each([
  ['[a](gone.md) and `src/gone.ts`', ['gone.md', 'src/gone.ts']],
  ['[a](architecture.md#gone) <img src="gone.png">', ['architecture.md#gone', 'gone.png']],
  ['[a](architecture.md#layering-rules) [b](https://etcd.io/a.md)', []],
])('the Markdown %j has the dead references %j', (markdown, expected) => {
  expect(missingInMarkdown('docs/CONTRIBUTING.md', markdown)).toEqual(expected)
})
