import { expect, test } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import { check } from '../../src/frontends/testing/testing.ts'
import { documentFromText } from '../../src/search/document.ts'
import { profileCluster } from '../../src/search/faults/cluster-profile.ts'
import { toMicros } from '../../src/search/faults/space.ts'
import { type CaseOptions, runBaseline } from '../../src/search/scenario-cases.ts'
import { findBootstrapEnd } from '../../src/search/service-end.ts'
import { listSeeds, openDocument } from './subjects.ts'

const V2 = 'etcd-version: "3.5"\ncluster: { size: 3, spares: 1, bootstrap: discovery }'
const V3 = 'cluster: { size: 3, bootstrap: discovery }\ndiscovery: { members: 3 }'
const AT_THIRD_HOST = `etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
discovery: { url: "http://10.10.10.202:4001/v2/keys/registry/token", ip: 10.10.10.200, members: 3 }`

function toDocument(cluster: string, steps: readonly string[]) {
  const lines = steps.map((step, index) => `{ at: ${12 + index}s, ${step}, allow-failure: true }`)
  const text = `${cluster}\nsteps: [${lines}]\nduration: 25s`
  return documentFromText(text, { file: 'c.yaml', read: () => undefined })
}

function findEnd(cluster: string, ...steps: string[]) {
  const { simulation } = runBaseline(toDocument(cluster, steps), '1')
  return findBootstrapEnd(
    simulation,
    profileCluster(simulation, { origin: 0, end: simulation.now }),
  )
}

test.each([
  [V2, 'crash: discovery'],
  [V2, 'stop: discovery'],
  [V2, 'isolate: discovery'],
  [V2, 'wipe: discovery'],
  [V2, 'discovery: refusing'],
  [V2, 'discovery: unknown-host'],
  [V2, 'host: { host: discovery, state: silent }'],
  [V2, 'crash: { machine: discovery, disk: wiped }, duration: 1s'],
  [V2, 'packet-loss: { from: "*", to: discovery, rate: 100% }'],
  [V2, 'hold: { from: "*", to: discovery }'],
  [V2, 'partition-oneway: { from: [m1, m2, m3], to: discovery }'],
  [AT_THIRD_HOST, 'crash: discovery-3'],
  [V2, 'join: m4', 'get: { key: a }', 'get: { key: a }', 'get: { key: a }', 'crash: discovery'],
  [V2, 'firewall: { to: discovery, action: reject }'],
  [V2, 'firewall: { port: 443, action: drop }'],
  [V2, 'dns: { state: unknown-host }'],
  [V2, 'dns: { state: silent, name: discovery.etcd.io }'],
  [V2, ...['m1', 'm2', 'm3'].map((machine) => `partition: [[${machine}], [discovery]]`)],
  [V3, 'crash: discovery-2', 'crash: discovery-3'],
])('finds the end of the bootstrap in %s, before %s', (cluster, ...steps) => {
  expect(findEnd(cluster, ...steps)).toBeLessThan(seconds(12))
})

test.each([
  [V2, 'crash: m1'],
  [V2, 'isolate: m1'],
  [V2, 'crash: discovery, duration: 1m'],
  [V2, 'crash: discovery', 'boot: discovery'],
  [V2, 'discovery: silent', 'discovery: up'],
  [V2, 'delay: { from: "*", to: discovery, by: 5ms }'],
  [V2, 'firewall: { to: discovery, port: 22, action: drop }'],
  [V2, 'firewall: { from: m1, to: discovery, action: drop }'],
  [V2, 'firewall: { to: discovery, action: drop }', 'firewall: { to: discovery, action: accept }'],
  [V2, 'dns: { state: silent, name: example.com }'],
  [V2, 'dns: { state: silent, from: m1 }'],
  [V2, 'packet-loss: { from: "*", to: discovery, rate: 50% }'],
  [V2, 'crash: discovery', 'stop-faults: true'],
  [
    V2,
    'backup-disk: discovery',
    'crash: { machine: discovery, disk: wiped }',
    'restore-disk: discovery',
    'boot: discovery',
  ],
  [AT_THIRD_HOST, 'crash: discovery'],
  [V3, 'dns: { state: silent }'],
  [V3, 'discovery: unknown-host'],
  [V3, 'crash: discovery'],
  ['cluster: 3', 'crash: m1'],
])('%s keeps its service in spite of %s', (cluster, ...steps) => {
  expect(findEnd(cluster, ...steps)).toBeUndefined()
})

test.each<[string, string, CaseOptions, boolean]>([
  ['ends its service', 'crash: discovery', {}, true],
  ['has its own `after`', 'crash: discovery', { faults: { after: '0s' } }, false],
  ['has an early `within`', 'crash: discovery', { faults: { within: '1s' } }, false],
  ['loses its service for a while', 'crash: discovery, duration: 2s', {}, false],
])('a scenario that %s says whether its bootstrap had faults', (_, step, options, isSpared) => {
  const results = listSeeds(4).map((seed) =>
    openDocument(toDocument(V2, [step]), seed, options).run(),
  )
  const first = Math.min(...results.flatMap(({ faults }) => faults.map(({ at }) => toMicros(at))))

  expect(first >= seconds(1)).toBe(isSpared)
  for (const { gaps } of results)
    expect(gaps?.omissions.some(({ kind }) => kind === 'bootstrap')).toBe(isSpared)
})

test('a strict check from power-on spares the bootstrap too, and passes', async () => {
  const { untested } = await check(
    {
      strict: true,
      cluster: { size: 3, bootstrap: 'discovery' },
      steps: [{ at: '12s', wipe: 'discovery', 'allow-failure': true }],
      duration: '20s',
    },
    { from: 'power-on', seed: 1, runs: 3 },
  )

  expect(untested).toEqual([{ kind: 'bootstrap', runs: 3 }])
})
