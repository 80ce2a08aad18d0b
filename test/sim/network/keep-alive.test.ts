import { expect, test } from 'vitest'
import { ms, NEVER } from '../../../src/base/time.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { RecordingSink, toyMachine } from '../../world/toy.ts'

const NO_TIMEOUTS = { dial: NEVER, header: NEVER, total: NEVER }

/**
 * Sends a request to 10.0.0.2 every 100 ms. Its first argument is the value of the Connection
 * header.
 */
const client: Program<{ readonly headers: Headers }> = {
  name: 'test-client',
  timers: ['request'],
  start(system, { args }) {
    system.setTimer('request', 0, ms(100))
    return { headers: [['Connection', args[0] ?? '']] }
  },
  handle({ headers }, input, system) {
    if (input.kind !== 'timer') return
    system.setTimer('request', 0, ms(100))
    const request = { method: 'GET', path: '/', headers, body: '' } as const
    system.request({ host: '10.0.0.2', port: 9000 }, request, NO_TIMEOUTS)
  },
  clone: (state) => state,
}

const server: Program<null> = {
  name: 'test-server',
  timers: [],
  start(system) {
    system.listen(9000)
    return null
  },
  handle(_, input, system) {
    if (input.kind === 'request')
      system.sendResponse(input.exchange, { status: 200, headers: [] }, 'ok')
  },
  clone: (state) => state,
}

function countPacketsForTenRequests(connection: string): number {
  const tape = new RecordingSink()
  const machines = [toyMachine('a', '10.0.0.1'), toyMachine('b', '10.0.0.2')]
  const worldConfig = { seed: 'alone', startUs: 0, network: DEFAULT_NETWORK, machines } as const
  const rest = { etcdVersion: '3.4', discovery: null, steps: [], bugs: [] } as const
  const programs = [eraseProgramTypes(client), eraseProgramTypes(server)]
  const world = SimulatedWorld.create({ ...worldConfig, ...rest }, tape, { programs })
  world.apply({ kind: 'start', machine: 'b', program: 'test-server', env: {}, args: [] })
  world.runUntil(ms(50))
  world.apply({ kind: 'start', machine: 'a', program: 'test-client', env: {}, args: [connection] })
  world.runUntil(ms(1120))
  return tape.packets
}

test('reuses one connection unless requests have Connection: close', () => {
  const keepAlive = 2 + 10 * 2
  const closed = 10 * (2 + 2 + 1)

  expect([countPacketsForTenRequests('keep-alive'), countPacketsForTenRequests('close')]).toEqual([
    keepAlive,
    closed,
  ])
})
