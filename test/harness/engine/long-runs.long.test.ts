import { expect, test } from 'vitest'
import { bareCluster } from '../../../scripts/bench/users/cluster.ts'
import { days, hours, minutes } from '../../../src/base/time.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { Replay } from '../../../src/harness/run/replay.ts'

const { scenario } = bareCluster(3)

test('fast-forwarded events do not count towards maxEvents', () => {
  const run = Simulation.start(scenario)

  expect(run.runUntil(days(400), { maxEvents: 200_000 })).toMatchObject({ kind: 'time-reached' })

  expect(run.eventCount).toBeGreaterThan(1_000_000_000)
})

test('retains the packets of idle periods only with packets: all, and otherwise lists the periods', () => {
  const run = Simulation.start(scenario)
  const complete = Simulation.start(scenario, { packets: 'all' })

  run.runUntil(hours(1))
  complete.runUntil(hours(1))

  expect(complete.fingerprint).toBe(run.fingerprint)
  expect(complete.parts.packets.idlePeriods).toEqual([])
  const { idlePeriods } = run.parts.packets
  const isFastForwarded = (at: number) => idlePeriods.some(({ from, to }) => at > from && at <= to)
  expect(idlePeriods.length).toBeGreaterThan(0)
  expect([...run.parts.packets]).toEqual(
    [...complete.parts.packets].filter(({ at }) => !isFastForwarded(at)),
  )
})

test('a replay can seek forwards by a month and back again', () => {
  const replay = new Replay(scenario)
  replay.seek(minutes(1))
  const early = replay.machines()

  replay.seek(days(30))
  expect(replay.now).toBe(days(30))
  replay.seek(minutes(1))

  expect(replay.machines()).toEqual(early)
})
