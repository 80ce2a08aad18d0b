// The classic failures of discovery must stay short to write, and must depend on their fault.
import { expect, test } from 'vitest'
import { parseScenario } from '../src/harness/scenario/parse.ts'
import { runScenario } from '../src/index.ts'
import { longTest } from './support/long-suite.ts'

const MAX_LINES = 12

const EXAMPLES = [
  {
    name: 'a stale token',
    fault: 'wipe',
    text: `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 20s, crash: [m1, m2, m3], duration: 5s }
  - { at: 21s, wipe: [m1, m2, m3] }
expect:
  - { at: 15s, healthy: true }
  - { at: 60s, healthy: false, diagnosis: stale-token }
duration: 60s`,
  },
  {
    name: 'a partition during bootstrap',
    fault: 'partition',
    text: `etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 0s, partition: [[m1, m2], [m3]], duration: 30s }
expect:
  - { at: 29s, registry: [m1, m2, m3], members: [m1, m2] }
  - { by: 29s, exit-code: 1, on: m3 }
  - { at: 60s, healthy: true }
  - { always: one-cluster-per-token }
duration: 60s`,
  },
  {
    name: 'an expired registration',
    fault: 'crash',
    text: `etcd-version: "0.4"
cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 8d] }
steps:
  - { at: 10s, crash: m1 }
expect:
  - { at: 6d, registry: [m1] }
  - { at: 7d1m, registry: [], discovery-state: started }
  - { at: 8d10s, healthy: false, diagnosis: dead-cluster }
duration: 8d10s`,
  },
]

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read: () => undefined })

longTest.each(EXAMPLES)('$name is short, and passes with several seeds', ({ text }) => {
  expect(text.split('\n').length).toBeLessThanOrEqual(MAX_LINES)
  for (const seed of ['1', '2', '3'])
    expect(runScenario(parse(text), { seed }).failures).toEqual([])
})

longTest.each(EXAMPLES)('$name fails without its $fault', ({ text, fault }) => {
  const without = text
    .replace(new RegExp(`.* ${fault}: .*\n`), '')
    .replace('steps:\nexpect', 'expect')
  expect(runScenario(parse(without)).failures).toContainEqual(
    expect.objectContaining({ kind: 'expectation' }),
  )
})

test('the stale token is harmless to a static bootstrap', () => {
  const text = EXAMPLES[0]?.text.replace('bootstrap: discovery', 'bootstrap: static') ?? ''
  expect(runScenario(parse(text)).failures).toMatchObject([
    { kind: 'expectation', location: { line: 8 } },
  ])
})
