import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { campaign } from '../src/election.ts'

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
  world.always(() => expect(leaders.size, 'two leaders').toBeLessThan(2))
  await world.run('1m')
}
