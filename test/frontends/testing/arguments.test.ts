// The compiler checks each `@ts-expect-error`, and the tests check the error for JavaScript.

import { expect, test } from 'vitest'
import { always, check, fuzz, simulate } from '../../../src/frontends/testing/testing.ts'

test('refuses a key of a resolved scenario, and a duration without a unit', async () => {
  // @ts-expect-error: the key is `etcd-version`.
  await expect(check({ cluster: 3, etcdVersion: '3.5' })).rejects.toThrow('etcdVersion')
  // @ts-expect-error: a duration is a string.
  await expect(check({ cluster: 3, duration: 5 })).rejects.toThrow('duration')
})

test('refuses a misspelt key of a step, and accepts a read-only list', async () => {
  await simulate(1, {}, async (world) => {
    const step = { crash: world.machines }
    // @ts-expect-error: the key is `duration`.
    await expect(async () => world.apply({ ...step, duraton: '1s' })).rejects.toThrow('duraton')
    await world.apply({ ...step, duration: '1s' })
    await world.eventually({ members: world.machines, healthy: true })
  })
})

test('names the wrong item of a list', async () => {
  const properties = [always('true', () => true), { name: 'false', holds: false }]

  await expect(fuzz(Object({ examples: ['a.yaml', 5] }))).rejects.toThrow(
    'Invalid item at index 1 of option "examples" of fuzz: 5. Pass the path of a saved scenario.',
  )
  await expect(fuzz(Object({ properties }))).rejects.toThrow(
    'Invalid item at index 1 of option "properties" of fuzz: { name, holds }.',
  )
})
