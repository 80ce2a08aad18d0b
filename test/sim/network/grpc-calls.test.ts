import { describe, expect, test } from 'vitest'
import { ms, NEVER, seconds } from '../../../src/base/time.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { ExchangeId, Timeouts } from '../../../src/sim/network/http.ts'
import { DEFAULT_NETWORK, type NetworkConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { RecordingSink, toyMachine } from '../../world/toy.ts'

const body = { kind: 'grpc', messages: [{}] } as const

interface Setup {
  readonly network: Partial<NetworkConfig>
  readonly timeouts: Partial<Timeouts>
  readonly isServerReady: boolean
}

/** Starts a server on `a`, and a client on `b` that opens one stream and writes to it every second. */
function start({ network, timeouts, isServerReady }: Setup) {
  const client: Program<{ readonly id: ExchangeId }> = {
    name: 'test-client',
    timers: ['write'],
    start(system) {
      system.setTimer('write', 0, seconds(1))
      const request = { method: 'POST', path: '/', headers: [], body, isOpen: true } as const
      const all = { dial: NEVER, header: NEVER, total: NEVER, ...timeouts }
      return { id: system.request({ host: '10.0.0.1', port: 9000 }, request, all) }
    },
    handle({ id }, input, system) {
      if (input.kind === 'failed') system.emit({ kind: 'toy.failed' })
      if (input.kind !== 'timer') return
      system.send(id, body)
      system.setTimer('write', 0, seconds(1))
    },
    clone: (state) => state,
  }
  const server: Program<null> = {
    name: 'test-server',
    timers: [],
    start(system) {
      system.listen(9000)
      if (isServerReady) system.notifyReady()
      return null
    },
    handle(_, input, system) {
      if (input.kind === 'request') system.emit({ kind: 'toy.received' })
    },
    clone: (state) => state,
  }
  const tape = new RecordingSink()
  const machines = [toyMachine('a', '10.0.0.1'), toyMachine('b', '10.0.0.2')]
  const config = { seed: '1', startUs: 0, network: { ...DEFAULT_NETWORK, ...network }, machines }
  const rest = { etcdVersion: '3.6', discovery: null, steps: [], bugs: [] } as const
  const programs = [eraseProgramTypes(client), eraseProgramTypes(server)]
  const world = SimulatedWorld.create({ ...config, ...rest }, tape, { programs })
  world.apply({ kind: 'start', machine: 'a', program: 'test-server', env: {}, args: [] })
  world.runUntil(ms(50))
  world.apply({ kind: 'start', machine: 'b', program: 'test-client', env: {}, args: [] })
  const has = (kind: string) => tape.events.some(({ event }) => event.kind === kind)
  return { world, has }
}

describe('a call that its client gives up while it is on its way', () => {
  test.each([
    ['reaches a server that has answered the handshake', true],
    ['never reaches a server that has not', false],
  ])('%s', (_, isServerReady) => {
    // The connection is open after 200 ms, and the call arrives after 300 ms.
    const network = { latency: { from: ms(100), to: ms(100) } }
    const { world, has } = start({ network, timeouts: { total: ms(250) }, isServerReady })

    world.runUntil(seconds(1))

    expect([has('toy.failed'), has('toy.received')]).toEqual([true, isServerReady])
  })
})

describe('a stream whose data may stay unacknowledged for 6 s', () => {
  // The write of 2 s is last retransmitted at 5 s. After a heal, the next write takes it along.
  test.each([
    ['stays open if a later write has delivered them in time', seconds(6.5), false],
    ['fails otherwise', seconds(8.5), true],
  ])('%s', (_, healAt, hasFailed) => {
    const timeouts = { unacknowledged: seconds(6) }
    const network = { filtersAtSender: true }
    const { world, has } = start({ network, timeouts, isServerReady: true })

    world.runUntil(seconds(1.5))
    world.apply({ kind: 'partition', groups: [['a'], ['b']] })
    world.runUntil(healAt)
    world.apply({ kind: 'heal' })
    world.runUntil(seconds(12))

    expect(has('toy.failed')).toBe(hasFailed)
  })
})
