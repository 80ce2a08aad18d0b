import { describe, expect, test } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { minutes, seconds } from '../../src/base/time.ts'
import { openScenario } from '../../src/frontends/testing/open-scenario.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import { type ScenarioArgument, scenario } from '../../src/harness/scenario/build.ts'
import type { ScenarioInput } from '../../src/harness/scenario/schema.ts'
import { documentFromScenario } from '../../src/search/document.ts'
import { profileCluster } from '../../src/search/faults/cluster-profile.ts'
import { createFaultSpace, endOfSteps, toMicros } from '../../src/search/faults/space.ts'
import type { CaseOptions } from '../../src/search/scenario-cases.ts'
import { drawPatientRequests, drawSequences } from '../../src/search/strategies/sequences.ts'
import { listSeeds, openDocument } from './subjects.ts'

const runCase = (input: ScenarioInput, seed: number, options: CaseOptions) =>
  openDocument(documentFromScenario(scenario(input)), `${seed}`, options).run()

test('keepQuorum lets only one of three members crash at a time', () => {
  const countTargets = (keepQuorum: boolean) =>
    [1, 2, 3, 4].map((seed) => {
      const { faults } = runCase({ cluster: 3, duration: '6s' }, seed, {
        faults: { kinds: ['crash'], exclude: ['workload'], keepQuorum },
      })
      // A role can stand for another machine each time.
      return new Set(
        faults.map(({ crash }, index) => /"m\d"/.exec(JSON.stringify(crash))?.[0] ?? index),
      ).size
    })

  expect(Math.max(...countTargets(true))).toBe(1)
  expect(Math.max(...countTargets(false))).toBeGreaterThan(1)
})

const WIPE = { faults: { kinds: ['wipe'], after: '10s', within: '11s' } } as const

test('a member that a fault has left unable to run gets a waiver', () => {
  const { run, exemptions } = runCase({ cluster: 3, duration: '12s' }, 1, WIPE)

  expect(run.verdict.kind).toBe('expected-failure')
  expect(exemptions[0]).toMatchObject({ kind: 'waiver', state: 'wiped' })
})

test('a week in which a member keeps failing to start is cut short', () => {
  const { run, exemptions } = runCase({ cluster: 3, duration: '7d' }, 1, WIPE)

  expect(exemptions[0]).toMatchObject({ kind: 'waiver', state: 'wiped' })
  expect(run.end.at).toBeLessThan(minutes(120))
})

test('idle time before the last workload is skipped', () => {
  const steps = [{ at: '7d', audit: true }] as const
  const week = scenario({ cluster: 3, steps, duration: '8d', 'end-with-workload': true })

  expect(Simulation.start(week).runToEnd({ maxEvents: 500_000 }).kind).toBe('time-reached')
})

test('a healthy baseline that cannot serve is not blamed on the faults', () => {
  const steps = [{ at: '4s', firewall: { to: 'm1', port: 2379 }, 'allow-failure': true }]
  const { run, baseline } = runCase({ cluster: 3, steps, duration: '8s' }, 1, {
    faults: { kinds: ['pause'] },
  })

  expect([run.verdict.kind, baseline?.audit]).toEqual(['passed', { audit: { to: ['m2', 'm3'] } }])
})

describe('a check without a duration', () => {
  const EARLY = { faults: { kinds: ['pause'], within: '1s', maxDuration: '1s' } } as const

  test('checks recovery right after its faults, unlike one with a duration', () => {
    const findEnd = (argument: ScenarioArgument) =>
      openScenario(argument, EARLY, 'up')('1').run().run.end.at

    expect(findEnd(1)).toBeLessThan(seconds(10))
    expect(findEnd({ cluster: 1, duration: '30s' })).toBeGreaterThan(seconds(30))
  })

  test('waits for its end if the cluster does not stay idle', () => {
    const flags = ['--auto-compaction-retention=20s']
    const { run } = openScenario({ cluster: { size: 3, flags } }, EARLY, 'up')('1').run()

    expect(run.end.at).toBeGreaterThan(seconds(30))
  })

  test('gives a seed the same case after a short baseline as after a whole one', () => {
    const open = () => openScenario(3, {}, 'up')
    const [shared, seeds] = [open(), ['1', '2', '5', '6', '7', '8']]
    const runs = seeds.map((seed) => shared(seed).run())

    expect(seeds.map((seed) => open()(seed).run().run.fingerprint)).toEqual(
      runs.map(({ run }) => run.fingerprint),
    )
    expect(
      endOfSteps(runs.slice(2).flatMap(({ faults }) => faults.map(({ at = '0s' }) => ({ at })))),
    ).toBeGreaterThan(seconds(15))
  })
})

test('sequences of faults obey the options, also in a cluster that uses discovery', () => {
  const simulation = Simulation.start(
    scenario({ cluster: { size: 3, bootstrap: 'discovery' }, duration: '10s' }),
  )
  simulation.runToEnd()
  const cluster = profileCluster(simulation, { origin: 0, end: seconds(30) })
  const options = { exclude: ['crash'], max: 2, maxDuration: '4s', within: '9s' } as const
  const space = createFaultSpace(cluster.machines, options, undefined, cluster)
  const lists = listSeeds(100).map((seed) =>
    drawSequences(space, new Random(seed)).filter(({ duration }) => duration),
  )

  expect(Math.max(...lists.map(({ length }) => length))).toBe(2)
  for (const { duration, ...step } of lists.flat()) {
    expect(step).not.toHaveProperty('crash')
    expect(toMicros(duration)).toBeLessThanOrEqual(seconds(4))
    expect(endOfSteps([step])).toBeLessThanOrEqual(seconds(9))
  }
})

test('the requests that accompany faults write nothing if the workload is excluded', () => {
  const faults = listSeeds(20).map(() => [{ at: '5s', crash: 'm1' }])
  const hasPut = (exclude: readonly 'workload'[]) =>
    drawPatientRequests(createFaultSpace(['m1'], { exclude }), new Random('1'), faults).some(
      ({ put }) => put !== undefined,
    )

  expect([hasPut([]), hasPut(['workload'])]).toEqual([true, false])
})
