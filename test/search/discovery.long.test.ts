import { describe, expect, test } from 'vitest'
import type { EtcdVersion } from '../../src/base/version.ts'
import { check } from '../../src/frontends/testing/testing.ts'
import {
  DISCOVERY_REQUEST_KINDS,
  listDiscoveryRequests,
} from '../../src/harness/engine/discovery-requests.ts'
import { generateScenario } from '../../src/search/clusters/generate.ts'
import { collectCoverage, listCoveragePoints } from '../../src/search/coverage.ts'
import { generateCases } from '../../src/search/generated.ts'
import { findCase, listSeeds, runText } from './subjects.ts'

const CLUSTER = `etcd-version: "3.6"
cluster: { size: 1, bootstrap: discovery-v3, boot-at: 5s }
duration: 20s
`

describe('the outcome of a registration', () => {
  const ON_ITS_WAY = 'at: 0s, when: { kind: http.requested, machine: m1, purpose: v3-register }'

  test.each([
    ['select: { role: leader, as: l }, allow-failure: true', false, true, true],
    ['drop-response: { from: m1 }', true, false, true],
    ['kill: discovery', true, false, false],
  ])('with the step %s', (step, hasFailed, isAnswered, isCommitted) => {
    const { trace } = runText(`${CLUSTER}steps: [{ ${ON_ITS_WAY}, ${step} }]`)
    const requests = listDiscoveryRequests(trace.of(DISCOVERY_REQUEST_KINDS))

    expect(requests.find(({ name }) => name === 'v3-register')).toMatchObject({
      hasFailed,
      isAnswered,
      isCommitted,
    })
  })
})

test.each<[EtcdVersion, string, string]>([
  ['0.4', 'discovery', 'v04-'],
  ['3.5', 'discovery-v2', 'v2-'],
  ['3.6', 'discovery-v3', 'v3-'],
])(
  'generated bootstraps of etcd %s make each request of %s fail, and leave each write unacknowledged',
  (etcdVersion, bootstrap, prefix) => {
    const fuzz = { etcdVersion, kinds: ['bootstrap'] } as const
    const missing = new Set(listCoveragePoints(fuzz).filter((point) => point.startsWith(prefix)))
    // A bootstrap ends long before the first refresh.
    for (const point of missing) if (point.startsWith('v04-refresh')) missing.delete(point)
    expect(missing).not.toEqual(new Set())

    for (const seed of listSeeds(300)) {
      if (missing.size === 0) break
      if (Object(generateScenario(fuzz, seed).input.cluster).bootstrap !== bootstrap) continue
      for (const point of collectCoverage(generateCases(fuzz, seed).run().run))
        missing.delete(point)
    }

    expect([...missing]).toEqual([])
  },
  300_000,
)

test("a search of a user's scenario makes a service of three members fail over", () => {
  const { run } = findCase(
    `${CLUSTER}discovery: { members: 3 }`,
    { faults: { kinds: ['crash'], max: 1 } },
    ({ run: { trace } }) => {
      const requests = listDiscoveryRequests(trace.of(DISCOVERY_REQUEST_KINDS))
      return new Set(requests.flatMap(({ leader }) => leader ?? [])).size > 1
    },
  )

  expect(run.verdict.kind).toBe('passed')
})

test('check kills the service while the body waits for a late machine', async () => {
  const subject = { 'etcd-version': '0.4', cluster: { size: 1, spares: 1, bootstrap: 'discovery' } }
  const options = { seed: 1, runs: 60, faults: { kinds: ['kill'], max: 1 } } as const
  let kills = 0

  await check(subject, options, async (world) => {
    await world.apply({ boot: 'm2' })
    await world.advance('5s')
    const exits = [...world.simulation.eventsOfKind(new Set(['process.exited']))]
    kills += exits.filter(({ machine }) => machine === 'discovery').length
  })

  expect(kills).toBeGreaterThan(0)
})

test('check aims most runs at discovery if the body only bootstraps', async () => {
  const subject = { 'etcd-version': '0.4', cluster: { size: 1, spares: 1, bootstrap: 'discovery' } }
  const options = { seed: 1, runs: 40, faults: { kinds: ['kill'], max: 1 } } as const
  let interrupted = 0

  await check(subject, options, async (world) => {
    await world.apply({ boot: 'm2' })
    await world.advance('5s')
    const kinds = new Set(['process.exited', 'cluster.join-accepted'] as const)
    const [first] = world.simulation.eventsOfKind(kinds)
    if (first?.event.kind === 'process.exited' && first.machine !== 'm1') interrupted += 1
  })

  expect(interrupted).toBeGreaterThan(options.runs / 2)
})
