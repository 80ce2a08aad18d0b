// Applications with production time scales, each with one bug and its correction.

import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3, type IOptions, type Lock } from 'etcd3'
import { expect } from 'vitest'
import { CANDIDATES, oneLeaderRemains } from '../../docs/examples/etcd3-bugs/test/property.ts'
import { passes, type World } from '../../src/frontends/testing/testing.ts'

export interface Application {
  readonly hosts: readonly string[]
  /** A part of the error with which the bug fails the test. */
  readonly failure: string
  readonly test: (world: World, isCorrected: boolean) => Promise<void>
}

const ignore = () => undefined

/** A client that notices a half-open connection. */
const connect = (world: World, options: Partial<IOptions> = {}) =>
  new Etcd3({
    hosts: world.endpoints,
    grpcOptions: { 'grpc.keepalive_time_ms': 10_000, 'grpc.keepalive_timeout_ms': 5000 },
    defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + 5000 }),
    ...options,
  })

/** Bug: a service does not register again after it has lost its lease. */
const registration = (ttl: number): Application => ({
  hosts: ['a', 'b'],
  failure: 'not registered',
  async test(world, isCorrected) {
    const register = async () => {
      // Stands in for the service's own work, which keeps the process alive.
      setInterval(ignore, 60_000)
      const lease = connect(world).lease(ttl)
      if (isCorrected) lease.on('lost', () => process.exit(1))
      // With a shared key, a put of the previous process could arrive late and attach it to the old lease.
      await lease
        .put(`svc/${await lease.grant()}`)
        .value('')
        .exec()
    }
    world.start('a', register, { restartsOnExit: true })
    await world.advance('60s')
    await world.apply({ 'stop-faults': true })
    await world.advance('45s')
    await world.eventually(
      passes(async () =>
        expect(
          (await world.v3('m1').get('svc/', { prefix: true })).count,
          'not registered',
        ).not.toBe(0),
      ),
    )
  },
})

/** Bug: etcd3's documented election loop, with its default TTL of 60 s. */
const election: Application = {
  hosts: CANDIDATES,
  failure: 'two leaders',
  test: (world, isCorrected) => oneLeaderRemains(isCorrected ? 'guarded' : 'documented')(world),
}

/** Bug: a cache resumes its watch where it ended, but does not list again after a compaction. */
const cache: Application = {
  hosts: ['a', 'b'],
  failure: 'stale cache',
  async test(world, isCorrected) {
    let cached = new Set<string>()
    const follow = async (etcd: Etcd3, from: number | 'list' | 'now') => {
      let next = from
      if (next === 'list') {
        const { kvs, header } = await etcd.getAll().prefix('k/').exec()
        cached = new Set(kvs.map(({ key }) => String(key)))
        next = Number(header.revision) + 1
      }
      const builder = etcd.watch().prefix('k/')
      const watcher = (next === 'now' ? builder : builder.startRevision(String(next))).watcher()
      watcher.on('put', ({ key, mod_revision }) => {
        cached.add(String(key))
        next = Number(mod_revision) + 1
      })
      const isCompacted = await new Promise((resolve) =>
        watcher.on('disconnected', () => resolve(false)).on('error', () => resolve(true)),
      )
      watcher.cancel().catch(ignore)
      if (isCompacted) return isCorrected ? 'list' : 'now'
      return next
    }
    world.start('a', async () => {
      const etcd = connect(world)
      for (let next: number | 'list' | 'now' = 'list'; ; await sleep(500))
        next = await follow(etcd, next).catch(() => 'list')
    })
    const writer = world.start('b', async () => {
      const etcd = connect(world)
      for (; ; await sleep(1000)) etcd.put(`k/${Date.now()}`).value('').exec().catch(ignore)
    })
    await world.advance('40s')
    writer.stop()
    await world.apply({ 'stop-faults': true })
    await world.eventually(
      passes(async () => {
        const { count } = await world.v3('m1').get('k/', { prefix: true })
        expect(cached.size, 'stale cache').toBe(count)
      }),
    )
  },
}

/** Bug: an etcd3 watcher that reconnects with an expired token ends with an error. */
const authenticatedWatch: Application = {
  hosts: ['a'],
  failure: 'invalid auth token',
  async test(world, isCorrected) {
    const setup = ['user add root:a', 'role add root', 'user grant-role root root', 'auth enable']
    await world.eventually(async () => {
      for (const etcdctl of setup) await world.apply({ etcdctl, 'allow-failure': true })
      const { output } = await world.apply({ etcdctl: 'get k', 'allow-failure': true })
      return output.includes('user name is empty')
    })
    let state = 'no event'
    world.start('a', async () => {
      do {
        const etcd = connect(world, { auth: { username: 'root', password: 'a' } })
        const watcher = etcd.watch().key('k').watcher()
        watcher.on('put', () => (state = 'notified'))
        state = await new Promise((resolve) => {
          watcher.on('error', ({ message }) => resolve(message))
          if (isCorrected) watcher.on('disconnected', () => resolve('disconnected'))
        })
        watcher.cancel().catch(ignore)
        etcd.close()
        await sleep(1000)
      } while (isCorrected)
    })
    await world.advance('6m')
    await world.apply({ 'stop-faults': true })
    await world.eventually(
      passes(async () => {
        await world.apply({ etcdctl: 'put k 1 --user root:a', 'allow-failure': true })
        expect(state, state).toBe('notified')
      }),
    )
  },
}

/** Bug: a counter is incremented under a lock with a TTL of 60 s, but without fencing. */
const lockedCounter: Application = {
  hosts: ['a', 'b'],
  failure: 'issued twice',
  async test(world, isCorrected) {
    const issued: number[] = []
    const issue = async (etcd: Etcd3, lock: Lock) => {
      const lease = (await lock.leaseId()) ?? ''
      const next = ((await etcd.get('counter').number()) ?? 0) + 1
      await sleep(200)
      const write = etcd.put('counter').value(next)
      const fence = () => etcd.if('lock', 'Lease', '==', lease).then(write).commit()
      if (isCorrected ? (await fence()).succeeded : await write.exec()) issued.push(next)
    }
    const work = async () => {
      const etcd = connect(world)
      for (; ; await sleep(4000 + 4000 * Math.random())) {
        const lock = etcd.lock('lock').ttl(60)
        await lock.do(() => issue(etcd, lock)).catch(ignore)
      }
    }
    for (const host of ['a', 'b']) world.start(host, work, { restartsOnExit: true })
    await world.advance('100s')
    await world.apply({ 'stop-faults': true })
    await world.advance('10s')
    expect(issued.length - new Set(issued).size, 'issued twice').toBe(0)
  },
}

/** Bug: a compare-and-swap is repeated after an error, although it may have succeeded. */
const deposits: Application = {
  hosts: ['a'],
  failure: 'deposited twice',
  async test(world, isCorrected) {
    let ledger = ''
    const deposit = async (id: string) => {
      const etcd = world.v3('m1')
      const [{ value = '', modRevision = 0 } = {}] = (await etcd.get('ledger')).kvs
      ledger = value
      if (isCorrected && value.includes(id)) return true
      const success = [{ put: { key: 'ledger', value: value + id } }]
      const { succeeded } = await etcd.txn({ compare: [{ key: 'ledger', modRevision }], success })
      if (succeeded) ledger = value + id
      return succeeded
    }
    // The progress outlives the process, as it would in a queue of jobs.
    const pending = [...'abcdefghij']
    const work = async () => {
      for (let [id] = pending; id !== undefined; [id] = pending) {
        if (await deposit(id).catch(ignore)) pending.shift()
        else await sleep(1000)
      }
    }
    await world.runApp(work, { on: ['a'] })
    expect(ledger, 'deposited twice').toBe('abcdefghij')
  },
}

/** Bug: a permission is checked with a serializable read, 10 s after it was revoked. */
const permission: Application = {
  hosts: ['a'],
  failure: 'stale permission',
  async test(world, isCorrected) {
    let seen: string | undefined
    const retry = async <T>(call: (etcd: ReturnType<World['v3']>) => Promise<T>, first: number) => {
      for (let index = first; ; index += 1, await sleep(300)) {
        const etcd = world.v3(`m${(index % 3) + 1}`)
        const result = await Promise.race([call(etcd).catch(ignore), sleep(3000)])
        if (result) return result
      }
    }
    const work = async () => {
      // Each value has its own key, because a put that has timed out may still be applied later.
      for (const key of ['granted', 'revoked']) {
        await retry((etcd) => etcd.put(key, 'yes'), 0)
        await sleep(10_000)
      }
      const { kvs } = await retry((etcd) => etcd.get('revoked', { serializable: !isCorrected }), 1)
      seen = kvs[0]?.value
    }
    await world.runApp(work, { on: ['a'], duration: '10m' })
    expect(seen, 'stale permission').toBe('yes')
  },
}

export const APPLICATIONS = {
  'a service with a TTL of 30 s does not register again': registration(30),
  'a service with a TTL of 60 s does not register again': registration(60),
  'an election ends with two leaders': election,
  'a cache does not list again after a compaction': cache,
  'a watcher reconnects with an expired token': authenticatedWatch,
  'a lock has no fencing': lockedCounter,
  'a compare-and-swap is repeated': deposits,
  'a serializable read is stale': permission,
}
