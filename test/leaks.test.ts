import { afterEach, describe, expect, test, vi } from 'vitest'
import { ms } from '../src/base/time.ts'
import { builtinPath } from '../src/harness/files/package.ts'
import { runScenario } from '../src/index.ts'
import { loadScenario } from '../src/node.ts'
import { eraseProgramTypes } from '../src/world/processes/programs.ts'
import { SimulatedWorld } from '../src/world/world.ts'
import { sampleCases } from './support/long-suite.ts'
import { leaky, NULL_SINK, TOYS, toyWorldConfig } from './world/toy.ts'

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
})

/** Makes every use of a real clock, timer or random number throw. */
function forbidNondeterminism(): void {
  const forbidden = (api: string) => () => {
    throw new Error(`The simulation used ${api}.`)
  }
  vi.spyOn(Math, 'random').mockImplementation(forbidden('Math.random'))
  vi.spyOn(Date, 'now').mockImplementation(forbidden('Date.now'))
  vi.spyOn(performance, 'now').mockImplementation(forbidden('performance.now'))
  vi.spyOn(process, 'hrtime').mockImplementation(forbidden('process.hrtime'))
  vi.stubGlobal('setTimeout', forbidden('setTimeout'))
  vi.stubGlobal(
    'Date',
    class {
      static now = forbidden('Date.now')
      constructor() {
        forbidden('Date')()
      }
    },
  )
}

describe('with real clocks and Math.random disabled', () => {
  test.each(sampleCases(['new-cluster', 'leader-partition', 'invalid-cloud-config']))(
    'the scenario %s passes',
    (name) => {
      const scenario = loadScenario(builtinPath(name))
      forbidNondeterminism()

      const run = runScenario(scenario)

      expect(run.verdict).toEqual({ kind: 'passed' })
    },
  )

  test.each([
    ['Math.random', () => Math.floor(Math.random() * 1000)],
    ['Date.now', () => Date.now()],
  ])('a program that calls %s throws', (api, callApi) => {
    const programs = [...TOYS, eraseProgramTypes(leaky(callApi))]
    const world = SimulatedWorld.create(toyWorldConfig('s'), NULL_SINK, { programs })
    world.apply({ kind: 'start', machine: 'a', program: 'leaky', env: {}, args: [] })
    forbidNondeterminism()

    expect(() => world.runUntil(ms(100))).toThrow(`The simulation used ${api}.`)
  })
})
