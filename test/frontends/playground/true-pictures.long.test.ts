import { describe, expect, test } from 'vitest'
import { clustersAt } from '../../../src/frontends/playground/quorum.ts'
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

describe('generated captions', () => {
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

    expect(text.match(/Packets[^.]*/g)).toEqual([
      'Packets from m1, m2, m3 and m4 to m5 are dropped for 3s',
      'Packets from m1, m2, m3 and m4 to m5 arrive again',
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
