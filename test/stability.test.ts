import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'

const ENTRY_POINTS = ['src/index.ts', 'src/node.ts', 'src/frontends/testing/testing.ts']

const read = (file: string): string => readFileSync(file, 'utf8')

/** Returns each name that an entry point exports, with its docstring. */
const listExports = (entry: string) =>
  [...read(entry).matchAll(/export (?:type )?\{([^}]*)\} from '(.*)'/g)].flatMap(
    ([, names = '', file = '']) =>
      (names.match(/\b(?!type\b)\w+/g) ?? []).map((name) => {
        const declaration = new RegExp(`^export [a-z ]+ ${name}\\b`, 'm')
        const [before = ''] = read(join(dirname(entry), file)).split(declaration)
        return { name, docstring: before.slice(before.lastIndexOf('/**')) }
      }),
  )

test('an exported name is either listed as stable, or marked as experimental', () => {
  const [paragraph = ''] =
    /^The stable names are[\s\S]*?\n\n/m.exec(read('docs/stability.md')) ?? []
  const listed = [...paragraph.matchAll(/`(\w+)`/g)].map(([, name]) => name)
  const unmarked = ENTRY_POINTS.flatMap(listExports).flatMap(({ name, docstring }) =>
    docstring.includes('@experimental') ? [] : name,
  )

  expect(new Set(listed)).toEqual(new Set(unmarked))
})
