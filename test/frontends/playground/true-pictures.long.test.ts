import { describe, expect, test } from 'vitest'
import {
  findClusterEvents,
  readClusterHistory,
} from '../../../src/analysis/render/playback/cluster-events.ts'
import { clustersAt, violationsAt } from '../../../src/frontends/playground/quorum.ts'
import { createReport } from '../../../src/harness/report/report.ts'
import { Simulation } from '../../../src/index.ts'
import { etcdsim, writeTempFile } from '../cli/run-cli.ts'
import { playValid, saveScenario } from './library.ts'

const playText = (scenario: string) => playValid({ edits: { scenario } }).playback
const captionsOf = (scenario: string) =>
  playText(scenario)
    .stops.map(({ text }) => text)
    .join(' ')

describe('the discovery service', () => {
  const statesOf = (steps: string) =>
    playText(`cluster: { size: 1, bootstrap: discovery }\nsteps: [${steps}]\nduration: 15s`)
      .frames.map(({ service }) => service)
      .filter((state, at, all) => state !== all[at - 1])

  test.each([
    ['{ at: 8s, discovery: silent, duration: 2s }', 'down'],
    ['{ at: 8s, discovery: refusing }, { at: 10s, discovery: up }', 'down'],
    ['{ at: 8s, discovery: hanging }, { at: 10s, heal: true }', 'down'],
    ['{ at: 8s, pause: discovery, duration: 2s }', 'down'],
    ['{ at: 8s, crash: discovery, duration: 2s }', 'off'],
  ])('after %s is %s, and then up', (steps, state) => {
    expect(statesOf(steps)).toEqual(['up', state, 'up'])
  })
})

describe('a member that follows the leader of another cluster', () => {
  const spec = { scenarioName: 'service-loses-data', steps: [{ at: '35s', reboot: 'm2' }] }

  test('moves to its outline, with a caption, and leaves a stopped member behind', () => {
    const { playback } = playValid(spec)
    const membersAt = (t: number) => {
      const frame = playback.frames.findLast((one) => one.t <= t)
      return frame && clustersAt(playback, frame).map(({ members }) => members.join())
    }

    expect(membersAt(46_000_000)).toEqual(['m1,m2', 'm3,m4'])
    expect(membersAt(Infinity)).toEqual(['m1,m2,m3', 'm4'])
    expect(playback.stops.map(({ text }) => text).join()).toContain('m3 now follows m1')
    expect(playback.frames.at(-1)?.actors.m4?.status).toBe('stopped')
  })

  test('has captions that name each cluster, and the member whose Raft has stopped', () => {
    const { stops, frames } = playValid(spec).playback
    const text = stops.map((one) => one.text).join(' ')
    const stopped = stops.filter((one) => one.text.includes('Raft has stopped'))

    expect(text).toContain('m2 is added to the cluster of m3 and m4.')
    expect(text).toContain('m2 joins the cluster of m3.')
    expect(stopped.map(({ last }) => frames[last]?.actors.m4?.status)).toEqual(['stopped'])
  })

  test('is said to return to a cluster in which it has been before', () => {
    const followings = [
      { t: 2, seq: 2, machine: 'm2', leader: 'm3' },
      { t: 3, seq: 3, machine: 'm2', leader: 'm1' },
    ]
    const moves = [
      { seq: 1, machine: 'm2', clusterId: 'of m1' },
      ...followings.map((one) => ({ ...one, clusterId: `of ${one.leader}` })),
    ]

    const events = findClusterEvents([], { ...readClusterHistory(), followings }, new Set(), moves)

    expect(events.map(({ text }) => text)).toEqual([
      'm2 now follows m3, and so moves to the cluster of m3.',
      'm2 now follows m1, and so returns to the cluster of m1.',
    ])
  })

  test('is in that cluster in the report too', () => {
    const run = Simulation.start(saveScenario(spec))
    run.runUntil(50_000_000)
    const report = createReport(run)
    const { clusters } = report
    const idOf = (machine: string) =>
      clusters.find(({ listedBy }) => listedBy.includes(machine))?.clusterId

    expect(idOf('m3')).toBe(idOf('m1'))
    expect(JSON.stringify(report)).toContain('there are 2 clusters: m1 to m3; m4')
    expect(idOf('m4')).not.toBe(idOf('m1'))
  })
})

test.each([
  ['have merged', [{ at: '135s', reboot: 'm5' }], [false, true, false]],
  ['stay apart', [], [false, true]],
  [
    'lose the disks of one',
    [
      { at: '134s', crash: ['m4', 'm5'] },
      { at: '135s', wipe: 'm4' },
      { at: '135s', wipe: 'm5' },
    ],
    [false, true, false],
  ],
])('a split brain may be named only while it lasts, if the clusters %s', (_, steps, expected) => {
  const { playback } = playValid({ scenarioName: 'split-brain', steps })
  const isNamed = playback.frames.map((frame) =>
    violationsAt(playback, frame).some(({ invariant }) => invariant === 'one-cluster-per-token'),
  )

  expect(isNamed.filter((now, at) => now !== isNamed[at - 1])).toEqual(expected)
})

describe('generated captions', () => {
  test('name all machines that get their power back together', () => {
    expect(
      captionsOf('cluster: 3\nsteps: [{ at: 8s, crash: [m1, m2], duration: 2s }]\nduration: 11s'),
    ).toContain('m1 and m2 are powered on again.')
  })

  test('begin with the discovery service, not with the name of its host', () => {
    expect(
      captionsOf(`cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 8s, crash: discovery, duration: 2s }]
duration: 11s`),
    ).toContain(
      'The discovery service loses power for 2s. The discovery service is powered on again.',
    )
  })

  test('say that the discovery service is back', () => {
    expect(
      captionsOf(`cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 8s, discovery: silent, duration: 3s }]
duration: 15s`),
    ).toMatch(/available again\.$/)
  })

  test('have one sentence for a one-way partition, and one for its end', () => {
    const text = captionsOf(`cluster: 5
steps: [{ at: 8s, partition-oneway: { from: [m1, m2, m3, m4], to: m5 }, duration: 3s }]
duration: 15s`)

    expect(text.match(/(Packets|The one-way)[^.]*/g)).toEqual([
      'Packets from m1, m2, m3 and m4 to m5 are dropped for 3s',
      'The one-way partition from m1, m2, m3 and m4 to m5 heals',
    ])
  })

  test('say that a removed member exits for that reason', () => {
    expect(
      captionsOf('cluster: 3\nsteps: [{ at: 10s, remove-member: m3 }]\nduration: 25s'),
    ).toMatch(
      /m3 exits, because it was removed\. etcd on m3 restarts, and exits because it was removed\.$/,
    )
  })

  test('name the request to remove a member first, and once', () => {
    expect(
      captionsOf(`etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
steps: [{ at: 10s, remove-member: m3 }]
duration: 14s`).match(/asks to remove m3|m3 is removed/g),
    ).toEqual(['asks to remove m3', 'm3 is removed'])
  })
})

describe('the rows of walk', () => {
  const walk = async (scenario: string) =>
    (await etcdsim('walk', writeTempFile('rows.yaml', scenario), '--no-pause')).out

  test('have one note for each end of a one-way partition, and say that the service is back', async () => {
    const out = await walk(`cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 8s, partition-oneway: { from: [m1, m2], to: m3 }, duration: 1s }
  - { at: 10s, discovery: silent, duration: 1s }
duration: 12s`)

    expect(out.match(/! .*/g)).toEqual([
      '! one-way partition: packets from m1 and m2 to m3 are dropped for 1s',
      '! the one-way partition from m1 and m2 to m3 heals',
      '! the discovery service drops all packets for 1s',
      '! the discovery service is available again',
    ])
  })

  test('say that a removed member exits for that reason, and never that it follows', async () => {
    const out = await walk('cluster: 3\nsteps: [{ at: 10s, remove-member: m3 }]\nduration: 25s')

    expect(out.slice(out.indexOf('removes m3')).match(/FOLLOWER|exit \d.*/g)).toEqual([
      'exit 0: removed',
      'exit 1: removed',
    ])
  })

  test('name the request to remove a member first, and once', async () => {
    const out = await walk(`etcd-version: "0.4"
cluster: { size: 3, bootstrap: discovery }
steps: [{ at: 10s, remove-member: m3 }]
duration: 14s`)

    expect(out.match(/remove.*?m3/g)).toEqual(['remove the member on m3', 'removes m3'])
  })
})

test('walk marks a write that times out as unknown, and does not wrap its commands', async () => {
  const file = writeTempFile(
    `${'a'.repeat(70)}.yaml`,
    `cluster: 3
steps:
  - { at: 8s, crash: [m2, m3] }
  - { at: 8.05s, put: { key: /a, value: "1", from: m1 }, allow-failure: true }
duration: 20s`,
  )

  const { out } = await etcdsim('walk', file, '--no-pause')

  expect(out).toContain('? writes /a: 1')
  expect(out).toMatch(/^ try next .*a{70}\.yaml.* --seed 1$/m)
})
