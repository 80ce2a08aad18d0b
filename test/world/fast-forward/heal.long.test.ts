// The elections of a loop are rounded to a grid, on which candidates must not tie once they meet again.

import { expect, test } from 'vitest'
import { minutes, seconds } from '../../../src/base/time.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { Simulation, scenario } from '../../../src/index.ts'
import { propertyRuns } from '../../support/long-suite.ts'

const SEEDS = Array.from({ length: propertyRuns(200) }, (_, index) => `${index + 1}`)

/** Returns how long two members of etcd 0.4 need for an election, after they have campaigned apart. */
function timeElection(seed: string, latency: `${number}ms`, cutUs: number): number {
  const healAt = seconds(10) + cutUs
  const run = Simulation.start(
    scenario({
      'etcd-version': '0.4',
      seed,
      cluster: 3,
      steps: [
        { at: '5s', delay: { from: '*', to: '*', by: latency }, 'allow-failure': true },
        { at: '10s', crash: 'leader' },
        { at: '10s', partition: [['m1'], ['m2'], ['m3']], duration: `${cutUs}us` },
      ],
      duration: '1d',
    }),
  )
  run.runUntil(healAt)
  return awaitLeader(run)
}

/** Returns the time until the next election. */
function awaitLeader(run: Simulation): number {
  const healAt = run.now
  let electedAt = Infinity
  run.on('raft.became-leader', ({ t }) => {
    electedAt = Math.min(electedAt, t)
  })
  run.runUntil(() => electedAt < Infinity, { by: healAt + minutes(2) })
  return electedAt - healAt
}

const meanOf = (times: readonly number[]) => times.reduce((sum, one) => sum + one) / times.length

test.each(['1ms', '12ms'] as const)(
  'a leader is elected as soon after a skipped loop as after a short cut, with a delay of %s',
  (latency) => {
    const [short = [], skipped = []] = [seconds(30), minutes(40)].map((cutUs) =>
      SEEDS.map((seed) => timeElection(seed, latency, cutUs + 37_000 * Number(seed))),
    )

    expect(meanOf(skipped)).toBeLessThan(1.5 * meanOf(short))
    expect(Math.max(...skipped)).toBeLessThan(seconds(10))
  },
  900_000,
)

/** Heals copies of a cluster whose members are all apart, at ten times that are spread over a minute. */
function timeHeals(run: Simulation, from: number): readonly number[] {
  return Array.from({ length: 10 }, (_, index) => {
    run.runUntil(from + 6_037_000 * index)
    const fork = run.fork()
    fork.scheduleSteps(parseSteps({ heal: 'cut' }, fork.stepScope))
    return awaitLeader(fork)
  })
}

test.each([
  ['3.4', '1ms'],
  ['3.6', '80ms'],
] as const)(
  'so it is on etcd %s, whose elections are aligned with the minute, with a delay of %s',
  (version, latency) => {
    const times = SEEDS.slice(0, propertyRuns(20)).map((seed) => {
      const steps = [
        { at: '5s', delay: { from: '*', to: '*', by: latency }, 'allow-failure': true },
        { at: '10s', partition: [['m1'], ['m2'], ['m3']], as: 'cut' },
      ] as const
      const run = Simulation.start(
        scenario({ 'etcd-version': version, seed, cluster: 3, steps, duration: '1d' }),
      )
      return { short: timeHeals(run, minutes(3)), skipped: timeHeals(run, minutes(60)) }
    })
    const skipped = times.flatMap((one) => one.skipped)

    expect(meanOf(skipped)).toBeLessThan(1.5 * meanOf(times.flatMap(({ short }) => short)))
    expect(Math.max(...skipped)).toBeLessThan(seconds(15))
  },
  900_000,
)
