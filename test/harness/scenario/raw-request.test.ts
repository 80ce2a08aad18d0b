import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import type { Scenario } from '../../../src/index.ts'

const FILES = new Map([
  ['body.bin', 'value=\x00\xff'],
  ['steps.ndjson', '{"at":"3s","stop":"m1"}\n\n{"at":"1s","wipe":"m1"}\n'],
  ['broken.ndjson', '{"at":"3s","stop":"m1"}\n{"at":"3s","stpo":"m1"}\n'],
  ['truncated.ndjson', '{"at":"3s","do'],
])

function read(lines: string): Scenario {
  const text = `title: a
etcd-version: "0.4"
seed: "1"
machines: [{ name: m1, private-ipv4: 10.10.10.1, boot-at: 0s }]
${lines}
duration: 9s
`
  const readBytes = (file: string) => FILES.get(file)
  return parseScenario(text, { file: 'a.yaml', read: () => undefined, readBytes })
}

test('parses raw-request steps verbatim, and disconnect steps', () => {
  const { steps } = read(`steps:
  - at: 1s
    as: ask
    raw-request:
      to: 10.10.10.1:4001
      method: PURGE
      path: /v2/keys/a?b=%20
      headers: [[Host, a], [X-Twice, 1], [X-Twice, 2]]
      body-file: body.bin
  - { at: 1s, raw-request: { to: "10.10.10.1:4001", path: /, from: m1, body: é } }
  - { at: 2s, disconnect: ask }`)

  const to = { host: '10.10.10.1', port: 4001 }
  expect(steps.flatMap(({ actions }) => actions)).toEqual([
    {
      kind: 'raw-request',
      id: 'ask',
      from: 'operator',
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
      kind: 'raw-request',
      id: 'step-2',
      from: 'm1',
      to,
      method: 'GET',
      path: '/',
      headers: [],
      body: '\xc3\xa9',
    },
    { kind: 'disconnect', id: 'ask' },
  ])
})

test('merges the steps of a steps file by time', () => {
  const { steps } = read('steps: [{ at: 2s, boot: m1 }]\nsteps-file: steps.ndjson')

  expect(steps.map(({ at, actions }) => [at, actions[0]?.kind])).toEqual([
    [1_000_000, 'wipe'],
    [2_000_000, 'boot'],
    [3_000_000, 'stop'],
  ])
})

test.each([
  'steps: [{ at: 1s, raw-request: { to: 10.10.10.1, path: / } }]',
  'steps: [{ at: 1s, raw-request: { to: "10.10.10.1:99999", path: / } }]',
  'steps: [{ at: 1s, raw-request: { to: "a:1", path: /, method: "GET /" } }]',
  'steps: [{ at: 1s, raw-request: { to: "a:1", path: /, body: a, body-file: body.bin } }]',
  'steps: [{ at: 1s, raw-request: { to: "a:1", path: /, body-file: none.bin } }]',
  'steps: [{ at: 1s, raw-request: { to: "a:1", path: /, headers: [[Host]] } }]',
  'steps: [{ at: 1s, disconnect: ask }]',
  'steps-file: none.ndjson',
  'steps-file: broken.ndjson',
  'steps-file: truncated.ndjson',
])('rejects with a hint: %s', (lines) => {
  expect(() => read(lines)).toThrowErrorMatchingSnapshot()
})
