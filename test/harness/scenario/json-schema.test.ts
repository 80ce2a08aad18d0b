import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { builtinPath, builtinScenarios } from '../../../src/harness/files/package.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { scenarioJsonSchema } from '../../../src/harness/scenario/schema.ts'
import { scenario } from '../../../src/index.ts'
import { sampleCases } from '../../support/long-suite.ts'

const validate = new Ajv2020({ strict: false, allErrors: true }).compile(scenarioJsonSchema())

/** Returns the paths at which the JSON Schema reports an error. */
function findInvalidPaths(yaml: string): readonly string[] {
  validate(parse(yaml))
  const paths = (validate.errors ?? []).map(({ instancePath }) => instancePath)
  // When no branch of a union matches, Ajv reports each branch and the union itself.
  return [...new Set(paths)].sort()
}

test.each(sampleCases(builtinScenarios()))('the JSON Schema accepts %s', (name) => {
  const file = builtinPath(name)

  expect(findInvalidPaths(readFileSync(file, 'utf8'))).toEqual([])
})

const HEADER = `title: a
etcd-version: "3.4"
seed: 1
duration: 9s
`

test('the JSON Schema rejects invalid names, durations and addresses', () => {
  const invalid = findInvalidPaths(`title: a
etcd-version: "3.3"
seed: 1
duration: soon
bugs: [none]
network: { latency: 1ms...2ms }
machines: [{ name: m1, private-ipv4: 10.0.0.300, boot-at: 5 }]
expect:
  - { at: 1s, holds: nothing }
  - { at: 1s, diagnosis: nothing }
  - { at: 1s, response: a, failure: nothing }
  - { at: 1s, event: { kind: nothing } }
  - { always: nothing }
`)

  expect(invalid).toEqual([
    '/bugs/0',
    '/duration',
    '/etcd-version',
    '/expect/0/holds',
    '/expect/1/diagnosis',
    '/expect/2/failure',
    '/expect/3/event/kind',
    '/expect/4/always',
    '/machines/0/boot-at',
    '/machines/0/private-ipv4',
    '/network/latency',
  ])
})

test('YAML merge keys are supported, and explicit keys take precedence', () => {
  const machines = `machines:
  - &m { name: m1, private-ipv4: 10.0.0.1, region: eu, boot-at: 0s }
  - { <<: *m, name: m2, private-ipv4: 10.0.0.2 }
`
  const parsed = parseScenario(HEADER + machines, { file: 'a.yaml', read: () => undefined })
  const built = scenario({
    title: 'a',
    'etcd-version': '3.4',
    seed: 1,
    duration: '9s',
    machines: [
      { name: 'm1', 'private-ipv4': '10.0.0.1', region: 'eu', 'boot-at': '0s' },
      { name: 'm2', 'private-ipv4': '10.0.0.2', region: 'eu', 'boot-at': '0s' },
    ],
  })

  expect(parsed.machines).toEqual(built.machines)
  expect(findInvalidPaths(HEADER + machines)).toEqual([])
})
