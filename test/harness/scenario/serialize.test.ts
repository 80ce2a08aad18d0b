import { describe, expect, test } from 'vitest'
import { builtinPath, builtinScenarios } from '../../../src/harness/files/package.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

describe('serializeScenario', () => {
  test.each(sampleCases(builtinScenarios()))('round-trips %s', (name) => {
    const scenario = loadScenario(builtinPath(name))

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  const withSteps = (...steps: readonly string[]) =>
    parseScenario(
      `{ etcd-version: "3.6", cluster: 3, duration: 9s, steps: [{ ${steps.join(' }, { ')} }] }`,
      { file: 'roles.yaml', read: () => undefined },
    )

  test.each([
    'etcdctl: { run: put a b, to: leader, from: operator }, as: write',
    'etcdctl: { run: move-leader $follower, to: leader }',
    'put: { key: a, value: b, to: leader }',
    'crash: leader',
    'crash: leader, as: old',
    'crash: [leader, m2], duration: 1s',
    'reboot: leader, as: old',
    'partition: [[leader], [followers]], as: split',
    'when: { kind: raft.appended, machine: leader }, pause: follower',
  ])('keeps a step with a role in one piece: %s', (step) => {
    const scenario = withSteps(`at: 5s, ${step}`)

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  test.each([
    'partition-oneway: { from: m1, to: [m2, m3] }, duration: 1s, as: cut',
    'delay: { from: [m1, m2], to: "*", by: 1s }',
    'hold: { from: [m1, m2], to: [m1, m2, m3] }',
    'packet-loss: { from: [m2, m3, m1], to: [m1, m2, m3], rate: 5% }',
    'duplicate: { from: [m1, m2], to: [m3, operator], rate: 5% }',
    'reorder: { from: [leader, m1], to: [followers, m1], rate: 5%, by: 1s }',
    'firewall: { to: [m1, m2], port: 2380 }',
    'drop-message: { from: [m1, m2], to: [m1, m2], nth: 2 }',
    'drop-response: { from: [m1, operator] }',
    'host: { host: [m1, m2], state: silent }',
    'reset-connections: [m1, operator]',
    'crash: { machine: [m1, m2], disk: torn }',
    'upgrade: { machine: [m1, m2], to: "3.5" }',
    'pause: m1, as: a }, { at: 6s, pause: m2, as: b }, { at: 7s, heal: [a, b]',
    'when: { kind: raft.appended }, idle-drop: [event-machine, m1]',
  ])('keeps a step with a list in one piece: %s', (step) => {
    const scenario = withSteps(`at: 5s, ${step}`)

    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  test.each(
    sampleCases([
      ['in order', 'at: 1s, put: { key: a, value: b }'],
      ['moved to another index', 'at: 7s, put: { key: a, value: b }'],
    ]),
  )('keeps the verdict of a fault with an idle link, %s', (_, put) => {
    const fault =
      'at: 5s, delay: { from: leader, to: [followers, operator], by: 5ms }, duration: 1s'
    const scenario = withSteps(put, fault, 'at: 8s, get: { key: a }')
    const [before, after] = [scenario, roundTrip(scenario)].map((one) => runScenario(one))

    expect(before?.verdict.kind).toBe('passed')
    expect([after?.verdict, after?.fingerprint]).toEqual([before?.verdict, before?.fingerprint])
  })

  test('keeps the alias of a role when its step gets another index', () => {
    const scenario = withSteps('at: 6s, crash: leader', 'at: 5s, pause: follower')
    const actionsOf = ({ steps }: typeof scenario) => steps.flatMap(({ actions }) => actions)

    expect(actionsOf(roundTrip(scenario))).toEqual(actionsOf(scenario))
  })

  longTest('moves thousands of steps to a steps file', () => {
    const scenario = loadScenario('scenarios/new-cluster.yaml')
    const steps = Array.from({ length: 20_000 }, (_, index) => ({
      at: index,
      actions: [{ kind: 'full-disk', machine: 'm1', id: `\u2028\ud800 fault ${index}` } as const],
    }))
    const long = { ...scenario, steps, expect: [] }

    expect(serializeScenario(long).yaml.length).toBeLessThan(10_000)
    expect(roundTrip(long).steps).toEqual(steps)
  })

  longTest('keeps a scenario with hundreds of machines small enough to parse', () => {
    const scenario = loadScenario('scenarios/discovery/thirty-machines.yaml')
    const [machine] = scenario.machines
    const userData = `#cloud-config\nssh_authorized_keys:\n${'- filler\n'.repeat(400)}`
    const machines = Array.from({ length: 240 }, (_, index) => ({
      ...machine,
      name: `m${index}`,
      privateIpv4: `10.1.0.${index}`,
      publicIpv4: null,
      machineId: String(index).padStart(32, '0'),
      userData,
    }))
    const long = {
      ...scenario,
      machines,
      discovery: null,
      expect: [],
      narration: { ...scenario.narration, steps: [] },
    }

    expect(roundTrip(long as typeof scenario).machines.map((item) => item.userData)).toEqual(
      machines.map((item) => item.userData),
    )
  })
})
