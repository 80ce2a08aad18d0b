import { Etcd3 } from 'etcd3'
import { expect, test } from 'vitest'
import type { ClusterView } from '../../../src/analysis/invariants/property.ts'
import { always, simulate, type World } from '../../../src/frontends/testing/testing.ts'

const hosts = ['alice', 'bob', 'carol']
const sleep = (ms: number) => new Promise((done) => setTimeout(done, ms))

const readMessage = (run: Promise<unknown>): Promise<string> =>
  run.then(
    () => expect.fail('The test has passed.'),
    (error: Error) => error.message,
  )

/** Returns the last writes of a report, without their times and revisions. */
const listWrites = (message: string): readonly string[] =>
  (/^Last writes\n((?: {2}.*\n)+)/m.exec(message)?.[1] ?? '')
    .split('\n')
    .flatMap((line) => line.replace(/^ +[\d.]+s +(.+?) +revision \d+ +/, '$1 ') || [])

/** Three workers take turns to finish a job and count it. The fifth job is counted from a stale total. */
async function work(world: World): Promise<void> {
  for (const [position, host] of hosts.entries())
    world.start(host, async () => {
      const etcd = world.v3('m1')
      setInterval(() => void etcd.put(`alive/${host}`, String(Date.now())), 300)
      setInterval(() => void etcd.get(`alive/${host}`), 50)
      await sleep(100 * position)
      for (let job = position + 1; job <= 30; job += hosts.length) {
        const total = { key: 'total', value: String(job < 5 ? job : job - 1) }
        await etcd.txn({ success: [{ put: { key: `done/${job}`, value: host } }, { put: total }] })
        await sleep(300)
      }
    })
  await world.advance('8s')
}

const isCounted = ({ members }: ClusterView): boolean =>
  members.every(
    ({ keys }) =>
      Number(keys.get('total') ?? 0) ===
      [...keys.keys()].filter((key) => key.startsWith('done/')).length,
  )

test.each([
  ['a property', { properties: [always('counted', isCounted)] }, () => {}],
  [
    'a property with a tolerance',
    { properties: [always('counted', isCounted, { tolerance: '1s' })] },
    () => {},
  ],
  ['world.always', {}, (world: World) => world.always(isCounted)],
  [
    'world.always with a tolerance',
    {},
    (world: World) => world.always(isCounted, { tolerance: '1s' }),
  ],
])('the report of %s ends with the write after which it is false', async (_, options, watch) => {
  const run = simulate(3, { seed: 1, hosts, ...options }, (world) => {
    watch(world)
    return work(world)
  })

  expect(listWrites(await readMessage(run)).slice(-3)).toEqual([
    'alice put "total" = "4"',
    'bob put "total" = "4" <- the check is false after this write',
    'bob put "done/5" = "bob" <- the check is false after this write',
  ])
})

test('a failed assertion has the last write to the key that the test read, and the lost update', async () => {
  const run = simulate(3, { seed: 1, hosts }, async (world) => {
    await work(world)
    const { value } = await world.apply({ get: { key: 'total' } })
    await world.advance('1s')
    expect(value).toBe('30')
  })

  expect(listWrites(await readMessage(run))).toEqual(
    expect.arrayContaining([
      'alice put "total" = "4"',
      'bob put "total" = "4"',
      'carol put "total" = "29"',
    ]),
  )
})

test('among many keys, a failed assertion has the writes around the fault of their writer', async () => {
  const faults = [
    { at: '0.5s', pause: { machine: 'bob', program: 'app' }, duration: '1s' },
  ] as const
  const run = simulate(1, { seed: 1, hosts, faults }, async (world) => {
    const enqueue = async (host: string) => {
      for (let job = 0; job < 12; job += 1) {
        await world.v3('m1').put(`queue/${host}-${job}`, `${host} ${job}`)
        await sleep(200)
      }
    }
    await world.runApp(enqueue, { on: hosts })
    await world.apply({ etcdctl: 'get queue/ --prefix' })
    return false
  })

  expect(listWrites(await readMessage(run))).toEqual(
    expect.arrayContaining(['bob put "queue/bob-2" = "bob 2"', 'bob put "queue/bob-3" = "bob 3"']),
  )
})

test('world.always with assertions marks its write, and an assertion at the same instant does not', async () => {
  const readMarks = async (body: (world: World) => Promise<unknown>) => {
    const steps = [{ at: '5s', put: { key: 'a', value: '1' } }]
    const message = await readMessage(
      simulate({ cluster: 1, steps, duration: '9s' }, { seed: 1 }, body),
    )
    return listWrites(message).filter((row) => row.includes('<-'))
  }

  const marked = await readMarks((world) => {
    world.always({ store: { a: null }, on: 'm1' })
    return world.advance('9s')
  })
  const unmarked = await readMarks(async (world) => {
    await world.eventually({ store: { a: '1' }, on: 'm1' })
    return false
  })

  expect([marked.length, unmarked.length]).toEqual([1, 0])
})

test('a test that has read no key has no last writes', async () => {
  const run = simulate(1, { seed: 1 }, async (world) => {
    await world.apply({ put: { key: 'key', value: '1' } })
    expect(world.leader).toBeNull()
  })

  expect(await readMessage(run)).not.toContain('Last writes')
})

test('of two transactions with the same value, the one whose comparison held is the writer', async () => {
  const run = simulate(3, { seed: 1, hosts }, async (world) => {
    const success = [{ put: { key: 'owner', value: '{"password":"hunter2"}' } }]
    const winners: string[] = []
    const claim = async (host: string) => {
      const { succeeded } = await world
        .v3('m1')
        .txn({ compare: [{ key: 'owner', version: 0 }], success })
      if (succeeded) winners.push(host)
    }
    await world.runApp(claim, { on: hosts })
    throw new Error(`${winners} has won`)
  })

  const message = await readMessage(run)

  expect(listWrites(message).map((row) => row.split(' put ')[0])).toEqual([message.split(' ')[0]])
  expect(message).not.toContain('hunter2')
})

test('hosts share the row of a watch event, and of a line that they log at once', async () => {
  const run = simulate(1, { seed: 1, hosts }, async (world) => {
    for (const host of hosts)
      world.start(host, async () => {
        await new Etcd3({ hosts: world.endpoints }).watch().key('a').create()
        setTimeout(() => console.log('ready'), host === 'carol' ? 500 : 0)
      })
    await world.advance('1s')
    await world.apply({ put: { key: 'a', value: '1' } })
    await world.advance('1s')
    return false
  })

  const rows = (await readMessage(run)).split('\n').filter((line) => /\{events: |logs: /.test(line))

  expect(rows).toEqual([
    expect.stringMatching(/ logs: ready \(also on (alice|bob)\)$/),
    expect.stringMatching(/ carol +logs: ready$/),
    expect.stringMatching(/ Watch\/Watch.* \(also on \w+ and \w+\)$/),
  ])
})

test('a call that times out before it has a connection has a row', async () => {
  const run = simulate(1, { seed: 1, hosts }, async (world) => {
    await world.apply({ isolate: 'alice' })
    const defaultCallOptions = () => ({ deadline: Date.now() + 1000 })
    const put = () =>
      new Etcd3({ hosts: world.endpoints, defaultCallOptions }).put('a').value('1').exec()
    await world.runApp(put, { on: 'alice' })
  })

  expect(await readMessage(run)).toMatch(
    /alice +FAILED KV\/Put: never sent, for lack of a connection/,
  )
})

test('a transaction that is repeated after a lost response has its row and its writes', async () => {
  const items = ['belt', 'bolt', 'gear', 'nut']
  const run = simulate(1, { seed: 1, hosts }, async (world) => {
    await world.apply({ 'drop-response': { from: 'alice', path: '*/Txn', nth: 2 } })
    const restock = async (host: string) => {
      const etcd = new Etcd3({ hosts: world.endpoints })
      for (let round = 0; round < 16; ) {
        const item = host === 'alice' && round > 1 ? 'nut' : items[round % items.length]
        const key = host === 'alice' || item !== 'bolt' ? `stock/${item}` : 'stock/gear'
        for (const other of items) await etcd.get(`price/${other}`)
        const [stock] = (await etcd.get(key).exec()).kvs
        const { succeeded } = await etcd
          .if(key, 'Mod', '==', stock?.mod_revision ?? 0)
          .then(etcd.put(key).value(Number(stock?.value ?? 0) + 1))
          .commit()
        if (succeeded) round += 1
      }
      etcd.close()
    }
    await world.runApp(restock, { on: hosts })
    await world.apply({ etcdctl: 'get stock/ --prefix' })
    return false
  })

  const message = await readMessage(run)

  expect(message).toMatch(/alice +calls .* put "stock\/bolt" = "2": \{succeeded: true\}/)
  expect(listWrites(message)).toEqual(
    expect.arrayContaining(['alice put "stock/bolt" = "1"', 'alice put "stock/bolt" = "2"']),
  )
})

test('the exit of an application follows its calls, even if another one has just exited', async () => {
  const run = simulate(1, { seed: 1, hosts }, async (world) => {
    for (const on of ['alice', 'bob']) await world.runApp(() => world.v3('m1').put(on, '1'), { on })
    return false
  })

  expect(await readMessage(run)).toMatch(/bob +calls .*\n.* bob +application exited/)
})
