import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { etcdFlags } from './etcd-flags/kind.ts'
import type { Vector } from './etcd-flags/vector.ts'

const FOLDER = new URL('../fixtures/etcd-flags/', import.meta.url)

const ALL = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.json'))
  .map((file) => file.slice(0, -'.json'.length))
const readVector = (name: string): string => readFileSync(new URL(`${name}.json`, FOLDER), 'utf8')

test.each(ALL)('matches the recording %s', (name) => {
  expect(etcdFlags.play(readVector(name), name)).toBeUndefined()
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['exit code', 'unknown-flag', (vector) => ({ ...vector, exitCode: 7 })],
  ['stdout line 5', 'version', (vector) => ({ ...vector, stdout: `${vector.stdout}more\n` })],
  ['stderr line 22', 'unknown-flag', (vector) => ({ ...vector, stderr: `${vector.stderr}more\n` })],
  ['stderr line 1', 'name-only', (vector) => ({ ...vector, stderr: 'other\n' })],
] as const satisfies readonly (readonly [string, string, (vector: Vector) => Vector])[])(
  'reports a changed %s in %s',
  (field, name, change) => {
    const vector = JSON.parse(readVector(name)) as Vector

    const difference = etcdFlags.play(JSON.stringify(change(vector)), name)

    expect(difference?.startsWith(`${field}: `)).toBe(true)
  },
)

test('creates the directory of a token that has no size', () => {
  const vector = JSON.parse(readVector('discovery-server-unknown-token')) as Vector
  const note = 'token directory without _config/size'
  const stderr = vector.stderr.replace(/(Key not found \([^)]*)\)/g, '$1/_config)')
  expect(stderr).not.toBe(vector.stderr)

  expect(etcdFlags.play(JSON.stringify({ ...vector, note, stderr }), 'no-size')).toBeUndefined()
})
