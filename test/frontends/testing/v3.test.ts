import { expect, test } from 'vitest'
import { RpcError, simulate } from '../../../src/frontends/testing/testing.ts'
import type { WatchEvent } from '../../../src/interop/apps/v3.ts'
import { longTest } from '../../support/long-suite.ts'

longTest(
  'the built-in client supports keys, transactions, watches, leases, locks and elections',
  async () => {
    const seen: unknown[] = []

    await simulate(3, { seed: 7 }, async (world) => {
      await world.runApp(
        async (machine) => {
          const etcd = world.v3(machine)
          const events = await etcd.watch('/ö/', { prefix: true })
          const { id: lease } = await etcd.grant(10)
          await etcd.put('/ö/a', 'grün', { lease })
          const { succeeded } = await etcd.txn({
            compare: [
              { key: '/ö/a', value: 'grün' },
              { key: '/ö/b', is: '<', version: 1 },
            ],
            success: [{ put: { key: '/ö/b', value: '2' } }, { delete: { key: '/ö/a' } }],
          })
          const { kvs, count } = await etcd.get('/ö/', { prefix: true })
          seen.push(succeeded, count, kvs[0]?.value)
          const { key } = await etcd.lock({ name: 'door', lease })
          await etcd.unlock(key)
          const { leader } = await etcd.campaign({ name: 'chair', lease, value: machine })
          seen.push((await etcd.call('v3electionpb.Election/Leader', { name: 'chair' })).kv?.value)
          await etcd.resign(leader ?? {})
          seen.push((await etcd.keepAlive(lease)).ttl)
          await etcd.revoke(lease)
          seen.push((await etcd.keepAlive(lease)).ttl)
          const changes: WatchEvent[] = []
          for await (const change of events) if (changes.push(change) === 3) break
          seen.push(changes.map(({ type, key, value }) => `${type} ${key} ${value}`))
        },
        { on: ['m1'] },
      )
      seen.push(
        await world.apply({ etcdctl: 'get /ö/b' }),
        await world.apply({ etcdctl: ['get', '/c', '--rev=99'], 'allow-failure': true }),
      )
    })

    expect(seen).toMatchObject([
      true,
      1,
      '2',
      'm1',
      10,
      0,
      ['put /ö/a grün', 'put /ö/b 2', 'delete /ö/a '],
      { exitCode: 0, output: '/ö/b\n2\n' },
      { exitCode: 1, output: expect.stringContaining('required revision is a future revision') },
    ])
  },
)

longTest("a failed call rejects with the gRPC status code and etcd's error message", async () => {
  const failures: unknown[] = []
  const recordFailure = (error: RpcError) => failures.push([error.code, error.message])

  await simulate(3, { seed: 7 }, (world) =>
    world.runApp(
      async () => {
        const etcd = world.v3('m1')
        await etcd.put('a', 'b', { lease: '5' }).catch(recordFailure)
        const { header } = await etcd.put('a', 'b')
        await etcd.call('etcdserverpb.KV/Compact', { revision: header?.revision })
        const old = await etcd.watch('a', { startRevision: 1 })
        await readAll(old).catch(recordFailure)
        await world.apply({ kill: 'm2' })
        await world.v3('m2').get('a').catch(recordFailure)
        await world.apply({ partition: [['m1'], ['m2', 'm3']] })
        await world.v3('m3', { timeout: '1s' }).get('a').catch(recordFailure)
      },
      { on: ['m1'] },
    ),
  )

  expect(failures).toMatchInlineSnapshot(`
    [
      [
        5,
        "etcdserver: requested lease not found",
      ],
      [
        11,
        "etcdserver: mvcc: required revision has been compacted",
      ],
      [
        14,
        "connect ECONNREFUSED 10.10.10.2:2379",
      ],
      [
        4,
        "context deadline exceeded",
      ],
    ]
  `)
})

test('a client connects after a server has crashed in the middle of the handshake', async () => {
  await simulate(1, { seed: 1, hosts: ['a'] }, async (world) => {
    await world.apply({ hold: { from: 'm1', to: 'a' }, duration: '9s' })
    const put = () => world.v3('m1', { timeout: '1m' }).put('/a', '1')
    const app = world.runApp(put, { on: 'a', duration: '2m' })
    await world.advance('5s')
    await world.apply({ crash: 'm1', duration: '1s' })
    await world.apply({ isolate: 'a', duration: '20s' })
    await app

    expect((await world.apply({ get: { key: '/a' } })).value).toBe('1')
  })
})

async function readAll(changes: AsyncIterable<WatchEvent>): Promise<void> {
  for await (const { key } of changes) expect(key).toBe('a')
}

test('rejects a v3 client outside runApp or on etcd 0.4', async () => {
  const outside = simulate(1, { seed: 1 }, (world) => {
    world.v3('m1')
  })

  const old = simulate({ cluster: 1, 'etcd-version': '0.4' }, { seed: 1 }, (world) => {
    world.v3('m1')
  })

  await expect(outside).rejects.toThrow(/world\.v3\(\) was used.*TESTING_OUTSIDE_APP/)
  await expect(old).rejects.toThrow(/TESTING_NO_V3_API/)
  expect(new RpcError({ code: 14, text: 'gone' })).toMatchObject({ code: 14, message: 'gone' })
})

test('a patch release that JavaScript passes as the version runs as its minor version', async () => {
  await simulate({ cluster: 1, 'etcd-version': '3.5.16' }, {}, (world) => {
    expect(world.simulation.scenario.etcdVersion).toBe('3.5')
  })
})
