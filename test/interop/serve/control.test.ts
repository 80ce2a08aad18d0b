import { once } from 'node:events'
import { afterEach, describe, expect, test } from 'vitest'
import type { SimTime } from '../../../src/base/time.ts'
import { createReport } from '../../../src/index.ts'
import type { ControlTarget } from '../../../src/interop/serve/controller.ts'
import { type ControlHarness, ManualGateway, startControlServer } from './control-harness.ts'

const opened: ControlHarness[] = []
const start = async (gateway?: ControlTarget): Promise<ControlHarness> => {
  const control = await startControlServer(gateway)
  opened.push(control)
  return control
}

afterEach(async () => {
  for (const { server } of opened.splice(0)) {
    server.close()
    server.closeAllConnections()
    await once(server, 'close')
  }
})

const seconds = (count: number): string => `{"by": "${count}s"}`
const at = (second: number): object => ({
  time: second * 1_000_000,
  date: `2014-08-10T00:00:${String(second).padStart(2, '0')}Z`,
})

describe('advance', () => {
  test('advances by a duration or to a timestamp and runs the due events', async () => {
    const { gateway, post } = await start()

    expect(await post('/_sim/advance', seconds(10))).toEqual({ status: 200, body: at(10) })
    expect(await post('/_sim/advance', '{"until": "2014-08-10T02:00:20+02:00"}')).toEqual({
      status: 200,
      body: at(20),
    })
    expect(gateway.session.run.members().map(({ view }) => view.role)).toEqual(['leader'])
  })

  test('a long advance in slices gives the same fingerprint as a single run', async () => {
    const { gateway, post } = await start()
    const reference = new ManualGateway().session.run

    await post('/_sim/advance', '{"by": "5000s"}')
    reference.runUntil(5_000_000_000)

    expect(gateway.session.run.fingerprint).toBe(reference.fingerprint)
  })

  test('runs concurrent advances one at a time', async () => {
    const { post } = await start()

    const responses = await Promise.all([1, 2, 3, 4].map(() => post('/_sim/advance', seconds(5))))

    const times = responses.map(({ body }) => (body as { time: number }).time / 1_000_000)
    expect(times.sort((a, b) => a - b)).toEqual([5, 10, 15, 20])
  })

  test.each([
    '',
    '{"by": "5s", "until": "2014-08-10T00:01:00Z"}',
    '{"by": "5"}',
    '{"by": 5}',
    '{"by": "99999d"}',
    '{"ms": 5}',
    '{by: 5s}',
    '[5]',
    '{"until": "tomorrow"}',
    '{"until": "2014-08-09T00:00:00Z"}',
  ])('rejects an invalid body with a hint: %s', async (body) => {
    const { gateway, post } = await start()

    const response = await post('/_sim/advance', body)

    expect(response).toMatchSnapshot()
    expect(gateway.session.run.now).toBe(0)
  })
})

describe('state', () => {
  test('returns the whole state as formatted JSON in a fixed order', async () => {
    const { gateway, url, post } = await start()
    await post('/_sim/advance', seconds(10))
    await post('/_sim/faults', '{"kill": "m1"}')
    await post('/_sim/faults', '{"start": {"machine": "m2", "env": {"ETCD_NAME": "two"}}}')
    await post('/_sim/advance', seconds(5))

    const text = await (await fetch(`${url}/_sim/state`)).text()

    const stable = text
      .replace(/"fingerprint": "\w{16}"/, '"fingerprint": "..."')
      .replace(/"report": \{.*\n {2}\}/s, '"report": {...}')
    expect(stable).toMatchSnapshot()
    expect(JSON.parse(text).report).toEqual(createReport(gateway.session.run))
  })
})

describe('faults', () => {
  test('applies scenario steps immediately, given as JSON or YAML', async () => {
    const { gateway, post } = await start()

    expect(await post('/_sim/faults', '{"partition": [["m1"], ["m2", "m3"]]}')).toEqual({
      status: 200,
      body: { time: 1, date: '2014-08-10T00:00:00.000001Z' },
    })
    const yaml = '- heal: true\n- get: { key: /a, from: m1 }\n  allow-failure: true\n'
    expect(await post('/_sim/faults', yaml)).toMatchObject({
      status: 200,
      body: { result: { ok: false } },
    })
    expect(gateway.session.run.actions.map(({ at, action }) => [at, action.kind])).toEqual([
      [0, 'partition'],
      [2, 'heal'],
      [2, 'request'],
    ])
  })

  test('responds with 409 if a step has no effect', async () => {
    const { post } = await start()

    expect(await post('/_sim/faults', 'heal: true')).toMatchObject({
      status: 409,
      body: { issues: [{ code: 'CONTROL_STEP_FAILED' }] },
    })
  })

  test('reports all errors in a list of steps and applies none', async () => {
    const { gateway, post } = await start()

    const body = '[{"heal": true},\n {"kil": "m1"},\n {"kill": "m9"}]'
    expect(await post('/_sim/faults', body)).toMatchObject({
      status: 400,
      body: {
        issues: [
          { file: 'body', line: 2, hint: 'Did you mean "kill"?' },
          { line: 3, code: 'SCENARIO_UNKNOWN_MACHINE' },
        ],
      },
    })
    expect(gateway.session.run.actions).toEqual([])
  })

  test('rejects a name that is reserved for external requests', async () => {
    const { post } = await start()

    const body = 'get: { key: /, from: m1 }\nas: outside-7'
    expect(await post('/_sim/faults', body)).toMatchSnapshot()
  })

  test('applies no step of a list if the simulation rejects one', async () => {
    const { gateway, post } = await start()

    const body = '[{"heal": true}, {"start": {"machine": "m1", "program": "emacs"}}]'
    expect(await post('/_sim/faults', body)).toMatchSnapshot()
    expect(gateway.session.run.actions).toEqual([])
  })
})

describe('fork and reset', () => {
  test('repeats the same history after restoring a fork or restarting', async () => {
    const { gateway, post } = await start()
    const getStep = '{"at": "15s", "get": {"key": "/", "from": "m1"}}'
    const history = async (): Promise<string> => {
      await post('/_sim/faults', getStep)
      await post('/_sim/advance', seconds(10))
      return gateway.session.run.fingerprint
    }

    const first = await history()
    expect(await post('/_sim/fork')).toEqual({ status: 200, body: { fork: 1 } })
    const second = await history()

    expect(await post('/_sim/reset', '{"to": 1}')).toMatchObject({ body: { time: 10_000_001 } })
    expect(await history()).toBe(second)
    expect(await post('/_sim/reset')).toEqual({ status: 200, body: at(0) })
    expect(await history()).toBe(first)
  })

  test('rejects an unknown fork', async () => {
    const { post } = await start()

    expect(await post('/_sim/reset', '{"to": 1}')).toMatchSnapshot()
    await post('/_sim/fork')
    expect(await post('/_sim/reset', '{"to": "1"}')).toMatchSnapshot()
  })

  test('a reset aborts earlier advances but not later ones', async () => {
    const gateway = new BlockingGateway()
    const control = await start(gateway)

    const running = await send(control, '/_sim/advance', seconds(30_000))
    const waiting = await send(control, '/_sim/advance', seconds(5))
    const reset = await send(control, '/_sim/reset', '')
    const after = await send(control, '/_sim/advance', seconds(5))
    gateway.release()

    expect(await running.response).toMatchSnapshot()
    expect((await waiting.response).status).toBe(409)
    expect(await reset.response).toEqual({ status: 200, body: at(0) })
    expect(await after.response).toEqual({ status: 200, body: at(5) })
  })

  test('stops advancing when the client disconnects', async () => {
    const gateway = new BlockingGateway()
    const { url, server, post } = await start(gateway)
    const caller = new AbortController()
    const disconnected = new Promise((resolve) => {
      server.once('request', (request, response) => {
        request.once('end', () => caller.abort())
        response.once('close', resolve)
      })
    })

    const init = { method: 'POST', body: seconds(30_000), signal: caller.signal }
    await expect(fetch(`${url}/_sim/advance`, init)).rejects.toThrow('aborted')
    await disconnected
    gateway.release()

    const { body } = await post('/_sim/advance', '{"by": "0s"}')
    expect((body as { time: number }).time).toBe(1_000_000)
  })
})

/** A gateway whose `advance` blocks until `release` is called. */
class BlockingGateway extends ManualGateway {
  release: () => void = () => undefined
  private readonly released = new Promise<void>((resolve) => {
    this.release = resolve
  })

  override async advance(toUs: SimTime): Promise<void> {
    await this.released
    return super.advance(toUs)
  }
}

/** Sends a request and waits until the server has received it, without waiting for the response. */
async function send({ server, post }: ControlHarness, path: string, body: string) {
  const received = new Promise((resolve) => {
    server.once('request', (request) => request.once('end', () => setImmediate(resolve)))
  })
  const response = post(path, body)
  await received
  return { response }
}
