import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { findDisclosures } from '../../scripts/docs/disclosures.ts'

test('no source of the package or the site discloses a private report', () => {
  expect(['README.md', 'docs', 'scenarios', 'src'].flatMap(findDisclosures)).toEqual([])
})

test.each(readdirSync('.private'))('a copy of the private file %s would be found', (name) => {
  expect(findDisclosures(`.private/${name}`)).not.toEqual([])
})
