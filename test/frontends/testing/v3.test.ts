import { expect, test } from 'vitest'
import { CallFailed, type Change, simulate } from '../../../src/frontends/testing/testing.ts'
import { seconds } from '../../../src/index.ts'

test('keys, transactions, leases, locks and elections need no client library', async () => {
  const seen: unknown[] = []

  await simulate(3, { seed: 7 }, async (world) => {
    await world.live(
      async (me) => {
        const etcd = world.v3(me)
        const news = await etcd.watch('/ö/', { prefix: true })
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
        const { leader } = await etcd.campaign({ name: 'chair', lease, value: me })
        seen.push((await etcd.call('v3electionpb.Election/Leader', { name: 'chair' })).kv?.value)
        await etcd.resign(leader ?? {})
        seen.push((await etcd.keepAlive(lease)).ttl)
        await etcd.revoke(lease)
        seen.push((await etcd.keepAlive(lease)).ttl)
        const changes: Change[] = []
        for await (const change of news) if (changes.push(change) === 3) break
        seen.push(changes.map(({ type, key, value }) => `${type} ${key} ${value}`))
      },
      { on: ['m1'] },
    )
    seen.push(world.ask({ etcdctl: 'get /ö/b' }), world.ask({ etcdctl: ['get', '/c', '--rev=99'] }))
  })

  expect(seen).toEqual([
    ...[true, 1, '2', 'm1', 10, 0],
    ['put /ö/a grün', 'put /ö/b 2', 'delete /ö/a '],
    { code: 0, output: '/ö/b\n2\n' },
    { code: 1, output: expect.stringContaining('required revision is a future revision') },
  ])
})

test('a call fails by a code and in the words of etcd, and never waits for long', async () => {
  const failures: unknown[] = []
  const tell = (error: CallFailed) => failures.push([error.code, error.message])

  await simulate(3, { seed: 7 }, (world) =>
    world.live(
      async () => {
        const etcd = world.v3('m1')
        await etcd.put('a', 'b', { lease: '5' }).catch(tell)
        const { header } = await etcd.put('a', 'b')
        await etcd.call('etcdserverpb.KV/Compact', { revision: header?.revision })
        const old = await etcd.watch('a', { startRevision: 1 })
        await readAll(old).catch(tell)
        world.run.apply({ kind: 'kill', machine: 'm2', program: 'etcd', signal: 'SIGKILL' })
        await world.v3('m2').get('a').catch(tell)
        world.run.apply({ kind: 'partition', groups: [['m1'], ['*']] })
        await world
          .v3('m3', { timeout: seconds(1) })
          .get('a')
          .catch(tell)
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

async function readAll(changes: AsyncIterable<Change>): Promise<void> {
  for await (const { key } of changes) expect(key).toBe('a')
}

test('clients that would have nobody to ask are refused', async () => {
  const outside = simulate(1, { seed: 1 }, (world) => {
    world.v3('m1')
  })

  const old = simulate(1, { seed: 1, edition: '0.4' }, (world) => {
    world.etcd3()
  })

  await expect(outside).rejects.toThrow(/TESTING_NO_LIVE_CODE/)
  await expect(old).rejects.toThrow(/TESTING_NO_VERSION_3/)
  expect(new CallFailed({ code: 14, text: 'gone' })).toMatchObject({ code: 14, message: 'gone' })
})
