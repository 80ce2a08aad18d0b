import { Etcd3 } from 'etcd3'
import type { World } from 'etcdsim/testing'
import { expect } from 'vitest'
import type { issueTicket } from '../src/tickets.ts'

/** Every machine issues two tickets. No number may be issued twice. */
export const ticketsAreUnique = (issue: typeof issueTicket) => async (world: World) => {
  const issued: number[] = []
  await world.runApp(async (machine) => {
    const etcd = new Etcd3({ hosts: world.url(machine) })
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const number = await issue(etcd)
      if (number !== undefined) issued.push(number)
    }
    etcd.close()
  })
  expect(issued, 'duplicate ticket').toEqual([...new Set(issued)])
}
