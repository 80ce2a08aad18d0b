// Node's built-in modules behave inside an application as they do outside.

import dns from 'node:dns/promises'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import http2 from 'node:http2'
import net, { type AddressInfo } from 'node:net'
import os from 'node:os'
import { join } from 'node:path'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { text } from 'node:stream/consumers'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { Etcd3 } from 'etcd3'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Duration } from '../../../src/base/text/duration.ts'
import { simulate, type World, type WorldOptions } from '../../../src/frontends/testing/testing.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const inWorld = <T>(body: (world: World) => T | Promise<T>, options: WorldOptions = {}) =>
  simulate(1, { seed: 1, hosts: ['a', 'b'], echo: false, ...options }, body)

/** Returns what `code` returns as an application on host a. */
async function runOnA<T>(world: World, code: () => T | Promise<T>, duration: Duration = '1m') {
  const results: T[] = []
  await world.runApp(async () => results.push(await code()), {
    on: ['a'],
    duration,
    allow: ['no-etcd'],
  })
  return results[0]
}

const get = (url: string, options: http.RequestOptions = {}) =>
  new Promise<{ body: string; isReused: boolean }>((resolve, reject) => {
    const request = http.get(url, options, async (response) =>
      resolve({ body: await text(response), isReused: request.reusedSocket }),
    )
    request.on('error', reject).on('timeout', () => reject(new Error('timed out')))
  })

const codeOf = (attempt: Promise<unknown>) =>
  attempt.then(
    () => 'ok',
    (error) => (error.cause ?? error).code ?? error.message,
  )

const startHello = (world: World, host = 'b') =>
  world.start(host, () => http.createServer((_, response) => response.end('hi')).listen(8081))

describe('nothing escapes:', () => {
  async function listenForReal() {
    const sockets: net.Socket[] = []
    const server = net.createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy()
      server.close()
    })
    return { port: (server.address() as AddressInfo).port, sockets }
  }

  test('a real server on localhost is neither reached nor in the way', async () => {
    const { port, sockets } = await listenForReal()

    const results = await inWorld((world) =>
      runOnA(world, async () => {
        const url = `http://127.0.0.1:${port}`
        const attempts = [fetch(url), get(url), new Etcd3({ hosts: url }).get('a').exec()]
        const codes = await Promise.all(attempts.map(codeOf))
        http
          .createServer((_, response) => response.end('simulated'))
          .listen(port)
          .unref()
        return [...codes, (await get(url)).body]
      }),
    )

    expect(results).toEqual(['ECONNREFUSED', 'ECONNREFUSED', expect.anything(), 'simulated'])
    expect(sockets).toEqual([])
  })

  test('an application cannot write to a real connection of the test', async () => {
    const { port, sockets } = await listenForReal()
    const socket = net.connect(port, '127.0.0.1')
    await once(socket, 'connect')

    const result = inWorld((world) => runOnA(world, () => socket.write('leak')))

    await expect(result).rejects.toThrow(/use a real connection/)
    socket.destroy()
    await expect.poll(() => sockets.length).toBe(1)
    expect(await Promise.all(sockets.map(text))).toEqual([''])
  })

  test('a client in the body of a test does not reach a real etcd, even if its error is caught', async () => {
    const { port, sockets } = await listenForReal()
    const etcd = new Etcd3({ hosts: `127.0.0.1:${port}` })
    onTestFinished(() => etcd.close())

    const result = inWorld(() =>
      codeOf(
        etcd
          .put('a')
          .options({ deadline: Date.now() + 1000 })
          .exec(),
      ),
    )

    await expect(result).rejects.toThrow(/TESTING_OUTSIDE_APP/)
    expect(sockets).toEqual([])
  })

  test('the body of a test cannot dial a simulated host', async () => {
    // The lookup keeps even a broken guard off the real network.
    const result = inWorld(() => net.connect({ host: 'm1', port: 2379, lookup: () => undefined }))

    await expect(result).rejects.toThrow(/TESTING_OUTSIDE_APP/)
  })
})

describe('no vacuous pass:', () => {
  test('an unfinished client fails the test, which lists its pending calls', async () => {
    const faults = [{ at: '0s', pause: 'm1', duration: '100s' }]
    const client = (world: World) => () =>
      Promise.all([
        new Etcd3({ hosts: world.endpoints }).get('a'),
        fetch(`${world.url('m1')}/version`),
      ])

    const result = inWorld((world) => runOnA(world, client(world)), { faults })

    await expect(result).rejects.toThrow(
      /on a did not finish within 1m\. Pending:\n {2}a: GET \/version to m1 .*\n {2}a: .*handshake with m1/,
    )
  })

  test('a client that the test does not await fails it', async () => {
    const result = inWorld(
      (world) => void world.runApp(() => sleep(10).then(() => expect.fail('ran'))),
    )

    await expect(result).rejects.toThrow(/^The test did not await a call of world.runApp/)
  })

  test('a process lives while it has a referenced timer', async () => {
    const ticks = { referenced: 0, unreferenced: 0 }

    await inWorld(async (world) => {
      await runOnA(world, () => setInterval(() => ticks.referenced++, 1000), '10s')
      await runOnA(world, () => setInterval(() => ticks.unreferenced++, 1000).unref())
    })

    expect(ticks).toEqual({ referenced: 10, unreferenced: 0 })
  })

  test.each([60_000, 3_600_000, 30, '30', -1, '-1s'])(
    'the duration %j is rejected',
    async (duration) => {
      const result = inWorld((world) => world.advance(duration as Duration))

      await expect(result).rejects.toThrow(/BAD_DURATION/)
    },
  )

  // As JavaScript would call them, without the compiler's checks.
  const untyped = (value: unknown) => value as never
  const getVersion = (world: World) => runOnA(world, () => get(`${world.url('m1')}/version`))

  test.each<readonly [string, (world: World) => unknown]>(
    sampleCases([
      ['The application on a never ran', (world) => world.start('a', () => expect.fail())],
      [
        'Unknown option "lasts" of runApp',
        (world) => world.runApp(() => 0, untyped({ lasts: '1s' })),
      ],
      [
        'Did you mean "restarts"?',
        (world) => world.start('a', () => 0, untyped({ restart: true })),
      ],
      [
        'options of eventually are not an object',
        (world) => world.eventually(() => 0, untyped('5s')),
      ],
      ['Did you mean "faults"?', () => simulate(1, untyped({ fault: [] }), () => 0)],
      ['List at least one', (world) => world.runApp(() => 0, { on: [] })],
      [
        'Invalid option "on" of runApp: 1. Pass',
        (world) => world.runApp(() => 0, untyped({ on: 1 })),
      ],
      [
        "as in start('m1', app)",
        (world) =>
          world.start(
            untyped(() => {}),
            untyped({ on: 'a' }),
          ),
      ],
      ['"for" does not exist here', (world) => world.apply(untyped({ pause: 'a', for: '1s' }))],
      ['"explode" is neither a step type', (world) => world.apply(untyped({ explode: 'a' }))],
      [
        'always() must be synchronous',
        (world) => world.always((async () => expect.fail()) as never),
      ],
      ['The condition of assert() returned false', (world) => world.assert(() => false)],
      [
        'assert() must be synchronous',
        (world) => world.assert((async () => expect.fail()) as never),
      ],
      [
        'no call matched app.requested with path containing "verson". Match a part of a path, as in path: { contains: \'Put\' }. The test called: /version.',
        async (world) => {
          await world.apply({
            when: { kind: 'app.requested', path: { contains: 'verson' } },
            kill: 'm1',
          })
          return getVersion(world)
        },
      ],
    ]),
  )('a mistake in the test is reported: %s', async (message, body) => {
    await expect(inWorld(body)).rejects.toThrow(message)
  })

  test('process.exit ends the simulated process', async () => {
    const seen: string[] = []

    await inWorld((world) =>
      world.runApp(
        () => {
          process.on('exit', (code) => seen.push(`exit ${code}`))
          setTimeout(() => seen.push('timer'), 1)
          process.exit(0)
        },
        { allow: ['exit'] },
      ),
    )

    expect(seen).toEqual(['exit 0'])
  })
})

describe('sockets', () => {
  test('a server belongs to its host, and faults apply to its traffic', async () => {
    const results = await inWorld(async (world) => {
      startHello(world, 'a')
      startHello(world, 'b')
      return runOnA(world, async () => {
        const first = await fetch('http://b:8081')
        const seen = [await first.text(), first.headers.get('date')?.slice(12, 16)]
        await world.apply({ partition: [['a'], ['b']] })
        await sleep(5000)
        const attempts = ['b:8081', 'localhost:8081', 'a:8082', 'c:8081'].map((to) =>
          fetch(`http://${to}`),
        )
        const taken = once(net.createServer().listen(8081), 'listening')
        return [...seen, ...(await Promise.all([...attempts, taken].map(codeOf)))]
      })
    })

    expect(results).toEqual([
      'hi',
      '2014',
      'UND_ERR_CONNECT_TIMEOUT',
      'ok',
      'ECONNREFUSED',
      'ENOTFOUND',
      'EADDRINUSE',
    ])
  })

  test('an agent reuses its connection, and a request can time out', async () => {
    const results = await inWorld((world) => {
      world.start('b', () => net.createServer().listen(1))
      return runOnA(world, async () => {
        const url = `${world.url('m1')}/version`
        const reused = [(await get(url)).isReused, (await get(url)).isReused]
        const startedAt = Date.now()
        const error = await codeOf(get('http://b:1', { timeout: 500 }))
        return [...reused, error, Math.round((Date.now() - startedAt) / 100)]
      })
    })

    expect(results).toEqual([false, true, 'timed out', 5])
  })

  test('bytes arrive in order despite packet loss, and a half-close leaves the other direction open', async () => {
    const numbers = Array.from({ length: 50 }, (_, index) => `${index} `)

    const echoed = await inWorld(async (world) => {
      await world.apply({ 'packet-loss': { from: 'a', to: 'b', rate: '20%' } })
      world.start('b', () =>
        net.createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(7),
      )
      return runOnA(world, async () => {
        const socket = net.connect(7, 'b')
        for (const number of numbers) await sleep(10, socket.write(number))
        return text(socket.end())
      })
    })

    expect(echoed).toBe(numbers.join(''))
  })

  test.each(
    sampleCases([
      [{ 'reset-connections': 'b' }, 0, 'ECONNRESET after 2s'],
      [{ kill: { machine: 'b', program: 'app' } }, 0, 'end after 2s'],
      [{ 'half-open': 'b' }, 0, 'ECONNRESET after 30s'],
      [{ crash: 'b', duration: '20s' }, 0, 'ECONNRESET after 30s'],
      [{ 'idle-drop': 'b', duration: '20s' }, 0, 'ECONNRESET after 30s'],
      [{ 'idle-drop': 'b', duration: '20s' }, 5000, 'ETIMEDOUT after 15s'],
      [{ 'half-open': 'b' }, 5000, 'ECONNRESET after 5s'],
    ] as const),
  )(
    'a quiet client after %j, with a keepalive of %i ms, sees %s',
    async (step, keepAliveMs, expected) => {
      const seen = await inWorld(
        (world) => {
          world.start('b', () =>
            net.createServer((socket) => socket.on('error', () => undefined)).listen(7),
          )
          return runOnA(world, async () => {
            const socket = net
              .connect(7, 'b')
              .setKeepAlive(keepAliveMs > 0, keepAliveMs)
              .resume()
            setTimeout(() => socket.write('hello'), 30_000).unref()
            const code = await codeOf(once(socket, 'end'))
            return `${code === 'ok' ? 'end' : code} after ${Math.round(process.uptime())}s`
          })
        },
        { faults: [{ at: '2s', ...step }] },
      )

      expect(seen).toBe(expected)
    },
  )

  test('an HTTP/2 server knows the address of its client', async () => {
    const address = await inWorld((world) => {
      world.start('b', () =>
        http2
          .createServer(({ socket }, response) => response.end(`${socket.remoteAddress}`))
          .listen(80),
      )
      return runOnA(world, () => text(http2.connect('http://b').request().end()))
    })

    expect(address).toBe('10.10.20.1')
  })

  test('names resolve to the simulated hosts only', async () => {
    const results = await inWorld((world) =>
      runOnA(world, async () => [
        await dns.lookup('m1'),
        await dns.resolve4('b'),
        await codeOf(dns.resolveTxt('example.invalid')),
      ]),
    )

    expect(results).toEqual([{ address: '10.10.10.1', family: 4 }, ['10.10.20.2'], 'ENOTFOUND'])
  })
})

describe('time', () => {
  test('timers can be cleared by ID and refreshed, and immediates take almost no time', async () => {
    const results = await inWorld((world) =>
      runOnA(world, async () => {
        const fired: number[] = []
        clearTimeout(+setTimeout(() => fired.push(-1), 10))
        const timer = setTimeout(() => fired.push(performance.now()), 100)
        await sleep(50)
        timer.refresh()
        await sleep(150)
        timer.refresh()
        await sleep(1800)
        const uptime = process.uptime()
        for (let turn = 0; turn < 1000; turn += 1) await nextTurn()
        return [fired, uptime, process.uptime() - uptime < 0.02]
      }),
    )

    expect(results).toEqual([[150, 300], 2, true])
  })

  test('formatters, marks and load meters see neither the real clock nor the real process', async () => {
    const results = await inWorld((world) =>
      runOnA(world, async () => {
        const year = new Intl.DateTimeFormat('en', { year: 'numeric' })
        const delays = monitorEventLoopDelay({ resolution: 1 })
        delays.enable()
        await sleep(100)
        performance.mark('start')
        await sleep(250)
        return [
          [year.format(), year.formatToParts()[0]?.value, new Date().constructor === Date],
          [performance.measure('work', 'start').duration, performance.eventLoopUtilization().idle],
          [
            getHeapStatistics().used_heap_size,
            process.memoryUsage.rss(),
            process.resourceUsage().maxRSS,
          ],
          delays.count,
        ]
      }),
    )

    expect(results).toEqual([['2014', '2014', true], [250, 350], [2 ** 24, 2 ** 26, 0], 0])
  })

  longTest('a loop that polls with setImmediate reaches its deadline', async () => {
    const poll = async () => {
      while (performance.now() < 50) await nextTurn()
      return true
    }

    expect(await inWorld((world) => runOnA(world, poll))).toBe(true)
  })

  longTest('an idle application with timers skips a day, but misses no event', async () => {
    const { expiredAfter, packets } = await inWorld(async (world) => {
      const expiredAfter = await runOnA(
        world,
        async () => {
          setInterval(() => undefined, 60_000).unref()
          const etcd = world.v3('m1')
          await etcd.put('a', '1', { lease: (await etcd.grant(86_400)).id })
          for await (const _ of await etcd.watch('a')) break
          return Math.floor(process.uptime())
        },
        '2d',
      )
      return { expiredAfter, packets: world.simulation.parts.packets.length }
    })

    expect(expiredAfter).toBe(86_400)
    expect(packets).toBeLessThan(100_000)
  })
})

describe('every process has its own', () => {
  const entry = (name: string) => new URL(`../../fixtures/apps/${name}`, import.meta.url)

  test('environment and host', async () => {
    const seen: unknown[] = []

    await inWorld((world) =>
      world.runApp(
        async (host) => {
          process.env.ME = host
          await sleep(1)
          seen.push([process.env.ME, os.hostname(), os.cpus().length])
        },
        { on: ['a', 'b'] },
      ),
    )

    expect(seen).toEqual([
      ['a', 'a', 2],
      ['b', 'b', 2],
    ])
    expect(process.env.ME).toBeUndefined()
  })

  test.each([
    ['main.mjs', 'a writer --fast ready 1,2,3'],
    ['main.cjs', '1'],
  ])('instance of %s and its imports, also after a crash', async (name, line) => {
    const output = await inWorld(async (world) => {
      const allow = ['exit', 'no-etcd'] as const
      world.start('b', entry(name), { allow })
      const service = world.start('a', entry(name), {
        env: { ROLE: 'writer' },
        args: ['--fast'],
        restartsOnExit: true,
        allow,
      })
      await world.advance('500ms')
      await world.apply({ crash: 'a', duration: '5s' })
      await world.advance('5.5s')
      return service.output
    })

    expect(output).toEqual([line, line])
  })

  test('ES modules, which are linked as in Node: live, hoisted and in cycles', async () => {
    const exports = await inWorld(async (world) => {
      const seen: unknown[] = []
      const service = world.start('a', entry('cycle/main.mjs'), { allow: ['exit', 'no-etcd'] })
      world.always(() => !service.exports || seen.push({ ...service.exports }) > 0)
      await world.advance('1s')
      return seen[0]
    })

    expect(exports).toEqual({
      seen: ['base', 'hoisted', 1, 2, 3, 'base', 1],
      line: '6',
      hasRequire: false,
    })
  })

  test.each(
    sampleCases([
      [
        'a.mjs',
        'export {}; const exports = 1; export default exports; throw Error("got " + exports)',
        'got 1',
      ],
      [
        'b.mjs',
        "throw Error('got ' + s); import { // a }\n sep as s } from 'node:path/posix'",
        'got /',
      ],
      ['comment.mjs', `export ${'/'.repeat(100)}\nconst a = 2; throw Error('got ' + a)`, 'got 2'],
      [
        'c.ts',
        'export default function(){}throw Error("got " + typeof require as string)',
        'got function',
      ],
      ['d.ts', '\n@sealed const a = 1', 'd.ts:2: Decorators are not valid here. Correct the file'],
    ]),
  )('module %s: %j', async (name, source, message) => {
    const folder = mkdtempSync(join(os.tmpdir(), 'etcdsim-module-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, name), source)

    await expect(inWorld((world) => world.runApp(join(folder, name)))).rejects.toThrow(message)
  })

  longTest('gRPC client, in a TypeScript service that shuts down on SIGTERM', async () => {
    const run = () =>
      inWorld(async (world) => {
        const store = world.start('b', entry('store.ts'), { env: { ETCD: world.endpoints.join() } })
        await world.eventually(async () => (await get('http://b:8080/x')).body === 'revision 2')
        expect(store.exports?.served).toBe(1)
        store.kill()
        await world.eventually(() => !store.isRunning)
        expect(store.output).toEqual(['closed'])
        return world.fingerprint
      })

    expect(await run()).toBe(await run())
  })
})

test.each([
  ['silent', 'EAI_AGAIN after 10s'],
  ['unknown-host', 'ENOTFOUND after 0s'],
  ['wrong-address', '192.0.2.254 after 0s'],
] as const)('a lookup under the DNS fault %s gives %s', (state, expected) =>
  inWorld(
    async (world) => {
      await world.advance('1s')
      const result = await runOnA(world, async () => {
        const start = Date.now()
        const outcome = await dns.lookup('b').then(
          ({ address }) => address,
          ({ code }) => code,
        )
        return `${outcome} after ${Math.round((Date.now() - start) / 1000)}s`
      })

      expect(result).toBe(expected)
    },
    { faults: [{ at: '0s', dns: { state, from: 'a' } }] },
  ),
)
