import { once } from 'node:events'
import { connect } from 'node:http2'
import type { AddressInfo, Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createWireServer } from '../../../src/interop/wire/server.ts'
import type { Upstream } from '../../../src/interop/wire/upstream.ts'
import { GrpcCall } from '../../support/grpc-client.ts'

/** Answers every call from a timer, as the gateway's ticker does. */
const upstream: Upstream = {
  submit({ onEvent }) {
    setTimeout(() => {
      const grpc = { kind: 'grpc', messages: [{ count: 1 }] } as const
      onEvent({ kind: 'client.chunk', id: 'a', body: '', grpc })
      onEvent({ kind: 'client.responded', id: 'a', status: 200, headers: [], body: '' })
    })
    return { send() {}, cancel() {} }
  },
  maxMessageBytes: () => 1024,
}

test('sends the headers, message and trailers of a response in one socket write', async () => {
  const server = createWireServer({
    upstream,
    servesGrpc: true,
    batchesTrailers: true,
    onError() {},
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  onTestFinished(() => {
    session.destroy()
    server.close()
  })
  const [socket] = (await once(server, 'connection')) as [Socket]
  const get = () => new GrpcCall(session, 'etcdserverpb.KV/Range').finish({ key: 'a' })
  // The first call shares its writes with the connection's SETTINGS frames.
  await get()
  const write = vi.spyOn(socket, 'write')

  expect(await get()).toMatchObject({ status: '0', messages: [{ count: 1 }] })
  expect(write).toHaveBeenCalledTimes(1)
})
