import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { test } from 'node:test'

test('writes and reads a key', { timeout: 60_000 }, async (t) => {
  // `npm test` puts etcdsim on the PATH. With --json it prints its addresses once it is listening.
  const server = spawn('etcdsim', ['serve', '--json', '--port', '0'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  t.after(() => server.kill())
  const [line] = await once(createInterface(server.stdout), 'line')
  const [member] = JSON.parse(line).machines

  const output = execFileSync(process.execPath, ['client.js'], {
    env: { ...process.env, ETCD_ENDPOINT: member.client },
    encoding: 'utf8',
  })

  assert.equal(output, 'green\n')
})
