import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { butane } from './butane/kind.ts'

const FOLDER = new URL('../fixtures/butane/', import.meta.url)
const vectors = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

test.each(vectors)('matches the recording %s', (file) => {
  const text = readFileSync(new URL(file, FOLDER), 'utf8')

  expect(butane.play(text, file)).toBeUndefined()
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['exit code', { exitCode: 7 }],
  ['stderr', { stderr: 'info: nothing\n' }],
  ['stdout', { stdout: '{}\n' }],
  ['strict stderr', { strict: { exitCode: 0, stdoutEmpty: false, stderr: 'more\n' } }],
])('reports a changed %s', (field, change) => {
  const text = readFileSync(new URL('seed-etcd-member.json', FOLDER), 'utf8')

  expect(butane.play(JSON.stringify({ ...JSON.parse(text), ...change }), 'changed')).toMatch(
    new RegExp(`^${field}: `),
  )
})
