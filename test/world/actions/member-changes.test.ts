import { describe, expect, test } from 'vitest'
import { ETCD_VERSIONS, V3_VERSIONS } from '../../../src/base/version.ts'
import { parseText, runText } from '../../search/subjects.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const listFailures = (text: string) => runText(text).failures.map(({ message }) => message)

describe('promote', () => {
  longTest.each(V3_VERSIONS)('waits for the join of its machine on %s', (version) => {
    const failures = listFailures(`
etcd-version: "${version}"
cluster: 3
steps:
  - { at: 10s, join: { machine: m4, learner: true } }
  - { at: 10s, promote: { machine: m4, timeout: 5s } }
  - { at: 25s, remove-member: m1 }
expect:
  - { by: 25s, event: { kind: member.promoted, machine: m4 } }
  - { at: 35s, healthy: true, members: [m2, m3, m4] }
duration: 35s`)

    expect(failures).toEqual([])
  })

  test('succeeds for a voter', () => {
    const failures = listFailures(`
cluster: 1
steps: [{ at: 5s, promote: m1 }]
expect: [{ by: 6s, event: { kind: member-change.finished, machine: m1 } }]
duration: 6s`)

    expect(failures).toEqual([])
  })

  test('fails with the answer of etcd if the learner does not catch up', () => {
    const failures = listFailures(`
cluster: { size: 1, spares: 1 }
steps:
  - { at: 5s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 6s, promote: { machine: m2, timeout: 3s } }
duration: 10s`)

    expect(failures).toEqual([
      'The step at 6s (promote m2) failed, because it timed out after 3s: "member promote" failed with "etcdserver: can only promote a learner member which is in sync with leader".',
    ])
  })

  test('names `timeout` in the hint only if the time has run out', () => {
    const findHint = (duration: string) =>
      runText(`
cluster: { size: 1, spares: 1 }
steps:
  - { at: 5s, etcdctl: member add m2 --learner --peer-urls=http://10.10.10.2:2380 }
  - { at: 6s, promote: { machine: m2, timeout: 3s } }
duration: ${duration}`).failures[0]?.hint

    expect(findHint('10s')).toMatch(/^Give the `promote` a longer `timeout`/)
    expect(findHint('7s')).toMatch(/^Change the step/)
  })

  test('fails for a machine that is not a member, unless that is allowed', () => {
    const createText = (more: string) => `
cluster: { size: 1, spares: 1 }
steps: [{ at: 5s, promote: { machine: m2, timeout: 1s }${more} }]
duration: 7s`

    expect(listFailures(createText(''))).toEqual([expect.stringContaining('m2 is not a member')])
    expect(listFailures(createText(', allow-failure: true'))).toEqual([])
  })

  longTest('fails for a learner that an update has listed as a voter', () => {
    const failures = listFailures(`
etcd-version: "3.5"
cluster: 1
steps:
  - { at: 5s, join: { machine: m2, learner: true } }
  - { at: 10s, etcdctl: "member update $m2 --peer-urls=http://10.10.10.2:2380" }
  - { at: 11s, promote: { machine: m2, timeout: 3s } }
duration: 15s`)

    expect(failures).toContainEqual(expect.stringContaining('can only promote a learner member".'))
  })

  test('is an error with a timeout of zero', () => {
    const text = 'cluster: 3\nsteps: [{ at: 5s, promote: { machine: m2, timeout: 0s } }]'

    expect(() => parseText(text)).toThrow('No request can finish within 0s')
  })

  test('is an error on etcd 0.4', () => {
    const text = 'etcd-version: "0.4"\ncluster: 3\nsteps: [{ at: 9s, promote: m1 }]'

    expect(() => parseText(text)).toThrow(/A learner on etcd 0\.4/)
  })
})

describe('remove-member', () => {
  longTest.each(sampleCases(ETCD_VERSIONS))(
    'removes a leader that has crashed on %s, and succeeds if it is repeated',
    (version) => {
      const failures = listFailures(`
etcd-version: "${version}"
cluster: { size: 3, bootstrap: ${version === '0.4' ? 'discovery' : 'static'} }
steps:
  - { at: 15s, crash: leader, as: old }
  - { at: 15s, remove-member: old }
  - { at: 30s, remove-member: old }
expect:
  - { at: 31s, event: { kind: member-change.finished, machine: old }, count: 2 }
  - { at: 31s, healthy: true }
duration: 31s`)

      expect(failures).toEqual([])
    },
  )

  longTest('fails with the answer of etcd if the others would have no quorum', () => {
    const failures = listFailures(`
cluster: 3
steps:
  - { at: 10s, stop: m3 }
  - { at: 15s, remove-member: { machine: m2, timeout: 5s } }
duration: 21s`)

    expect(failures).toEqual([
      expect.stringContaining('"member remove" failed with "etcdserver: unhealthy cluster"'),
    ])
  })

  test('does not remove the only voter, and fails if the run ends first', () => {
    const failures = listFailures(
      'cluster: 1\nsteps: [{ at: 5s, remove-member: m1 }]\nduration: 6s',
    )

    expect(failures).toEqual([
      'The step at 5s (remove the member on m1) had not finished when the run ended, because m1 is the only voter.',
    ])
  })

  longTest('is finished before a later join of its machine begins', () => {
    const failures = listFailures(`
cluster: 3
steps:
  - { at: 10s, remove-member: m3 }
  - { at: 10s, join: m3 }
expect: [{ at: 35s, healthy: true, members: [m1, m2, m3] }]
duration: 35s`)

    expect(failures).toEqual([])
  })
})

longTest('a machine completes the quorum of a restored cluster while a former member runs', () => {
  const restore =
    'snapshot restore backup.db --name=m1 --data-dir=m1.etcd --initial-cluster=m1=http://10.10.10.1:2380 --initial-advertise-peer-urls=http://10.10.10.1:2380'
  const failures = listFailures(`
cluster: { size: 3, flags: [--pre-vote=false] }
steps:
  - { at: 10s, etcdctl: { run: snapshot save backup.db, to: m1 } }
  - { at: 11s, crash: m2 }
  - { at: 11s, stop: m1 }
  - { at: 20s, wipe: m1 }
  - { at: 21s, etcdutl: { from: m1, run: "${restore}" } }
  - { at: 22s, boot: m1 }
  - { at: 30s, etcdctl: { run: member add m2 --peer-urls=http://10.10.10.2:2380, to: m1 } }
  - { at: 35s, join: m2 }
expect: [{ at: 60s, members: [m1, m2], on: m2 }]
duration: 60s`)

  expect(failures).toEqual([])
})

test('a member in a URL is looked up in the cluster of the server, although another cluster runs', () => {
  const failures = listFailures(`
etcd-version: "3.5"
cluster: { size: 2, spares: 1, flags: [--enable-v2=true] }
steps:
  - { at: 0s, boot: { machine: m3, etcd: { flags: [--name=other] } } }
${'  - { at: 5s, etcdctl: { run: --endpoints=127.0.0.1:2379 put a 1, from: m3 } }\n'.repeat(9)}
  - { at: 12s, curl: { url: "http://10.10.10.1:2379/v2/members/$m2", method: DELETE }, as: removal }
expect: [{ at: 13s, response: removal, status: 204 }, { at: 13s, healthy: false }]
duration: 13s`)

  expect(failures).toEqual([])
})

test('remove-member finds a member whose peer URL is wrong by its name', () => {
  const failures = listFailures(`
cluster: 3
steps:
  - { at: 5s, stop: m3 }
  - { at: 9s, etcdctl: "member update $m3 --peer-urls=http://10.10.10.77:2380" }
  - { at: 10s, remove-member: m3 }
expect: [{ at: 15s, since: 10s, event: { kind: member.removed }, count: 2 }]
duration: 15s`)

  expect(failures).toEqual([])
})

test('a removed member of etcd 0.4 counts again once it has rejoined', () => {
  const failures = listFailures(`
etcd-version: "0.4"
cluster: 3
steps: [{ at: 8s, remove-member: m1 }]
expect: [{ at: 20s, healthy: true, members: [m1, m2, m3] }]
duration: 20s`)

  expect(failures).toEqual([])
})

test('etcd 0.4 accepts a join that outlives its machine, and remove-member removes that member too', () => {
  const failures = listFailures(`
etcd-version: "0.4"
cluster: { size: 3, boot-at: [0s, 2s, 4s] }
steps:
  - { at: 10s, crash: { machine: m3, disk: wiped } }
  - { at: 11s, boot: { machine: m3, flags: [-name=reinstalled] } }
  - { at: 11s, when: { kind: http.requested, machine: m3, path: /join }, crash: m3 }
  - { at: 11s, when: { kind: http.requested, machine: m3, path: /join }, remove-member: m3 }
expect:
  - { by: 20s, event: { kind: member.added, peerName: reinstalled } }
  - { at: 20s, members: [m1, m2] }
duration: 20s`)

  expect(failures).toEqual([])
})
