import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { sell } from '../src/inventory.ts'

const INITIAL_STOCK = 100

/** Every machine tries three sales. Each confirmed sale must have reduced the stock. */
export const noSaleIsLost = (sellOne: typeof sell) => async (world: World) => {
  world.request({ put: { key: '/stock', value: `${INITIAL_STOCK}`, from: 'leader' } })
  let sold = 0
  await world.runApp(async (machine) => {
    for (let attempt = 0; attempt < 3; attempt += 1) {
      if (await sellOne(world.url(machine), machine)) sold += 1
    }
  })
  world.healAndWait()
  const { body } = world.request({ get: { key: '/stock', from: 'm1', quorum: true } })
  const stock = Number(JSON.parse(body).node?.value ?? INITIAL_STOCK)
  // A sale that timed out may have been applied too, so the stock can be lower.
  expect(stock, 'lost update').toBeLessThanOrEqual(INITIAL_STOCK - sold)
}
