import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { Lab } from './lab.ts'

// Snapshots, log compaction and snapshot transfer.

const FREQUENT_SNAPSHOTS = { ETCD_SNAPSHOTCOUNT: '50' }

/** Creates a cluster whose log was compacted while the third member was unavailable. */
function compactedCluster(disconnect: (lab: Lab) => void): Lab {
  const lab = new Lab({ machines: 4 })
  for (const number of [1, 2, 3]) {
    lab.start(number, FREQUENT_SNAPSHOTS)
    lab.wait(seconds(1))
  }
  lab.request(1, 'PUT', '/v2/keys/early', 'value=kept')
  disconnect(lab)
  lab.wait(seconds(200))
  return lab
}

function compactedClusterWithDeadMember(): Lab {
  return compactedCluster((lab) => lab.kill(3))
}

test('a member that fell behind the compacted log receives a snapshot and the later entries', () => {
  const lab = compactedClusterWithDeadMember()

  lab.start(3, FREQUENT_SNAPSHOTS)
  lab.wait(seconds(3))

  const lines = lab.recorder.journal('m3')
  expect(lines).toContain("INFO      | <m3>: state changed from 'follower' to 'snapshotting'.")
  expect(lab.member(3).getV2('/early')).toBe('kept')
  expect(lab.member(1).commitIndex - lab.member(3).commitIndex).toBeLessThanOrEqual(1)
  expect(lab.member(3).clusterId).toBe(lab.member(1).clusterId)
})

test('a new member receives a snapshot with the member list and can restart from it', () => {
  const lab = compactedClusterWithDeadMember()

  lab.start(4, FREQUENT_SNAPSHOTS)
  lab.wait(seconds(2))
  lab.kill(4)
  lab.wait(ms(100))
  lab.start(4, FREQUENT_SNAPSHOTS)
  lab.wait(seconds(10))

  expect(lab.member(4).getV2('/early')).toBe('kept')
  expect(lab.member(4).members).toEqual(lab.member(1).members)
  expect(lab.member(1).commitIndex - lab.member(4).commitIndex).toBeLessThanOrEqual(1)
})

test("installing a snapshot ends the member's watches", () => {
  const lab = compactedCluster((world) => {
    world.action({ kind: 'partition', groups: [['m1', 'm2'], ['m3']] })
  })
  lab.send('watch', 3, 'GET', '/v2/keys/later?wait=true')
  lab.wait(ms(100))

  lab.action({ kind: 'heal' })
  lab.wait(seconds(10))

  const cleared =
    /^\{"errorCode":400,"message":"watcher is cleared due to etcd recovery","index":\d+\}\n$/
  expect(lab.recorder.response('watch')?.body).toMatch(cleared)
})

// Measured on etcd 0.4.9: "snapshot of 261 events at index 261", 3 s after "starting in peer mode".
test.each([
  ['loaded', 3],
  ['received', 4],
])('a member that has %s a snapshot takes its own at the first poll', (_, number) => {
  const lab = compactedCluster(() => {})
  const listSnapshots = () =>
    lab.recorder.journal(`m${number}`).filter((line) => line.includes('snapshot of'))
  lab.kill(3)
  lab.wait(ms(100))
  const before = listSnapshots().length

  lab.start(number, FREQUENT_SNAPSHOTS)
  lab.wait(seconds(3))
  expect(listSnapshots()).toHaveLength(before)
  lab.wait(seconds(1))

  expect(listSnapshots().slice(before)).toEqual([
    expect.stringMatching(/of (\d+) events at index \1 /),
  ])
})

test('a member that applies its former removal again stands by only once more', () => {
  const run = runScenario(
    scenario({
      'etcd-version': '0.4',
      cluster: { size: 3, 'boot-at': ['0s', '2s', '4s'] },
      // A snapshot from the leader would let m3 skip its removal.
      machines: [{ name: 'm3', etcd: { flags: ['-snapshot-count=40'] } }],
      steps: [
        { at: '25s', 'remove-member': 'm3' },
        // m3 has returned, and restarts from a snapshot before its removal while no leader can admit it.
        { at: '31s', crash: ['m1', 'm2'], duration: '10s' },
        { at: '31s', reboot: 'm3' },
      ],
      expect: [
        { at: '70s', event: { kind: 'standby.started', machine: 'm3' }, count: 2 },
        { at: '70s', healthy: true },
      ],
      duration: '70s',
    }),
  )

  expect(run.verdict).toEqual({ kind: 'passed' })
})
