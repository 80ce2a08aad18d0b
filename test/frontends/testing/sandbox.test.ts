// No code of a test reaches the real clock or the real network, wherever that code runs.

import { exec, execFileSync, fork, spawn } from 'node:child_process'
import crypto from 'node:crypto'
import dgram from 'node:dgram'
import dns from 'node:dns'
import { EventEmitter, once } from 'node:events'
import { mkdtempSync, readFile, rmSync, writeFileSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import http from 'node:http'
import http2 from 'node:http2'
import https from 'node:https'
import net, { type AddressInfo } from 'node:net'
import os from 'node:os'
import { join } from 'node:path'
import { scheduler, setTimeout as sleep, setInterval as ticks } from 'node:timers/promises'
import tls from 'node:tls'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { simulate, type World, type WorldOptions } from '../../../src/frontends/testing/testing.ts'
import { sampleCases } from '../../support/long-suite.ts'

type Code = () => unknown

const inWorld = <T>(body: (world: World) => T | Promise<T>, options: WorldOptions = {}) =>
  simulate(1, { seed: 1, hosts: ['a', 'b'], echo: false, ...options }, body)

const onA = (world: World, app: Code) => world.runApp(app, { on: ['a'] })

const ignoreErrors = (code: Code) => async () => {
  try {
    const result = await code()
    if (result instanceof EventEmitter) result.on('error', () => undefined)
  } catch {}
}

/** Starts a loop that runs jobs, as a library's queue does. Returns a function that adds a job. */
function startQueue(): (job: Code) => void {
  const jobs = new EventEmitter()
  void (async () => {
    for (;;) await (await once(jobs, 'job'))[0]()
  })()
  return (job) => void jobs.emit('job', job)
}

const invariantCalling = (hooks: { create?: Code; onEvent?: Code }): WorldOptions => ({
  properties: [
    {
      name: 'probe',
      description: 'Calls the code under test.',
      kinds: ['raft.became-leader'],
      create: () => void hooks.create?.(),
      clone: (state) => state,
      onEvent: () => void hooks.onEvent?.(),
    },
  ],
})

/** Each place in which a test can run code of its own, other than an application. */
const PLACES: Record<string, (code: Code) => Promise<unknown>> = {
  'the body': (code) => inWorld(code),
  'a timer of the body': (code) => inWorld(() => sleep(10).then(code)),
  'a file callback of the body': (code) =>
    inWorld(async (world) => {
      readFile(import.meta.filename, code)
      await world.advance('1ms')
    }),
  'a later call of always': (code) =>
    inWorld(async (world) => {
      let isStarted = false
      world.always(() => {
        if (isStarted) code()
        isStarted = false
        return true
      })
      isStarted = true
      await onA(world, () => sleep(1))
    }),
  assert: (code) => inWorld((world) => world.assert(() => code() !== false)),
  'a listener': (code) =>
    inWorld(async (world) => {
      world.simulation.once('machine.paused', code)
      await onA(world, () => world.apply({ pause: 'm1', duration: '1s' }))
      await world.advance('2s')
    }),
  'a predicate': (code) =>
    inWorld((world) => void world.simulation.runUntil(() => code() !== false, { by: '1m' })),
  'an invariant': (code) => inWorld(() => undefined, invariantCalling({ onEvent: code })),
  'the creation of an invariant': (code) =>
    inWorld(() => undefined, invariantCalling({ create: code })),
  'a queue that an application wakes': (code) => {
    const enqueue = startQueue()
    return inWorld((world) => onA(world, () => sleep(1).then(() => enqueue(code))))
  },
  'a queue that a file callback wakes': (code) => {
    const enqueue = startQueue()
    return inWorld((world) => onA(world, () => stat('.').then(() => enqueue(code))))
  },
  'a queue that waits before its job': (code) => {
    const enqueue = startQueue()
    const job = () => sleep(5).then(() => stat('.'))
    return inWorld(async (world) => {
      enqueue(() => job().then(code))
      await world.advance('1s')
    })
  },
}

describe('the clock', () => {
  const year = () => new Intl.DateTimeFormat('en', { year: 'numeric' })
  const readClocks = () => [
    [new Date().getFullYear(), Date().slice(11, 15), year().format(), Date.now()],
    [performance.now(), performance.timeOrigin, performance.mark('a').startTime],
    [performance.toJSON().timeOrigin, new Event('a').timeStamp],
    [process.hrtime(), process.hrtime.bigint(), process.uptime(), os.uptime()],
    [Math.random(), crypto.randomUUID()],
  ]

  test.each(sampleCases(Object.entries(PLACES)))('is virtual in %s', async (_, runIn) => {
    const seen: unknown[][][] = []

    for (const run of [0, 1])
      await runIn(() => void (seen.length === run && seen.push(readClocks())))

    expect(seen[0]?.[0]?.slice(0, 3)).toEqual([2014, '2014', '2014'])
    expect(seen[1]).toEqual(seen[0])
  })

  test.each<readonly [string, () => number]>([
    ['Date.now', () => Date.now()],
    ['performance.now', () => performance.now()],
  ])('of an application is the one that its exports see: %s', async (_, now) => {
    class Elector {
      #until = now() + 5000
      isLeader = () => now() < this.#until
      get leads() {
        return now() < this.#until
      }
    }
    const app = () => {
      const elector = new Elector()
      setInterval(() => undefined, 1000)
      return {
        isLeader: elector.isLeader,
        nested: { elector },
        find: async () => elector,
        data: [{}],
      }
    }

    const seen = await inWorld(async (world) => {
      await world.advance('10s')
      await world.apply({ 'clock-skew': { machine: 'a', by: '-1h' } })
      const service = world.start<ReturnType<typeof app>>('a', app, { allow: ['no-etcd'] })
      await world.advance('1s')
      const { isLeader, nested, find, data } = service.exports ?? expect.fail()
      return [isLeader(), nested.elector.leads, (await find()).leads, structuredClone(data)]
    })

    expect(seen).toEqual([true, true, true, [{}]])
  })

  test('of the body starts with that of its first applications', async () => {
    const seen: number[] = []

    await inWorld(async (world) => {
      await onA(world, () => sleep(500).then(() => seen.push(performance.now())))
      seen.push(performance.now())
    })

    expect(seen).toEqual([500, 500])
  })
})

describe('the network', () => {
  let [port, connections] = [0, 0]
  const server = http.createServer((_, response) => response.end())
  server.on('connection', () => connections++)
  const url = (scheme = 'http') => `${scheme}://127.0.0.1:${port}`
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    port = (server.address() as AddressInfo).port
  })
  afterAll(() => void server.close().closeAllConnections())

  async function expectRefusal(run: () => Promise<unknown>, message: RegExp): Promise<void> {
    const before = connections
    await expect(run()).rejects.toThrow(message)
    // The server accepts in order, so any connection of the test comes before this one.
    await once(http.get(url(), { agent: false }), 'response')
    expect(connections).toBe(before + 1)
  }

  test.each(sampleCases(Object.entries(PLACES)))('is refused in %s', (_, runIn) =>
    expectRefusal(
      () => runIn(ignoreErrors(() => net.connect(port, '127.0.0.1'))),
      /TESTING_OUTSIDE_APP/,
    ),
  )

  test.each<readonly [string, Code]>(
    sampleCases([
      ['http', () => http.get(url())],
      ['https', () => https.get(url('https'))],
      ['http2', () => http2.connect(url())],
      ['tls', () => tls.connect(port, '127.0.0.1')],
      ['fetch', () => fetch(url())],
      ['a Unix socket', () => net.connect(join(os.tmpdir(), 'etcdsim-none.sock'))],
      ['a server', () => net.createServer().listen(0, '127.0.0.1').unref()],
      ['dgram', () => dgram.createSocket('udp4').unref().send('a', port, '127.0.0.1')],
      ['spawn', () => spawn(process.execPath, ['-v'])],
      ['fork', () => fork('-v')],
      ['exec', () => promisify(exec)('true')],
      ['execFileSync', () => execFileSync(process.execPath, ['-v'])],
      ['a worker', () => new Worker('', { eval: true })],
      ['Atomics.wait', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)],
    ]),
  )('is refused to %s in the body, even if the error is caught', (_, code) =>
    expectRefusal(() => inWorld(ignoreErrors(code)), /TESTING_(OUTSIDE_APP|NOT_SIMULATED)/),
  )

  test.each<readonly [string, Code]>([
    ['fetch', async () => (await fetch(url())).text()],
    ['http', async () => once((await once(http.get(url()), 'response'))[0].resume(), 'end')],
  ])('is refused to %s over a connection that was kept alive', async (_, code) => {
    await code()
    await expectRefusal(() => inWorld(ignoreErrors(code)), /TESTING_OUTSIDE_APP/)
  })

  test('has only simulated names in the body', async () => {
    const found = await inWorld(() => dns.promises.lookup('m1'))

    expect(found.address).toBe('10.10.10.1')
  })

  test('is that of the application in a function that it exports', async () => {
    const status = await inWorld(async (world) => {
      const app = () => {
        setInterval(() => undefined, 1000)
        return { get: () => fetch(`${world.url('m1')}/version`) }
      }
      const service = world.start<ReturnType<typeof app>>('a', app)
      await world.advance('1ms')
      return (await service.exports?.get())?.status
    })

    expect(status).toBe(200)
  })
})

describe('a body that waits', () => {
  const cell = () => new Int32Array(new SharedArrayBuffer(4))

  test.each<readonly [string, number, (world: World) => unknown]>(
    sampleCases([
      ['setTimeout', 2000, () => new Promise((done) => setTimeout(done, 2000))],
      ['timers/promises', 2000, () => sleep(2000)],
      ['a timer of more than a minute', 90_000, () => sleep(90_000)],
      ['scheduler.wait', 2000, () => scheduler.wait(2000)],
      ['an interval', 2000, () => ticks(2000).next()],
      ['AbortSignal.timeout', 2000, () => once(AbortSignal.timeout(2000), 'abort')],
      [
        'Atomics.waitAsync',
        2000,
        () => Reflect.get(Atomics, 'waitAsync')(cell(), 0, 0, 2000).value,
      ],
      ['a race with the world', 2000, (world) => Promise.race([world.advance('9s'), sleep(2000)])],
      ['a file', 0, () => stat('.')],
      ['a module', 0, async () => expect((await import('./late-module.ts')).isLoaded).toBe(true)],
      [
        'an application',
        2000,
        (world) =>
          new Promise((done) =>
            world.start('a', () => setTimeout(done, 2000), { allow: ['no-etcd'] }),
          ),
      ],
      [
        'a listener',
        2000,
        async (world) => {
          await world.apply({ pause: 'm1', duration: '2s' })
          await new Promise((done) => world.simulation.once('machine.resumed', done))
        },
      ],
      [
        'expect.poll',
        2000,
        () => expect.poll(() => performance.now(), { timeout: 3000 }).toBeGreaterThanOrEqual(2000),
      ],
      [
        'vi.waitFor',
        2000,
        () => {
          const until = Date.now() + 2000
          return vi.waitFor(() => expect(Date.now()).toBeGreaterThanOrEqual(until), 3000)
        },
      ],
    ]),
  )('for %s lets %i ms of virtual time pass', async (_, ms, wait) => {
    const waitedMs = await inWorld(async (world) => {
      const { now } = world.simulation
      await wait(world)
      return (world.simulation.now - now) / 1000
    })

    expect(waitedMs).toBeGreaterThanOrEqual(ms)
    expect(waitedMs).toBeLessThanOrEqual(ms * 1.05)
  })

  const never = () => new Promise(() => undefined)

  test.each<readonly [string, string, (world: World) => unknown]>(
    sampleCases([
      ['for ever', 'await world.eventually', never],
      [
        'in a loop of timers',
        'TESTING_BODY_STUCK',
        async () => {
          for (;;) await sleep(1000)
        },
      ],
      [
        'while an application calls the world',
        'TESTING_BODY_STUCK',
        (world) => {
          world.start('a', async () => {
            for (;;) await world.advance('1s')
          })
          return never()
        },
      ],
      [
        'while an application fails',
        'at 1.5 s',
        async (world) => {
          world.start('a', () => setTimeout(() => expect.fail('at 1.5 s'), 1500))
          await world.advance('1s')
          await sleep(1000)
        },
      ],
      [
        'while its timer throws',
        'late',
        () =>
          sleep(
            9,
            setTimeout(() => expect.fail('late'), 1),
          ),
      ],
      ['while a promise is rejected', 'lost', () => sleep(9, void Promise.reject(Error('lost')))],
      [
        'by reading the clock',
        'The test tried to busy-wait',
        () => {
          for (const until = Date.now() + 10; Date.now() < until; );
        },
      ],
    ]),
  )('%s fails with "%s"', (_, message, body) => expect(inWorld(body)).rejects.toThrow(message))
})

describe('the runner', () => {
  test.concurrent.for([1, 2, 3])('keeps its clock and timers beside world %i', async (seconds) => {
    const years = new Set<number>()
    const timer = setInterval(() => years.add(new Date().getFullYear()), 1)

    const elapsedMs = await inWorld(async () => {
      const start = Date.now()
      await sleep(seconds * 1000)
      return Date.now() - start
    })
    await sleep(5)
    clearInterval(timer)

    expect(elapsedMs).toBe(seconds * 1000)
    expect([...years]).toEqual([new Date().getFullYear()])
    expect(years).not.toContain(2014)
  })

  test.each<readonly [string, Code]>([
    ['timer', () => sleep(20)],
    ['immediate', () => scheduler.yield()],
  ])('resumes a test that the body woke, and whose %s outlasts the world', async (_, wait) => {
    const events = new EventEmitter()
    const run = inWorld(() => void events.emit('started'))

    await once(events, 'started')
    await wait()
    await run

    expect(new Date().getFullYear()).not.toBe(2014)
  })

  test('shares its environment with the body', async () => {
    onTestFinished(() => void vi.unstubAllEnvs())

    await inWorld(() => void vi.stubEnv('ETCDSIM_PROBE', 'set'))

    expect(process.env.ETCDSIM_PROBE).toBe('set')
  })
})

describe('a pool that only the first run fills', () => {
  const draw = () => [
    Math.random(),
    crypto.randomUUID(),
    crypto.randomInt(1e9),
    crypto.randomBytes(8).toString('hex'),
    crypto.webcrypto.getRandomValues(new Uint32Array(1))[0],
  ]

  test.each<readonly [string, Code]>(
    sampleCases([
      ['randomFillSync', () => crypto.randomFillSync(Buffer.alloc(64))],
      ['randomFill', () => promisify(crypto.randomFill)(new ArrayBuffer(128) as never)],
      ['randomBytes', () => crypto.randomBytes(256)],
      ['getRandomValues', () => globalThis.crypto.getRandomValues(new Uint8Array(1024))],
    ]),
  )('with %s shifts no other random numbers', async (_, fill) => {
    let pool: unknown
    const seen: unknown[] = []
    const app = async () => {
      if (pool === undefined) pool = await fill()
      seen.push(draw())
    }

    for (const seed of [1, 1, 2]) await inWorld((world) => onA(world, app), { seed })

    expect(seen[1]).toEqual(seen[0])
    for (const value of seen[0] as unknown[]) expect(seen[2]).not.toContain(value)
  })
})

describe('an import', () => {
  const LIBRARIES = {
    'lib.mjs': 'export const a = 1',
    'lib.cjs': 'exports.a = 1; exports.init = () => { exports.late = 1 }',
    'types.ts': 'export type T = 1; export const a = 1',
    'barrel.mjs': "export * from './inner.mjs'; export * from './lib.cjs'",
    'inner.mjs': "import { a } from './barrel.mjs'; export const b = () => a",
  }

  function runEntry(name: string, source: string): Promise<void> {
    const folder = mkdtempSync(join(os.tmpdir(), 'etcdsim-import-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    for (const [file, text] of Object.entries({ ...LIBRARIES, [name]: `${source}\nthrow 'ran'` }))
      writeFileSync(join(folder, file), text)
    return inWorld((world) => world.runApp(join(folder, name)))
  }

  test.each(
    sampleCases([
      ['main.mjs', "import { nope } from 'node:os'", 'nope'],
      ['main.mjs', "import os, { EOL, /* a, */ nope as b } from 'node:os'", 'nope'],
      ['main.mjs', "import lib from './lib.mjs'", 'default'],
      ['main.mjs', "import { nope } from './lib.cjs'", 'nope'],
      ['main.mjs', "import { nope } from './barrel.mjs'", 'nope'],
      ['main.mjs', "export { nope as a } from './lib.mjs'", 'nope'],
      ['main.ts', "import { nope } from './types.ts'; nope", 'nope'],
    ]),
  )('in %s is a SyntaxError: %s', (name, source, missing) =>
    expect(runEntry(name, source)).rejects.toMatchObject({
      cause: { name: 'SyntaxError' },
      message: expect.stringContaining(`does not provide an export named '${missing}'`),
    }),
  )

  test.each([
    ['main.mjs', "import lib, { a, late, } from './lib.cjs'; import {} from './lib.mjs'"],
    ['main.mjs', "import * as all from './lib.mjs'; import './lib.cjs'; export * as c from 'os'"],
    ['main.mjs', "import { a, b } from './barrel.mjs'"],
    [
      'main.ts',
      "import { T, a } from './types.ts'; export { T, T as U }; export { T as V } from './types.ts'; a as T",
    ],
  ])('in %s is valid: %s', (name, source) => expect(runEntry(name, source)).rejects.toThrow('ran'))
})
