import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { scenarioJsonSchema } from '../../../src/harness/scenario/schema.ts'
import { builtinScenarios, parseScenario, scenario } from '../../../src/node.ts'

const fits = new Ajv2020({ strict: false, allErrors: true }).compile(scenarioJsonSchema())

/** Places at which an editor shows a mistake. */
function wrongIn(yaml: string): readonly string[] {
  fits(parse(yaml))
  const places = (fits.errors ?? []).map(({ instancePath }) => instancePath)
  // Of an alternative that fits nowhere, each way is told, and the whole.
  return [...new Set(places)].sort()
}

test.each(builtinScenarios())('an editor has nothing against %s', (name) => {
  const file = new URL(`../../../scenarios/${name}.yaml`, import.meta.url)

  expect(wrongIn(readFileSync(file, 'utf8'))).toEqual([])
})

const HEAD = `title: a
edition: "3.4"
seed: 1
ends: 9s
`

test('an editor finds wrong names, spans and addresses', () => {
  const wrong = wrongIn(`title: a
edition: "3.5"
seed: 1
ends: soon
bugs: [none]
network: { latency: 1ms...2ms }
machines: [{ name: m1, private-ipv4: 10.0.0.300, boots: 5 }]
expect:
  - { at: 1s, kept: nothing }
  - { at: 1s, diagnosis: nothing }
  - { at: 1s, response: a, failure: nothing }
  - { at: 1s, event: { kind: nothing } }
  - { always: nothing }
`)

  expect(wrong).toEqual([
    '/bugs/0',
    '/edition',
    '/ends',
    '/expect/0/kept',
    '/expect/1/diagnosis',
    '/expect/2/failure',
    '/expect/3/event/kind',
    '/expect/4/always',
    '/machines/0/boots',
    '/machines/0/private-ipv4',
    '/network/latency',
  ])
})

test('keys of another map can be added by <<, and own ones count first', () => {
  const machines = `machines:
  - &m { name: m1, private-ipv4: 10.0.0.1, region: eu, boots: 0s }
  - { <<: *m, name: m2, private-ipv4: 10.0.0.2 }
`
  const read = parseScenario(HEAD + machines, { file: 'a.yaml', read: () => undefined })
  const written = scenario({
    title: 'a',
    edition: '3.4',
    seed: 1,
    ends: '9s',
    machines: [
      { name: 'm1', 'private-ipv4': '10.0.0.1', region: 'eu', boots: '0s' },
      { name: 'm2', 'private-ipv4': '10.0.0.2', region: 'eu', boots: '0s' },
    ],
  })

  expect(read.machines).toEqual(written.machines)
  expect(wrongIn(HEAD + machines)).toEqual([])
})
