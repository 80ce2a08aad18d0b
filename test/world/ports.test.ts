import { expect, test } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import type { Program } from '../../src/sim/host/program.ts'
import { eraseProgramTypes } from '../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../src/world/world.ts'
import { eventsOfKind, RecordingSink, TOYS, toyWorldConfig } from './toy.ts'

/** Listens on each port in its arguments and emits the results. */
const opener: Program<{ readonly count: number }> = {
  name: 'opener',
  timers: [],
  start(system, { args }) {
    const results = args.map((port) => system.listen(Number(port)))
    system.emit({ kind: 'toy.opened', results })
    return { count: args.length }
  },
  handle() {},
  clone: (state) => state,
}

class Ports {
  private readonly tape = new RecordingSink()
  private readonly world = SimulatedWorld.create(toyWorldConfig('s'), this.tape, {
    programs: [...TOYS, eraseProgramTypes(opener)],
  })

  /** Runs `opener` on a machine for a second and returns the result for each port. */
  open(machine: string, ...args: string[]): readonly string[] {
    this.world.apply({ kind: 'start', machine, program: 'opener', env: {}, args })
    this.world.runUntil(this.world.now + seconds(1))
    const last = eventsOfKind(this.tape, 'toy.opened').at(-1) as
      | { results: readonly string[] }
      | undefined
    return last?.results ?? []
  }

  do(action: Parameters<SimulatedWorld['apply']>[0]): this {
    this.world.apply(action)
    return this
  }
}

test('a port can be bound only once per machine', () => {
  const ports = new Ports()

  expect(ports.open('a', '80', '80')).toEqual(['listening', 'address-in-use'])
  expect(ports.open('a', '81', '80')).toEqual(['listening', 'address-in-use'])
  expect(ports.open('b', '80')).toEqual(['listening'])
})

test('a port is released when its process is killed or its machine crashes', () => {
  const ports = new Ports()
  ports.open('a', '80')

  ports.do({ kind: 'kill', machine: 'a', program: 'opener', signal: 'SIGKILL' })
  const afterKill = ports.open('a', '80')
  ports.do({ kind: 'crash', machine: 'a', disk: 'kept' })

  expect(afterKill).toEqual(['listening'])
  expect(ports.open('a', '80')).toEqual(['listening'])
})
