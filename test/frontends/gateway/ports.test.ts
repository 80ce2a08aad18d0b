import { createServer } from 'node:net'
import { setTimeout as after } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { PortListeners } from '../../../src/frontends/gateway/ports.ts'
import { allocateIpPrefix } from './ip-prefix.ts'

test('retries a port that is in use and reports the error once', async () => {
  const address = `${allocateIpPrefix()}.11`
  const other = createServer().listen(0, address)
  await new Promise((resolve) => other.once('listening', resolve))
  const port = (other.address() as { readonly port: number }).port
  const errors: string[] = []
  const listeners = new PortListeners({
    createServer: () => createServer(),
    onError: ({ message }) => void errors.push(message),
  })
  const wanted = [{ host: 'm1', addresses: [address], port, mode: 'up' }] as const

  await listeners.sync(wanted)
  const openBefore = listeners.ports.length
  await new Promise((resolve) => other.close(resolve))
  for (let tries = 0; tries < 40 && listeners.ports.length === 0; tries += 1) {
    await after(50)
    await listeners.sync(wanted)
  }
  const { length: openAfter } = listeners.ports
  listeners.closeAll()

  expect([openBefore, openAfter]).toEqual([0, 1])
  expect(errors).toEqual([expect.stringContaining('is already in use')])
})
