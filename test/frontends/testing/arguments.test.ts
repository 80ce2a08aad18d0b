import { expect, test } from 'vitest'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'
import { Simulation, scenario } from '../../../src/index.ts'
import { serve } from '../../../src/node.ts'

test('every apply method rejects a second argument', async () => {
  const applyTwoSteps = async (target: { apply: (step: never) => unknown }) =>
    Reflect.apply(target.apply, target, [{ crash: 'm1' }, { pause: 'm1' }])
  const requireRejection = (target: Parameters<typeof applyTwoSteps>[0]) =>
    expect(applyTwoSteps(target)).rejects.toThrow('apply takes one argument')

  await simulate(1, {}, requireRejection)
  await requireRejection(Simulation.start(scenario({ cluster: 1, duration: '1m' })))
  const etcd = await serve(1, { speed: 'manual' })
  await requireRejection(etcd).finally(() => etcd.close())
})

test.each([simulate, check])('$name explains a body in place of its options', async (run) => {
  await expect(Reflect.apply(run, undefined, [3, () => undefined])).rejects.toThrow(
    'Pass {} if you need no options',
  )
})

test('an application runs on the machines that have a role or an alias', () =>
  simulate(3, { seed: 1 }, async (world) => {
    const listHosts = async (host: string) => {
      const hosts: string[] = []
      await world.runApp((machine) => void hosts.push(machine), { on: [host] })
      return hosts.toSorted()
    }
    const { leader } = world
    const followers = world.machines.filter((machine) => machine !== leader)
    await world.apply({ isolate: 'leader', as: 'old', duration: '1ms', 'allow-failure': true })

    expect(await listHosts('leader')).toEqual([leader])
    expect(await listHosts('old')).toEqual([leader])
    expect(await listHosts('follower')).toEqual(followers.slice(0, 1))
    expect(await listHosts('followers')).toEqual(followers)

    let started: string | undefined
    world.start(
      'leader',
      (machine) => {
        started = machine
      },
      { allow: ['no-etcd'] },
    )
    await world.advance('1s')
    expect(started).toBe(leader)
  }))
