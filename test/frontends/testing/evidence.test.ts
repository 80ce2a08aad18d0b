// A test of the library passes only with evidence. Each failing body has a correct counterpart.

import assert from 'node:assert'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { Etcd3 } from 'etcd3'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import {
  type App,
  type CheckOptions,
  check,
  faults,
  passes,
  type ScenarioArgument,
  simulate,
  type World,
  type WorldOptions,
} from '../../../src/frontends/testing/testing.ts'
import type { ServiceOptions } from '../../../src/interop/apps/app.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

type Body = (world: World) => unknown

const OPTIONS = { seed: 1, hosts: ['a', 'b'], echo: false, name: 'evidence' }
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-evidence-'))

beforeAll(() => void vi.spyOn(console, 'error').mockImplementation(() => undefined))

afterAll(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

const messageOf = (result: Promise<unknown>): Promise<string> =>
  result.then(
    () => 'passed',
    (error: Error) => error.message,
  )
const run = (body: Body, options: WorldOptions = {}, cluster: ScenarioArgument = 1) =>
  messageOf(simulate(cluster, { ...OPTIONS, ...options }, body))
const PASSED = /^passed$/

function entry(name: string, source: string): string {
  writeFileSync(join(folder, name), source)
  return join(folder, name)
}

const put = (world: World) => world.v3('m1').put('a', '1')
const serveHello = () => http.createServer((_, response) => response.end('hi')).listen(80)

describe('a condition', () => {
  longTest.each([false, null, undefined, 0, '', { ok: false }])(
    'does not hold if it returns %o',
    async (result) => {
      const cause = `() returned ${inspect(result)}`
      const wait: Body = (world) => world.eventually(async () => result, { within: '1s' })
      expect(await run(wait)).toContain(`timed out after 1s: The condition of eventually${cause}`)
      expect(await run((world) => world.always(() => result as never))).toContain(cause)
      expect(await run((world) => world.assert(() => result as never))).toContain(cause)
    },
  )

  test.each([true, 'blue', 1, { ok: true }])('holds if it returns %o', async (result) =>
    expect(await run((world) => world.eventually(() => result))).toBe('passed'),
  )

  test.each(['always', 'assert'] as const)('must be a boolean in %s', async (method) => {
    expect(await run((world) => world[method](() => 1 as never))).toContain(
      'neither true nor false',
    )
    expect(await run((world) => world[method](passes(() => 1)))).toBe('passed')
  })

  const objects = [[], [false], {}, { count: 0 }, { succeeded: false }, new Set(), Buffer.alloc(0)]

  test.each(sampleCases([...objects, () => true].map((result) => [result])))(
    'is an error at once if it returns %o',
    async (result) =>
      expect(await run((world) => world.eventually(async () => result))).toMatch(
        /^The condition of eventually\(\) returned .*(neither true nor false|never called)/,
      ),
  )

  test.each<readonly [string, Body, RegExp]>(
    sampleCases([
      [
        'an assertion in passes',
        (world) => world.eventually(passes(async () => assert.equal(1, 1))),
        PASSED,
      ],
      ['false in passes', (world) => world.assert(passes(() => false)), /returned false/],
      ['null in passes', (world) => world.assert(passes(() => null)), /returned null/],
      [
        'a list of false in passes',
        (world) => world.assert(passes(() => [false])),
        /returned false/,
      ],
      ['a response in passes', (world) => world.eventually(passes(() => put(world))), PASSED],
      [
        'expect without a matcher',
        (world) => world.eventually(() => expect(false)),
        /neither true/,
      ],
      [
        'a promise that passes does not return',
        (world) => world.eventually(passes(() => void put(world).then(() => assert.fail()))),
        /left a promise unawaited/,
      ],
      [
        'a promise that passes does not await',
        (world) => world.eventually(passes(async () => void put(world).then(() => assert.fail()))),
        /left a promise unawaited/,
      ],
      ['an error in passes', (world) => world.assert(passes(() => new Error('Caught'))), /^Caught/],
      ['a body that returns a function', () => put, /^The body .* never called/],
      ['a body that returns a list with false', () => [true, false], /returned \[ true, false \]/],
      [
        'a service that returns false',
        (world) => world.start('a', () => put(world).then(() => false)) && world.advance('1s'),
        /^The application on a returned false/,
      ],
      [
        'a thenable in always',
        (world) => world.always(() => new Etcd3().get('a') as never),
        /synchronous|outside an app/,
      ],
      [
        'an application that returns false',
        (world) => world.runApp(async () => false),
        /^The application on m1 returned false/,
      ],
      ['a body that returns false', async () => false, /^The body of the test returned false/],
      [
        'an attempt that times out',
        (world) => {
          world.start('a', () => http.createServer().listen(80))
          return world.eventually(() => fetch('http://a', { signal: AbortSignal.timeout(100) }), {
            within: '1s',
          })
        },
        /^eventually\(\) timed out after 1s: .*timeout/,
      ],
      ['a slow attempt', (world) => world.eventually(() => sleep(50_000, true)), PASSED],
    ]),
  )('%s', async (_, body, message) => expect(await run(body)).toMatch(message))

  test('of always is checked during an election that no step or application accompanies', async () => {
    const body: Body = async (world) => {
      await world.apply({ isolate: 'leader' })
      const { leader } = world
      world.always(() => world.leader === leader || world.simulation.now > 20e6)
      await world.advance('1m')
    }

    expect(await run(body, {}, 3)).toMatch(/^The condition of always/)
  })

  test('of eventually is tried again while an attempt hangs', async () => {
    const body: Body = async (world) => {
      world.start('a', () =>
        http.createServer((_, response) => process.uptime() > 3 && response.end()).listen(80),
      )
      await world.advance('1s')
      await world.eventually(() => fetch('http://a/'))
    }

    expect(await run(body)).toBe('passed')
  })

  longTest("of eventually leaves the application's calls in the report", async () => {
    const message = await run(async (world) => {
      await world.runApp(() => put(world), { on: ['a'] })
      await world.eventually(async () => (await world.v3('m1').get('b')).count, { within: '5s' })
    })

    expect(message).toMatch(/ a +calls m1 KV\/Put/)
    expect(message.match(/.*KV\/Range.*/g)).toEqual([expect.stringContaining('20 times')])
  })
})

describe('code that is pending when the body ends', () => {
  const fail = () => assert.fail('Late')
  const later = async () => {
    await sleep(500)
    await sleep(500)
    fail()
  }

  test.each<readonly [string, Body, RegExp]>(
    sampleCases([
      ['a timeout', () => void setTimeout(fail, 5000), /^Late/],
      ['a chain of timeouts', () => void later(), /^Late/],
      ['a rejection', () => void Promise.resolve().then(fail), /^Late/],
      ['an immediate', () => void setImmediate(fail), /^Late/],
      ['a cleared timeout', () => clearTimeout(setTimeout(fail, 5000)), PASSED],
      ['an unreferenced timeout', () => void setTimeout(fail, 5000).unref(), PASSED],
      ['an interval', () => void setInterval(fail, 5000), PASSED],
      ['the loser of a race', (world) => Promise.race([world.advance('1s'), sleep(9000)]), PASSED],
      [
        'an endless loop',
        () =>
          void (async () => {
            for (;;) await sleep(1000)
          })(),
        PASSED,
      ],
    ]),
  )('%s', async (_, body, message) => expect(await run(body)).toMatch(message))

  test('a workload runs to its audit', async () => {
    const { result } = await simulate(1, OPTIONS, (world) =>
      world.apply({ workload: { for: '2s' } }).then(() => world),
    )

    expect(result?.evidence.system.workloads).toBe(1)
  })
})

describe('a job', () => {
  const putWithoutLease = (world: World) =>
    new Etcd3({ hosts: world.endpoints }).put('a').value('1').lease('7').exec().catch(String)

  test.each<readonly [string, (world: World) => unknown, RegExp]>(
    sampleCases([
      [
        'that exits before its function returns',
        (world) => put(world).then(() => process.exit(0)),
        /exited with code 0 before its function had returned/,
      ],
      [
        'that never sends its request',
        (world) => void new Etcd3({ hosts: world.endpoints }).put('a').value('1'),
        /never reached etcd: it opened no connection/,
      ],
      [
        'that calls the peer port',
        () => new Etcd3({ hosts: 'm1:2380' }).put('a').value('1').exec().catch(String),
        /never reached etcd: it tried 10.10.10.1:2380/,
      ],
      [
        'with a mistyped path',
        (world) => fetch(`${world.url('m1')}/v3/kv/putt`),
        /no request succeeded \(m1 GET \/v3\/kv\/putt: 404/,
      ],
      ['that returns a function', () => put, /^The application on m1 .* never called/],
      ['that may have asserted an error of etcd', putWithoutLease, PASSED],
      ['that throws', () => assert.fail('boom'), /^boom\nThrown by the application on m1\./],
    ]),
  )('%s', async (_, job, message) =>
    expect(await run((world) => world.runApp(() => job(world)))).toMatch(message),
  )

  test('that finds no v2 key has reached etcd, but not one whose only request fails', async () => {
    const search = (job: (world: World) => unknown, cluster: ScenarioArgument) =>
      messageOf(check(cluster, { ...OPTIONS, runs: 2 }, (world) => world.runApp(() => job(world))))
    const read = (world: World) => fetch(`${world.url('m1')}/v2/keys/a`).catch(String)

    expect(await search(read, { cluster: 1, 'etcd-version': '0.4' })).toBe('passed')
    expect(await search(putWithoutLease, 1)).toMatch(/no request succeeded .*lease not found/)
  })
})

test.each([
  [false, /^mine: Its onEvent returned false for raft.became-leader/],
  [{ message: 'Elected.' }, /^mine: Elected/],
  [true, PASSED],
])('an invariant that returns %o', async (result, message) => {
  const invariant = {
    name: 'mine',
    description: 'Nobody is elected.',
    kinds: ['raft.became-leader'] as const,
    create: () => ({}),
    clone: () => ({}),
    onEvent: () => result as never,
  }

  expect(await run(() => undefined, { properties: [invariant] })).toMatch(message)
})

test.each<readonly [string, Body]>([
  ['always at the end', (world) => world.always(() => true)],
  ['an empty history', (world) => world.assert({ linearizable: true })],
  ['an unwritten key', (world) => world.assert({ store: { a: null }, on: 'm1' })],
])('%s fails only a strict test', async (_, body) => {
  expect(await run(body)).toMatch(PASSED)
  expect(await run(body, { strict: true })).toContain('had nothing to look at')
})

longTest(
  'a report names a failed expectation, shows a step as written and omits the bootstrap',
  async () => {
    const scenario = { cluster: 1, expect: [{ at: '10s', leader: 'none' }] }
    const isolate: Body = async (world) => {
      await world.apply({ isolate: 'b' })
      await world.advance('1s')
    }

    expect(await run(() => undefined, {}, scenario)).toMatch(
      /^The scenario's expectation .* failed/,
    )
    expect(await run(isolate, { strict: true })).toMatch(
      /^The step at \d+(\.\d{1,3})?m?s \{ isolate: 'b' \} had no effect/,
    )
    expect(await run(() => false, {}, 3)).not.toMatch(/LEADER\s/)
  },
)

describe('a service', () => {
  const RESTARTS = { restartsOnExit: true }
  const crashes = (world: World) => () => put(world).then(() => assert.fail('Broken'))
  const exits = (world: World) => () => put(world).then(() => process.exit(0))
  const misdials = (hosts: string) => () => () =>
    new Etcd3({ hosts }).put('a').value('1').exec().catch(String)
  const idles = () => () => setInterval(() => undefined, 1000)

  test.each<readonly [string, (world: World) => App, ServiceOptions, RegExp]>(
    sampleCases([
      [
        'that cannot load',
        () => entry('nope.cjs', "require('nope')"),
        RESTARTS,
        /^The application on a failed to start: .*Cannot find module 'nope'/,
      ],
      ['that keeps crashing', crashes, RESTARTS, /^The application on a kept crashing .*Broken/],
      ['that may keep crashing', crashes, { ...RESTARTS, allow: ['exit'] }, PASSED],
      ['that exits', exits, {}, /^The application on a exited by itself/],
      ['that may exit', exits, { allow: ['exit'] }, PASSED],
      [
        'whose module has nothing to do',
        () => entry('empty.cjs', ''),
        {},
        /no timer or socket left/,
      ],
      ['whose function finishes', (world) => () => put(world), {}, PASSED],
      [
        'with an unknown host',
        misdials('etcd:2379'),
        {},
        /never reached etcd: no host is named "etcd"/,
      ],
      [
        'with a wrong port',
        misdials('m1:4001'),
        {},
        /never reached etcd: it tried 10.10.10.1:4001/,
      ],
      ['that uses no network', idles, {}, /never reached etcd: it opened no connection/],
      ['that need not use the network', idles, { allow: ['no-etcd'] }, PASSED],
      ['that no client calls', () => serveHello, {}, /never reached etcd/],
    ]),
  )('%s', async (_, createApp, options, message) => {
    const body: Body = async (world) => {
      world.start('a', createApp(world), options)
      await world.advance('5s')
    }

    expect(await run(body)).toMatch(message)
  })

  test.each([false, true])('that the test kills restarts: %s', (restartsOnExit) =>
    simulate(1, OPTIONS, async (world) => {
      const service = world.start('a', idles(), { restartsOnExit, allow: ['no-etcd'] })
      await world.advance('1s')
      service.kill('SIGKILL')
      await world.advance('5s')
      expect(service.isRunning).toBe(restartsOnExit)
    }),
  )

  longTest('may crash until its dependency is ready, and because of a fault', async () => {
    const body: Body = async (world) => {
      const app = async () => {
        await fetch('http://b')
        for (;;) await put(world).then(() => sleep(100))
      }
      world.start('a', app, RESTARTS)
      await world.advance('5s')
      world.start('b', serveHello)
      await world.advance('5s')
      await world.apply({ kill: 'm1' })
      await world.advance('30s')
    }

    expect(await run(body)).toBe('passed')
  })

  test('has its counts in the result', async () => {
    const { result } = await simulate(1, OPTIONS, async (world) => {
      world.start('b', serveHello)
      await world.runApp(() => put(world).then(() => fetch('http://b')), { on: ['a'] })
      return world
    })

    expect(result?.evidence.applications).toEqual([
      { host: 'b', starts: 1, crashes: 0, etcdCalls: 0, connections: 1 },
      { host: 'a', starts: 1, crashes: 0, etcdCalls: 1, connections: 1 },
    ])
  })
})

describe('a fault that never happened fails the test', () => {
  const write: Body = (world) => world.runApp(() => put(world), { on: ['a'] })
  const writeAndHeal: Body = async (world) => {
    await write(world)
    await world.apply({ heal: true })
  }
  const when = { kind: 'app.requested' } as const

  test.each<readonly [WorldOptions['faults'] & {}, Body, RegExp]>(
    sampleCases([
      [[{ at: '5m', crash: 'm1' }], write, /never ran, because the test ended/],
      [[{ when: { ...when, path: { contains: 'Putt' } }, kill: 'm1' }], write, /no call matched/],
      [[{ when, nth: 2, kill: 'm1' }], writeAndHeal, /only 1 of 2 calls matched/],
      [[{ 'drop-response': { from: 'b' } }], write, /had no effect/],
    ]),
  )('%j, unless it is one of the `faults`', async (list, body, message) => {
    const applying: Body = (world) => world.apply(list).then(() => body(world))

    expect(await run(applying, { strict: true, faults: [] })).toMatch(message)
    expect(await run(body, { strict: true, faults: list })).toMatch(PASSED)
  })

  test('in a scenario without a duration', async () => {
    const scenario = { cluster: 1, steps: [{ at: '5m', kill: 'm1' }] }

    expect(await run(write, {}, scenario)).toMatch(/^The step at 5m never ran/)
  })

  test('unless faults() generated it', () =>
    fc.assert(
      fc.asyncProperty(faults(1), (list) => simulate(1, { faults: list }, () => undefined)),
      { numRuns: 3 },
    ))
})

describe('check', () => {
  const search = (body: Body, options: CheckOptions = {}, cluster: ScenarioArgument = 1) =>
    messageOf(check(cluster, { ...OPTIONS, runs: 2, ...options }, body))
  const wait: Body = (world) => world.advance('10s')

  longTest('places its faults within a test that lasts milliseconds', async () => {
    const { faults: counts } = await check(3, { seed: 1, runs: 5 }, (world) =>
      world.apply({ etcdctl: 'put /a 1', 'allow-failure': true }),
    )

    expect(counts.effective).toBeGreaterThanOrEqual(4)
  })

  longTest.each<readonly [string, Body, CheckOptions, RegExp]>([
    ['no time passes', () => undefined, {}, /had an effect. It made 30 runs/],
    [
      'the test stops the faults first',
      (world) => world.apply({ 'stop-faults': true }).then(() => world.advance('1s')),
      {},
      /Received: 0 faults injected.*Faults need time/s,
    ],
    [
      'no fault touches anything',
      (world) => world.advance('1s'),
      { faults: { kinds: ['drop-response'] } },
      /none of its faults had an effect/,
    ],
    [
      'no application uses the network',
      (world) => world.runApp(() => sleep(1000)),
      {},
      /never reached etcd/,
    ],
  ])('fails if %s', async (_, body, options, message) =>
    expect(await search(body, options)).toMatch(message),
  )

  test('fails from power-on if etcd cannot start', async () => {
    const cluster = { cluster: { size: 3, flags: ['--prevote=false'] } }

    expect(await search(wait, { from: 'power-on' }, cluster)).toMatch(/^etcd is not running/)
  })
})

longTest('a cluster that does not come up is explained by the exit of etcd', async () => {
  const cluster = { cluster: { size: 1, flags: ['--prevote=false'] } }

  expect(await run(() => undefined, {}, cluster)).toMatch(/^etcd is not running on m1: .*prevote/)
})

test('an invalid argument has no report, and writes no file', async () => {
  const message = await run((world) => world.apply({ crash: 'm9' }), { name: 'argument' })

  expect(message).toMatch(/^[^\n]*"m9"[^\n]*$/)
  expect(existsSync('.etcdsim/argument.json')).toBe(false)
})

test('a v3 client is told that etcd 0.4 has no v3 API', async () => {
  const put = (world: World) => new Etcd3({ hosts: world.endpoints }).put('a').exec().catch(String)
  const body: Body = (world) => world.runApp(() => put(world), { on: ['a'] })

  expect(await run(body, {}, { cluster: 1, 'etcd-version': '0.4' })).toContain('0.4 has no v3 API')
})

test('the calls of a service do not excuse a cluster that is down at the end', async () => {
  const put = (world: World) => world.v3('m1').put('a', '1')
  const pauseUnderService = async (world: World) => {
    world.start('a', () => setInterval(() => put(world).catch(() => undefined), 500))
    await world.advance('1s')
    await world.apply({ pause: 'm1' })
    await world.advance('1s')
  }
  const assertOutage = async (world: World) => {
    await pauseUnderService(world)
    world.assert({ healthy: false })
  }

  expect(await run(pauseUnderService, { strict: true })).toContain('ends unhealthy')
  expect(await run(assertOutage, { strict: true })).toMatch(PASSED)
})
