import { once } from 'node:events'
import { afterEach, describe, expect, test } from 'vitest'
import type { ControlFace } from '../../../src/frontends/gateway/control.ts'
import type { SimTime } from '../../../src/index.ts'
import { ManualGateway, type Opened, open } from './control-harness.ts'

const opened: Opened[] = []
const start = async (gateway?: ControlFace): Promise<Opened> => {
  const control = await open(gateway)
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

const seconds = (count: number): string => `{"ms": ${count * 1000}}`
const at = (second: number): object => ({
  time: second * 1_000_000,
  date: `2014-08-10T00:00:${String(second).padStart(2, '0')}Z`,
})

describe('advance', () => {
  test('time passes by a span or until a date, with everything due in it', async () => {
    const { gateway, post } = await start()

    expect(await post('/_sim/advance', seconds(10))).toEqual({ status: 200, body: at(10) })
    expect(await post('/_sim/advance', '{"until": "2014-08-10T02:00:20+02:00"}')).toEqual({
      status: 200,
      body: at(20),
    })
    expect(gateway.session.run.members().map(({ view }) => view.role)).toEqual(['leader'])
  })

  test('a long time that passes in stretches leaves the same history', async () => {
    const { gateway, post } = await start()
    const whole = new ManualGateway().session.run

    await post('/_sim/advance', '{"ms": 5000000}')
    whole.runUntil(5_000_000_000)

    expect(gateway.session.run.fingerprint).toBe(whole.fingerprint)
  })

  test('advances that come together are done one after the other', async () => {
    const { post } = await start()

    const answers = await Promise.all([1, 2, 3, 4].map(() => post('/_sim/advance', seconds(5))))

    const times = answers.map(({ body }) => (body as { time: number }).time / 1_000_000)
    expect(times.sort((a, b) => a - b)).toEqual([5, 10, 15, 20])
  })

  test.each([
    '',
    '{"ms": 5, "until": "2014-08-10T00:01:00Z"}',
    '{"ms": "5"}',
    '{"ms": -1}',
    '{"ms": 1e300}',
    '{"sm": 5}',
    '{ms: 5}',
    '[5]',
    '{"until": "tomorrow"}',
    '{"until": "2014-08-09T00:00:00Z"}',
  ])('a body that makes no sense is refused with a remedy: %s', async (body) => {
    const { gateway, post } = await start()

    const answer = await post('/_sim/advance', body)

    expect(answer).toMatchSnapshot()
    expect(gateway.session.run.now).toBe(0)
  })

  test('time that passes by itself is not pushed on', async () => {
    const { gateway, post } = await start(new ManualGateway({ kind: 'scaled', factor: 1 }))

    expect(await post('/_sim/advance', seconds(1))).toMatchSnapshot()
    expect(gateway.session.run.now).toBe(0)
  })
})

describe('state', () => {
  test('shows everything in a fixed order, for people and jq', async () => {
    const { url, post } = await start()
    await post('/_sim/advance', seconds(10))
    await post('/_sim/faults', '{"kill": "m1"}')
    await post('/_sim/faults', '{"start": {"machine": "m2", "env": {"ETCD_NAME": "two"}}}')
    await post('/_sim/advance', seconds(5))

    const text = await (await fetch(`${url}/_sim/state`)).text()

    expect(text.replace(/"fingerprint": "\w{16}"/, '"fingerprint": "..."')).toMatchSnapshot()
  })
})

describe('faults', () => {
  test('a step of the scenario language is done at once, in JSON or YAML', async () => {
    const { gateway, post } = await start()

    const steps = [{ kind: 'partition', groups: [['m1'], ['m2', 'm3']] }]
    expect(await post('/_sim/faults', '{"partition": [["m1"], ["m2", "m3"]]}')).toEqual({
      status: 200,
      body: { time: 1, date: '2014-08-10T00:00:00.000001Z', steps },
    })
    const yaml = '- heal\n- do: { get: { key: /a, via: m1 } }\n  as: a-look\n'
    expect(await post('/_sim/faults', yaml)).toMatchObject({
      status: 200,
      body: { time: 2, steps: [{ kind: 'heal' }, { kind: 'request', id: 'a-look' }] },
    })
    expect(gateway.session.run.actions.map(({ at, does }) => [at, does.kind])).toEqual([
      [1, 'partition'],
      [2, 'heal'],
      [2, 'request'],
    ])
  })

  test('all mistakes come at once, and nothing is done', async () => {
    const { gateway, post } = await start()

    const body = '[{"heal": true},\n {"kil": "m1"},\n {"kill": "m9"}]'
    expect(await post('/_sim/faults', body)).toMatchSnapshot()
    expect(gateway.session.run.actions).toEqual([])
  })

  test('no step takes the name of a request from outside', async () => {
    const { post } = await start()

    const body = 'do: { get: { key: /, via: m1 } }\nas: outside-7'
    expect(await post('/_sim/faults', body)).toMatchSnapshot()
  })

  test('a list is done whole or not at all, also when only the world refuses a step', async () => {
    const { gateway, post } = await start()

    const body = '[{"heal": true}, {"start": {"machine": "m1", "program": "emacs"}}]'
    expect(await post('/_sim/faults', body)).toMatchSnapshot()
    expect(gateway.session.run.actions).toEqual([])
  })
})

describe('copies and resets', () => {
  test('the world goes back to a copy, or to its beginning, and repeats itself', async () => {
    const { gateway, post } = await start()
    const look = '{"get": {"key": "/", "via": "m1"}}'
    const history = async (): Promise<string> => {
      await post('/_sim/faults', look)
      await post('/_sim/advance', seconds(10))
      return gateway.session.run.fingerprint
    }

    const first = await history()
    expect(await post('/_sim/fork')).toEqual({ status: 200, body: { copy: 1 } })
    const second = await history()

    expect(await post('/_sim/reset', '{"to": 1}')).toMatchObject({ body: { time: 10_000_001 } })
    expect(await history()).toBe(second)
    expect(await post('/_sim/reset')).toEqual({ status: 200, body: at(0) })
    expect(await history()).toBe(first)
  })

  test('a copy that nobody made is refused', async () => {
    const { post } = await start()

    expect(await post('/_sim/reset', '{"to": 1}')).toMatchSnapshot()
    await post('/_sim/fork')
    expect(await post('/_sim/reset', '{"to": "1"}')).toMatchSnapshot()
  })

  test('a reset ends the advances before it and does not touch those after it', async () => {
    const gateway = new HeldGateway()
    const control = await start(gateway)

    const running = await send(control, '/_sim/advance', seconds(30_000))
    const waiting = await send(control, '/_sim/advance', seconds(5))
    const reset = await send(control, '/_sim/reset', '')
    const after = await send(control, '/_sim/advance', seconds(5))
    gateway.goOn()

    expect(await running.answer).toMatchSnapshot()
    expect((await waiting.answer).status).toBe(409)
    expect(await reset.answer).toEqual({ status: 200, body: at(0) })
    expect(await after.answer).toEqual({ status: 200, body: at(5) })
  })

  test('time stops soon when the caller of an advance has gone', async () => {
    const gateway = new HeldGateway()
    const { url, server, post } = await start(gateway)
    const caller = new AbortController()
    const hasGone = new Promise((resolve) => {
      server.once('request', (request, response) => {
        request.once('end', () => caller.abort())
        response.once('close', resolve)
      })
    })

    const order = { method: 'POST', body: seconds(30_000), signal: caller.signal }
    await expect(fetch(`${url}/_sim/advance`, order)).rejects.toThrow('aborted')
    await hasGone
    gateway.goOn()

    const { body } = await post('/_sim/advance', '{"ms": 0}')
    expect((body as { time: number }).time).toBe(1_000_000)
  })
})

/** A gateway in which no time passes before it is let go on. */
class HeldGateway extends ManualGateway {
  goOn: () => void = () => undefined
  private readonly isHeld = new Promise<void>((resolve) => {
    this.goOn = resolve
  })

  override async advance(toUs: SimTime): Promise<void> {
    await this.isHeld
    return super.advance(toUs)
  }
}

/** Sends a request, and waits until it has been taken up but not for its answer. */
async function send({ server, post }: Opened, path: string, body: string) {
  const isTaken = new Promise((resolve) => {
    server.once('request', (request) => request.once('end', () => setImmediate(resolve)))
  })
  const answer = post(path, body)
  await isTaken
  return { answer }
}
