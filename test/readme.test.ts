import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { posix } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { sampleCases } from './support/long-suite.ts'

/** The `@example` blocks in the docstrings of the public API. scripts/test-package.ts runs the guides. */
const examples = ['index.ts', 'harness/files/load-scenario.ts', 'frontends/testing/testing.ts']
  .flatMap((list) => [
    list,
    ...[...readSource(list).matchAll(/^export [^']* from '.\/(.*)'$/gm)].map((m) =>
      posix.join(posix.dirname(list), m[1] ?? ''),
    ),
  ])
  .flatMap((file) => {
    const blocks = [...readSource(file).matchAll(/^ \* ```ts\n([\s\S]*?)^ \* ```$/gm)]
    return blocks.map(([, text = ''], index) => ({
      name: `example-${index + 1}-${file.replace(/\W/g, '-')}`,
      text: text.replace(/^ \* ?/gm, ''),
    }))
  })

function readSource(file: string): string {
  return readFileSync(new URL(`../src/${file}`, import.meta.url), 'utf8')
}

/** Redirects a snippet's imports to the sources. */
const withSource = (snippet: string): string =>
  snippet
    .replaceAll("from 'etcdsim/node'", "from '../src/node.ts'")
    .replaceAll("from 'etcdsim'", "from '../src/index.ts'")
    .replaceAll("from 'etcdsim/testing'", "from '../src/frontends/testing/testing.ts'")

const files: URL[] = []
const defaultConfig = fc.readConfigureGlobal()

// The examples default to 100 runs; a few are enough to check that they work.
beforeAll(() => fc.configureGlobal({ ...defaultConfig, numRuns: 4 }))

afterAll(() => {
  fc.configureGlobal(defaultConfig)
  for (const file of files) rmSync(file, { force: true })
})

test('the public docstrings have examples', () => {
  expect(examples.length).toBeGreaterThan(10)
})

describe.each(sampleCases(examples))('$name runs', async ({ name, text }) => {
  const file = new URL(`${name}.readme.ts`, import.meta.url)
  files.push(file)
  writeFileSync(file, withSource(text))
  // Any tests in the snippet are registered in this suite. Otherwise, importing it runs it.
  await import(file.href)
  test('loads without errors', () => undefined)
})

function foldersIn(path: string): string[] {
  return readdirSync(new URL(`../src/${path}`, import.meta.url), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `${path}${name}/`)
}

test('docs/architecture.md lists exactly the second-level folders of src', () => {
  const page = readFileSync(new URL('../docs/architecture.md', import.meta.url), 'utf8')
  const listed = page.match(/(?<=^\| \[)[a-z0-9/-]+(?=\])/gm) ?? []

  expect([...listed].sort()).toEqual(foldersIn('').flatMap(foldersIn).sort())
})
