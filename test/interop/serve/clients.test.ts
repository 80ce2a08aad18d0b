import { once } from 'node:events'
import { type ClientHttp2Session, connect } from 'node:http2'
import { afterEach, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { METHODS, type MethodName } from '../../../src/etcd/api/methods.ts'
import { type Simulation, scenario } from '../../../src/index.ts'
import { Bridge } from '../../../src/interop/serve/bridge.ts'
import { addClientHosts } from '../../../src/interop/serve/clients.ts'
import { describeEndpoints } from '../../../src/interop/serve/server.ts'
import { encodeGrpcFrames } from '../../../src/interop/wire/grpc/framing.ts'
import { encodeMessage } from '../../../src/interop/wire/grpc/protobuf.ts'
import { serve } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'

/** The cluster of the current test. */
let served: { readonly simulation: Simulation; close(): Promise<void> }
const sessions: ClientHttp2Session[] = []
afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy()
  await served.close()
})

async function serveTwoClients() {
  const etcd = await serve(3, { speed: 'manual', clients: 2 })
  served = etcd
  const [first = [], second = []] = etcd.clients.map(({ endpoints }) => endpoints)
  return { etcd, first, second }
}

/** Serves two clients on the same ports, as `exec` does, and returns the endpoints. */
async function serveSharedPorts(): Promise<readonly string[]> {
  const gateway = await Bridge.open(addClientHosts(scenario({ cluster: 3, duration: '1m' }), 2), {
    speed: { kind: 'manual' },
    from: seconds(15),
    isRecording: false,
    binding: {
      kind: 'ports',
      first: { address: '127.0.0.1', port: 0 },
      advertiseHost: '127.0.0.1',
    },
    tls: undefined,
    sharesPorts: true,
    onError: (error) => expect.unreachable(error.message),
  })
  served = { simulation: gateway.session.run, close: () => gateway.close() }
  return describeEndpoints(gateway).endpoints
}

/** Connects to a member. `call` resolves with the host from which the simulation saw it come. */
async function dial(url = '', userAgent = 'grpc-python/1.51') {
  const session = connect(url).on('error', () => {})
  sessions.push(session)
  await once(session, 'remoteSettings')
  const call = async (
    method: MethodName = 'etcdserverpb.KV/Put',
    message: object = { key: 'a' },
  ) => {
    const requested = new Promise((resolve) =>
      served.simulation.once('client.requested', ({ machine }) => resolve(machine)),
    )
    const headers = { 'content-type': 'application/grpc', 'user-agent': userAgent }
    const stream = session.request({ ':method': 'POST', ':path': `/${method}`, ...headers })
    stream.on('error', () => {}).end(encodeGrpcFrames([encodeMessage(METHODS[method][0], message)]))
    return requested
  }
  return { session, call }
}

longTest('isolates one client and not its rival', async () => {
  const { etcd, first, second } = await serveTwoClients()
  const countWrites = async () => {
    await etcd.advance('1s')
    return etcd.simulation.members()[0]?.view.keys().v3?.revision ?? 0
  }
  await etcd.apply({ isolate: 'client-1' })
  const before = await countWrites()

  await (await dial(first[0])).call()
  expect(await countWrites()).toBe(before)
  await (await dial(second[0])).call()
  expect(await countWrites()).toBe(before + 1)
})

test('keeps the host of a client with several connections and a lease', async () => {
  const { etcd, first, second } = await serveTwoClients()
  const [kv, lease, rival] = [await dial(second[0]), await dial(second[0]), await dial(first[0])]

  expect([
    await kv.call(),
    await lease.call('etcdserverpb.Lease/LeaseGrant', { id: '7', ttl: 60 }),
    await rival.call('etcdserverpb.KV/Put', { key: 'a', lease: '7' }),
    await (await dial(etcd.endpoints[0])).call(),
  ]).toEqual(['client-2', 'client-2', 'client-1', 'operator'])
})

test("advertises a client's own endpoints to it", async () => {
  const { second } = await serveTwoClients()

  const response = await fetch(`${second[0]}/v3/cluster/member/list`, {
    method: 'POST',
    body: '{}',
  })

  const { members } = (await response.json()) as { members: { clientURLs: string[] }[] }
  expect(members.flatMap(({ clientURLs }) => clientURLs).sort()).toEqual(second.toSorted())
})

test('resets an idle client and not its rival', async () => {
  const { etcd, first, second } = await serveTwoClients()
  const [idle, rival] = [await dial(first[0]), await dial(second[0])]

  const closed = new Promise((resolve) => idle.session.once('close', resolve))
  await etcd.apply({ 'reset-connections': 'client-1' })
  await closed

  expect(await rival.call()).toBe('client-2')
})

longTest(
  'on shared ports, takes a connection for a client, and uses operator when all hosts are taken',
  async () => {
    const [url] = await serveSharedPorts()
    const [first, second, third] = [await dial(url), await dial(url), await dial(url)]

    const hosts = [await first.call(), await second.call(), await third.call()]

    expect(hosts).toEqual(['client-1', 'client-2', 'operator'])
  },
)

longTest(
  'on shared ports, groups the connections of Go clients, and corrects a mix-up by their leases',
  async () => {
    const endpoints = await serveSharedPorts()
    const dialGo = (member: number) => dial(endpoints[member], 'grpc-go/1.33.3')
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
  },
)

test('injects a fault at the nth call', async () => {
  const { etcd, first } = await serveTwoClients()
  const client = await dial(first[1])
  const when = { kind: 'client.requested', url: { contains: 'Put' } } as const
  await etcd.apply({ when, nth: 2, crash: 'm3' })

  await client.call()
  expect(etcd.simulation.machine('m3')?.power).toBe('on')
  await client.call()
  expect(etcd.simulation.machine('m3')?.power).toBe('off')
})
