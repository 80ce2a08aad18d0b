import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3 } from 'etcd3'
import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'

export const CANDIDATES = ['a', 'b', 'c']

/**
 * Long after the last fault, at most one candidate leads. Any election has two leaders for a moment
 * when one wakes from a pause, so the test looks at the end only.
 */
export const oneLeaderRemains = (name: 'documented' | 'guarded') => async (world: World) => {
  const entry = new URL(`../src/${name}.ts`, import.meta.url)
  const options = { env: { ETCD_HOSTS: world.endpoints.join() }, restartsOnExit: true }
  const candidates = CANDIDATES.map((host) => world.start(host, entry, options))
  await world.advance('150s')
  await world.apply({ 'stop-faults': true })
  await world.advance('150s')
  const leaders = candidates.filter(({ exports }) => exports?.isLeader).map(({ host }) => host)
  expect(leaders.slice(1), `two leaders: ${leaders}`).toEqual([])
}

/** A watcher sees every version of a key that is written twice a second, or gets an error. */
export async function watchSkipsNothing(world: World): Promise<void> {
  world.start('watcher', () => {
    const etcd = new Etcd3({ hosts: world.endpoints })
    const watcher = etcd.watch().key('k').watcher()
    let last: number | undefined
    watcher.on('error', (error) => console.log(`watch failed: ${error.message}`))
    watcher.on('put', (event) => {
      const version = Number(event.version)
      console.log(`version ${version}`)
      if (last !== undefined) expect(version, 'skipped event').toBeLessThanOrEqual(last + 1)
      last = version
    })
  })
  world.start('operator', async () => {
    for (let count = 0; ; count += 1) {
      const etcd = world.v3(world.machines[count % world.machines.length] ?? '')
      etcd.put('k', 'v').catch(() => undefined)
      await sleep(500)
    }
  })
  await world.advance('30s')
}
