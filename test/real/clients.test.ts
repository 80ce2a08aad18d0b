import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { run } from './child.ts'
import { buildGoProgram, GO_INPUT } from './go.ts'
import { PYTHON_INPUT } from './needed-programs.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const example = (path: string): string =>
  fileURLToPath(new URL(`../../docs/examples/${path}`, import.meta.url))

const hasPython = requireInput(PYTHON_INPUT)

const hasGo = requireInput(GO_INPUT)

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

describe.runIf(hasGo)('the Go client', { timeout: 600_000 }, () => {
  const endpoint = '127.77.10.13:2379'

  test('writes and reads a key in the example', async () => {
    const program = await buildGoProgram(example('client-go/main.go'))

    const { out, err } = await run([program], { env: { ETCD_ENDPOINT: endpoint } })

    expect([out, err]).toEqual(['green\n', ''])
  })

  test('cancels 3000 streams on one connection, and receives 80 MB of watch history', async () => {
    const program = await buildGoProgram(fileURLToPath(new URL('go-load/main.go', import.meta.url)))

    const cancelled = await run([program, endpoint, 'cancel', '3000'])
    const watched = await run([program, endpoint, 'history', '80'])

    expect([cancelled, watched]).toMatchObject([
      { code: 0, err: '' },
      { code: 0, err: '' },
    ])
  })
})
