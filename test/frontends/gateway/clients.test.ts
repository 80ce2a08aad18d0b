import { once } from 'node:events'
import { type ClientHttp2Session, connect } from 'node:http2'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { METHODS, type MethodName } from '../../../src/etcd/api/methods.ts'
import { encodeGrpcFrames } from '../../../src/frontends/wire/grpc/framing.ts'
import { encodeMessage } from '../../../src/frontends/wire/grpc/protobuf.ts'
import { type ServedCluster, serve } from '../../../src/node.ts'

let etcd: ServedCluster
const sessions: ClientHttp2Session[] = []
beforeEach(async () => {
  etcd = await serve(3, { speed: 'manual', clients: 2 })
})
afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy()
  await etcd.close()
})

/** Connects to a member. `call` resolves with the host from which the simulation saw it come. */
async function dial(member: number, userAgent = 'grpc-python/1.51') {
  const session = connect(etcd.endpoints[member] ?? '').on('error', () => {})
  sessions.push(session)
  await once(session, 'remoteSettings')
  const call = async (
    method: MethodName = 'etcdserverpb.KV/Put',
    message: object = { key: 'a' },
  ) => {
    const requested = new Promise((resolve) =>
      etcd.simulation.once('client.requested', ({ machine }) => resolve(machine)),
    )
    const headers = { 'content-type': 'application/grpc', 'user-agent': userAgent }
    const stream = session.request({ ':method': 'POST', ':path': `/${method}`, ...headers })
    stream.on('error', () => {}).end(encodeGrpcFrames([encodeMessage(METHODS[method][0], message)]))
    return requested
  }
  return { session, call }
}

const dialGo = (member: number) => dial(member, 'grpc-go/1.33.3')

async function countWrites(): Promise<number | undefined> {
  await etcd.advance('1s')
  return etcd.simulation.members()[0]?.view.keys().v3?.revision
}

test('isolates one client and not its rival', async () => {
  const [first, second] = [await dial(0), await dial(1)]
  expect([await first.call(), await second.call()]).toEqual(['client-1', 'client-2'])
  await etcd.apply({ isolate: 'client-1' })
  const before = (await countWrites()) ?? 0

  await first.call()
  expect(await countWrites()).toBe(before)
  await second.call()
  expect(await countWrites()).toBe(before + 1)
})

test('resets an idle client, which gets its host back, and uses operator when all are taken', async () => {
  const [first, second, third] = [await dial(0), await dial(0), await dial(0)]
  await first.call()
  await second.call()
  expect(await third.call()).toBe('operator')

  const closed = new Promise((resolve) => first.session.once('close', resolve))
  await etcd.apply({ 'reset-connections': 'client-1' })
  await closed

  expect([second.session.destroyed, await (await dial(2)).call()]).toEqual([false, 'client-1'])
})

test('groups the connections of Go clients, and corrects a mix-up by their leases', async () => {
  const [a1, b1] = [await dialGo(0), await dialGo(0)]
  const [b2, a2] = [await dialGo(1), await dialGo(1)]
  const [a3, b3] = [await dialGo(2), await dialGo(2)]

  expect(await a1.call('etcdserverpb.Lease/LeaseGrant', { id: '7', ttl: 60 })).toBe('client-1')
  expect([await b1.call(), await a3.call(), await b3.call()]).toEqual([
    'client-2',
    'client-1',
    'client-2',
  ])
  expect(await a2.call('etcdserverpb.Lease/LeaseKeepAlive', { id: '7' })).toBe('client-1')
  expect(await b2.call()).toBe('client-2')
})

test('injects a fault at the nth call', async () => {
  const client = await dial(1)
  const when = { kind: 'client.requested', url: { contains: 'Put' } } as const
  await etcd.apply({ when, nth: 2, crash: 'm3' })

  await client.call()
  expect(etcd.simulation.machine('m3')?.power).toBe('on')
  await client.call()
  expect(etcd.simulation.machine('m3')?.power).toBe('off')
})
