import { expect, test } from 'vitest'
import { tsc } from '../../scripts/build/declarations.ts'

test('the root TypeScript project needs nothing from scripts/tools, which `npm ci` does not install', () => {
  const files = tsc('--listFilesOnly').split(/\r?\n/)

  expect(files).toContainEqual(expect.stringMatching(/\/src\/index\.ts$/))
  expect(
    files.filter((file) => /\/scripts\/tools\/[^/]+$/.test(file)),
    '`npx tsc --explainFiles` names their importers. Move those to scripts/tsconfig.json',
  ).toEqual([])
})
