import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as after } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Listeners } from '../../../src/interop/serve/listeners.ts'
import { longTest } from '../../support/long-suite.ts'

longTest('retries a port that is in use and reports the error once', async () => {
  const address = '127.0.0.1'
  const other = createServer().listen(0, address)
  await new Promise((resolve) => other.once('listening', resolve))
  const port = (other.address() as { readonly port: number }).port
  const errors: string[] = []
  const listeners = new Listeners({
    createHandler: () => (socket) => socket.end(),
    onError: ({ message }) => void errors.push(message),
  })
  const routes = [
    { from: { address, port }, to: { host: 'm1', address, port }, tls: 'off' },
  ] as const

  await listeners.sync(routes)
  const before = [...listeners.portsInUse]
  await new Promise((resolve) => other.close(resolve))
  while (listeners.portsInUse.size > 0) {
    await after(50)
    await listeners.sync(routes)
  }
  await listeners.close()

  expect(before).toEqual([`${address}:${port}`])
  expect(errors).toEqual([expect.stringContaining('is already in use')])
})

// Resetting such a socket would leak its handle, and the process would spin forever at exit.
test.each(['its route ends', 'the server closes'])(
  'closes a socket that is shutting down when %s',
  async (cause) => {
    const closed: Promise<unknown>[] = []
    const interrupt = () => (cause === 'its route ends' ? listeners.sync([]) : listeners.close())
    const listeners = new Listeners({
      createHandler: () => (socket) => {
        closed.push(once(socket.end(), 'close'))
        process.nextTick(() => queueMicrotask(interrupt))
      },
      onError: (error) => expect.fail(error.message),
    })
    const from = await listeners.reserve({ address: '127.0.0.1', port: 0 })
    await listeners.sync([{ from, to: { host: 'm1', ...from }, tls: 'off' }])

    await once(connect(from.port, from.address).resume(), 'close')

    expect(await Promise.all(closed)).toEqual([[false]])
    await listeners.close()
  },
)
