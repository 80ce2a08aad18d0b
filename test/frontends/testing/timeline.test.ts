import { setTimeout as sleep } from 'node:timers/promises'
import { Etcd3 } from 'etcd3'
import { describe, expect, test } from 'vitest'
import { passes, simulate } from '../../../src/frontends/testing/testing.ts'
import type { Step } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

/** Each client connects, and returns a function that writes a key with a timeout. */
const CLIENTS = {
  gRPC(url: string) {
    const etcd = new Etcd3({ hosts: url })
    return async (timeoutMs: number) => {
      const options = { deadline: Date.now() + timeoutMs }
      await etcd.kv.put({ key: Buffer.from('k') }, options)
    }
  },
  HTTP: (url: string) => async (timeoutMs: number) => {
    const options = { method: 'POST', body: '{"key":"aw=="}' }
    const signal = AbortSignal.timeout(timeoutMs)
    await (await fetch(`${url}/v3/kv/put`, { ...options, signal })).text()
  },
}

describe.each(['gRPC', 'HTTP'] as const)('a call over %s during a partition', (protocol) => {
  /** Returns the rows of a write that is made 1 s into the test, with whole seconds since its start. */
  async function rowsOf(from: string, to: string, duration: string, timeoutMs: number) {
    const faults: Step[] = [{ at: '500ms', 'partition-oneway': { from, to }, duration }]
    const options = { seed: 1, name: 'slow', hosts: ['app'], faults }
    const run = simulate(1, options, async (world) => {
      const app = async () => {
        const put = CLIENTS[protocol](world.url('m1'))
        await put(400)
        await sleep(1000)
        await put(timeoutMs).catch(() => undefined)
        await sleep(10_000)
        process.exit(0)
      }
      await world.runApp(app, { on: ['app'] })
      throw new Error('Wrong value.')
    })
    const message = await run.then(String, (error: Error) => error.message)
    const startsAt = Number(/^ +([\d.]+)s +fault /m.exec(message)?.[1]) - 0.5
    return [...message.matchAll(/^ +([\d.]+)s +(.*\/[Pp]ut.*)/gm)]
      .map(
        ([, at, text = '']) => `${Math.floor(Number(at) - startsAt)} ${text.replace(/ +/g, ' ')}`,
      )
      .filter((row) => Number.parseInt(row, 10) > 0)
  }
  const rows = (...patterns: RegExp[]) => patterns.map((one) => expect.stringMatching(one))

  test('is shown when it is made, and again when it arrives late', async () => {
    expect((await rowsOf('app', 'm1', '3s', 500)).slice(0, 2)).toEqual(
      rows(/^1 app FAILED m1 .*: no response$/, /^4 m1 receives app's call 3\.\d+s late: /),
    )
  })

  test('is shown although it never arrives', async () => {
    expect(await rowsOf('app', 'm1', '1m', 500)).toEqual(rows(/^1 app FAILED m1 .*: no response$/))
  })

  test('is not shown as a success if only its response is dropped', async () => {
    expect(await rowsOf('m1', 'app', '3s', 500)).toEqual(
      rows(/^1 app FAILED m1 .*: no response$/, /^1 m1 sends a response that app never sees/),
    )
  })

  test('is shown with its wait if the application outlasts the partition', async () => {
    expect(await rowsOf('app', 'm1', '3s', 8000)).toEqual(
      rows(/^1 app calls m1 .*: waits 3\.\d+s for the response$/, /^4 app calls m1 /),
    )
  })
})

test.each([false, true])('shows `heal` only after a fault (fault: %s)', async (hasFault) => {
  const run = simulate(1, { seed: 1, name: 'slow', hosts: ['app'] }, async (world) => {
    await world.runApp(() => world.v3('m1').put('k', 'v'), { on: ['app'] })
    if (hasFault) await world.apply({ isolate: 'app' })
    await world.apply({ heal: true })
    throw new Error('Wrong value.')
  })
  const message = await run.then(String, (error: Error) => error.message)

  expect(message).toMatch(/^Events/m)
  expect(message.includes('all faults are healed')).toBe(hasFault)
})

describe('a failed test with a watch', () => {
  async function reportAfter(step: Step, grpcOptions = {}): Promise<string> {
    const run = simulate(1, { seed: 1, name: 'slow', hosts: ['app'] }, async (world) => {
      world.start('app', async () => {
        await new Etcd3({ hosts: world.url('m1'), grpcOptions }).watch().key('k').create()
        await sleep(3_600_000)
      })
      await world.advance('10s')
      await world.apply(step)
      await world.advance('20s')
      throw new Error('Wrong value.')
    })
    const message = await run.then(String, (error: Error) => error.message)
    expect(message).toMatch(/^Wrong value/)
    return message
  }
  const DEAD_WATCH = /app +FAILED +m1 Watch\/Watch: still waits on a half-open connection/
  const powerLoss = { crash: 'm1', duration: '1s' }

  test.each(
    sampleCases([powerLoss, { 'half-open': 'app' }, { 'idle-drop': 'app', duration: '5s' }]),
  )('says that the watch is dead after %o', async (step) =>
    expect(await reportAfter(step)).toMatch(DEAD_WATCH),
  )

  longTest('does not say so if the client has noticed', async () => {
    const keepalive = { 'grpc.keepalive_time_ms': 10_000 }

    expect(await reportAfter({ stop: 'm1', duration: '1s' })).not.toMatch(DEAD_WATCH)
    expect(await reportAfter(powerLoss, keepalive)).not.toMatch(DEAD_WATCH)
  })

  test("shows the result of a step's request", async () => {
    const report = await reportAfter({ put: { key: 'k', value: 'v' } })

    expect(report.match(/ step +.*/g)).toEqual([expect.stringMatching(/put k v.*OK/)])
    expect(report).not.toMatch(DEAD_WATCH)
  })
})

test('shows what a watch asks for, and that a fault delays the response', async () => {
  const run = simulate(1, { seed: 1, name: 'slow', hosts: ['app'] }, async (world) => {
    await world.eventually(passes(() => world.v3('m1').put('a', 'v')))
    await world.apply({ 'delay-response': { from: 'app', path: '*/Watch', by: '5s' } })
    world.start('app', async () => {
      await new Etcd3({ hosts: world.url('m1') }).watch().key('k').startRevision('7').create()
    })
    await world.advance('10s')
    throw new Error('Wrong value.')
  })
  const message = await run.then(String, (error: Error) => error.message)

  expect(message).toMatch(/Watch\/Watch \{createRequest: \{key: "k", startRevision: 7/)
  expect(message).toContain('{created: true} (the response is delayed by 5s)')
  expect(message).not.toMatch(/operator +process/)
})

test('shows the value "0", but no field that is zero', async () => {
  const run = simulate(1, { seed: 1, name: 'slow', hosts: ['app'] }, async (world) => {
    await world.runApp(() => new Etcd3({ hosts: world.url('m1') }).put('k').value('0').exec())
    throw new Error('Wrong value.')
  })

  await expect(run).rejects.toThrow('KV/Put {key: "k", value: "0"}')
})
