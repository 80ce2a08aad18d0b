import { passes, type World } from 'etcdsim/testing'
import { expect } from 'vitest'

export const HOSTS = ['shop', 'ledger']

const entry = (name: string) => new URL(`../src/${name}.ts`, import.meta.url)

/** One order is placed until the shop confirms it. It must have been paid for exactly once. */
export const paysOnce = (idempotencyKeys: 'on' | 'off') => async (world: World) => {
  world.start('ledger', entry('ledger'), { env: { ETCD_HOSTS: world.endpoints.join() } })
  const env = { LEDGER_URL: 'http://ledger:8080', IDEMPOTENCY_KEYS: idempotencyKeys }
  world.start('shop', entry('shop'), { env })
  const call = async (url: string, method: string) => {
    const response = await fetch(url, { method, signal: AbortSignal.timeout(20_000) })
    expect(response.status).toBe(200)
    return response.text()
  }

  const order = async () => {
    await call('http://shop:3000/orders/1', 'POST')
  }
  await world.eventually(passes(order), { within: '3m' })
  await world.apply({ 'stop-faults': true })

  const countPayments = () => call('http://ledger:8080/payments', 'GET')
  await world.eventually(passes(async () => expect(await countPayments(), 'payments').toBe('1')))
}
