// Records payments in etcd: `POST /payments` adds one, and `GET /payments` counts them.

import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { Etcd3 } from 'etcd3'

const etcd = new Etcd3({
  hosts: process.env.ETCD_HOSTS?.split(',') ?? 'localhost:2379',
  defaultCallOptions: () => ({ deadline: Date.now() + 2000 }),
})

createServer(async ({ method, headers }, response) => {
  try {
    // A repeated request with the same key overwrites its own record.
    const id = headers['idempotency-key'] ?? randomUUID()
    if (method === 'POST') await etcd.put(`payments/${id}`).value('paid')
    response.end(String(await etcd.getAll().prefix('payments/').count()))
  } catch (error) {
    console.error(String(error))
    response.writeHead(503).end()
  }
}).listen(8080)
