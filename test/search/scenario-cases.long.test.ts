import { expect, test } from 'vitest'
import { minutes } from '../../src/base/time.ts'
import { Simulation } from '../../src/harness/run/simulation.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { ScenarioInput } from '../../src/harness/scenario/schema.ts'
import { documentFromScenario } from '../../src/search/document.ts'
import type { CaseOptions } from '../../src/search/scenario-cases.ts'
import { openDocument } from './subjects.ts'

const runCase = (input: ScenarioInput, seed: number, options: CaseOptions) =>
  openDocument(documentFromScenario(scenario(input)), `${seed}`, options).run()

test('keepQuorum lets no two crashes of three members overlap', () => {
  const countFaults = (keepQuorum: boolean) =>
    [1, 2, 3, 4].map(
      (seed) =>
        runCase({ cluster: 3, duration: '6s' }, seed, { faults: { kinds: ['crash'], keepQuorum } })
          .faults.length,
    )

  expect(Math.max(...countFaults(true))).toBe(1)
  expect(Math.max(...countFaults(false))).toBeGreaterThan(1)
})

const WIPE = { faults: { kinds: ['wipe'], after: '10s', within: '11s' } } as const

test('a member that a fault has left unable to run is excused', () => {
  const { run, excuse } = runCase({ cluster: 3, duration: '12s' }, 1, WIPE)

  expect([run.verdict.kind, excuse]).toEqual(['expected-failure', 'own-step'])
})

test('a week in which a member keeps failing to start is cut short', () => {
  const { run, excuse } = runCase({ cluster: 3, duration: '7d' }, 1, WIPE)

  expect(excuse).toBe('own-step')
  expect(run.end.at).toBeLessThan(minutes(120))
})

test('idle time before the last workload is skipped', () => {
  const steps = [{ at: '7d', audit: true }] as const
  const week = scenario({ cluster: 3, steps, duration: '8d', 'end-with-workload': true })

  expect(Simulation.start(week).runToEnd({ maxEvents: 500_000 }).kind).toBe('time-reached')
})
