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

test.each([
  [
    'shutdown-waits-for-frozen-peer',
    'the peer is in discovery',
    `etcd-version: "3.5"
cluster: { size: 3, bootstrap: discovery }
discovery: { tokens: [0123456789abcdef0123456789abcdef] }
steps:
  - { at: 21s, wipe: [m3] }
  - { at: 45s, reboot: { machine: [m1, m2, m3], flags: ["--discovery=https://discovery.etcd.io/0123456789abcdef0123456789abcdef"] } }
duration: 1m40s
seed: "1"`,
  ],
  [
    'registered-but-never-started',
    'one of the two other members is cut off',
    `etcd-version: "3.6"
seed: "9102079"
cluster: { size: 3, bootstrap: discovery-v2 }
steps:
  - { at: 0s, delay: { from: "*", to: discovery, by: 300ms }, duration: 5s }
  - { at: 0s, when: { kind: http.requested, machine: m2, purpose: v2-register }, drop-response: { from: m2 }, duration: 17s }
  - { at: 1s, when: { kind: http.requested, machine: m1, purpose: v2-list }, reset-connections: m1 }
  - { at: 3.3s, when: { kind: raft.appended, command: add member, machine: [ m1, m2, m3 ] }, delay: { from: m1, to: "*", by: 60ms }, duration: forever }
  - { at: 31.9s, audit: { min-members: 3 } }
duration: 2m4s`,
  ],
])('names %s if %s', (bug, _, text) => {
  const run = runText(text)
  const named = [...(run.verdict.knownBugs ?? []), ...run.report().notes].join()

  expect(named).toContain(bug)
  expect(run.failures.filter(({ knownBug }) => knownBug === undefined)).toEqual([])
})
