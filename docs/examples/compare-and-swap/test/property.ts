import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { sell } from '../src/inventory.ts'

const INITIAL_STOCK = 100

/** Every machine tries three sales. Each confirmed sale must have reduced the stock. */
export const noSaleIsLost = (sellOne: typeof sell) => async (world: World) => {
  world.ask({ put: { key: '/stock', value: `${INITIAL_STOCK}`, via: 'leader' } })
  let sold = 0
  await world.live(async (machine) => {
    for (let attempt = 0; attempt < 3; attempt += 1) {
      if (await sellOne(world.url(machine), machine)) sold += 1
    }
  })
  world.settle()
  const { body } = world.ask({ get: { key: '/stock', via: 'm1', quorum: true } })
  const stock = Number(JSON.parse(body).node?.value ?? INITIAL_STOCK)
  // A sale that timed out may have been applied too, so the stock can be lower.
  expect(stock, 'lost update').toBeLessThanOrEqual(INITIAL_STOCK - sold)
}
