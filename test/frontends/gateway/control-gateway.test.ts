import { once } from 'node:events'
import { expect, test } from 'vitest'
import { Gateway } from '../../../src/frontends/gateway/gateway.ts'
import { seconds } from '../../../src/index.ts'
import { open, smallAt } from './control-harness.ts'
import { ownAddresses } from './own-addresses.ts'

test('a real client and the control port share one world', async () => {
  const addresses = ownAddresses()
  const gateway = await Gateway.open(smallAt(addresses), {
    pace: { kind: 'manual' },
    from: seconds(5),
    isRecording: true,
    onTrouble: () => undefined,
  })
  const { server, post } = await open(gateway)
  const key = `http://${addresses}.11:4001/v2/keys/a`
  const look = async (url: string, init?: RequestInit): Promise<unknown> => {
    const { action, errorCode, node } = JSON.parse(await (await fetch(url, init)).text())
    return [action ?? errorCode, node?.value]
  }

  const waiting = async (): Promise<{ readonly answer: Promise<unknown> }> => {
    const isIn = new Promise((resolve) => gateway.session.run.once('client.requested', resolve))
    const answer = look(`${key}?wait=true`)
    await isIn
    return { answer }
  }

  const put = { method: 'PUT', body: new URLSearchParams({ value: 'x', ttl: '10' }) }
  expect(await look(key, put)).toEqual(['set', 'x'])
  const expiry = await waiting()
  expect(await post('/_sim/faults', `put: { key: /b, value: y, via: m1 }`)).toMatchObject({
    body: { steps: [{ id: 'control-1' }] },
  })
  expect(await look(key.replace(/a$/, 'b'))).toEqual(['get', 'y'])
  expect((await post('/_sim/advance', '{"ms": 11000}')).status).toBe(200)
  expect(await expiry.answer).toEqual(['expire', undefined])
  expect(await look(key)).toEqual([100, undefined])

  const endless = await waiting()
  const cutOff = expect(endless.answer).rejects.toThrow()
  expect(await post('/_sim/reset')).toMatchObject({ body: { time: seconds(5) } })
  await cutOff
  expect(await look(key.replace(/a$/, 'b'))).toEqual([100, undefined])

  server.close()
  server.closeAllConnections()
  await once(server, 'close')
  gateway.close()
})
