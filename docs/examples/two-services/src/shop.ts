// Takes orders at `POST /orders/ID`, and has the ledger record a payment for each.

import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'

const { LEDGER_URL = 'http://localhost:8080', IDEMPOTENCY_KEYS = 'on' } = process.env

async function pay(order: string): Promise<boolean> {
  const headers = IDEMPOTENCY_KEYS === 'on' ? { 'idempotency-key': order } : {}
  for (let attempt = 1; attempt <= 3; attempt += 1) {
    const request = { method: 'POST', headers, signal: AbortSignal.timeout(5000) }
    const response = await fetch(`${LEDGER_URL}/payments`, request).catch(() => undefined)
    if (response?.ok) return true
    console.log(`attempt ${attempt} to pay for ${order} failed`)
    await sleep(1000)
  }
  return false
}

createServer(async ({ url = '' }, response) => {
  response.writeHead((await pay(url.replace('/orders/', ''))) ? 200 : 503).end()
}).listen(3000)
