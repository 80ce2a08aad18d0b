import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { thirdPartyNotices } from '../../scripts/build/notices.ts'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'

test('lists each bundled package once, with its copyright line', () => {
  const notices = thirdPartyNotices(PACKAGE_FOLDER, [
    'src/index.ts',
    'node_modules/@noble/hashes/sha2.js',
    'node_modules/@noble/hashes/legacy.js',
    'node_modules/seedrandom/index.js',
  ])

  expect(notices.match(/^== \S+/gm)).toEqual(['== @noble/hashes', '== seedrandom'])
  expect(notices).toMatch(/Copyright .*Paul Miller/)
  expect(notices).toMatch(/Copyright .*David Bau/)
})

test('fails for a package without a licence text', () => {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-notices-'))
  mkdirSync(join(root, 'node_modules/unlicensed'), { recursive: true })
  writeFileSync(join(root, 'node_modules/unlicensed/package.json'), '{ "name": "unlicensed" }')

  expect(() => thirdPartyNotices(root, ['node_modules/unlicensed/index.js'])).toThrow(
    'contains no licence text',
  )
})
