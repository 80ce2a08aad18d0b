import { createServer } from 'node:net'
import { setTimeout as after } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Doors } from '../../../src/frontends/gateway/ports.ts'
import { ownAddresses } from './own-addresses.ts'

test('a port that another program has is tried again, and told of once', async () => {
  const address = `${ownAddresses()}.11`
  const other = createServer().listen(0, address)
  await new Promise((resolve) => other.once('listening', resolve))
  const port = (other.address() as { readonly port: number }).port
  const told: string[] = []
  const doors = new Doors({
    answerAt: () => (_, response) => void response.end(),
    callsAt: () => undefined,
    onTrouble: ({ message }) => void told.push(message),
  })
  const wanted = [{ host: 'm1', addresses: [address], port, mode: 'up' }] as const

  await doors.match(wanted)
  const before = doors.places.length
  await new Promise((resolve) => other.close(resolve))
  for (let tries = 0; tries < 40 && doors.places.length === 0; tries += 1) {
    await after(50)
    await doors.match(wanted)
  }
  const { length: behind } = doors.places
  doors.closeAll()

  expect([before, behind]).toEqual([0, 1])
  expect(told).toEqual([expect.stringContaining('Another program listens on')])
})
