// Written scenarios for the conditions in verdict.ts, baseline.ts and evidence/ that excuse something.
// Each fails without its condition. The other conditions have theirs in evidence/ and verdict.test.ts.

import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import type { SimulationOptions } from '../../../src/harness/engine/simulation-options.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { observeBaseline } from '../../../src/harness/verdict/baseline.ts'
import { markGenerated } from '../../../src/harness/verdict/evidence/faults.ts'
import { decideVerdict, type VerdictOptions } from '../../../src/harness/verdict/verdict.ts'
import { always, eventually, Simulation, sometimes } from '../../../src/index.ts'
import { createSubject, listSeeds, nameExemptions, parseText } from '../../search/subjects.ts'
import { TOYS } from '../../world/toy.ts'

const ONE = 'cluster: 1\nduration: 10s\n'
const THREE = 'cluster: 3\nduration: 15s\n'
const BARE = 'machines: [{ name: m1, private-ipv4: 10.10.10.1, bare: true }]\nduration: 5s\n'

/** Runs a scenario to its end. `faults` are added as a search would add them. */
function finish(text: string, faults = '[]', options: SimulationOptions = {}): Simulation {
  const simulation = Simulation.start(parseText(text), options)
  simulation.scheduleSteps(markGenerated(parseSteps(parse(faults), simulation.stepScope)))
  simulation.runToEnd()
  return simulation
}

/** Returns the messages of the failures and the warnings. */
function listFindings(simulation: Simulation, options?: VerdictOptions): readonly string[] {
  const { failures, warnings } = decideVerdict(simulation, options)
  return [...failures, ...warnings].map(({ message }) => message)
}

describe('a generated fault excuses', () => {
  const CRASH = '[{ at: 4s, crash: m1, duration: 1m }]'

  test.each([
    ['a cluster that ends unhealthy', '', 'ends unhealthy'],
    ['a failed request', 'steps: [{ at: 6s, put: { key: a } }]\nduration: 20s', 'failed'],
    [
      'a step that waits for an event',
      'steps: [{ at: 6s, when: { kind: raft.applied }, kill: m1 }]',
      'never ran',
    ],
    ['an unfinished workload', 'steps: [{ at: 5s, workload: { for: 1s } }]', 'had not finished'],
    [
      'a fault that touches nothing',
      'steps: [{ at: 3s, drop-response: { from: m1 } }]',
      'no effect',
    ],
    [
      'an assertion that has nothing to look at',
      'expect: [{ at: 10s, holds: lease-expires }]',
      'nothing to look at',
    ],
  ])('%s', (_, keys, finding) => {
    const simulation = finish(JSON.stringify({ ...parse(ONE), ...parse(keys) }), CRASH)

    expect(listFindings(simulation)).toContainEqual(expect.stringContaining(finding))
    expect(listFindings(simulation, { hasGeneratedFaults: true })).toEqual([])
  })
})

describe('a property', () => {
  const isDown = (kind: 'always' | 'eventually' | 'sometimes') => [
    { always, eventually, sometimes }[kind]('down', ({ healthy }) => !healthy),
  ]

  test.each(['sometimes', 'eventually'] as const)('`%s` may be false if it is deferred', (kind) => {
    const simulation = finish(ONE, '[]', { properties: isDown(kind) })

    expect(listFindings(simulation)).toHaveLength(1)
    expect(listFindings(simulation, { deferred: [kind] })).toEqual([])
  })

  test.each(['sometimes', 'always'] as const)('`%s` may be false if that is allowed', (kind) => {
    const properties = isDown(kind)

    expect(listFindings(finish(ONE, '[]', { properties, allowViolations: true }))).toHaveLength(1)
    expect(listFindings(finish(ONE, '[]', { properties, allowViolations: ['down'] }))).toEqual([])
  })

  test('`sometimes` may be false in one of many runs', () => {
    const text = `${ONE}properties: [{ sometimes: { healthy: false } }]`

    expect(listFindings(finish(text, '[]', { allowIdleProperties: true }))).toEqual([])
  })
})

describe('a scenario has no finding', () => {
  const SURPLUS = `cluster: { size: 2, bootstrap: discovery, boot-at: [0s, 5s] }
discovery: { size: 1 }
duration: 15s
`
  const STUCK = 'steps: [{ at: 5s, workload: { for: 2s } }, { at: 6s, crash: m1 }]\n'
  const DOWN = '{ at: 10s, healthy: false }'

  test.each([
    [
      'it asserts the diagnosis of its exits',
      `${SURPLUS}expect: [{ at: 15s, diagnosis: full-cluster }]`,
    ],
    [
      'it asserts that diagnosis on the machine',
      `${SURPLUS}expect: [{ at: 15s, diagnosis: full-cluster, on: m2 }]`,
    ],
    [
      'it asserts the diagnosis of its outage',
      `${THREE}steps: [{ at: 6s, crash: [m1, m2] }]\nexpect: [{ at: 15s, diagnosis: quorum-lost }]`,
    ],
    [
      'it asserts that its workload never finishes',
      `${ONE}${STUCK}expect: [${DOWN}, { never: { event: { kind: workload.finished } } }]`,
    ],
    [
      'its unfinished workload is allowed to fail',
      `${ONE}${STUCK.replace('2s }', '2s }, allow-failure: true')}expect: [${DOWN}]`,
    ],
  ])('if %s', (_, text) => {
    expect(listFindings(finish(text))).toEqual([])
  })

  test('if it runs only programs of its own', () => {
    expect(listFindings(finish(BARE))).toHaveLength(1)
    expect(listFindings(finish(BARE, '[]', { programs: TOYS }))).toEqual([])
  })

  test('if its narration is false only after a step from outside', () => {
    const simulation = Simulation.start(
      parseText(
        `${ONE}narration: [{ step: 1, text: A vote., when: { kind: raft.voted, term: 9 } }]`,
      ),
    )
    simulation.apply({ at: '6s', put: { key: 'a' } })
    simulation.runToEnd()

    expect(listFindings(simulation)).toEqual([])
  })
})

test('an unfinished workload is not reported beside the expectation of its end', () => {
  const text = `${ONE}steps: [{ at: 5s, workload: { for: 2s } }, { at: 6s, crash: m1 }]
expect: [{ by: 10s, event: { kind: workload.finished } }]`

  expect(decideVerdict(finish(text)).failures).toMatchObject([{ kind: 'expectation' }])
})

test('a scenario may fail the check that it names as an expected failure', () => {
  const text = `${ONE}expect: [{ at: 10s, healthy: false }]\nexpected-failure: healthy`

  expect(decideVerdict(finish(text)).verdict.kind).toBe('expected-failure')
})

test('a cluster that a fault keeps from forming only gets a warning', () => {
  const text = `${THREE}steps: [{ at: 0s, partition: [[m1], [m2], [m3]] }]`

  expect(decideVerdict(finish(text))).toMatchObject({
    failures: [],
    warnings: [{ subject: 'was never healthy, and ends unhealthy' }],
  })
})

test('a fault that is active but has touched nothing excuses no exit', () => {
  const text = `cluster: { size: 1, flags: ["--listen-client-urls=http://192.0.2.1:2379"] }
steps: [{ at: 0s, drop-response: { from: m1 } }]
duration: 5s`

  expect(decideVerdict(finish(text)).failures).toMatchObject([{ name: 'exit' }])
})

test('a removed member may exit with code 1 before it is ready', () => {
  const text = `${THREE}steps:
  - { at: 6s, stop: m3, duration: 6s }
  - { at: 10s, etcdctl: { run: member remove $m3, to: m1 } }`
  const runs = listSeeds(4).map((seed) => finish(`${text}\nseed: ${seed}`))
  const exits = runs.flatMap((run) => [...run.eventsOfKind(new Set(['process.exited']))])

  expect(exits.map(({ event }) => event)).toContainEqual(expect.objectContaining({ code: 1 }))
  expect(runs.map((run) => decideVerdict(run).evidence.system.exits)).toEqual([0, 0, 0, 0])
})

test('a step without a target does not fail a test again that has caught its error', () =>
  simulate(1, { seed: 1 }, (world) =>
    expect(world.apply({ resume: 'm1' })).rejects.toThrow('had no effect'),
  ))

test('a generated scenario gets no warning for a bug that cannot act in it', () => {
  const scenario = parseText(`${ONE}etcd-version: "0.4"\nbugs: [watch-gap]`)
  const simulation = Simulation.start({ ...scenario, fuzz: { etcdVersion: '0.4' } })
  simulation.runToEnd()

  expect(listFindings(simulation)).toEqual([])
})

describe('the check of recovery', () => {
  const auditOf = (text: string) => observeBaseline(finish(text)).audit?.audit
  const withMix = (mix: string) =>
    `${THREE}allow-etcd-failure: true\nsteps: [{ at: 6s, workload: { for: 1s, mix: { kv: 1, ${mix}: 1 } } }]`

  test('leaves out a member that the baseline keeps paused', () => {
    expect(auditOf(`${THREE}steps: [{ at: 6s, pause: m3 }]`)).toMatchObject({ to: ['m1', 'm2'] })
  })

  test('does not require a member whose join a fault has prevented', () => {
    const text = `cluster: { size: 1, spares: 1 }
steps: [{ at: 10s, join: { machine: m2, timeout: 25s } }]
duration: 40s`
    const result = createSubject(text).run(0, [{ at: '9s', crash: 'm1', duration: '28s' }])

    expect([result.run.failures, nameExemptions(result)]).toEqual([[], ''])
  })

  test('requires no number of members after a workload that changes them, or of a single member', () => {
    expect(auditOf(THREE)).toEqual({ 'min-members': 3 })
    expect(auditOf(withMix('membership'))).toBe(true)
    expect(auditOf(ONE)).toBe(true)
  })

  test.each(['auth', 'alarm'])('allows for what a workload with `%s` may leave behind', (mix) => {
    expect(auditOf(withMix(mix))).toMatchObject({ mix: { [mix]: 1 } })
  })
})
