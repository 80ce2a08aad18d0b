import { expect, test } from 'vitest'
import { runText } from '../search/subjects.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { checkHealthy } from './healthy.ts'

const SEEDS = Array.from({ length: propertyRuns(200) }, (_, index) => index + 1)

test.each(['0.4', '3.4', '3.6'] as const)(
  'on %s, healthy says whether a write and a read through each member succeed',
  (version) => {
    const results = SEEDS.map((seed) => checkHealthy(seed, version))
    const disagreements = results.flatMap(({ disagreement }) => disagreement ?? [])

    expect(disagreements.filter(({ exception }) => exception === undefined)).toEqual([])
    expect(results.filter(({ wasHealthy }) => wasHealthy).length).toBeGreaterThan(
      0.8 * SEEDS.length,
    )
  },
  600_000,
)

test('a member of 0.4 that keeps the log of a lost cluster is not healthy', () => {
  const { failures } = runText(`
etcd-version: "0.4"
allow-etcd-failure: true
cluster: { size: 1, spares: 1 }
steps:
  - { at: 4s, join: m2 }
  - { at: 8s, put: { key: /old, value: a } }
  - { at: 12s, crash: { machine: m1, disk: wiped }, duration: 1s }
expect: [{ at: 40s, healthy: true }]
duration: 40s
`)

  expect(failures.map(({ message }) => message)).toContain(
    'etcd on m2 is outside the cluster of the rest.',
  )
})
