import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { sampleCases } from '../support/long-suite.ts'
import { v2Keys } from './v2-keys/kind.ts'

const FOLDER = new URL('../fixtures/v2-keys/', import.meta.url)
const files = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

const read = (file: string): string => readFileSync(new URL(file, FOLDER), 'utf8')

test.each(sampleCases(files))('matches the recording %s', async (file) => {
  expect(await v2Keys.play(read(file), file)).toBeUndefined()
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['wait-1.json', '"status": 201', '"status": 202', 'step 1 (request): status: '],
  ['wait-1.json', '"x-etcd-index": "i+1"', '"x-etcd-index": "i+9"', 'step 1 (request): headers: '],
  ['wait-1.json', '"value": "1"', '"value": "9"', 'step 1 (request): json: '],
  ['wait-1.json', '"ended": true', '"ended": false', 'step 10 (await): ended: '],
  ['wait-1.json', '"newline": true', '"newline": false', 'step 1 (request): newline: '],
  ['ttl-1.json', '"ttl": ', '"ttl": 9', ' json: '],
  ['bad-methods-paths.json', '404 page', '405 page', 'step 18 (request): text: '],
] as const)('in %s, reports a change to %s', async (file, before, after, expected) => {
  const recorded = read(file)

  const difference = await v2Keys.play(recorded.replace(before, after), file)

  expect(recorded).toContain(before)
  expect(difference).toContain(expected)
})
