import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { withoutSourceInfo } from './round-trip.ts'

/** In eu, m4 is a spare and `client` is bare. The region m1 has the name of a machine. */
const parse = (rest: string) =>
  parseScenario(
    `cluster: { size: 3, spares: 1 }
machines:
  - { name: m1, region: eu }
  - { name: m2, region: eu }
  - { name: m3, region: us }
  - { name: m4, region: eu }
  - { name: client, region: eu, bare: true, public-ipv4: 203.0.113.50 }
  - { name: other, region: m1, bare: true, public-ipv4: 203.0.113.51 }
duration: 30s
${rest}`,
    { file: 'a.yaml', read: () => undefined },
  )

const step = (fields: string) => `steps: [{ at: 10s, ${fields} }]`
const afterJoin = (at: string) => `steps: [{ at: ${at}, crash: X }, { at: 10s, join: m4 }]`

test.each([
  [step('crash: X'), '[m1, m2, client]'],
  [step('reboot: { machine: X }'), '[m1, m2, client]'],
  [step('upgrade: { machine: X, to: "3.7" }'), '[m1, m2]'],
  [step('remove-member: X'), '[m1, m2]'],
  [step('join: X'), '[m4]'],
  [step('start: { machine: X }'), '[client]'],
  [step('isolate: X'), '[m1, m2, m4, client]'],
  [step('partition: [[X], [m3]]'), 'm1, m2, m4, client'],
  [step('partition-oneway: { from: X, to: m3 }'), '[m1, m2, m4, client]'],
  [step('reset-connections: X'), '[m1, m2, m4, client]'],
  [step('workload: { for: 1s, to: [X] }'), 'm1, m2'],
  [step('audit: { to: X }'), '[m1, m2]'],
  [step('stop: [m1, X]'), 'm2, client'],
  [step('when: { kind: raft.became-leader, machine: X }, crash: m3'), '[m1, m2, m4, client]'],
  [afterJoin('5s'), '[m1, m2, client]'],
  [afterJoin('20s'), '[m1, m2, m4, client]'],
  ['expect: [{ at: 9s, members: [X, m3] }]', 'm1, m2'],
  ['expect: [{ at: 9s, store: { a: b }, on: X }]', '[m1, m2]'],
  [`${step('join: m4')}\nexpect: [{ at: 20s, members: [X] }]`, 'm1, m2, m4'],
])('in %s, a region stands for %s', (text, machines) => {
  const resolve = (names: string) => withoutSourceInfo(parse(text.replace('X', names)))

  expect(resolve('eu')).toEqual(resolve(machines))
})

test('a machine or an alias wins over a region of the same name', () => {
  const { steps } = parse(
    'steps: [{ at: 8s, select: { role: leader, as: us } }, { at: 9s, crash: [m1, us] }]',
  )

  expect(steps[1]?.actions).toMatchObject([{ machine: 'm1' }, { machine: 'us' }])
})

test('a region is no single machine, and cannot be on both sides of a partition', () => {
  expect(() => parse('expect: [{ at: 9s, leader: us }]')).toThrow('Unknown machine "us"')
  expect(() => parse(step('partition: [[eu], [m1, m3]]'))).toThrow('DUPLICATE_PARTITION_HOST')
})

test('a step that a test applies knows which spares have joined', () => {
  const scenario = parse(step('join: m4'))
  const killedAt = (now: number) =>
    parseSteps({ kill: 'eu' }, { scenario, now })[0]?.actions.map((one) => Object(one).machine)

  expect([killedAt(5e6), killedAt(20e6)]).toEqual([
    ['m1', 'm2'],
    ['m1', 'm2', 'm4'],
  ])
})
