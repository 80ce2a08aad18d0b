import { once } from 'node:events'
import { expect, test } from 'vitest'
import { Gateway } from '../../../src/frontends/gateway/gateway.ts'
import { seconds } from '../../../src/index.ts'
import { createSmallScenario, startControlServer } from './control-harness.ts'
import { allocateIpPrefix } from './ip-prefix.ts'

test('real clients and the control API act on the same simulation', async () => {
  const addresses = allocateIpPrefix()
  const gateway = await Gateway.open(createSmallScenario(addresses), {
    speed: { kind: 'manual' },
    from: seconds(5),
    isRecording: true,
    onError: () => undefined,
  })
  const { server, post } = await startControlServer(gateway)
  const key = `http://${addresses}.11:4001/v2/keys/a`
  const fetchResult = async (url: string, init?: RequestInit): Promise<unknown> => {
    const { action, errorCode, node } = JSON.parse(await (await fetch(url, init)).text())
    return [action ?? errorCode, node?.value]
  }

  const startWatch = async (): Promise<{ readonly response: Promise<unknown> }> => {
    const isSubmitted = new Promise((resolve) =>
      gateway.session.run.once('client.requested', resolve),
    )
    const response = fetchResult(`${key}?wait=true`)
    await isSubmitted
    return { response }
  }

  const put = { method: 'PUT', body: new URLSearchParams({ value: 'x', ttl: '10' }) }
  expect(await fetchResult(key, put)).toEqual(['set', 'x'])
  const expiry = await startWatch()
  expect(await post('/_sim/faults', `put: { key: /b, value: y, from: m1 }`)).toMatchObject({
    body: { steps: [{ id: 'control-1' }] },
  })
  expect(await fetchResult(key.replace(/a$/, 'b'))).toEqual(['get', 'y'])
  expect((await post('/_sim/advance', '{"ms": 11000}')).status).toBe(200)
  expect(await expiry.response).toEqual(['expire', undefined])
  expect(await fetchResult(key)).toEqual([100, undefined])

  const endless = await startWatch()
  const aborted = expect(endless.response).rejects.toThrow()
  expect(await post('/_sim/reset')).toMatchObject({ body: { time: seconds(5) } })
  await aborted
  expect(await fetchResult(key.replace(/a$/, 'b'))).toEqual([100, undefined])

  server.close()
  server.closeAllConnections()
  await once(server, 'close')
  gateway.close()
})
