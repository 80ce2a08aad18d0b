import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { runScenario } from '../../../src/harness/run/run.ts'
import { lintDocument } from '../../../src/harness/scenario/lint-document.ts'
import { longTest } from '../../support/long-suite.ts'
import { roundTrip } from './round-trip.ts'
import { parse } from './scenario-texts.ts'

const toText = (steps: readonly string[], expectations: readonly string[] = []): string =>
  `cluster: 3\nsteps: [${steps.join(', ')}]\nexpect: [${expectations.join(', ')}]\nduration: 40s`

const actionsOf = (...steps: readonly string[]) =>
  parse(toText(steps)).steps.flatMap(({ actions }) => actions)

const failuresOf = (text: string): readonly string[] =>
  runScenario(parse(text)).failures.map(({ message }) => message)

function errorOf(text: string): string {
  try {
    parse(text)
    return 'no error'
  } catch (error) {
    if (error instanceof SimError) return error.message
    throw error
  }
}

describe('a list of machines', () => {
  test.each([
    'crash: { machine: X, disk: wiped }',
    'kill: { machine: X, signal: SIGTERM }',
    'start: { machine: X, flags: [-h] }',
    'reboot: { machine: X, etcd: { flags: [-h] } }',
    'slow-disk: { machine: X, by: 1s }',
    'clock-skew: { machine: X, by: 1s }',
    'move-dir: { machine: X, path: a, new-path: b }',
    'partition-oneway: { from: X, to: m3 }',
    'delay: { from: m3, to: X, by: 1s }',
    'packet-loss: { from: X, to: "*", rate: 5% }',
    'hold: { from: X, to: m3 }',
    'duplicate: { from: X, to: m3, rate: 5% }',
    'reorder: { from: X, to: m3, rate: 5%, by: 1s }',
    'firewall: { to: X, port: 2380 }',
    'drop-message: { from: X, to: m3 }',
    'drop-response: { from: X }',
    'host: { host: X, state: silent }',
  ])('in { %s } stands for one step for each machine', (template) => {
    const step = (names: string) => `{ at: 1s, ${template.replace('X', names)} }`

    expect(actionsOf(step('[m1, m2]'))).toEqual(actionsOf(step('m1'), step('m2')))
    expect(errorOf(toText([step('[m1, m9]')]))).toContain('Unknown machine "m9"')
    expect(errorOf(toText([step('[]')]))).toContain('at least 1 entry')
  })

  test('at both ends of a link pairs no machine with itself', () => {
    expect(actionsOf('{ at: 1s, partition-oneway: { from: [m1, m2], to: [m1, m2] } }')).toEqual([
      { kind: 'partition-oneway', from: 'm1', to: 'm2' },
      { kind: 'partition-oneway', from: 'm2', to: 'm1' },
    ])
  })

  longTest('in `on` is checked on each machine', () => {
    const steps = ['{ at: 10s, isolate: m3 }', '{ at: 20s, put: { key: /a, value: b, to: m1 } }']
    const check = (expectation: string) => failuresOf(toText(steps, [expectation]))

    expect(check('{ at: 30s, store: { /a: b }, on: [m1, m2] }')).toEqual([])
    expect(check('{ at: 30s, store: { /a: b }, on: [m1, m3] }')).toHaveLength(1)
    expect(check('{ never: { store: { /a: b }, on: [m3, m1] } }')).toHaveLength(1)
  })

  test('in an event pattern matches any of them', () => {
    const count = (names: string, n: number) =>
      `{ at: 9s, event: { kind: machine.crashed, machine: ${names} }, count: ${n} }`
    const steps = ['{ at: 5s, crash: leader, as: old }', '{ at: 1s, crash: m3 }']

    expect(failuresOf(toText(steps, [count('[old, m3]', 2), count('[m3]', 1)]))).toEqual([])
  })
})

describe('`when`', () => {
  const crashes = [
    '{ at: 10s, select: { role: leader, as: old } }',
    '{ at: 12s, crash: follower, duration: 1s }',
    '{ at: 20s, crash: old }',
  ]
  const waitFor = (machine: string) =>
    `{ at: 11s, when: { kind: machine.crashed, machine: ${machine} }, boot: event-machine }`
  const onlyOldBoots = '{ at: 25s, since: 19s, event: { kind: machine.powered-on, machine: old } }'

  longTest.each(['old', 'leader', '[leader]'])('waits for an event on %s', (machine) => {
    const scenario = parse(toText([...crashes, waitFor(machine)], [onlyOldBoots]))

    expect(runScenario(scenario).failures).toEqual([])
    expect(runScenario(roundTrip(scenario)).failures).toEqual([])
  })

  test.each(['olde', 'event-machine'])('rejects the machine %s', (machine) => {
    expect(errorOf(toText([...crashes, waitFor(machine)]))).toContain('Unknown machine')
  })
})

describe('`heal`', () => {
  const faults = [
    '{ at: 10s, crash: m1 }',
    '{ at: 10s, pause: m2, as: nap }',
    '{ at: 10s, firewall: { to: m3 }, as: wall }',
    '{ at: 10s, host: { host: m3, state: silent } }',
  ]
  const healthy = ['{ at: 40s, healthy: true }']

  test('without a name ends every fault', () => {
    expect(failuresOf(toText([...faults, '{ at: 15s, heal: true }'], healthy))).toEqual([])
  })

  test('with names ends only those faults', () => {
    const heal = '{ at: 15s, heal: [nap, wall] }'

    expect(failuresOf(toText([...faults, heal], healthy))).toHaveLength(1)
    expect(failuresOf(toText([...faults.slice(1, 3), heal], healthy))).toEqual([])
  })

  test('boots a machine with two outages once', () => {
    const steps = [
      '{ at: 10s, crash: m1, as: first }',
      '{ at: 11s, crash: m1, as: second }',
      '{ at: 12s, heal: true }',
      '{ at: 20s, stop: m1 }',
    ]
    const staysOff = '{ never: { event: { kind: machine.powered-on } }, since: 20s }'

    expect(failuresOf(toText(steps, [staysOff]))).toEqual([])
  })

  test('resets a skewed clock', () => {
    const steps = ['{ at: 1s, clock-skew: { machine: m1, by: 24h } }', '{ at: 2s, heal: true }']
    const logsOn = (day: string) => `journal: { contains: "2014-08-${day}" }, on: m1`
    const expectations = [
      `{ by: 20s, since: 10s, ${logsOn('10')} }`,
      `{ never: { ${logsOn('11')} }, since: 10s }`,
    ]
    const text = toText([...steps, '{ at: 10s, reboot: m1 }'], expectations)

    expect(failuresOf(`etcd-version: "3.5"\n${text}`)).toEqual([])
  })
})

test.each([
  [['{ at: 1s, start: m1 }'], 'no earlier "start" step'],
  [['{ at: 1s, start: { machine: m1 } }', '{ at: 2s, start: m1 }'], 'already running'],
  [['{ at: 1s, crash: m1, allow-failure: true }', '{ at: 2s, start: m1 }'], 'powered off'],
])('`start: m1` in %j has no effect', (steps, reason) => {
  const machines = 'machines: [{ name: m1, private-ipv4: 10.0.0.1, bare: true }]'

  expect(failuresOf(toText(steps).replace('cluster: 3', machines))).toEqual([
    expect.stringContaining(reason),
  ])
})

test.each([
  ['restart: m1', /"reboot" .* or "kill"/],
  ['crsah: m1', /Did you mean "crash"\? \[/],
  ['sedn: m1', /step\. The reference lists/],
  ['start: { machine: m1, args: [] }', /Use "flags"/],
])('the error for { %s } gives a fix and no list of steps', (step, fix) => {
  const message = errorOf(toText([`{ at: 1s, ${step} }`]))

  expect(message).toMatch(fix)
  expect(message).not.toContain('packet-loss')
})

test.each(['start', 'kill'])('`validate` rejects an unknown program in %s', (type) => {
  const lint = (program: string) =>
    lintDocument('a.yaml', toText([`{ at: 1s, ${type}: { machine: m1, program: ${program} } }`]))

  expect(lint('etcd')).toEqual([])
  expect(lint('ectd')).toMatchObject([
    { severity: 'error', line: 2, hint: expect.stringContaining('Did you mean "etcd"?') },
  ])
})
