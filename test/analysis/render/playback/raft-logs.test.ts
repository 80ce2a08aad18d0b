import { expect, test } from 'vitest'
import type { Frame } from '../../../../src/analysis/render/playback/frames.ts'
import type { RaftPlayback } from '../../../../src/analysis/render/playback/playback.ts'
import {
  chooseColumns,
  groupByCluster,
  listClusters,
} from '../../../../src/analysis/render/playback/raft-logs.ts'
import { memberAt } from '../../../../src/analysis/render/playback/raft-state.ts'
import { layoutRaft } from '../../../../src/frontends/playground/stage/raft/layout.ts'
import { playValid } from '../../../frontends/playground/library.ts'
import { longTest } from '../../../support/long-suite.ts'

const membersAt = (raft: RaftPlayback, names: readonly string[], frame: Frame) =>
  new Map(
    names.flatMap((name) => {
      const member = memberAt(raft, name, frame)
      return member === undefined ? [] : [[name, member]]
    }),
  )

/** Returns what the Raft view shows in a run's last frame: by group, the columns of each machine. */
function showLastFrame(spec: Parameters<typeof playValid>[0]) {
  const { playback, machines } = playValid(spec)
  const { raft, frames } = playback
  const frame = frames.at(-1)
  if (raft === null || frame === undefined) throw new Error('Raft was not observed.')
  const names = machines.map(({ name }) => name)
  const members = membersAt(raft, names, frame)
  return groupByCluster(names, members, raft.clusterChanges).map((group) => {
    const peers = group.machines.flatMap((name) => members.get(name) ?? [])
    const columns = chooseColumns(peers, 10)
    const logs = peers.map(({ log }) =>
      columns.map(({ first, last }) =>
        first < last
          ? `1-${last}`
          : log.find((item) => item.index <= first && first <= item.last)?.label,
      ),
    )
    return { ...group, logs }
  })
}

const showScenario = (scenario: string) => showLastFrame({ edits: { scenario } })

longTest('collapses the bootstrap, but not the entries of a client or of a later leader', () => {
  const [group, other] = showScenario(`cluster: 3
steps: [{ at: 8s, etcdctl: put a green }, { at: 9s, crash: leader, duration: 4s }]
duration: 20s`)

  expect([group?.label, other]).toEqual([null, undefined])
  expect(group?.logs).toEqual(Array(3).fill(['1-8', 'green', 'no-op', 'publish']))
})

test('does not collapse the uncommitted entries of a first leader', () => {
  const [group] = showScenario(`cluster: 3
steps: [{ at: 0s, when: { kind: raft.became-leader }, isolate: leader }]
duration: 8s`)

  expect(group?.logs.map((log) => log.slice(0, 2))).toEqual(Array(3).fill(['1-3', 'no-op']))
})

test('does not collapse a member that joins later', () => {
  const [group] = showScenario('cluster: 1\nsteps: [{ at: 8s, join: m2 }]\nduration: 30s')

  expect(group?.logs[0]?.slice(0, 2)).toEqual(['1-4', '+ m2'])
})

longTest('gives each cluster of a split brain its own columns, which have no sync entries', () => {
  const groups = showLastFrame({ scenarioName: 'split-brain' })

  expect(groups.map(({ label }) => label)).toEqual(['cluster 1', 'cluster 2'])
  expect(groups[0]?.machines).toEqual(['m1', 'm2', 'm3'])
  expect(groups.flatMap(({ logs }) => logs.flat())).not.toContain('sync')
})

longTest('does not count a member that has yet to learn its cluster as another cluster', () => {
  const { playback, machines } = playValid({ scenarioName: 'split-brain' })
  const { raft, frames } = playback
  if (raft === null) throw new Error('Raft was not observed.')
  const names = machines.map(({ name }) => name)
  const clustersByFrame = frames.flatMap((frame) => {
    const members = membersAt(raft, names, frame)
    const changes = raft.clusterChanges.filter(({ seq }) => seq <= frame.seq)
    const isJoining =
      members.get('m5')?.isRunning &&
      !changes.some(({ machine, clusterId }) => machine === 'm5' && clusterId !== '')
    return isJoining ? listClusters(names, members, changes).join(' | ') : []
  })

  expect(new Set(clustersByFrame)).toEqual(new Set(['m1,m2,m3 | m4']))
})

test('puts a machine that has lost its disk in no cluster', () => {
  const groups = showScenario(`machines:
  - { name: m1, private-ipv4: 10.0.0.1, etcd: { flags: [--initial-cluster-token=a] } }
  - { name: m2, private-ipv4: 10.0.0.2, etcd: { flags: [--initial-cluster-token=b] } }
  - { name: m3, private-ipv4: 10.0.0.3, etcd: { flags: [--initial-cluster-token=c] } }
steps: [{ at: 8s, crash: m2 }, { at: 9s, wipe: m2 }]
duration: 10s`)

  expect(groups.map(({ label, machines }) => [label, ...machines])).toEqual([
    [expect.stringMatching(/^cluster/), expect.stringMatching(/m1|m3/)],
    [expect.stringMatching(/^cluster/), expect.stringMatching(/m1|m3/)],
    ['no cluster', 'm2'],
  ])
})

test('fits two clusters of five machines and the banner on the stage of a phone', () => {
  const groups = [
    { label: 'cluster 1', machines: ['m1', 'm2', 'm3'] },
    { label: 'cluster 2', machines: ['m4', 'm5'] },
  ]
  const layout = layoutRaft({ width: 390, height: 428, groups, hasClients: true, hasBanner: true })

  expect(layout.height).toBe(428)
  expect(layout.bannerY).toBeLessThan(layout.groups[0]?.top ?? 0)
})
