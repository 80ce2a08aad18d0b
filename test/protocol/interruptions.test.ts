// How a machine continues its discovery after a failure.

import type { Step } from 'etcdsim'
import { describe, expect, test } from 'vitest'
import { clusters, forAll, fromPowerOn, NO_TIMEOUT, SIZED_SERVICES, withExits } from './clusters.ts'

const waitsFor = (missing: number) =>
  ({ event: { kind: 'discovery.waiting', machine: 'm1', missing } }) as const

describe('a waiting machine counts each registration once', NO_TIMEOUT, () => {
  describe.each(SIZED_SERVICES)('on %s with %s', (protocol, service) => {
    const options = { min: 1, max: 1, spares: 4, service, discovery: { size: 5 } }
    const scenarios = clusters(protocol, options).map(fromPowerOn)

    test.each<[string, Step[], `${number}${'s' | 'm'}`]>([
      ['it lags', [{ pause: 'm1', duration: '6s' }], '0s'],
      ['its watch breaks', [{ 'reset-connections': 'm1' }, { pause: 'm1', duration: '6s' }], '0s'],
      [
        'it cannot reconnect',
        [{ discovery: 'refusing', duration: '20s' }, { 'reset-connections': 'm1' }],
        '20s',
      ],
      ['the others are late', [], '11m'],
    ])('if %s', async (_, faults, delay) => {
      await forAll(scenarios, async (world) => {
        await world.eventually(waitsFor(4))
        world.always({ event: { kind: 'etcd.started', machine: 'm1' }, count: 0 })
        await world.apply({ boot: 'm2' })
        await world.eventually(waitsFor(3))
        await world.advance('1s')

        for (const fault of faults) await world.apply(fault)
        await world.advance(delay)
        await world.apply({ boot: ['m3', 'm4', 'm5'] })

        const all = [...world.machines, ...world.spares]
        await world.eventually({ members: all, on: all })
        await world.eventually({ healthy: true, registry: all })
      })
    })
  })
})

describe('a failed request to the service only delays a machine', NO_TIMEOUT, () => {
  const FAULTS = {
    refused: [{ discovery: 'refusing', duration: '8s' }, { 'reset-connections': 'm2' }],
    unanswered: [{ hold: { from: 'discovery', to: 'm2' }, duration: '8s' }],
    'an error': [{ discovery: 'storage-down', duration: '8s' }],
  } as const

  // v2 and v3 read the size and the list twice: before and after they register. On v2, a timeout or an
  // error is fatal, which after the registration is the known bug `registered-but-never-started`.
  describe.each([
    ['0.4', 'v04-register', 1, ['refused', 'an error']],
    ['0.4', 'v04-create-state', 1, ['refused', 'an error']],
    ['0.4', 'v04-list', 1, ['refused', 'an error']],
    ['v2', 'v2-size', 1, ['refused', 'unanswered']],
    ['v2', 'v2-list', 1, ['refused', 'unanswered']],
    ['v2', 'v2-register', 1, ['refused']],
    ['v2', 'v2-size', 2, ['refused']],
    ['v2', 'v2-list', 2, ['refused']],
    ['v3', 'v3-size', 1, ['refused']],
    ['v3', 'v3-list', 1, ['refused']],
    ['v3', 'v3-register', 1, ['refused', 'unanswered']],
    ['v3', 'v3-size', 2, ['unanswered']],
    ['v3', 'v3-list', 2, ['refused', 'unanswered']],
  ] as const)('on %s, if %s number %i', (protocol, purpose, nth, failures) => {
    const discovery = protocol === '0.4' ? {} : { size: 2 }
    const scenarios = clusters(protocol, { min: 1, max: 1, discovery })
      .map(fromPowerOn)
      .map(withExits)

    test.each(failures)('is %s', async (failure) => {
      await forAll(scenarios, async (world) => {
        const when = { kind: 'http.requested', machine: 'm2', purpose } as const
        let attempts = 0
        world.on(when, () => attempts++)
        await world.eventually({ registry: ['m1'] })

        await world.apply(FAULTS[failure].map((fault) => ({ when, nth, ...fault })))
        await world.apply({ boot: 'm2' })

        await world.eventually({ members: ['m1', 'm2'], on: ['m1', 'm2'] })
        await world.eventually({ healthy: true, registry: ['m1', 'm2'] })
        const withoutFailure = /^v[23]-(size|list)$/.test(purpose) ? 2 : 1
        expect(attempts).toBeGreaterThan(withoutFailure)
      })
    })
  })
})
