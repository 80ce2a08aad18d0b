import { expect, test } from 'vitest'
import { parseScenario, type Scenario } from '../../../src/index.ts'

const FILES = new Map([
  ['body.bin', 'value=\x00\xff'],
  ['steps.ndjson', '{"at":"3s","do":{"stop":"m1"}}\n\n{"at":"1s","do":{"hang-up":"ask"}}\n'],
  ['broken.ndjson', '{"at":"3s","do":{"stop":"m1"}}\n{"at":"3s","do":{"stpo":"m1"}}\n'],
  ['cut.ndjson', '{"at":"3s","do'],
])

function read(lines: string): Scenario {
  const text = `title: a
edition: "0.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, boots: 0s }]
${lines}
ends: 9s
`
  const readBytes = (file: string) => FILES.get(file)
  return parseScenario(text, { file: 'a.yaml', read: () => undefined, readBytes })
}

test('a relay step says a request word for word, and hang-up ends it', () => {
  const { steps } = read(`steps:
  - at: 1s
    as: ask
    do:
      relay:
        to: 10.10.10.1:4001
        method: PURGE
        path: /v2/keys/a?b=%20
        headers: [[Host, a], [X-Twice, 1], [X-Twice, 2]]
        body-file: body.bin
  - { at: 1s, do: { relay: { to: "10.10.10.1:4001", path: /, via: m1, body: é } } }
  - { at: 2s, do: { hang-up: ask } }`)

  const to = { host: '10.10.10.1', port: 4001 }
  expect(steps.flatMap(({ does }) => does)).toEqual([
    {
      kind: 'relay',
      id: 'ask',
      via: 'operator',
      to,
      method: 'PURGE',
      path: '/v2/keys/a?b=%20',
      headers: [
        ['Host', 'a'],
        ['X-Twice', '1'],
        ['X-Twice', '2'],
      ],
      body: 'value=\x00\xff',
    },
    {
      kind: 'relay',
      id: 'step-2',
      via: 'm1',
      to,
      method: 'GET',
      path: '/',
      headers: [],
      body: '\xc3\xa9',
    },
    { kind: 'hang-up', id: 'ask' },
  ])
})

test('steps of a file beside the scenario are taken in by their times', () => {
  const { steps } = read('steps: [{ at: 2s, do: { boot: m1 } }]\nmore-steps: steps.ndjson')

  expect(steps.map(({ at, does }) => [at, does[0]?.kind])).toEqual([
    [1_000_000, 'hang-up'],
    [2_000_000, 'boot'],
    [3_000_000, 'stop'],
  ])
})

test.each([
  'steps: [{ at: 1s, do: { relay: { to: 10.10.10.1, path: / } } }]',
  'steps: [{ at: 1s, do: { relay: { to: "10.10.10.1:99999", path: / } } }]',
  'steps: [{ at: 1s, do: { relay: { to: "a:1", path: /, method: "GET /" } } }]',
  'steps: [{ at: 1s, do: { relay: { to: "a:1", path: /, body: a, body-file: body.bin } } }]',
  'steps: [{ at: 1s, do: { relay: { to: "a:1", path: /, body-file: none.bin } } }]',
  'steps: [{ at: 1s, do: { relay: { to: "a:1", path: /, headers: [[Host]] } } }]',
  'steps: [{ at: 1s, do: { hang-up: ask }, as: ask }]',
  'more-steps: none.ndjson',
  'more-steps: broken.ndjson',
  'more-steps: cut.ndjson',
])('is refused with a remedy: %s', (lines) => {
  expect(() => read(lines)).toThrowErrorMatchingSnapshot()
})
