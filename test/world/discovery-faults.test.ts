import { describe, expect, test } from 'vitest'
import type { Duration } from '../../src/base/text/duration.ts'
import { explainStuckCluster } from '../../src/harness/verdict/known-bugs/explain.ts'
import { renderWalkthrough } from '../../src/harness/view/walk.ts'
import { runScenario, Simulation } from '../../src/index.ts'
import { parseText } from '../search/subjects.ts'
import { describeLong, longTest } from '../support/long-suite.ts'

/** The last machine boots at 20 s, so the first two wait for it on etcd 3. */
const toScenario = (version: string, discovery: string, steps: string) =>
  parseText(`etcd-version: "${version}"
cluster: { size: 3, bootstrap: discovery, boot-at: [3s, 4s, 20s] }
discovery: ${discovery}
steps: [${steps}]
duration: 80s`)

function runFor(time: Duration, ...parts: Parameters<typeof toScenario>): Simulation {
  const simulation = Simulation.start(toScenario(...parts))
  simulation.runUntil(time)
  return simulation
}

const listKinds = (run: Simulation, host: string, kinds: readonly string[]) =>
  [...run.eventsOfKind(new Set(kinds))].flatMap(({ machine, event, t }) =>
    machine === host && t > 0 ? event.kind : [],
  )

const SERVICES = [
  ['0.4', '{}'],
  ['3.5', '{ service: public-2019 }'],
  ['3.7', '{}'],
] as const

const OUTAGES = [
  'crash: discovery, duration: 2s',
  'crash: { machine: discovery, disk: torn }, duration: 2s',
  'stop: discovery, duration: 2s',
  'reboot: discovery',
  'kill: discovery',
  'kill: { machine: discovery, signal: SIGTERM }',
  'pause: discovery, duration: 2s',
]

describe.each(SERVICES)('on etcd %s with the service %s', (version, discovery) => {
  longTest.each(OUTAGES)('one cluster forms after %s', (outage) => {
    const run = runFor('80s', version, discovery, `{ at: 7s, ${outage} }`)

    expect(run.registry()?.entries).toHaveLength(3)
    expect(run.healthProblems()).toEqual([])
    expect(run.violations()).toEqual([])
  })

  test('a wiped service forgets its registrations, which violates nothing by itself', () => {
    const wipe = '{ at: 7s, crash: { machine: discovery, disk: wiped }, duration: 1s }'

    const run = runFor('15s', version, discovery, wipe)

    expect(run.registry()?.entries).toEqual([])
    expect(run.violations()).toEqual([])
  })
})

test('a clean shutdown ends the programs before the power goes off', () => {
  const run = runFor('10s', '0.4', '{}', '{ at: 7s, reboot: discovery }')

  const kinds = ['process.exited', 'process.started', 'machine.powered-off', 'machine.powered-on']
  expect(listKinds(run, 'discovery', kinds)).toEqual([
    ...['process.exited', 'process.exited', 'machine.powered-off'],
    ...['machine.powered-on', 'process.started', 'process.started'],
  ])
})

test('a shutdown also ends a program that is about to restart', () => {
  const steps = '{ at: 7s, kill: discovery }, { at: 7.1s, stop: discovery, duration: 100ms }'

  const run = runFor('10s', '0.4', '{}', steps)

  expect(listKinds(run, 'discovery', ['machine.powered-on'])).toHaveLength(1)
})

test('a boot does not start the storage while a step keeps it down', () => {
  const steps = '{ at: 7s, discovery: storage-down }, { at: 8s, reboot: discovery }'

  expect(runFor('12s', '0.4', '{}', steps).world.serviceOutages()).toEqual([
    { host: 'discovery', state: 'etcd is not running' },
  ])
})

test('a machine of etcd 0.4 notices by TCP keep-alive that the service has lost its request', () => {
  const crash = `{ at: 3s, when: { kind: store.changed, machine: discovery }, crash: discovery, duration: 1s }`

  const run = runFor('45s', '0.4', '{}', crash)

  expect(listKinds(run, 'm1', ['http.failed'])).not.toEqual([])
  expect(run.healthProblems()).toEqual([])
})

longTest('the service of 2014 notices by TCP keep-alive that its leader has lost a request', () => {
  const failover = '{ at: 1s, kill: discovery }'
  const crash = `{ at: 3s, when: { kind: discovery.registered }, after: 3ms, crash: [discovery-2, discovery-3], duration: 100ms }`

  const run = runFor('45s', '0.4', '{ members: 3 }', `${failover}, ${crash}`)

  expect(run.healthProblems()).toEqual([])
})

test('a waiting member of v2 discovery whose next read times out is rejected for a known bug', () => {
  const steps = '{ at: 7s, kill: discovery }, { at: 7.5s, pause: discovery, duration: 12s }'

  const run = runFor('40s', '3.5', '{}', steps)

  expect(explainStuckCluster(run)?.name).toBe('registered-but-never-started')
})

describeLong('a service of three members', () => {
  test.each(['host: { host: discovery, state: silent }', 'crash: discovery'])(
    'serves v3 discovery after %s',
    (fault) => {
      expect(
        runFor('60s', '3.6', '{ members: 3 }', `{ at: 10s, ${fault} }`).healthProblems(),
      ).toEqual([])
    },
  )

  test.each([
    ['discovery', 'discovery-2'],
    ['discovery-2', 'discovery'],
  ])('gives a wiped %s of etcd 0.4 the tokens that precede its log', (wiped, other) => {
    const wipe = `{ at: 7s, crash: { machine: ${wiped}, disk: wiped }, duration: 1s }`
    const failover = `{ at: 12s, crash: [${other}, discovery-3] }`

    const run = runFor('13s', '3.5', '{ members: 3 }', `${wipe}, ${failover}`)

    expect(run.registry()?.size).toBe('3')
  })
})

describe('a step that makes no sense for the service', () => {
  test.each([
    'join: discovery',
    'remove-member: discovery',
    'replace-member: discovery',
    'start: discovery',
    'upgrade: { machine: discovery, to: "3.7" }',
    'reboot: { machine: discovery, flags: [--pre-vote] }',
    'pause: { machine: discovery, program: app }',
  ])('is refused: %s', (step) => {
    expect(() => toScenario('3.6', '{}', `{ at: 1s, ${step} }`)).toThrow(
      'which is a host of the discovery service',
    )
  })

  test('is refused for a host that the service lacks', () => {
    expect(() => toScenario('3.6', '{}', '{ at: 1s, crash: discovery-2 }')).toThrow(
      'The discovery service has one host',
    )
    expect(() => parseText('cluster: 3\nsteps: [{ at: 1s, crash: discovery }]')).toThrow(
      'The scenario has no discovery service',
    )
  })

  test('is refused for a file that the etcd 0.4 of the public service of 2014 lacks', () => {
    const wipe = '{ at: 1s, wipe: { machine: discovery, file: wal } }'

    expect(() => toScenario('3.5', '{ service: public-2014 }', wipe)).toThrow('on etcd 0.4')
  })
})

test('a member of etcd 0.4 that restarts and creates the lost _state again has not bootstrapped', () => {
  const steps = `{ at: 25s, crash: { machine: discovery, disk: wiped }, duration: 1s }, { at: 30s, reboot: m2 }`

  const run = runFor('40s', '0.4', '{}', steps)

  expect(listKinds(run, 'm2', ['discovery.state-created'])).toHaveLength(1)
  expect(run.violations()).toEqual([])
})

longTest('a walkthrough shows an outage of the service', () => {
  const run = runScenario(toScenario('0.4', '{}', '{ at: 7s, crash: discovery, duration: 1s }'))

  expect(renderWalkthrough(run, { next: [] }).join('\n')).toMatch(
    /7\.000s +✗ power lost.*\n +8\.000s +┊ power on.*\n +9\.000s +● up/,
  )
})

test('a report names a host of the service that is down', () => {
  const scenario = parseText(`cluster: { size: 3, bootstrap: discovery }
steps: [{ at: 0s, crash: discovery }]
expect: [{ at: 5s, healthy: true }]
duration: 5s`)

  expect(runScenario(scenario).report().otherMachines).toContainEqual({
    subject: 'discovery',
    text: 'powered off',
  })
})

test('a report gives the error with which the etcd of the service exits', () => {
  const scenario = parseText(`cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 0s, 8s] }
steps: [{ at: 4s, corrupt-disk: discovery }, { at: 4s, kill: discovery }]
expect: [{ at: 10.5s, healthy: true }]
duration: 10.5s`)

  expect(runScenario(scenario).report().otherMachines).toContainEqual({
    subject: 'discovery',
    text: expect.stringContaining('crc mismatch'),
  })
})

longTest('a cluster that never forms because its token is lost fails the run', () => {
  const scenario = parseText(`etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery, boot-at: [0s, 0s, 9s] }
steps: [{ at: 5s, crash: { machine: discovery, disk: wiped }, duration: 1s }]
duration: 16s`)

  expect(runScenario(scenario).failures).toMatchObject([
    { message: expect.stringMatching(/^etcd stays down on m3: .*Key not found/) },
  ])
})

test('the hint for a registry on a declared machine names the key "discovery"', () => {
  const url = 'http://10.10.10.9:4001/v2/keys/token'
  const machine = (name: string, ip: string, ...flags: string[]) => ({
    name,
    'private-ipv4': ip,
    'boot-at': flags.length > 0 ? '5s' : '0s',
    etcd: { flags: [`-name=${name}`, `-addr=${ip}:4001`, ...flags] },
  })
  const machines = [machine('own', '10.10.10.9'), machine('a', '10.10.10.1', `-discovery=${url}`)]
  const scenario = parseText(JSON.stringify({ 'etcd-version': '0.4', machines, duration: '10s' }))

  expect(runScenario(scenario).failures).toMatchObject([
    { name: 'no-cluster', received: expect.stringContaining('the key "discovery"') },
  ])
})
