import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { run } from './child.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const example = (path: string): string =>
  fileURLToPath(new URL(`../../docs/examples/${path}`, import.meta.url))

const hasPython = requireInput({
  name: 'python',
  isPresent: existsSync('/usr/lib/python3/dist-packages/etcd3'),
  hint: 'On Debian, install python3-etcd3.',
})

const hasGo = requireInput({
  name: 'go',
  isPresent: existsSync('/usr/bin/go') && existsSync('/usr/share/gocode/src/go.etcd.io/etcd'),
  hint: 'On Debian, install golang-go and golang-etcd-server-dev.',
})

let world: ServedWorld | undefined
afterAll(() => world?.stop())
beforeAll(async () => {
  world = await serve(scenarioPath('three-members.yaml'), '--at', '10s', '--ip-prefix', '127.77.10')
})

// All examples write the same key, so a failed write must not find an earlier example's value.
beforeEach(async () => {
  const { code } = await run(['etcdctl', '--endpoints', '127.77.10.11:2379', 'del', 'colour'])
  expect(code).toBe(0)
})

test('the Node example writes and reads a key', async () => {
  const env = { ETCD_ENDPOINT: '127.77.10.11:2379' }

  const { out, err } = await run([process.execPath, example('client-node/client.js')], { env })

  expect([out, err]).toEqual(['green\n', ''])
})

test.runIf(hasPython)('the Python example writes and reads a key', async () => {
  const env = { ETCD_ENDPOINT: '127.77.10.12:2379' }

  const { out, err } = await run(['/usr/bin/python3', example('client-python/client.py')], { env })

  expect([out, err]).toEqual(['green\n', ''])
})

// The first run compiles gRPC and the client.
test.runIf(hasGo)('the Go example writes and reads a key', { timeout: 600_000 }, async () => {
  const env = {
    ETCD_ENDPOINT: '127.77.10.13:2379',
    GO111MODULE: 'off',
    GOPATH: '/usr/share/gocode',
    GOFLAGS: '-p=1',
  }

  const { out, err } = await run(['/usr/bin/go', 'run', example('client-go/main.go')], { env })

  expect([out, err]).toEqual(['green\n', ''])
})
