// Replaces every machine of a cluster twice, as a scenario and as a test. Neither names an endpoint.

import type { World } from '../../src/frontends/testing/testing.ts'
import type { ScenarioInput } from '../../src/harness/scenario/schema.ts'

const REPLACED = [1, 2, 3, 4, 5, 6]
const LAST = ['m7', 'm8', 'm9']

export const createCluster = (version: string) => ({
  'etcd-version': version,
  cluster: { size: 3, spares: 6 },
})

export const createHandoff = (version: string): ScenarioInput => ({
  ...createCluster(version),
  steps: REPLACED.flatMap((n) => [
    { at: `${15 * n}s`, join: { machine: `m${n + 3}`, timeout: '5m' } },
    {
      at: `${15 * n}s`,
      when: { kind: 'member-change.finished', machine: `m${n + 3}` },
      'replace-member': `m${n}`,
    },
    { at: `${15 * n + 13}s`, put: { key: '/generation', value: `${n}` } },
  ]),
  expect: [{ at: '105s', healthy: true, members: LAST, store: { '/generation': '6' }, on: 'm9' }],
  duration: '105s',
})

export async function handOff(world: World): Promise<void> {
  for (const n of REPLACED) {
    await world.apply({ join: { machine: `m${n + 3}`, timeout: '4m' } })
    // After `remove-member`, etcd 0.4 would go on running and join again.
    await world.apply({ 'replace-member': `m${n}` })
    await world.eventually(() => !world.members.includes(`m${n}`))
    await world.eventually(() => world.apply({ put: { key: '/generation', value: `${n}` } }))
  }
  await world.eventually({ healthy: true, members: LAST })
}
