// The three rules that say when a search passes.

import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  always,
  check,
  eventually,
  fuzz,
  passes,
  type World,
} from '../../src/frontends/testing/testing.ts'
import { formatDocument } from '../../src/search/document.ts'
import { shrinkScenario } from '../../src/search/shrink/scenario.ts'
import { etcdsim } from '../frontends/cli/run-cli.ts'
import { createSubject, inFirstRun, nameExemptions, runText } from './subjects.ts'

const healthy = eventually('healthy', (cluster) => cluster.healthy)
const LOST_LEADER = {
  seed: 1,
  runs: 1,
  shrinkTime: '0s',
  faults: fc.constant([{ at: '1s', crash: 'leader', duration: '3s' }]),
} as const

const afterElection = (stop: readonly string[]) => async (world: World) => {
  const leader = world.leader
  await world.advance('10s')
  if (world.leader !== leader) await world.apply({ stop: [...stop] })
}

describe('what the user states must hold', () => {
  test.each([[['m1', 'm2']], [['m1']]])('although the test itself has stopped %s', async (stop) => {
    await expect(
      check(3, { ...LOST_LEADER, properties: [healthy] }, afterElection(stop)),
    ).rejects.toThrow('eventually("healthy")')
  })

  test('although the run without faults ends during an election', async () => {
    const properties = [always('leader', { leader: 'any' }, { tolerance: '30s' })]

    await expect(
      check(3, { ...LOST_LEADER, properties }, async (world) => {
        const leader = world.leader
        await world.advance('10s')
        if (world.leader !== leader) await world.apply({ crash: 'follower' })
        await world.apply({ crash: 'leader' })
      }),
    ).rejects.toThrow('always("leader")')
  })

  test('although the test has asked for a fault that wipes a member', async () => {
    const faults = { kinds: ['wipe'], after: '5s' } as const

    await expect(
      check(3, { seed: 1, runs: 3, shrinkTime: '0s', faults, properties: [healthy] }),
    ).rejects.toThrow('eventually("healthy")')
  })
})

describe('a known bug that leaves the cluster stuck', () => {
  const cluster = {
    'etcd-version': '3.5',
    cluster: { size: 2, bootstrap: 'discovery-v2', 'boot-at': ['3s', '10s'] },
    discovery: { service: 'registry' },
  } as const
  const options = { ...LOST_LEADER, from: 'power-on' } as const
  const search = (body: (world: World) => unknown) =>
    check(
      cluster,
      { ...options, faults: inFirstRun([{ at: '7s', kill: 'm1' }]) },
      async (world) => {
        await world.advance('40s')
        await body(world)
      },
    ).then(nameExemptions, String)

  test.each([
    (world: World) =>
      world.eventually(
        passes(() => expect(world.leader).toBeTruthy()),
        { within: '5s' },
      ),
    (world: World) => world.assert({ healthy: true }),
    (world: World) => world.runApp(() => fetch(`${world.url('m1')}/health`)),
  ])('sets aside a lack of progress', async (body) => {
    expect(await search(body)).toBe('registered-but-never-started')
  })

  test.each([
    (world: World) => expect(world.leader).toBeTruthy(),
    (world: World) => world.assert({ store: { a: null }, on: 'm1' }),
    (world: World) => world.leader ?? Promise.reject(new Error('a write was lost')),
    (world: World) => world.always(() => Boolean(world.leader)),
    (world: World) => world.assert(() => Boolean(world.leader)),
    (world: World) => world.apply({ stop: world.leader ? 'm1' : 'nowhere' }),
  ])('hides no assertion', async (body) => {
    expect(await search(body)).toContain('Failed in run 1')
  })
})

describe('a machine that a step has left off', () => {
  test.each([[['m1', 'm2']], [['m1']]])('gets a waiver, which fails under strict', async (stop) => {
    const { exemptions } = await check(3, LOST_LEADER, afterElection(stop))

    expect(exemptions).toMatchObject([{ kind: 'waiver', state: 'off', runs: 1 }])
    await expect(check(3, { ...LOST_LEADER, strict: true }, afterElection(stop))).rejects.toThrow(
      /Recovery was not required of m1.*, which a step has left off/,
    )
  })

  test('does not fail under strict if the run without faults leaves one off too', async () => {
    await check(3, { ...LOST_LEADER, strict: true }, async (world) => {
      await world.advance('10s')
      await world.apply({ stop: 'follower' })
      await world.advance('3s')
      world.assert({ healthy: false })
    })
  })

  test('does not waive the recovery of the majority', () => {
    const { run } = createSubject(
      'etcd-version: "3.4"\ncluster: 5\nbugs: [stale-term-ignored]\nduration: 8s',
    ).run(0, [
      { at: '6s', stop: 'follower' },
      { at: '7s', isolate: 'follower', duration: '10s' },
    ])

    expect(run.verdict.kind).toBe('failed')
    expect(run.failures.map(({ name }) => name)).toContain('audit')
  })

  test('fails a strict scenario, and so does its shrunk file', async () => {
    const failing = createSubject('cluster: 3\nstrict: true\nduration: 8s').run(0, [
      { at: '5s', pause: 'm2', duration: '1s' },
      { at: '6s', stop: 'm1' },
    ])
    const { yaml } = await shrinkScenario(failing, { maxTimeUs: 2e6 })

    expect(failing.run.failures[0]?.message).toContain('Recovery was not required of m1')
    expect(runText(formatDocument(failing.document).yaml).verdict.kind).toBe('failed')
    expect(runText(yaml).verdict.kind).toBe('failed')
  })
})

test('a fault that the user has named does not excuse a property of a generated scenario', async () => {
  const search = (kind: 'wipe' | 'pause') =>
    fuzz({
      seed: 4,
      runs: 3,
      shrinkTime: '0s',
      generate: ['kv'],
      properties: [healthy],
      faults: { kinds: [kind] },
    })

  await search('pause')
  await expect(search('wipe')).rejects.toThrow('eventually("healthy")')
})

test('the check of recovery lets no lease expire that a property could see', () => {
  const text = `cluster: 3
properties: [{ always: { event: { kind: lease.expired }, count: 0 } }]
duration: 8s`
  const { run, document } = createSubject(text).run(0, [{ at: '6s', pause: 'm1', duration: '1s' }])

  expect(run.verdict.kind).toBe('passed')
  expect(runText(formatDocument(document).yaml).fingerprint).toBe(run.fingerprint)
})

test('a member that a known bug keeps from exiting is its victim, although it still follows', async () => {
  const faults = inFirstRun([{ at: '2s', pause: 'm3', duration: 'forever' }])
  const result = await check(
    { 'etcd-version': '3.5', cluster: 5 },
    { ...LOST_LEADER, faults },
    async (world) => {
      await world.apply({ etcdctl: 'move-leader $m5' })
      await world.advance('11s')
      await world.apply({ kill: { machine: 'm5', signal: 'SIGTERM' } })
      await world.advance('17s')
    },
  )

  expect(nameExemptions(result)).toBe('shutdown-waits-for-frozen-peer')
})

test('a scenario that intends a violation can be searched', async () => {
  const { code, out } = await etcdsim('fuzz', 'scenarios/split-brain.yaml', '--runs', '4')

  expect([code, out]).toEqual([0, expect.stringContaining('4 of 4 as expected')])
  expect(out).toMatch(/With \d+ expectations checked only without faults/)
})

test('recovery waits for a replacement that is still in progress when the body ends', async () => {
  const faults = { kinds: ['replace-member'], max: 1 } as const

  // etcd refuses the removal in the cluster's first five seconds, and the operator repeats it.
  const { exemptions } = await check(3, { seed: 1, runs: 10, faults }, async (world) => {
    await world.apply({ put: { key: '/a', value: '1' }, 'allow-failure': true })
    await world.advance('3s')
  })

  expect(exemptions).toEqual([])
})
