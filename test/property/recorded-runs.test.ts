import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  type Action,
  ms,
  type Scenario,
  Simulation,
  scenario,
  seconds,
} from '../../src/index.ts'
import { threeMachines } from '../harness/run/small-scenario.ts'
import { readAgain } from '../harness/scenario/written.ts'

const machine = fc.constantFrom('m1', 'm2', 'm3')
const host = fc.constantFrom('m1', 'm2', 'm3', 'discovery')
const ends = { from: host, to: host }
const byUs = fc.nat(seconds(2))
const perMillion = fc.nat(400_000)
const of = <K extends Action['kind']>(kind: K) => fc.constant(kind)

/** What goes wrong, and what clients ask meanwhile. */
const acts = (port: number): fc.Arbitrary<Action> =>
  fc.oneof(
    fc.record({ kind: fc.constantFrom('boot', 'stop', 'reboot', 'pause', 'resume'), machine }),
    fc.record({ kind: of('crash'), machine, disk: fc.constantFrom('kept', 'torn', 'wiped') }),
    host.map((alone) => {
      const rest = ['m1', 'm2', 'm3', 'discovery'].filter((name) => name !== alone)
      return { kind: 'partition', groups: [[alone], rest] } as const
    }),
    fc.record({ kind: of('heal') }),
    fc.record({ kind: of('slow'), ...ends, byUs }),
    fc.record({ kind: fc.constantFrom('lose', 'duplicate'), ...ends, perMillion }),
    fc.record({ kind: of('reorder'), ...ends, perMillion, byUs }),
    fc.record({ kind: of('skew'), machine, byUs, driftPpm: fc.integer({ min: -9, max: 9 }) }),
    fc.tuple(fc.uuid(), fc.integer({ min: 1, max: 3 }), fc.string()).map(([id, number, value]) => ({
      kind: 'request' as const,
      id,
      via: 'operator',
      method: 'PUT' as const,
      url: `http://10.10.10.${number}:${port}/v2/keys/a`,
      headers: [['Content-Type', 'application/x-www-form-urlencoded']] as const,
      body: `value=${encodeURIComponent(value)}`,
      redirects: 3,
      timeoutUs: seconds(3),
    })),
  )

/** Where a run stands when something is done: at a time, or in the middle of one. */
const stop = fc.oneof(
  fc.record({ us: fc.oneof(fc.constant(0), fc.nat(seconds(3))) }),
  fc.record({ events: fc.nat(400) }),
)
const how = fc.constantFrom('apply', 'plan', 'listen')

const sized = scenario({
  title: 'Three machines',
  edition: '3.4',
  seed: '1',
  machines: [1, 2, 3].map((number) => ({
    name: `m${number}`,
    'private-ipv4': `10.10.10.${number}`,
    bare: true,
  })),
  steps: [1, 2, 3].map((number) => ({
    at: '0s',
    do: {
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
    },
  })),
  discovery: { url: 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3' },
  ends: '20s',
})

test.each<[string, Scenario, number]>([
  ['0.4', threeMachines(), 4001],
  ['3.4', sized, 2379],
])('a run of etcd %s with whatever was done to it is a story that repeats it', (_, story, port) => {
  const done = fc.array(fc.record({ stop, how, does: acts(port) }), { maxLength: 12 })

  fc.assert(
    fc.property(fc.nat(), done, (seed, acted) => {
      const run = Simulation.start(story, { seed: String(seed) })
      for (const { stop, how, does } of acted) {
        const from = run.events
        if ('us' in stop) run.runUntil(run.now + stop.us)
        else run.runUntil(() => run.events >= from + stop.events, { by: run.now + seconds(3) })
        if (how === 'listen') run.once('*', () => run.apply(does))
        else if (how === 'apply') run.apply(does)
        else run.plan(run.now + ms(1), does)
      }
      run.runUntil(run.now + seconds(2))

      const recorded = readAgain(run.recorded())
      const again = Simulation.start(recorded)
      again.runUntil(recorded.endsAt)

      expect([...again.trace]).toEqual([...run.trace])
      expect(again.fingerprint).toBe(run.fingerprint)
    }),
    { numRuns: 25 },
  )
})
