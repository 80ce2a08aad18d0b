import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import {
  findDisclosures,
  hasPrivateReports,
  PRIVATE_FOLDER,
} from '../../scripts/docs/disclosures.ts'

describe.runIf(hasPrivateReports)('private reports', () => {
  test('no source of the package or the site discloses one', () => {
    expect(['README.md', 'docs', 'scenarios', 'src'].flatMap(findDisclosures)).toEqual([])
  })

  test('a copy of any private file would be found', () => {
    const files = readdirSync(PRIVATE_FOLDER).map((name) => join(PRIVATE_FOLDER, name))

    expect(files.filter((file) => findDisclosures(file).length === 0)).toEqual([])
  })
})
