import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { cloudConfig } from './cloud-config/kind.ts'

const FOLDER = new URL('../fixtures/cloud-config/', import.meta.url)
const vectors = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

test.each(vectors)('matches the recording %s', (file) => {
  const text = readFileSync(new URL(file, FOLDER), 'utf8')

  expect(cloudConfig.play(text, file)).toBeUndefined()
})

/** Changes one recorded value, to check that the driver detects it. */
test.each([
  ['exit code', (vector) => ({ ...vector, exitCode: 7 })],
  ['stderr', (vector) => ({ ...vector, stderr: `${vector.stderr}line 1: error: more\n` })],
  ['actions', (vector) => withGenerated(vector, { actions: [] })],
  ['unit files', (vector) => withGenerated(vector, { unitFiles: [] })],
  ['log', (vector) => withGenerated(vector, { log: 'Masking unit file "x.service"\n' })],
  ['hostname', (vector) => withGenerated(vector, { hostname: 'other' })],
] as const satisfies readonly (readonly [string, Change])[])(
  'reports a changed %s',
  (field, change) => {
    const text = readFileSync(new URL('seed-etcd-discovery.json', FOLDER), 'utf8')

    expect(cloudConfig.play(JSON.stringify(change(JSON.parse(text))), 'changed')).toMatch(
      new RegExp(`^${field}: `),
    )
  },
)

test.each([
  ['files that the program generates', 'manage_etc_hosts: localhost'],
  ['the rejection of a value', 'manage_etc_hosts: everything'],
])('does not compare %s, which the recordings lack', (_, line) => {
  const vector = JSON.parse(readFileSync(new URL('seed-etcd-discovery.json', FOLDER), 'utf8'))
  const { substituted } = vector.generated
  const changed = withGenerated(
    { ...vector, input: `${vector.input}\n${line}\n` },
    substituted === undefined ? {} : { substituted: `${substituted}\n${line}\n` },
  )

  expect(cloudConfig.play(JSON.stringify(changed), 'changed')).toBeUndefined()
})

type RecordedVector = Readonly<Record<string, unknown>> & { readonly generated: object }
type Change = (vector: RecordedVector) => object

function withGenerated(vector: RecordedVector, change: object): object {
  return { ...vector, generated: { ...vector.generated, ...change } }
}
