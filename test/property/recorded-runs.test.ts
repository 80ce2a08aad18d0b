import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms } from '../../src/base/time.ts'
import { type Scenario, Simulation, scenario, seconds } from '../../src/index.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { threeMachines } from '../harness/engine/small-scenario.ts'
import { roundTrip } from '../harness/scenario/round-trip.ts'
import { propertyRuns } from '../support/long-suite.ts'

const machine = fc.constantFrom('m1', 'm2', 'm3')
const host = fc.constantFrom('m1', 'm2', 'm3', 'discovery')
const link = { from: host, to: host }
const byUs = fc.integer({ min: 1, max: seconds(2) })
const perMillion = fc.integer({ min: 1, max: 400_000 })
const of = <K extends Action['kind']>(kind: K) => fc.constant(kind)

/** Faults and client requests. */
const actions = (port: number): fc.Arbitrary<Action> =>
  fc.oneof(
    fc.record({ kind: fc.constantFrom('boot', 'stop', 'reboot', 'pause', 'resume'), machine }),
    fc.record({ kind: of('crash'), machine, disk: fc.constantFrom('kept', 'torn', 'wiped') }),
    host.map((isolated) => {
      const rest = ['m1', 'm2', 'm3', 'discovery'].filter((name) => name !== isolated)
      return { kind: 'partition', groups: [[isolated], rest] } as const
    }),
    fc.record({ kind: of('heal') }),
    fc.record({ kind: of('delay'), ...link, byUs }),
    fc.record({ kind: fc.constantFrom('packet-loss', 'duplicate'), ...link, perMillion }),
    fc.record({ kind: of('reorder'), ...link, perMillion, byUs }),
    fc.record({ kind: of('clock-skew'), machine, byUs, driftPpm: fc.integer({ min: -9, max: 9 }) }),
    fc.tuple(fc.uuid(), fc.integer({ min: 1, max: 3 }), fc.string()).map(([id, number, value]) => ({
      kind: 'request' as const,
      id,
      from: 'operator',
      method: 'PUT' as const,
      url: `http://10.10.10.${number}:${port}/v2/keys/a`,
      headers: [['Content-Type', 'application/x-www-form-urlencoded']] as const,
      body: `value=${encodeURIComponent(value)}`,
      redirects: 3,
      timeoutUs: seconds(3),
    })),
  )

/**
 * Where to pause before an action: after a duration, or after a number of events, which may fall
 * between two events with the same timestamp.
 */
const stop = fc.oneof(
  fc.record({ us: fc.oneof(fc.constant(0), fc.nat(seconds(3))) }),
  fc.record({ events: fc.nat(400) }),
)
const how = fc.constantFrom('apply', 'plan', 'listen')

const staticCluster = scenario({
  title: 'Three machines',
  'etcd-version': '3.4',
  seed: '1',
  // m4 runs nothing. As a possible user of the discovery service, it lets the faults target that host.
  machines: [1, 2, 3, 4].map((number) => ({
    name: `m${number}`,
    'private-ipv4': `10.10.10.${number}`,
    bare: true,
  })),
  steps: [1, 2, 3].map((number) => ({
    at: '0s',
    start: {
      machine: `m${number}`,
      env: {
        ETCD_NAME: `m${number}`,
        ETCD_INITIAL_CLUSTER: [1, 2, 3].map((n) => `m${n}=http://10.10.10.${n}:2380`).join(),
        ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://10.10.10.${number}:2380`,
        ETCD_LISTEN_PEER_URLS: `http://10.10.10.${number}:2380`,
        ETCD_LISTEN_CLIENT_URLS: `http://10.10.10.${number}:2379`,
        ETCD_ADVERTISE_CLIENT_URLS: `http://10.10.10.${number}:2379`,
      },
    },
  })),
  discovery: { url: 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3' },
  duration: '20s',
})

test.each<[string, Scenario, number]>([
  ['0.4', threeMachines(), 4001],
  ['3.4', staticCluster, 2379],
])('toScenario reproduces an etcd %s run with arbitrary external actions', (_, input, port) => {
  // No step can describe a fault on the link from a host to itself.
  const action = actions(port).filter((one) => !('to' in one && one.from === one.to))
  const externalActions = fc.array(fc.record({ stop, how, action }), { maxLength: 12 })

  fc.assert(
    fc.property(fc.nat(), externalActions, (seed, steps) => {
      const run = Simulation.start(input, { seed: String(seed) })
      for (const { stop, how, action } of steps) {
        const from = run.eventCount
        if ('us' in stop) run.runUntil(run.now + stop.us)
        else run.runUntil(() => run.eventCount >= from + stop.events, { by: run.now + seconds(3) })
        if (how === 'listen') run.once('*', () => run.applyAction(action))
        else if (how === 'apply') run.applyAction(action)
        else run.schedule(run.now + ms(1), action)
      }
      run.runUntil(run.now + seconds(2))

      const recorded = roundTrip(run.toScenario())
      const replay = Simulation.start(recorded)
      replay.runUntil(recorded.endsAt)

      expect([...replay.trace]).toEqual([...run.trace])
      expect(replay.fingerprint).toBe(run.fingerprint)
    }),
    { numRuns: propertyRuns(25) },
  )
})
