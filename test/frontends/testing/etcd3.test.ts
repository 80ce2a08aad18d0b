import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3, type IOptions } from 'etcd3'
import { afterAll, expect, test } from 'vitest'
import { type Fault, simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { runScenario, seconds } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

const STORY = '.etcdsim/two-clients.yaml'

afterAll(() => rmSync(STORY, { force: true }))

const off = (machine: string, kind: 'stop' | 'crash', at: number, lasts: number): Fault => ({
  at: seconds(at),
  lasts: seconds(lasts),
  does: kind === 'stop' ? { kind, machine } : { kind, machine, disk: 'kept' },
})

/** Why a call fails. */
async function whyNot(call: () => unknown): Promise<string> {
  try {
    await call()
    return 'it went well'
  } catch (error) {
    return error instanceof Error ? `${error.constructor.name}: ${error.message}` : String(error)
  }
}

test('the npm client does in virtual time what it does elsewhere', async () => {
  const seen: unknown[] = []

  await simulate(3, { seed: 7 }, (world) =>
    world.live(
      async (me) => {
        const etcd = new Etcd3(world.etcd3())
        const watcher = await etcd.watch().prefix('colour/').create()
        watcher.on('put', ({ key, value }) => seen.push(`${key} is ${value}`))
        watcher.on('delete', ({ key }) => seen.push(`${key} is gone`))
        await etcd.put('colour/sky').value('grün')
        await etcd.stm().transact(async (keys) => {
          await keys.put('colour/sky').value(`${await keys.get('colour/sky')}blau`)
        })
        seen.push(await etcd.getAll().prefix('colour/').strings())
        await etcd.delete().key('colour/sky')

        const lease = etcd.lease(3)
        await lease.put('here').value(me)
        await sleep(20_000)
        seen.push(await etcd.get('here').string())
        lease.release()
        await sleep(20_000)
        seen.push(await etcd.get('here').string())

        const lock = await etcd.lock('door').acquire()
        seen.push(await whyNot(() => etcd.lock('door').acquire()))
        await lock.release()
        const campaign = etcd.election('chair').campaign(me)
        await new Promise<void>((elected) => campaign.on('elected', () => elected()))
        seen.push(await etcd.election('chair').leader())
        seen.push(await whyNot(() => etcd.put('a').value(1).lease('5')))
        etcd.close()
      },
      { on: ['m1'] },
    ),
  )

  expect(seen).toEqual([
    'colour/sky is grün',
    'colour/sky is grünblau',
    { 'colour/sky': 'grünblau' },
    'colour/sky is gone',
    'm1',
    null,
    'EtcdLockFailedError: Failed to acquire a lock on door',
    'm1',
    expect.stringMatching(/^EtcdLeaseInvalidError: .*etcdserver: requested lease not found/),
  ])
})

/** Writes 1 to 25, one each second, and gives what a watch has heard of them. */
async function countOn(world: World, own: Partial<IOptions>): Promise<readonly number[]> {
  const heard: number[] = []
  const code = async () => {
    const etcd = new Etcd3(world.etcd3(own))
    const watcher = await etcd.watch().key('count').create()
    watcher.on('put', ({ value }) => heard.push(Number(value.toString())))
    for (let count = 1; count <= 25; count += 1) {
      await etcd.put('count').value(count)
      await sleep(1000)
    }
  }
  await world.live(code, { on: ['operator'], lasts: seconds(300) })
  return heard
}

test('a watch goes on at another member when its own ends, and misses nothing', async () => {
  const faults = [off('m1', 'stop', 2, 3), off('m2', 'stop', 10, 3), off('m3', 'stop', 18, 3)]

  const heard = await simulate(3, { seed: 7, faults }, async (world) => {
    const heard = await countOn(world, {})
    expect(world.linearizability()).toMatchObject({ kind: 'linearizable', operations: 25 })
    return heard
  })

  expect(heard).toEqual(Array.from({ length: 25 }, (_, place) => place + 1))
})

test('nobody tells a client that the power of its member is cut, unless it asks by keep-alives', async () => {
  const faults = ['m1', 'm2', 'm3'].map((machine, place) => off(machine, 'crash', 2 + 8 * place, 4))
  const keepalive = { 'grpc.keepalive_time_ms': 1000, 'grpc.keepalive_timeout_ms': 1000 }
  const count = (own: Partial<IOptions>) =>
    simulate(3, { seed: 7, faults }, (world) => countOn(world, own))

  expect((await count({})).length).toBeLessThan(25)
  expect((await count({ grpcOptions: keepalive })).at(-1)).toBe(25)
})

test('a keep-alive finds out that a member has started anew and knows nothing of the watch', async () => {
  const heard: string[] = []

  await simulate(3, { seed: 0, faults: [off('m1', 'crash', 0.004, 1)] }, (world) =>
    world.live(
      async () => {
        const grpcOptions = { 'grpc.keepalive_time_ms': 5000 }
        const etcd = new Etcd3(world.etcd3({ grpcOptions }))
        const watcher = await etcd.watch().key('colour').create()
        watcher.on('put', ({ value }) => heard.push(value.toString()))
        for (const colour of ['red', 'green', 'blue']) await etcd.put('colour').value(colour)
        await sleep(10_000)
      },
      { on: ['operator'] },
    ),
  )

  expect(heard).toEqual(['red', 'green', 'blue'])
})

test('passwords, deadlines and members that are not there have their own errors', async () => {
  const seen: string[] = []
  const commands = [
    ...['user add root:secret', 'role add root', 'user grant-role root root', 'user add ann:pw'],
    'auth enable',
  ]

  await simulate(3, { seed: 8 }, async (world) => {
    for (const command of commands) expect(world.ask({ etcdctl: command }).code).toBe(0)
    await world.live(
      async () => {
        const as = (username: string, password: string) =>
          new Etcd3(world.etcd3({ auth: { username, password } }))
        const root = as('root', 'secret')
        seen.push(await whyNot(() => root.put('a').value(1)))
        seen.push(await whyNot(() => as('ann', 'pw').put('a').value(1)))
        seen.push(await whyNot(() => as('ann', 'wrong').get('a')))
        world.run.apply({ kind: 'kill', machine: 'm2', program: 'etcd', signal: 'SIGKILL' })
        const lone = new Etcd3({ ...world.etcd3(), hosts: world.url('m2') })
        seen.push(await whyNot(() => lone.get('a')))
        world.run.apply({ kind: 'partition', groups: [['m1'], ['m2'], ['m3'], ['operator']] })
        seen.push(await whyNot(() => root.get('a').options({ deadline: Date.now() + 2000 })))
      },
      { on: ['operator'] },
    )
  })

  expect(seen.map((text) => text.replace(/after .*/, ''))).toMatchInlineSnapshot(`
    [
      "it went well",
      "EtcdPermissionDeniedError: 7 PERMISSION_DENIED: etcdserver: permission denied",
      "EtcdAuthenticationFailedError: 3 INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password",
      "GRPCUnavailableError: 14 UNAVAILABLE: No connection established. Last error: Error: connect ECONNREFUSED 10.10.10.2:2379. Resolution note: ",
      "GRPCDeadlineExceededError: 4 DEADLINE_EXCEEDED: Deadline exceeded ",
    ]
  `)
})

test('the state of a channel follows its member, which is dialled less and less often', async () => {
  const states: string[] = []

  await simulate(3, { seed: 7 }, (world) =>
    world.live(
      async () => {
        const { channelFactoryOverride } = world.etcd3().grpcOptions
        const channel = channelFactoryOverride('dns:10.10.10.2:2379', null, {})
        world.run.apply({ kind: 'host', host: 'm2', state: 'refusing', lastsUs: seconds(5) })
        const begun = performance.now()
        for (let state = channel.getConnectivityState(true); state !== 2; ) {
          const deadline = Date.now() + 60_000
          await new Promise((changed) => channel.watchConnectivityState(state, deadline, changed))
          state = channel.getConnectivityState(true)
          const passed = (performance.now() - begun) / 1000
          states.push(`${passed.toFixed(1)}s: ${['idle', 'connecting', 'ready', 'failing'][state]}`)
        }
      },
      { on: ['m1'] },
    ),
  )

  expect(states).toMatchInlineSnapshot(`
    [
      "0.0s: connecting",
      "0.0s: failing",
      "1.0s: connecting",
      "1.0s: failing",
      "2.9s: connecting",
      "2.9s: failing",
      "5.5s: connecting",
      "5.5s: ready",
    ]
  `)
})

test('a failure leaves a story that repeats all calls without the code', async () => {
  const run = (): Promise<string> => {
    let fingerprint = ''
    const faults = [off('leader', 'crash', 1, 4)]
    const failing = simulate(3, { seed: 4, faults, name: 'two clients' }, async (world) => {
      await world.live(
        async (me) => {
          const lease = new Etcd3(world.etcd3()).lease(4)
          await lease.put(me).value('here')
          const news = await world.v3(me).watch('m', { prefix: true })
          for await (const { key, type } of news) if (key !== me && type === 'delete') break
        },
        { lasts: seconds(12) },
      )
      world.run.runUntil(world.run.now + 1)
      fingerprint = world.run.fingerprint
      throw new Error('It is over.')
    })
    return failing.catch((error: Error) => {
      expect(error.message).toContain('See all of it')
      return fingerprint
    })
  }

  const fingerprint = await run()

  expect(runScenario(loadScenario(STORY)).fingerprint).toBe(fingerprint)
  expect(await run()).toBe(fingerprint)
})
