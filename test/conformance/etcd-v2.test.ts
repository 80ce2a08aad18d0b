import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { sampleCases } from '../support/long-suite.ts'
import { etcdV2 } from './etcd-v2/kind.ts'

const FOLDER = new URL('../fixtures/etcd-v2/', import.meta.url)

const ALL = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.json'))
  .map((file) => file.replace('.json', ''))
  .sort()

const SHORT = [
  '01a-bootstrap-3',
  '03b-duplicate-name',
  '04e-size-abc',
  '04m-endpoint-200-json-no-node',
  '04u-register-500',
  '08b-learner-v3',
  '13a-read-only-at-the-end',
  'r06-waiting-founders-killed',
]

// A recorded value that no draw can produce throws, which also fails the test.
test.each(sampleCases(ALL, SHORT))(
  'the simulation matches the etcd 3.4.23 recording %s',
  (name) => {
    const text = readFileSync(new URL(`${name}.json`, FOLDER), 'utf8')

    expect(etcdV2.play(text, name)).toBeUndefined()
  },
)
