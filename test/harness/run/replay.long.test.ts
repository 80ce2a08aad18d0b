import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { Replay } from '../../../src/harness/run/replay.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'

/** A write every second prevents fast-forwarding, so that the run spans several checkpoints. */
const busy = scenario({
  title: 'A write every second',
  cluster: 5,
  duration: '1m',
  steps: Array.from({ length: 50 }, (_, index) => ({
    at: `${index + 5}s`,
    etcdctl: `put key ${index}`,
  })),
})

const stateOf = (replay: Replay) => ({
  now: replay.now,
  members: replay.members().map(({ view }) => [view.role, view.term, view.commitIndex]),
})

test('seeking in any order gives the same state as only seeking forwards', () => {
  const times = [50, 35, 45, 0, 15, 55, 48].map(seconds)
  const visit = (order: readonly number[]) => {
    const replay = new Replay(busy)
    return new Map(
      order.map((time) => {
        replay.seek(time)
        return [time, stateOf(replay)]
      }),
    )
  }

  expect(visit(times)).toEqual(visit(times.toSorted((a, b) => a - b)))
})
