import { expect, test } from 'vitest'
import { bareCluster } from '../../../scripts/bench/users/cluster.ts'
import { days, hours, minutes } from '../../../src/base/time.ts'
import { Replay } from '../../../src/harness/run/replay.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'

const { scenario } = bareCluster(3)

test('a run may last for years: what is leapt over does not count as lived through', () => {
  const run = Simulation.start(scenario)

  expect(run.runUntil(days(400), { maxEvents: 200_000 })).toMatchObject({ kind: 'time-reached' })

  expect(run.events).toBeGreaterThan(1_000_000_000)
})

test('packets of a quiet time are kept by a run that is told to, and else it says when it had them', () => {
  const run = Simulation.start(scenario)
  const complete = Simulation.start(scenario, { packets: 'all' })

  run.runUntil(hours(1))
  complete.runUntil(hours(1))

  expect(complete.fingerprint).toBe(run.fingerprint)
  expect(complete.packets.quiet).toEqual([])
  const { quiet } = run.packets
  const isLeaptOver = (at: number) => quiet.some(({ from, to }) => at > from && at <= to)
  expect(quiet.length).toBeGreaterThan(0)
  expect([...run.packets]).toEqual([...complete.packets].filter(({ at }) => !isLeaptOver(at)))
})

test('a scenario can be looked at after a month, and at its beginning again', () => {
  const replay = new Replay(scenario)
  replay.seek(minutes(1))
  const early = replay.machines()

  replay.seek(days(30))
  expect(replay.now).toBe(days(30))
  replay.seek(minutes(1))

  expect(replay.machines()).toEqual(early)
})
