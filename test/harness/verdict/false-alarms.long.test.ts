// Correct behaviour that the verdict must not take for a defect. test/planted has defects with the same symptoms.

import { expect, test } from 'vitest'
import { runText } from '../../search/subjects.ts'

test('a key may outlive its TTL until a member that returns has restored the quorum', () => {
  const { verdict } = runText(`etcd-version: "0.4"
cluster: 3
steps:
  - { at: 10s, put: { key: /lock, value: a, ttl: 5 } }
  - { at: 10s, crash: m3, duration: 2s }
  - { at: 11s, isolate: follower, duration: 10s }
  - { at: 18s, put: { key: /lock, value: b, prev-exist: false }, allow-failure: true }
expect:
  - { at: 40s, linearizable: true }
duration: 40s`)

  expect(verdict.kind).toBe('passed')
})

test('names shutdown-waits-for-frozen-peer if the peer is in discovery', () => {
  const run = runText(`etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
steps:
  - { at: 21s, wipe: [m3] }
  - { at: 45s, reboot: { machine: [m1, m2, m3], flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
duration: 1m40s
seed: "1"`)
  const named = [...(run.verdict.knownBugs ?? []), ...run.report().notes].join()

  expect(named).toContain('shutdown-waits-for-frozen-peer')
  expect(run.failures.filter(({ knownBug }) => knownBug === undefined)).toEqual([])
})
