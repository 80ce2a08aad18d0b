// What a controller may rely on when it applies steps while faults are active.

import { expect, test } from 'vitest'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { recordsOf } from '../../../src/harness/engine/run-view.ts'
import type { Step } from '../../../src/harness/scenario/schema.ts'
import { recover } from '../../../src/harness/verdict/recovery.ts'
import { longTest } from '../../support/long-suite.ts'

const PUT = { key: '/a', value: '1', to: 'm1', timeout: '2s' }
const CURL = { url: 'http://10.10.10.2:2379/v3/watch', from: 'm1', method: 'POST', timeout: '2s' }

const countEvents = ({ simulation }: World, kind: string) =>
  [...simulation.eventsOfKind(new Set([kind]))].length

test.each<[Step, Step]>([
  [{ put: PUT }, { crash: 'm1', duration: '3s' }],
  [{ put: PUT }, { pause: 'm1', duration: '30s' }],
  [{ curl: { ...CURL, method: 'POST' } }, { crash: 'm1', duration: '3s' }],
])('%j ends within its timeout after %j', async (request, fault) => {
  await simulate(3, { seed: 1 }, async (world) => {
    const start = world.simulation.now
    const pending = world.apply({ ...request, 'allow-failure': true })
    await world.advance('200us')
    await world.apply(fault)

    expect(await pending).toMatchObject({ ok: false })
    expect(world.simulation.now - start).toBeLessThan(2_100_000)
  })
})

test.each<Step>([{ crash: 'm1' }, { pause: 'm1' }])(
  'a request that is sent after %j ends within its timeout',
  async (fault) => {
    await simulate(3, { seed: 1 }, async (world) => {
      await world.apply(fault)
      const start = world.simulation.now

      expect(await world.apply({ put: PUT, 'allow-failure': true })).toMatchObject({ ok: false })
      expect(world.simulation.now - start).toBeLessThan(2_100_000)
    })
  },
)

/** A leader without followers tries for 7 s to transfer its leadership before it stops. */
async function stopSlowly(world: World, step: 'stop' | 'reboot'): Promise<string> {
  const leader = world.leader ?? ''
  await world.advance('6s')
  await world.apply({ crash: 'followers' })
  await world.apply({ [step]: leader })
  await world.advance('1s')
  expect(world.simulation.machine(leader)?.power).toBe('on')
  return leader
}

test('a machine that is booted while it shuts down boots once it is off', async () => {
  await simulate(3, { seed: 1 }, async (world) => {
    const machine = await stopSlowly(world, 'stop')
    await world.apply({ boot: machine })
    await world.advance('30s')

    expect(countEvents(world, 'machine.powered-off')).toBe(1)
    expect(world.simulation.machine(machine)?.power).toBe('on')
  })
})

test('a machine that is stopped while it reboots stays off', async () => {
  await simulate(3, { seed: 1 }, async (world) => {
    const machine = await stopSlowly(world, 'reboot')
    await world.apply({ stop: machine })
    await world.advance('30s')

    expect(world.simulation.machine(machine)?.power).toBe('off')
  })
})

test('a change of members says whether it has worked', async () => {
  await simulate({ cluster: { size: 1, spares: 1 } }, { seed: 1 }, async (world) => {
    const tolerant = { 'allow-failure': true }

    expect(
      await world.apply({ promote: { machine: 'm2', timeout: '1s' }, ...tolerant }),
    ).toMatchObject({
      ok: false,
      output: expect.stringContaining('m2 is not a member'),
    })
    expect((await world.apply({ join: { machine: 'm2', learner: true }, ...tolerant })).ok).toBe(
      true,
    )
    expect((await world.apply({ promote: 'm2', ...tolerant })).ok).toBe(true)
  })
})

longTest('a replacement that is healed before its removal does not try again', async () => {
  await simulate(3, { seed: 1 }, async (world) => {
    await world.advance('6s')
    await world.apply({ crash: ['m1', 'm2'] })
    await world.advance('5s')
    await world.apply({ 'replace-member': 'm3' })
    await world.apply({ heal: true })
    await world.advance('1m')

    expect(countEvents(world, 'member.removed')).toBe(0)
  })
})

test.each([
  ['still waits for its event', '5s'],
  ['waits for its delay', '0s'],
])('`stop-faults` cancels a fault that %s', async (_, putAt) => {
  const faults = [{ at: '0s', when: { kind: 'kv.changed' }, after: '3s', crash: 'm1' }]
  await simulate(3, { seed: 1, faults }, async (world) => {
    const put = () => world.apply({ put: PUT })
    if (putAt === '0s') await put()
    await world.apply({ 'stop-faults': true })
    await put()
    await world.advance('5s')

    expect(countEvents(world, 'machine.crashed')).toBe(0)
  })
})

test('a fault that still waits for its event when the body ends does not hit the recovery check', async () => {
  const faults = [{ at: '0s', when: { kind: 'kv.changed' }, crash: 'm1', duration: '1s' }]
  await simulate(3, { seed: 1, faults }, async (world) => {
    await world.advance('1s')
    const recovered = recover(world.simulation, {
      audit: { audit: true },
      serving: [],
      waivers: [],
    })

    expect(recovered.world.startedWorkloads).toMatchObject([{ isFinished: true }])
    expect(recordsOf(recovered, 'machine.crashed')).toEqual([])
  })
})

test('a timeout of 0s is rejected', async () => {
  const body = (world: World) => world.apply({ put: { ...PUT, timeout: '0s' } })

  await expect(simulate(1, {}, body)).rejects.toThrow('No request can finish within 0s')
})

longTest('a change that fails after thousands of events does not resolve with `ok`', () =>
  simulate({ cluster: { size: 3, spares: 1 } }, { seed: 1 }, async (world) => {
    await world.apply({ crash: ['m1', 'm2'] })

    const join = { machine: 'm4', timeout: '4m' }
    expect((await world.apply({ join, 'allow-failure': true })).ok).toBe(false)
  }),
)
