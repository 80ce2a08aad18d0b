import { describe, expect, test } from 'vitest'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, SimError, Simulation, seconds } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { roundTrip, withoutSourceInfo } from './round-trip.ts'

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read: () => undefined })

function listErrors(text: string): readonly string[] {
  try {
    parse(text)
    return []
  } catch (error) {
    if (error instanceof SimError) return error.issues.map(({ code, line }) => `${line} ${code}`)
    throw error
  }
}

function simulate(text: string, until: number): Simulation {
  const simulation = Simulation.start(parse(text))
  simulation.runUntil(seconds(until))
  return simulation
}

const listRoles = (simulation: Simulation) =>
  simulation
    .members()
    .map(({ view }) => view.role)
    .sort()

const listActions = ({ trace }: Simulation) =>
  [...trace].flatMap(({ event }) => (event.kind === 'action.applied' ? [event.action] : []))

describe('cluster', () => {
  longTest.each(['0.4', '3.4'])(
    'members of etcd %s rejoin after a crash, a stop and a kill',
    (version) => {
      const simulation = simulate(
        `etcd-version: "${version}"
cluster: 3
steps:
  - { at: 10s, crash: m1, duration: 2s }
  - { at: 20s, stop: m2 }
  - { at: 25s, boot: m2 }
  - { at: 35s, kill: m3 }
duration: 1m`,
        40,
      )
      expect(listRoles(simulation)).toEqual(['follower', 'leader'])
      simulation.runUntil(seconds(60))
      expect(listRoles(simulation)).toEqual(['follower', 'follower', 'leader'])
    },
  )

  test('passes flags and variables to etcd unchanged', () => {
    const name = 'a "b" $c %m \\d'
    const simulation = simulate(
      `etcd-version: "3.4"
machines:
  - { name: m1, private-ipv4: 10.0.0.1, etcd: { flags: ['--name=${name}'] } }
  - { name: m2, private-ipv4: 10.0.0.2, etcd: { env: { ETCD_NAME: '${name}' } } }
duration: 5s`,
      5,
    )
    expect(simulation.members().map(({ view }) => view.name)).toEqual([name, name])
  })

  test('a reboot can change the flags', () => {
    const simulation = simulate(
      `cluster: 1
steps: [{ at: 5s, reboot: { machine: m1, etcd: { flags: [--no-such-flag] } } }]
duration: 20s`,
      4,
    )
    expect(listRoles(simulation)).toEqual(['leader'])
    simulation.runUntil(seconds(20))
    expect(listRoles(simulation)).toEqual([])
  })

  longTest('etcdctl uses all members by default, so it works while any one is down', () => {
    for (const machine of ['m1', 'm2', 'm3']) {
      const { verdict } = runScenario(
        parse(`cluster: 3
steps:
  - { at: 10s, crash: ${machine} }
  - { at: 15s, etcdctl: put a 1, as: write }
expect: [{ at: 21s, response: write, output: OK }]
duration: 21s`),
      )
      expect(verdict.kind).toBe('passed')
    }
  })

  test.each(['0.4', '3.6'])('is serialized as `cluster` again on etcd %s', (version) => {
    const scenario = parse(`etcd-version: "${version}"\ncluster: 3\nduration: 5s`)
    const { yaml } = serializeScenario(scenario)

    expect(yaml).toContain('cluster: 3\n')
    expect(yaml).not.toContain('machines:')
  })

  test.each(sampleCases(['m1', '[m1, m2]']))(
    'etcdctl does not wait for the dead endpoint %s',
    (dead) => {
      const run = runScenario(
        parse(`cluster: 5
steps:
  - { at: 10s, crash: ${dead} }
  - { at: 15s, etcdctl: put /a 1, as: write }
expect: [{ at: 15.5s, response: write, output: OK }]
duration: 16s`),
      )

      expect(run.failures).toEqual([])
    },
  )

  test('survives serialization, with a machine that stays off', () => {
    const scenario = parse(`cluster: { size: 3, flags: [--snapshot-count=5] }
machines: [{ name: m4, private-ipv4: 10.10.10.4, boot-at: never, etcd: { env: { A: b }, files: { /a: b } } }]
steps:
  - { at: 5s, boot: { machine: m4, etcd: { flags: [--name=m4] } } }
  - { at: 6s, etcdctl: get a }
duration: 10s`)
    expect(withoutSourceInfo(roundTrip(scenario))).toEqual(withoutSourceInfo(scenario))
  })

  test.each([
    ['title: a', '1 SCENARIO_NO_MACHINES'],
    ['etcd-version: "9"\ncluster: 3', '1 SCENARIO_BAD_ETCD_VERSION'],
    [
      'cluster: 1\nmachines: [{ name: m1 }, { name: m1, private-ipv4: 10.0.0.1 }]',
      '2 SCENARIO_DUPLICATE_MACHINE',
    ],
    [
      'machines: [{ name: a, private-ipv4: 10.0.0.1, bare: true, etcd: {} }]',
      '1 SCENARIO_UNUSED_WITH_SERVICE',
    ],
  ])('rejects %j', (text, error) => {
    expect(listErrors(`${text}\nduration: 1s`)).toEqual([error])
  })

  test.each(['0', '2.5', 'three', '{ flags: [] }'])(
    'reports only the size in "cluster: %s"',
    (size) => {
      expect(listErrors(`cluster: ${size}\nsteps: [{ at: 0s, crash: m1 }]\nduration: 1s`)).toEqual([
        expect.stringMatching(/^1 /),
      ])
    },
  )
})

describe('roles and aliases in steps', () => {
  const withSteps = (...steps: string[]) =>
    `cluster: 3\nsteps:\n${steps.map((step) => `  - { at: 10s, ${step} }\n`).join('')}duration: 20s`

  const { leader, followers } = (() => {
    const members = simulate(withSteps('heal: true'), 10).members()
    const withRole = (role: string) =>
      members.filter(({ view }) => view.role === role).map(({ machine }) => machine)
    return { leader: withRole('leader')[0], followers: withRole('follower') }
  })()

  const applied = (...steps: string[]) =>
    listActions(simulate(withSteps(...steps), 10)).filter(
      ({ kind }) => kind !== 'select' && kind !== 'boot',
    )

  test.each(
    sampleCases([
      ['isolate: leader', [[leader], followers]],
      ['isolate: followers', [followers, [leader]]],
      ['isolate: m2', [['m2'], ['m1', 'm3']]],
      ['partition: [[leader], [followers]]', [[leader], followers]],
      ['partition: [[leader], [m1, m2, m3]]', [[leader], followers]],
      ['partition: [[leader, follower], [followers]]', [[leader, followers[0]], [followers[1]]]],
    ]),
  )('%s', (step, groups) => {
    expect(applied(`${step}`)).toEqual([{ kind: 'partition', groups }])
  })

  longTest.each([
    'isolate: leader',
    'isolate: followers',
    'pause: followers',
    'etcdctl: member remove $follower',
  ])('%s runs the same after serialization', (step) => {
    const scenario = parse(withSteps(`${step}`))

    expect(runScenario(roundTrip(scenario)).fingerprint).toBe(runScenario(scenario).fingerprint)
  })

  test('a fault on the followers applies to each, and its name heals all', () => {
    const simulation = simulate(withSteps('pause: followers, as: rest', 'heal: rest'), 10)
    expect(listActions(simulation).filter(({ kind }) => kind === 'pause')).toMatchObject(
      followers.map((machine) => ({ machine })),
    )
    expect(simulation.machines().filter(({ paused }) => paused)).toEqual([])
  })

  longTest('an alias can be removed from the cluster', () => {
    for (const removal of ['etcdctl: member remove $gone', 'etcdctl: member remove $follower']) {
      const simulation = simulate(
        withSteps('select: { role: follower, as: gone }', `${removal}`),
        15,
      )
      expect(simulation.members().map(({ machine }) => machine)).not.toContain(followers[0])
      expect(simulation.members()).toHaveLength(2)
    }
    expect(
      applied('etcdctl: { run: member remove $follower, to: leader }, allow-failure: true'),
    ).toMatchObject([{ args: ['member', 'remove', `$${followers[0]}`] }])
  })

  test('a request from the operator needs no target', () => {
    expect(applied('etcdctl: { run: get a, from: operator }')).toEqual(applied('etcdctl: get a'))
  })

  test('etcdctl can use the followers as endpoints', () => {
    expect(applied('etcdctl: { run: get a, to: followers }')).toMatchObject([
      {
        from: 'operator',
        endpoints: followers.map((name) => `http://10.10.10.${name.slice(1)}:2379`),
      },
    ])
  })

  test.each([
    ['etcdctl: { run: get a, from: followers }', 'SCENARIO_SEVERAL_MACHINES'],
    ['etcdctl: member remove $followers', 'SCENARIO_SEVERAL_MACHINES'],
    ['crash: leader, as: m1', 'SCENARIO_BAD_ALIAS'],
    ['select: { role: leader, as: follower }', 'SCENARIO_BAD_ALIAS'],
    ['crash: []', 'SCENARIO_NO_EFFECT'],
    ['boot: []', 'SCENARIO_NO_EFFECT'],
    ['pause: m1, duration: 0s', 'SCENARIO_NO_EFFECT'],
    ['isolate: m9', 'SCENARIO_UNKNOWN_MACHINE'],
  ])('rejects %s', (step, code) => {
    expect(listErrors(withSteps(step))).toEqual([`3 ${code}`])
  })
})

test('rejects a narration that names a step instead of its action, and lists the actions', () => {
  const when = { kind: 'action.applied', 'action.kind': 'isolate' }
  const input = {
    cluster: 3,
    steps: [{ at: '9s', isolate: 'm1' }],
    narration: [{ step: 1, text: 'm1 is cut off.', when }],
    duration: '10s',
  }

  expect(() => scenario(input)).toThrow(/never has the value "isolate".*the kinds partition\./s)
})
