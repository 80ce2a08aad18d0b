import { expect, test } from 'vitest'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { scenario } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { compareWithFullRun } from './fast-forward.ts'
import { generateLongScenario } from './long-scenarios.ts'

const SEEDS = Array.from({ length: propertyRuns(120) }, (_, index) => index + 1)

test('generated scenarios are the same without fast-forward, and most of them skip', () => {
  const results = SEEDS.map((seed) => {
    const document = generateLongScenario(seed)
    return { document, ...compareWithFullRun(scenario(document)) }
  })

  expect(results.filter(({ difference }) => difference !== undefined)).toEqual([])
  expect(results.filter(({ hasSkipped }) => hasSkipped).length).toBeGreaterThan(SEEDS.length / 2)
}, 900_000)

const parse = (text: string) => parseScenario(text, { file: 'long.yaml', read: () => undefined })

const userData = (unit: string) =>
  JSON.stringify(`variant: flatcar\nversion: 1.0.0\nsystemd:\n  units:\n    - ${unit}\n`)

// In each scenario, a program polls for a deadline that only `fastForwardLimits` tells of.
test.each(
  Object.entries({
    'a periodic compaction': `
cluster: { size: 1, flags: [--auto-compaction-retention=1] }
steps:
  - { at: 10s, etcdctl: put /a 1 }
  - { at: 11s, etcdctl: put /a 2 }
duration: 3h`,
    'the expiry of a lease beside one that is renewed': `
cluster: 1
steps:
  - { at: 10s, etcdctl: lease grant 1500 }
  - { at: 11s, etcdctl: lease grant 30, as: renewed }
  - { at: 12s, etcdctl: lease keep-alive $renewed }
duration: 40m`,
    'the arrival of the user-data of Ignition': `
machines:
  - name: m1
    private-ipv4: 10.10.10.1
    datasources:
      - { provider: config-drive, available: 20m, user-data: ${userData('{ name: etcd-member.service, enabled: true }')} }
duration: 30m`,
  }),
)(
  'a skip does not jump over %s',
  (_, text) => {
    expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
  },
  60_000,
)

test.each([
  [
    'an expectation',
    'cluster: { size: 1, flags: [--no-such-flag] }\nexpect: [{ never: { exit-code: 2 }, since: 59m }]',
  ],
  [
    'a member that stays down',
    `
etcd-version: "3.4"
discovery: { service: registry, size: 1 }
cluster: { size: 2, bootstrap: discovery-v2, boot-at: [3s, 8s] }
steps: [{ at: 12s, crash: m2, duration: 2s }]`,
  ],
])(
  'the failure of %s counts the skipped exits too',
  (_, text) => {
    expect(compareWithFullRun(parse(`${text}\nduration: 1h`))).toEqual({ hasSkipped: true })
  },
  60_000,
)

const RESTARTS =
  'cluster: { size: 1, flags: [--no-such-flag] }\nallow-etcd-failure: true\nduration: 1h'

test.each([
  ['{ contains: "Aug 10 00:41:" }', false],
  ['{ matches: "00:4[0-9]:.* Started" }', false],
  ['{ contains: panic }', true],
  ['{ matches: "panic|fatal error" }', true],
])(
  'a loop is skipped beside never: { journal: %s } only if no line can ever match',
  (text, skips) => {
    const comparison = compareWithFullRun(
      parse(`${RESTARTS}\nexpect: [{ never: { journal: ${text} } }]`),
    )

    expect(comparison.difference).toBeUndefined()
    if (skips) expect(comparison.hasSkipped).toBe(true)
  },
  60_000,
)

test.each(['3.4', '3.6'])(
  'two members of %s without a quorum skip their elections',
  (version) => {
    const text = `
etcd-version: "${version}"
cluster: 5
steps: [{ at: 10s, crash: [m1, m2, m3], duration: 38m }]
expect: [{ at: 42m, healthy: true }]
duration: 42m`

    expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
  },
  120_000,
)

test('a skipped cycle of snapshots has the same journal, whose counters gain digits', () => {
  const text = `
etcd-version: "0.4"
cluster: { size: 3, flags: [-snapshot-count=596] }
steps: [{ at: 20s, isolate: leader }]
duration: 2h`

  expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
}, 120_000)

test.each([
  '{ at: 1h, exit-code: 2 }',
  '{ at: 1h, exit-code: 1 }',
  '{ at: 1h, since: 50m, journal: { contains: no-such-flag } }',
  '{ at: 1h, since: 50m, journal: { contains: "Aug 10 00:41:" } }',
  '{ at: 1h, since: 50m, event: { kind: process.started }, count: 1 }',
  '{ never: { event: { kind: process.started } }, since: 50m }',
])(
  'a loop is skipped before the window of %s, or once that has its match',
  (expectation) => {
    const text = `${RESTARTS}\nexpect: [${expectation}, { always: { leader: none } }]`

    expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
  },
  60_000,
)

test.each(['0.4', '3.6'])(
  'the packets that a link of %s has held in skipped cycles are all delivered',
  (version) => {
    const text = `
etcd-version: "${version}"
cluster: 3
steps: [{ at: 20s, hold: { from: m3, to: [m1, m2], replay: 2s }, duration: 28m }]
duration: 30m`

    expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
  },
  60_000,
)

test('a loop whose restarts coincide with the ends of rounds is skipped, and counted from a window that begins with one', () => {
  const text = `
cluster: { size: 1, boot-at: 9s, flags: [--no-such-flag] }
allow-etcd-failure: true
expect:
  - { at: 3h, since: 2h50m, event: { kind: unit.started }, count: 1 }
  - { always: { leader: none } }
duration: 3h`

  expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
})

test.each([
  '{ at: 42m, since: 40m8s, response: kept, output: { contains: keepalived } }',
  '{ by: 42m, since: 40m8s, response: kept, output: { contains: keepalived } }',
  '{ never: { response: kept, output: { contains: keepalived } }, since: 40m8s }',
])('the output of skipped cycles is not new to %s', (expectation) => {
  const text = `
cluster: 1
steps:
  - { at: 11s, etcdctl: lease grant 30, as: lease }
  - { at: 12s, etcdctl: lease keep-alive $lease, as: kept, allow-failure: true }
  - { at: 40m8s, etcdctl: lease revoke $lease }
expect: [${expectation}]
duration: 42m`

  expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
})

test('the errors about a hanging member name the same source ports, which wrap', () => {
  const text = `
etcd-version: "3.4"
cluster: 3
steps: [{ at: 20s, host: { host: m1, state: hanging } }]
duration: 4h`

  expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
}, 120_000)

test.each([
  'output: { contains: expired }',
  'output: { matches: expired|revoked }',
  'exit-code: 0',
])('a keep-alive is skipped beside never: { %s }, which its end then breaks', (assertion) => {
  const text = `
cluster: 1
steps:
  - { at: 11s, etcdctl: lease grant 30, as: lease }
  - { at: 12s, etcdctl: lease keep-alive $lease, as: kept }
  - { at: 40m8s, etcdctl: lease revoke $lease }
expect: [{ never: { response: kept, ${assertion} } }]
duration: 42m`

  expect(compareWithFullRun(parse(text))).toEqual({ hasSkipped: true })
})
