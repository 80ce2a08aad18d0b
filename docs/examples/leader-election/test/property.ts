import { passes, type World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { campaign } from '../src/election.ts'

/** The election uses the v2 API. */
export const CLUSTER = { cluster: { size: 3, flags: ['--enable-v2'] }, 'etcd-version': '3.4' }

/** Every machine campaigns. At no time may two of them consider themselves the leader. */
export const atMostOneLeader = (run: typeof campaign) => async (world: World) => {
  const leaders = new Set<string>()
  for (const machine of world.machines) {
    world.start(machine, (_, { signal }) => {
      // The signal aborts when the process is killed.
      signal.addEventListener('abort', () => leaders.delete(machine))
      return run(world.url(machine), machine, {
        onElected: () => leaders.add(machine),
        onDeposed: () => leaders.delete(machine),
      })
    })
  }
  world.always(passes(() => expect(leaders.size, 'two leaders').toBeLessThan(2)))
  await world.advance('1m')
}
