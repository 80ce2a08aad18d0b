import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { sampleCases } from '../support/long-suite.ts'
import { v3Keys } from './v3-keys/kind.ts'

const FOLDER = new URL('../fixtures/v3-keys/', import.meta.url)
const files = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

const read = (file: string): string => readFileSync(new URL(file, FOLDER), 'utf8')

test.each(sampleCases(files))('matches the recording %s', (file) => {
  expect(v3Keys.play(read(file))).toBeUndefined()
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['kv-errors.json', '"status":400', '"status":401', 'step 1 (request kv/put {}): status: '],
  ['kv-errors.json', '"revision":"2"', '"revision":"3"', 'step 6 (request kv/put {key:a}): json: '],
  ['watch-several.json', '"created":true', '"created":false', ' messages: '],
  ['maintenance.json', '2587454935', '2587454936', 'step 6 (call HashKV revision 0): json: '],
] as const)('in %s, reports a change to %s', (file, before, after, expected) => {
  const recorded = read(file)

  const difference = v3Keys.play(recorded.replace(before, after))

  expect(recorded).toContain(before)
  expect(difference).toContain(expected)
})
