import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checkWritable } from '../../../src/frontends/cli/write-file.ts'
import { writeTempFile } from './run-cli.ts'

test('checking that a file is writable neither changes it nor leaves a new one behind', () => {
  const existing = writeTempFile('existing.yaml', 'text')
  const missing = `${existing}.new`

  for (const path of [existing, missing]) checkWritable({ path, example: '' })

  expect([readFileSync(existing, 'utf8'), existsSync(missing)]).toEqual(['text', false])
})
