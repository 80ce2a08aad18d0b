import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { DomainEvent } from '../../../src/sim/host/event.ts'
import { type ForkableSink, Stepper } from '../../../src/world/runtime/time-travel.ts'
import type { TraceRecord } from '../../../src/world/runtime/trace-record.ts'
import { NULL_SINK, toyWorld } from './toy.ts'

/** A sink that counts recorded events. */
class CountingSink implements ForkableSink {
  count = 0
  countSinceFork = 0
  emit(_: TraceRecord<DomainEvent>): void {
    this.count += 1
    this.countSinceFork += 1
  }
  emitTransient(): void {}
  packet(): void {}
  fork(): CountingSink {
    const copy = new CountingSink()
    copy.count = this.count
    return copy
  }
}

function stepperAt(events: number): Stepper<CountingSink> {
  const sink = new CountingSink()
  const stepper = new Stepper(toyWorld('s', sink), sink)
  stepper.seek(events)
  return stepper
}

test('stepping back visits the states of a fresh run in reverse', () => {
  const stepper = stepperAt(60)
  const back = Array.from({ length: 60 }, () => {
    stepper.back()
    return `${stepper.position} ${stepper.sink.count} ${stepper.world.fingerprint}`
  })

  const fresh = stepperAt(0)
  const forth = [`0 ${fresh.sink.count} ${fresh.world.fingerprint}`]
  while (fresh.position < 59) {
    fresh.forward()
    forth.push(`${fresh.position} ${fresh.sink.count} ${fresh.world.fingerprint}`)
  }

  expect(back.reverse()).toEqual(forth)
})

test('seeking to any event gives the same state as a fresh run', () => {
  const stepper = stepperAt(30_000)
  for (const position of [12_345, 8192, 29_999, 1, 20_000]) {
    stepper.seek(position)
    const fresh = toyWorld('s', NULL_SINK)
    while (fresh.eventCount < position) fresh.step()

    expect(stepper.position).toBe(position)
    expect(stepper.world.fingerprint).toBe(fresh.fingerprint)
  }
})

test.each([
  [0.0001, 65_536],
  [0.001, 4096],
  [0.01, 512],
])(
  'with %d ms per event and a 16 ms budget, checkpoints are %i events apart',
  (msPerEvent, expectedSpacing) => {
    const sink = new CountingSink()
    const world = toyWorld('s', sink)
    const stepper = new Stepper(world, sink, { now: () => world.eventCount * msPerEvent, ms: 16 })

    stepper.seek(2000)
    const { spacing } = stepper
    stepper.seek(6000)
    stepper.seek(5000)

    const fresh = toyWorld('s', NULL_SINK)
    while (fresh.eventCount < 5000) fresh.step()
    expect(spacing).toBe(expectedSpacing)
    expect(stepper.world.fingerprint).toBe(fresh.fingerprint)
  },
)

test.each([
  ['position', (stepper: Stepper<CountingSink>) => stepper.seek(8000)],
  ['time', (stepper: Stepper<CountingSink>) => stepper.seekTime(seconds(40))],
])('adapts the checkpoint spacing during the first seek to a %s', (_, seek) => {
  const sink = new CountingSink()
  const seen: { stepper?: Stepper<CountingSink> } = {}
  // Each event costs 0.01 ms.
  const now = () => (seen.stepper?.position ?? 0) / 100
  const stepper = new Stepper(toyWorld('s', sink), sink, { now, ms: 16 })
  seen.stepper = stepper

  seek(stepper)
  const { position, spacing } = stepper
  stepper.seekTime(stepper.world.now - 1)
  const replayed = stepper.sink.countSinceFork

  expect(position).toBeGreaterThan(4096)
  expect(spacing).toBe(512)
  expect(replayed).toBeLessThanOrEqual(512)
})

test('stepping back at the start has no effect', () => {
  const stepper = stepperAt(0)
  const before = stepper.world.fingerprint

  stepper.back()

  expect(stepper.world.fingerprint).toBe(before)
  expect(stepper.world.now).toBeLessThan(seconds(1))
})
