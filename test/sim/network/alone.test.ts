import { expect, test } from 'vitest'
import { ms, NEVER } from '../../../src/base/time.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { Tape, toyMachine } from '../../world/runtime/toy.ts'

const LIMITS = { dial: NEVER, header: NEVER, total: NEVER }

/** Asks 10.0.0.2 every 100 ms; its first argument is the value of the header Connection. */
const asker: Program<{ readonly headers: Headers }> = {
  name: 'asker',
  timers: ['ask'],
  start(system, { args }) {
    system.setTimer('ask', 0, ms(100))
    return { headers: [['Connection', args[0] ?? '']] }
  },
  handle({ headers }, input, system) {
    if (input.kind !== 'timer') return
    system.setTimer('ask', 0, ms(100))
    const request = { method: 'GET', path: '/', headers, body: '' } as const
    system.request({ host: '10.0.0.2', port: 9000 }, request, LIMITS)
  },
  clone: (state) => state,
}

const answerer: Program<null> = {
  name: 'answerer',
  timers: [],
  start(system) {
    system.listen(9000)
    return null
  },
  handle(_, input, system) {
    if (input.kind === 'request') system.answer(input.exchange, { status: 200, headers: [] }, 'ok')
  },
  clone: (state) => state,
}

function packetsOfTenAnswers(connection: string): number {
  const tape = new Tape()
  const machines = [toyMachine('a', '10.0.0.1'), toyMachine('b', '10.0.0.2')]
  const worldConfig = { seed: 'alone', startUs: 0, network: DEFAULT_NETWORK, machines } as const
  const rest = { edition: '3.4', discovery: null, steps: [], bugs: [] } as const
  const programs = [erase(asker), erase(answerer)]
  const world = World.create({ ...worldConfig, ...rest }, tape, { programs })
  world.apply({ kind: 'start', machine: 'b', program: 'answerer', env: {}, args: [] })
  world.runUntil(ms(50))
  world.apply({ kind: 'start', machine: 'a', program: 'asker', env: {}, args: [connection] })
  world.runUntil(ms(1120))
  return tape.packets
}

test('a connection is dialled once and kept, unless each request says close', () => {
  const kept = 2 + 10 * 2
  const closed = 10 * (2 + 2 + 1)

  expect([packetsOfTenAnswers('keep-alive'), packetsOfTenAnswers('close')]).toEqual([kept, closed])
})
