import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3, type IOptions } from 'etcd3'
import { expect, test } from 'vitest'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim } from '../cli/run-cli.ts'

const SAVED_SCENARIO = '.etcdsim/two-clients.yaml'

const outage = (machine: string, kind: 'stop' | 'crash', at: number, duration: number): Step => ({
  at: `${at}s`,
  duration: `${duration}s`,
  [kind]: machine,
})

/** Returns the error of a call as a string, or "ok". */
async function errorOf(call: () => unknown): Promise<string> {
  try {
    await call()
    return 'ok'
  } catch (error) {
    return error instanceof Error ? `${error.constructor.name}: ${error.message}` : String(error)
  }
}

longTest(
  'etcd3 runs watches, transactions, leases, locks and elections in virtual time',
  async () => {
    const seen: unknown[] = []

    await simulate(3, { seed: 7 }, (world) =>
      world.runApp(
        async (machine) => {
          const etcd = new Etcd3({ hosts: world.endpoints })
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
          await lease.put('here').value(machine)
          await sleep(20_000)
          seen.push(await etcd.get('here').string())
          lease.release()
          await sleep(20_000)
          seen.push(await etcd.get('here').string())

          const lock = await etcd.lock('door').acquire()
          seen.push(await errorOf(() => etcd.lock('door').acquire()))
          await lock.release()
          const campaign = etcd.election('chair').campaign(machine)
          await new Promise<void>((elected) => campaign.on('elected', () => elected()))
          seen.push(await etcd.election('chair').leader())
          seen.push(await errorOf(() => etcd.put('a').value(1).lease('5')))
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
  },
)

/** Writes the values 1 to 25, one per second, and returns those that a watch received. */
async function watchCounter(world: World, options: Partial<IOptions>): Promise<readonly number[]> {
  const received: number[] = []
  const code = async () => {
    const etcd = new Etcd3({ hosts: world.endpoints, ...options })
    const watcher = await etcd.watch().key('count').create()
    watcher.on('put', ({ value }) => received.push(Number(value.toString())))
    for (let count = 1; count <= 25; count += 1) {
      await etcd.put('count').value(count)
      await sleep(1000)
    }
    await sleep(10_000)
    process.exit(0)
  }
  await world.runApp(code, { on: ['operator'], duration: '300s', allow: ['exit'] })
  return received
}

longTest(
  'a watch resumes on another member without missing events when its member stops',
  async () => {
    const faults = [
      outage('m1', 'stop', 2, 3),
      outage('m2', 'stop', 10, 3),
      outage('m3', 'stop', 18, 3),
    ]

    const received = await simulate(3, { seed: 7, faults }, async (world) => {
      const received = await watchCounter(world, {})
      world.assert({ linearizable: true })
      // One write times out during the last transfer of the leadership, and is sent again.
      expect(world.simulation.v3Linearizability()).toMatchObject({ operations: 26 })
      return received
    })

    expect(received).toEqual(Array.from({ length: 25 }, (_, index) => index + 1))
  },
)

longTest('a client notices that its member lost power only if keepalive is enabled', async () => {
  const faults = ['m1', 'm2', 'm3'].map((machine, index) =>
    outage(machine, 'crash', 2 + 8 * index, 4),
  )
  const keepalive = { 'grpc.keepalive_time_ms': 5000, 'grpc.keepalive_timeout_ms': 1000 }
  const count = (options: Partial<IOptions>) =>
    simulate(3, { seed: 7, faults }, (world) => watchCounter(world, options))

  expect((await count({})).length).toBeLessThan(25)
  expect((await count({ grpcOptions: keepalive })).at(-1)).toBe(25)
})

longTest('a keepalive ping detects that a restarted member has lost the watch', async () => {
  const received: string[] = []

  await simulate(3, { seed: 0, faults: [outage('m1', 'crash', 0.004, 1)] }, (world) =>
    world.runApp(
      async () => {
        const grpcOptions = { 'grpc.keepalive_time_ms': 5000 }
        const etcd = new Etcd3({ hosts: world.endpoints, grpcOptions })
        const watcher = await etcd.watch().key('colour').create()
        watcher.on('put', ({ value }) => received.push(value.toString()))
        for (const colour of ['red', 'green', 'blue']) await etcd.put('colour').value(colour)
        await sleep(10_000)
        process.exit(0)
      },
      { on: ['operator'], allow: ['exit'] },
    ),
  )

  expect(received).toEqual(['red', 'green', 'blue'])
})

longTest(
  'reports auth failures, unavailable members and deadlines as distinct etcd3 errors',
  async () => {
    const seen: string[] = []
    const commands = [
      'user add root:secret',
      'role add root',
      'user grant-role root root',
      'user add ann:pw',
      'auth enable',
    ]

    await simulate(3, { seed: 8 }, async (world) => {
      for (const command of commands) await world.apply({ etcdctl: command })
      await world.runApp(
        async () => {
          const as = (username: string, password: string) =>
            new Etcd3({ hosts: world.endpoints, auth: { username, password } })
          const root = as('root', 'secret')
          seen.push(await errorOf(() => root.put('a').value(1)))
          seen.push(await errorOf(() => as('ann', 'pw').put('a').value(1)))
          seen.push(await errorOf(() => as('ann', 'wrong').get('a')))
          await world.apply({ kill: 'm2' })
          const m2Client = new Etcd3({ hosts: world.url('m2') })
          seen.push(await errorOf(() => m2Client.get('a')))
          await world.apply({ partition: [['m1'], ['m2'], ['m3'], ['operator']] })
          seen.push(await errorOf(() => root.get('a').options({ deadline: Date.now() + 2000 })))
        },
        { on: ['operator'] },
      )
    })

    expect(seen.map((text) => text.replace(/after .*/, ''))).toMatchInlineSnapshot(`
    [
      "ok",
      "EtcdPermissionDeniedError: 7 PERMISSION_DENIED: etcdserver: permission denied",
      "EtcdAuthenticationFailedError: 3 INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password",
      "GRPCUnavailableError: 14 UNAVAILABLE: No connection established. Last error: Error: connect ECONNREFUSED 10.10.10.2:2379. Resolution note: ",
      "GRPCDeadlineExceededError: 4 DEADLINE_EXCEEDED: Deadline exceeded ",
    ]
  `)
  },
)

longTest('one reset ends all streams of a client, because they share a connection', async () => {
  const seen: string[] = []

  await simulate(3, { seed: 1, faults: [outage('m1', 'crash', 1, 2)] }, (world) =>
    world.runApp(
      async () => {
        const etcd = new Etcd3({ hosts: 'http://m1:2379' })
        const watcher = await etcd.watch().key('a').create()
        watcher.on('disconnected', () => seen.push('disconnected'))
        watcher.on('put', ({ value }) => seen.push(`put ${value}`))
        await sleep(20_000)
        seen.push('writes')
        await etcd.put('a').value('1')
        await sleep(5000)
        etcd.close()
      },
      { on: ['operator'] },
    ),
  )

  expect([...new Set(seen)]).toEqual(['writes', 'disconnected', 'put 1'])
})

longTest(
  'a client without options reaches the member on its own machine, in every world',
  async () => {
    for (const seed of [1, 2]) {
      const keys = await simulate(3, { seed }, async (world) => {
        await world.runApp((machine) => new Etcd3().put(machine).value(seed).exec())
        const senders = world.simulation.actions.flatMap(({ action }) =>
          action.kind === 'raw-request' ? [action.from] : [],
        )
        expect(senders.sort()).toEqual(['m1', 'm2', 'm3'])
        return (await world.apply({ etcdctl: 'get m --prefix --print-value-only' })).output
      })

      expect(keys).toBe(`${seed}\n`.repeat(3))
    }
  },
)

longTest(
  'a failed test saves a scenario that replays its gRPC calls without the application',
  async () => {
    const run = (): Promise<string> => {
      let fingerprint = ''
      const faults = [outage('leader', 'crash', 1, 4)]
      const failing = simulate(3, { seed: 4, faults, name: 'two clients' }, async (world) => {
        for (const machine of world.machines) {
          world.start(machine, async () => {
            const lease = new Etcd3({ hosts: world.endpoints }).lease(4)
            await lease.put(machine).value('here')
            const events = await world.v3(machine).watch('m', { prefix: true })
            for await (const { key, type } of events)
              if (key !== machine && type === 'delete') break
          })
        }
        await world.advance('12s')
        world.simulation.runUntil(world.simulation.now + 1)
        fingerprint = world.simulation.fingerprint
        throw new Error('Deliberate failure.')
      })
      return failing.catch((error: Error) => {
        expect(error.message).toContain('npx etcdsim playground')
        return fingerprint
      })
    }

    const fingerprint = await run()

    expect(runScenario({ ...loadScenario(SAVED_SCENARIO), needs: undefined }).fingerprint).toBe(
      fingerprint,
    )
    expect(await run()).toBe(fingerprint)
  },
)

longTest('every member rejects a token after `expire: auth-tokens`, and accepts a new one', () =>
  simulate(3, { seed: 1 }, async (world) => {
    const setup = ['user add root:a', 'role add root', 'user grant-role root root', 'auth enable']
    for (const etcdctl of setup) await world.apply({ etcdctl })
    const logIn = () =>
      world.v3('m1').call('etcdserverpb.Auth/Authenticate', { name: 'root', password: 'a' })
    const put = (machine: string, token: string) =>
      errorOf(() => world.v3(machine, { token }).put('a', '1'))
    await world.runApp(
      async () => {
        const { token } = await logIn()
        expect(await put('m1', token)).toBe('ok')
        await world.apply({ expire: 'auth-tokens' })
        for (const machine of world.machines)
          expect(await put(machine, token)).toContain('invalid auth token')
        expect(await put('m1', (await logIn()).token)).toBe('ok')
      },
      { on: ['operator'] },
    )
  }),
)

test('the suggested walkthrough shows who sent each call, and a put that arrives late', async () => {
  const faults: Step[] = [{ at: '1s', delay: { from: 'slow', to: 'm1', by: '500ms' } }]
  const options = { seed: 1, name: 'late', hosts: ['slow', 'fast'], faults, echo: false }
  const run = simulate(1, options, async (world) => {
    await world.runApp(
      async (host) => {
        const etcd = new Etcd3({ hosts: world.url('m1') })
        await etcd.get('k')
        await sleep(host === 'slow' ? 1100 : 1400)
        const put = etcd.put('k').value(host)
        console.log(await errorOf(() => put.options({ deadline: Date.now() + 200 })))
        await sleep(1000)
        etcd.close()
      },
      { on: ['slow', 'fast'] },
    )
    throw new Error('Wrong value.')
  })
  const message = await run.then(String, (error: Error) => error.message)
  const [, file = ''] = /npx etcdsim playground (\S+)/.exec(message) ?? []

  // At this width each row is a line of text that begins with its lane.
  const { out, err } = await etcdsim('walk', file, '--width', '59')

  const rows = out.replace(/\n {6,}/g, ' ').match(/(?<=s +)\w+ . .*(Put|put|writes|logs).*/g)
  expect(rows, out).toEqual([
    'slow ✗ m1 KV/Put {key: "k", value: "slow"}: no response',
    expect.stringMatching(/^slow · logs .*DEADLINE_EXCEEDED/),
    'fast · calls m1 KV/Put {key: "k", value: "fast"}: {}',
    'fast · logs ok',
    expect.stringMatching(/^m1 · receives slow's call 50\dms late: KV\/Put .*"slow"\}$/),
    'm1 · sends a response that slow never sees: KV/Put {key: "k", value: "slow"}: {}',
  ])
  expect(err).toContain('Wrong value.')
})

longTest('the report of a failure shows that an abandoned write was applied', async () => {
  const faults: Step[] = [{ at: '1s', pause: ['m2', 'm3'], duration: '500ms' }]
  const run = simulate(3, { seed: 1, name: 'abandoned', faults }, async (world) => {
    await world.runApp(
      async () => {
        const etcd = new Etcd3({ hosts: world.url('m1') })
        const create = (value: string) =>
          etcd.if('k', 'Version', '<', 2).then(etcd.put('k').value(value))
        await create('first').commit()
        await sleep(1100)
        await errorOf(() =>
          create('second')
            .options({ deadline: Date.now() + 200 })
            .commit(),
        )
        await sleep(1000)
        await create('refused').commit()
        await etcd.put('k').value('last')
        etcd.close()
      },
      { on: ['m1'] },
    )
    throw new Error('Wrong value.')
  })

  const message = await run.then(String, (error: Error) => error.message)

  expect(message).toMatch(/ 4\.5\d\ds +m1 +FAILED +m1 KV\/Txn .*: no response\n/)
  expect(message.match(/commits .*/g), message).toEqual([
    expect.stringMatching(/unknown to its client.*key k: put at revision 3/),
  ])
  // The trace names no scenario file, so no command can run it again.
  const { code, out, err } = await etcdsim('walk', '.etcdsim/abandoned.ndjson')
  expect([code, err]).toEqual([1, expect.stringContaining('Rerun the test with')])
  expect(out).toMatch(/✗ m1 KV\/Txn[\s\S]+· commits a write[\s\S]+revision 3/)
  expect(out + err).not.toContain('runScenario')
})
