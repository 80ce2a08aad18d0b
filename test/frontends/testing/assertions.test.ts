// Assertions, steps and listeners in the body of a test. test/laws/ compares them with a file's.

import { describe, expect, test } from 'vitest'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { type Invariant, runScenario, scenario } from '../../../src/index.ts'
import { countEvents } from '../../support/event-count.ts'
import { longTest } from '../../support/long-suite.ts'

const DISCOVERY = { 'etcd-version': '0.4', cluster: { size: 1, bootstrap: 'discovery' } } as const

const callEtcd = (world: World) =>
  world.runApp(async () => void (await fetch(`${world.url('m1')}/version`)), { on: ['operator'] })

describe('world.always', () => {
  test('sees a blocked backend', async () => {
    const run = simulate(1, {}, async (world) => {
      world.always({ healthy: true })
      await world.apply({ 'slow-disk': { machine: 'leader', by: '30s', file: 'defrag' } })
      await world.apply({ etcdctl: { run: 'defrag', to: 'leader', timeout: '1m' } })
    })
    await expect(run).rejects.toThrow('the backend of m1 is blocked')
  })

  test('sees a stalled WAL, which records no event, as does a file', async () => {
    const steps = [
      { at: '5s', 'slow-disk': { machine: 'm1', by: '1500ms', file: 'wal' }, duration: '800ms' },
      { at: '5s', etcdctl: 'put a 1' },
    ] as const
    const input = { cluster: 1, steps, duration: '10s' }
    const always = { healthy: true }
    const file = runScenario(scenario({ ...input, expect: [{ always, since: '4s' }] }))
    expect(file.expectations[0]?.actual).toContain('waits for an fsync')
    const run = simulate(input, {}, (world) => world.always(always))
    await expect(run).rejects.toThrow('waits for an fsync')
  })

  test('refuses an event that must occur', async () => {
    const run = simulate(1, {}, (world) => world.always({ event: { kind: 'kv.changed' } }))
    await expect(run).rejects.toThrow('forbid an event with `count: 0`')
  })

  longTest.each([
    ['assertions', { store: { '/a': '1' }, on: 'm1' }],
    [
      'a function',
      (cluster: { members: readonly { keys: ReadonlyMap<string, string> }[] }) =>
        cluster.members.every(({ keys }) => keys.has('/a')),
    ],
  ])('sees an expiry with %s while an idle application has timers', async (_, condition) => {
    let own: World | undefined
    const run = simulate(1, {}, async (world) => {
      own = world
      await world.apply({ put: { key: '/a', value: '1', ttl: 3600 } })
      world.start('operator', () => void setInterval(() => {}, 10_000), { allow: ['no-etcd'] })
      world.always(condition)
      await world.advance('2h')
    })
    await expect(run).rejects.toThrow(/Expected \{|returned false/)
    expect(own?.simulation.now).toBeLessThan(3610e6)
  })
})

describe('world.eventually', () => {
  test('returns at the moment at which the assertions hold', () =>
    simulate(3, {}, async (world) => {
      let followedAt = 0
      world.on('raft.leader-changed', ({ t }) => {
        followedAt = t
      })
      await world.apply({ crash: 'leader', duration: '5s' })
      await world.eventually({ leader: 'any' })
      expect(world.simulation.now).toBe(followedAt)
      expect(world.leader).not.toBeNull()
      await world.eventually({ healthy: true })
    }))

  test('counts the events of a step that has just run, but not one that it has waited for', async () => {
    const event = { kind: 'raft.became-leader' }
    const run = simulate(1, {}, async (world) => {
      await world.apply({ crash: 'm1', duration: '1s' })
      await world.eventually({ event: { kind: 'machine.crashed' } }, { within: '1s' })
      await world.eventually({ event })
      world.always({ event, count: 0 })
      await world.eventually({ event }, { within: '3s' })
    })
    await expect(run).rejects.toThrow('eventually() timed out after 3s')
  })

  test('decides an exact count at its deadline', async () => {
    const run = simulate(1, {}, async (world) => {
      await world.apply({ at: '8s', put: { key: '/a', value: '1' } })
      await world.eventually({ event: { kind: 'kv.changed' }, count: 0 }, { within: '10s' })
    })
    await expect(run).rejects.toThrow('eventually() timed out after 10s: Expected { event')
  })

  longTest('skips the idle week in which a registration expires', async () => {
    const before = countEvents()
    const cluster = { size: 1, bootstrap: 'discovery' } as const
    await simulate({ 'etcd-version': '0.4', cluster }, {}, async (world) => {
      await world.apply({ crash: 'm1' })
      await world.eventually({ registry: [] }, { within: '8d' })
      expect(world.simulation.now).toBeGreaterThan(7 * 86_400e6)
      expect(world.simulation.now).toBeLessThan(7 * 86_400e6 + 60e6)
    })
    expect(countEvents() - before).toBeLessThan(200_000)
  })
})

describe('an event that exists only on demand', () => {
  test.each(['disk.step', 'app.requested', 'app.responded'])(
    '%s can be forbidden',
    async (kind) => {
      const run = simulate(1, {}, async (world) => {
        world.always({ event: { kind }, count: 0 })
        await callEtcd(world)
        await world.apply({ etcdctl: 'put a 1' })
      })
      await expect(run).rejects.toThrow('Expected { event')
    },
  )

  test('is an error in an assertion about the past', async () => {
    const run = simulate(1, {}, (world) => world.assert({ event: { kind: 'disk.step' }, count: 0 }))
    await expect(run).rejects.toThrow('disk.step events are recorded only on demand')
  })

  test('reaches an invariant that lists it', async () => {
    const invariant: Invariant<null> = {
      name: 'no calls',
      description: 'No application calls etcd.',
      kinds: ['app.requested'],
      create: () => null,
      onEvent: () => 'An application has called etcd.',
    }
    const run = simulate(1, { properties: [invariant] }, callEtcd)
    await expect(run).rejects.toThrow('An application has called etcd.')
  })

  test('does not change the run when it is observed', async () => {
    const play = (isObserved: boolean) =>
      simulate(1, {}, async (world) => {
        if (isObserved) world.on('app.*', () => {})
        await callEtcd(world)
        await world.advance('1s')
        return world.fingerprint
      })
    expect(await play(true)).toBe(await play(false))
  })
})

describe("the discovery service's own etcd", () => {
  test('reaches only a listener that names its host, apart from the registrations', () =>
    simulate(DISCOVERY, { from: 'power-on' }, async (world) => {
      const seen = { any: new Set(), named: new Set(), keys: new Set() }
      world.on('raft.became-leader', ({ machine }) => seen.any.add(machine))
      const pattern = { kind: 'raft.became-leader', machine: 'discovery' } as const
      world.on(pattern, ({ machine }) => seen.named.add(machine))
      world.on('store.changed', ({ machine }) => seen.keys.add(machine))
      await world.advance('5s')
      expect([...seen.any]).toEqual(['m1'])
      expect([...seen.named]).toEqual(['discovery'])
      expect(seen.keys).toContain('discovery')
    }))

  test('does not fire a trigger that names no host', () => {
    const { failures } = runScenario(
      scenario({
        ...DISCOVERY,
        steps: [
          { at: '0s', when: { kind: 'raft.became-leader' }, after: '1s', crash: 'event-machine' },
        ],
        expect: [{ at: '8s', event: { kind: 'machine.crashed', machine: 'm1' } }],
        duration: '8s',
      }),
    )
    expect(failures).toEqual([])
  })
})

describe('world.apply', () => {
  test('reports only the failures of its own steps', () =>
    simulate({ cluster: { size: 1, spares: 1 } }, {}, async (world) => {
      await world.eventually(() => world.apply({ join: 'm2' }), { within: '30s' })
      expect(world.members).toEqual(['m1', 'm2'])
    }))

  test.each(['watch /a', 'elect --listen /a'])('returns once "%s" is open', (command) =>
    simulate(1, {}, async (world) => {
      const before = world.simulation.now
      const { ok } = await world.apply({ etcdctl: command, as: 'stream' })
      expect(ok).toBe(true)
      expect(world.simulation.now - before).toBeLessThan(100_000)
      await world.apply({ etcdctl: command === 'watch /a' ? 'put /a blue' : 'elect /a blue' })
      await world.eventually({ response: 'stream', output: { contains: 'blue' } })
    }),
  )
})

test.each(['0s', '3s'])('a trigger at %s sees the earlier events of that instant', (at) => {
  const { failures } = runScenario(
    scenario({
      cluster: { size: 1, 'boot-at': at },
      steps: [{ at, when: { kind: 'machine.powered-on' }, after: '5s', crash: 'event-machine' }],
      expect: [{ at: '10s', event: { kind: 'machine.crashed' }, count: 1 }],
      duration: '10s',
    }),
  )
  expect(failures).toEqual([])
})
