import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { campaign } from '../src/election.ts'

/** Every machine campaigns. At no time may two of them consider themselves the leader. */
export const atMostOneLeader = (run: typeof campaign) => async (world: World) => {
  const leaders = new Set<string>()
  await world.runApp((machine, { signal }) => {
    // The signal aborts when the machine crashes.
    signal.addEventListener('abort', () => leaders.delete(machine))
    return run(world.url(machine), machine, {
      onElected() {
        leaders.add(machine)
        world.check(() => expect([...leaders], 'two leaders').toHaveLength(1))
      },
      onDeposed: () => leaders.delete(machine),
    })
  })
}
