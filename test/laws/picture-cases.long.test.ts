// The counterexamples that the law of pictures.ts has found, each as a small scenario.

import { describe, expect, test } from 'vitest'
import type { Frame } from '../../src/analysis/render/playback/frames.ts'
import { membersAt } from '../../src/analysis/render/playback/raft-state.ts'
import type { PlaygroundRun } from '../../src/frontends/playground/play.ts'
import { describeQuorum } from '../../src/frontends/playground/quorum.ts'
import type { ObservedMember } from '../../src/world/raft-history.ts'
import { etcdsim, writeTempFile } from '../frontends/cli/run-cli.ts'
import { specOf } from '../frontends/playground/library.ts'
import { type FactName, findFalseStatements, playSpec } from './pictures.ts'

/** Plays a scenario, and tests the law on its stops and on its last frame. */
function check(scenario: string) {
  const spec = specOf({ edits: { scenario } })
  const run = playSpec(spec)
  const last = run.playback.frames.at(-1) as Frame
  expect([...findFalseStatements(spec, run), ...findFalseStatements(spec, run, [last.t])]).toEqual(
    [],
  )
  return { spec, run, last, states: membersAt(run.playback.raft, last) }
}

const walk = async (scenario: string) =>
  (await etcdsim('walk', writeTempFile('case.yaml', scenario), '--no-pause')).out.replace(
    /\s+/g,
    ' ',
  )

describe('the registry', () => {
  test('of v3 discovery has an address that the service has stored, but not confirmed', () => {
    const { last } = check(`cluster: { size: 2, bootstrap: discovery }
steps:
  - { at: 0s, when: { kind: kv.changed, machine: discovery }, partition-oneway: { from: discovery, to: [m1, m2] } }
allow-etcd-failure: true
duration: 6s`)

    expect(Object.keys(last.registry)).not.toEqual([])
  })

  test('has no key of another token', () => {
    const { last } = check(`etcd-version: "0.4"
cluster: { size: 1, bootstrap: discovery }
steps:
  - { at: 6s, curl: { url: "https://discovery.etcd.io/0123456789abcdef0123456789abcdef/x", method: PUT, body: "value=http://10.9.9.9:7001" } }
duration: 8s`)

    expect(Object.keys(last.registry)).toHaveLength(2)
  })

  test.each([
    ['keeps', '{ machine: discovery }', 2],
    ['loses', '{ machine: discovery, disk: wiped }', 0],
  ])('%s its keys at the crash %s', (_, crash, count) => {
    const { last } = check(`etcd-version: "0.4"
cluster: { size: 1, bootstrap: discovery }
steps: [{ at: 6s, crash: ${crash} }]
duration: 8s`)

    expect(Object.keys(last.registry)).toHaveLength(count)
  })
})

test.each([
  ['3.6', 'm3', false],
  ['3.6', '{ machine: m3, file: wal }', false],
  ['0.4', 'm3', false],
  ['0.4', 'm2', true],
])(
  'on %s, after the wipe of %s, it is %s that the stopped m3 has a log',
  (version, wipe, hasLog) => {
    const { states } = check(`etcd-version: "${version}"
cluster: 3
steps: [{ at: 8s, wipe: ${wipe} }, { at: 9s, stop: m3 }]
allow-etcd-failure: true
duration: 20s`)

    expect(states.get('m3')?.log.length !== 0).toBe(hasLog)
  },
)

test.each([
  'hold: { from: m1, to: m2 }',
  'packet-loss: { from: m1, to: m2, rate: 100% }',
  'host: { host: m2, state: silent }',
])('two members lack a quorum during %s', (fault) => {
  const { run, last } = check(`cluster: 2\nsteps: [{ at: 8s, ${fault} }]\nduration: 9s`)

  expect(describeQuorum(run.playback, last, ['m1', 'm2'])?.hasQuorum).toBe(false)
})

test('a link is cut if one of its ends is on both sides of a partition', () => {
  check(`cluster: 3
steps: [{ at: 8s, partition-oneway: { from: "*", to: "*" } }]
duration: 9s`)
})

test('a machine of a cluster without a Raft view has no role once its Raft has stopped', () => {
  check(`cluster: { size: 3, spares: 7 }
steps: [{ at: 10s, isolate: m2 }, { at: 10s, stop: m1 }, { at: 10s, stop: m3 }]
duration: 11s`)
})

test('a bare machine is on from the start', () => {
  const { last } = check(`machines:
  - { name: m1, private-ipv4: 10.0.0.1, bare: true }
  - { name: m2, private-ipv4: 10.0.0.2, bare: true }
steps: [{ at: 1s, start: { machine: m1, program: etcd } }]
duration: 3s`)

  expect(last.actors.m2?.status).toBe('on, no etcd')
})

const LEASED = `cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 8s, etcdctl: lease grant 3, as: lease }
  - { at: 9s, etcdctl: put /job mine --lease=$lease, as: put }
  - { at: 10s, etcdctl: get /job, as: early }
narration:
  - { step: 1, text: The key exists., when: { kind: etcdctl.exited, id: put }, show: [{ value: /job }] }
  - { step: 2, text: It expires., when: { kind: etcdctl.exited, id: early }, show: [{ value: /job }] }
duration: 15s`

test('a key loses its value when its lease expires', () => {
  const { stops, frames, raft } = check(LEASED).run.playback

  expect(stops.map(({ last }) => membersAt(raft, frames[last]).get('m1')?.values)).toEqual([
    { '/job': 'mine' },
    {},
  ])
})

test('a member is on its machine once its peer URL has been repaired', async () => {
  const scenario = `cluster: { size: 3, spares: 1 }
steps:
  - { at: 10s, etcdctl: "member add m4 --peer-urls=http://10.10.10.44:2380", as: typo }
  - { at: 11s, etcdctl: "member update $typo --peer-urls=http://10.10.10.4:2380", as: fix }
narration:
  - { step: 1, text: The URL is repaired., when: { kind: action.applied, action.id: fix }, show: [members] }
duration: 12s`

  expect(check(scenario).states.get('m1')?.voters).toContain('m4')
  expect(await walk(scenario)).toContain('members 10.10.10.4, m1, m2, m3')
})

test.each([
  ['isolate: m1, duration: 10s', 'links m1–m2 and m1–m3'],
  ['isolate: m2, duration: 10s', 'link m1–m2'],
  ['partition-oneway: { from: m3, to: m1 }, duration: 10s', 'link m1–m3'],
])('the partition of m1 does not heal during %s', async (other, links) => {
  const scenario = `cluster: 3
steps: [{ at: 10s, isolate: m1, duration: 5s }, { at: 12s, ${other} }]
duration: 16s`
  const captions = check(scenario).run.playback.stops.map(({ text }) => text)

  for (const text of [captions.join(' '), await walk(scenario)]) {
    expect(text).toContain(`partition ends, but another still blocks the ${links}`)
    expect(text).not.toMatch(/heal(s|ed)/)
  }
})

test.each([
  ['hold: { from: m1, to: "*" }', 'is still active: packets from m1 to all other hosts are held'],
  ['full-disk: m1', 'is still active: the disk of m1 is full'],
  ['discovery: refusing', 'keeps it unavailable'],
])('%s does not heal while a second one lasts', async (fault, words) => {
  const scenario = `cluster: { size: 3, bootstrap: discovery }
steps: [{ at: 10s, ${fault}, duration: 2s }, { at: 11s, ${fault}, duration: 6s }]
duration: 13s`
  const captions = check(scenario).run.playback.stops.map(({ text }) => text)

  for (const text of [captions.join(' '), await walk(scenario)]) {
    expect(text).toContain(`ends, but another ${words}`)
    expect(text).not.toMatch(/healed|available again/i)
  }
})

test.each([
  ['isolate: discovery', 'discovery: refusing, duration: 1s', 'keeps it unavailable'],
  ['isolate: discovery', 'discovery: up', 'keeps it unavailable'],
  ['firewall: { to: discovery, action: drop }', 'discovery: silent, duration: 1s', 'keeps it'],
  ['partition: [[m1], [discovery]]', 'discovery: silent, duration: 1s', 'is still active'],
])('under %s, the service is not available after %s', async (outer, inner, words) => {
  const scenario = `cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 10s, ${outer}, allow-failure: true }
  - { at: 11s, ${inner}, allow-failure: true }
duration: 13s`
  const captions = check(scenario).run.playback.stops.map(({ text }) => text)

  for (const text of [captions.join(' '), await walk(scenario)]) {
    expect(text).toContain(`ends, but another ${words}`)
    expect(text).not.toMatch(/healed|available again/i)
  }
})

test.each([
  ['discovery: silent', 'discovery: refusing', 'keeps it unavailable'],
  ['discovery: silent', 'host: { host: discovery, state: refusing }', 'keeps it unavailable'],
  ['crash: discovery', 'discovery: refusing', 'keeps it unavailable'],
  [
    'delay: { from: "*", to: m2, by: 5ms }',
    'delay: { from: m1, to: m2, by: 9ms }',
    'is still active: packets from all other hosts to m2',
  ],
])('%s outlasts the end of %s', async (outer, inner, words) => {
  const scenario = `cluster: { size: 3, bootstrap: discovery }
steps:
  - { at: 10s, ${outer}, duration: 20s, allow-failure: true }
  - { at: 11s, ${inner}, duration: 1s, allow-failure: true }
duration: 13s`
  const { stops, frames } = check(scenario).run.playback

  for (const text of [stops.map(({ text }) => text).join(' '), await walk(scenario)]) {
    expect(text).toContain(`ends, but another ${words}`)
    expect(text).not.toMatch(/healed|available again/i)
  }
  if (inner.startsWith('discovery')) expect(frames.at(-1)?.service).not.toBe('up')
})

test.each([
  ['from: m1, to: "*"', 'from: "*", to: m1', '1s', '5s'],
  ['from: m1, to: m2', 'from: m1, to: m3', '1s', '5s'],
  ['from: m1, to: m2', 'from: "*", to: m2', '1s', '1s'],
])('a delay %s heals beside one %s (%s and %s)', async (first, second, short, long) => {
  const scenario = `cluster: 3
steps:
  - { at: 10s, delay: { ${first}, by: 5ms }, duration: ${short} }
  - { at: 10s, delay: { ${second}, by: 5ms }, duration: ${long} }
duration: 13s`

  expect(await walk(scenario)).toContain('healed')
  expect(await walk(scenario)).not.toContain('another')
})

test('a firewall of one port heals beside that of another', async () => {
  const text = await walk(`cluster: 3
steps:
  - { at: 10s, firewall: { from: "*", to: m1, port: 2379 }, duration: 9s, allow-failure: true }
  - { at: 11s, firewall: { from: m2, to: m1, port: 2380 }, duration: 1s, allow-failure: true }
duration: 13s`)

  expect(text).toContain('healed: firewall')
})

test('a revoked lease is gone at the caption of its revocation', () => {
  const { stops, frames, raft } = check(`cluster: 1
steps: [{ at: 8s, etcdctl: lease grant 60, as: l }, { at: 10s, etcdctl: lease revoke $l }]
duration: 11s`).run.playback
  const { last = 0 } = stops.find(({ text }) => text.startsWith('m1 revokes')) ?? {}

  expect(membersAt(raft, frames[last]).get('m1')?.leases).toEqual([])
})

describe('the law rejects a picture with a false', () => {
  type Forgery = (run: PlaygroundRun, frame: Frame) => void
  const inFrame =
    (change: (frame: Frame) => Partial<Frame>): Forgery =>
    (_, frame) =>
      Object.assign(frame, change(frame))
  const inActor = (change: object) =>
    inFrame(({ actors }) => ({ actors: { ...actors, m1: Object.assign({}, actors.m1, change) } }))
  const inStates =
    (change: Partial<ObservedMember>): Forgery =>
    ({ playback }, frame) => {
      for (const state of membersAt(playback.raft, frame).values()) Object.assign(state, change)
    }
  const inRaft =
    (change: object): Forgery =>
    ({ playback }) =>
      Object.assign(playback.raft ?? {}, change)
  const forgeries: Record<FactName, Forgery> = {
    power: inActor({ phase: 'powered-off' }),
    role: inActor({ phase: 'candidate' }),
    term: inActor({ term: 99 }),
    links: inFrame(() => ({
      partitions: [{ id: undefined, groups: [['m1'], ['m2']], isOneWay: true }],
    })),
    registry: inFrame(() => ({ registry: {} })),
    logs: ({ playback: { raft } }) => Object.assign(raft?.members ?? {}, { m9: raft?.members.m1 }),
    cluster: inRaft({
      clusterChanges: ['m1', 'm2'].map((machine) => ({ seq: 0, machine, clusterId: machine })),
    }),
    members: inStates({ voters: ['m1'] }),
    quorum: inStates({ isRunning: false }),
    values: inStates({ values: {} }),
    leases: inStates({ leases: [], leaseCount: 0 }),
  }

  test.each(Object.entries(forgeries))('%s', (name, forge) => {
    const spec = specOf({ edits: { scenario: LEASED } })
    const run = playSpec(spec)
    const frame = run.playback.frames.findLast(({ t }) => t < 11_000_000) as Frame
    forge(run, frame)

    expect(findFalseStatements(spec, run, [frame.t]).map((one) => one.split(':')[0])).toContain(
      name,
    )
  })
})
