import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { posix } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { builtinScenarios } from '../src/node.ts'

const README = readFileSync(new URL('../README.md', import.meta.url), 'utf8')
const GUIDE = new URL('../docs/guide/', import.meta.url)
const pageOf = (name: string): string => readFileSync(new URL(name, GUIDE), 'utf8')
const all = [README, ...readdirSync(GUIDE).sort().map(pageOf)].join('\n')

/** TypeScript blocks of the README and of the pages it leads to, in their order. */
const snippets = [...all.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map((match) => match[1] ?? '')

/** Examples in the docstrings of what the package exports, file by file. */
const examples = [
  'index.ts',
  'load-scenario.ts',
  'frontends/testing/testing.ts',
  'frontends/testing/fast-check.ts',
]
  .flatMap((list) => [
    list,
    ...[...sourceOf(list).matchAll(/^export .* from '.\/(.*)'$/gm)].map((m) =>
      posix.join(posix.dirname(list), m[1] ?? ''),
    ),
  ])
  .flatMap((file) => {
    const blocks = [...sourceOf(file).matchAll(/^ \* ```ts\n([\s\S]*?)^ \* ```$/gm)]
    return blocks.map(([, text = ''], place) => ({
      name: `example-${place + 1}-${file.replace(/\W/g, '-')}`,
      text: text.replace(/^ \* ?/gm, ''),
    }))
  })

function sourceOf(file: string): string {
  return readFileSync(new URL(`../src/${file}`, import.meta.url), 'utf8')
}

/** Redirects a snippet's imports to the sources and to the example projects. */
const withSource = (snippet: string): string =>
  snippet
    .replaceAll("from 'etcdsim/node'", "from '../src/node.ts'")
    .replaceAll("from 'etcdsim'", "from '../src/index.ts'")
    .replaceAll("from 'etcdsim/testing'", "from '../src/frontends/testing/testing.ts'")
    .replaceAll("from 'etcdsim/fast-check'", "from '../src/frontends/testing/fast-check.ts'")
    .replaceAll("'../src/election'", "'../docs/examples/leader-election/src/election.ts'")
    .replaceAll("'../src/tickets'", "'../docs/examples/distributed-lock/src/tickets.ts'")

const files: URL[] = []
const usual = fc.readConfigureGlobal()

// Readers look at a hundred worlds; here it is enough that the text is right.
beforeAll(() => fc.configureGlobal({ ...usual, numRuns: 4 }))

afterAll(() => {
  fc.configureGlobal(usual)
  for (const file of files) rmSync(file, { force: true })
})

test('the README shows at least one snippet', () => {
  expect(snippets.length).toBeGreaterThan(0)
})

test('docstrings show examples', () => {
  expect(examples.length).toBeGreaterThan(10)
})

const shown = snippets.map((text, position) => ({ name: `snippet-${position + 1}`, text }))

describe.each([...shown, ...examples])('$name runs', async ({ name, text }) => {
  const file = new URL(`${name}.readme.ts`, import.meta.url)
  files.push(file)
  writeFileSync(file, withSource(text))
  // Its own tests join this one; a snippet without tests has run when it is loaded.
  await import(file.href)
  test('it loads', () => undefined)
})

test('the guide names every story that comes with the package, and no other', () => {
  const rows = [...pageOf('scenarios.md').matchAll(/^\| (`[a-z0-9`, -]+`) \|/gm)].flatMap((match) =>
    [...(match[1] ?? '').matchAll(/`([a-z0-9-]+)`/g)].map((name) => name[1]),
  )

  expect([...rows].sort()).toEqual(builtinScenarios())
})

function foldersIn(path: string): string[] {
  return readdirSync(new URL(`../src/${path}`, import.meta.url), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `${path}${name}/`)
}

test('the README lists every group of src, and no other', () => {
  const listed = README.match(/^[a-z0-9]+\/(?= +\S)/gm) ?? []

  expect([...listed].sort()).toEqual(foldersIn('').sort())
})

test('the table in docs/architecture.md lists every folder of every group, and no other', () => {
  const page = readFileSync(new URL('../docs/architecture.md', import.meta.url), 'utf8')
  const listed = page.match(/(?<=^\| \[)[a-z0-9/]+(?=\])/gm) ?? []

  expect([...listed].sort()).toEqual(foldersIn('').flatMap(foldersIn).sort())
})
