import { expect, test } from 'vitest'
import { seconds } from '../../src/base/time.ts'
import { toMicros } from '../../src/search/faults/space.ts'
import { longTest } from '../support/long-suite.ts'
import { createSubject, hasFailed, listSeeds } from './subjects.ts'

const ONE_WRITE = `etcd-version: "3.4"
cluster: 1
steps: [{ at: 5s, etcdctl: put k 1 }]
duration: 6s
`
const BUSY = 'cluster: 3\nsteps: [{ at: 5s, workload: { for: 3s, pause: 300ms } }]\nduration: 10s\n'

test.each(['random', 'every-step'] as const)(
  '%s injects nothing into a scenario that fails by itself',
  (strategy) => {
    const subject = createSubject(`${ONE_WRITE}expect: [{ at: 6s, leader: none }]`, { strategy })
    const result = subject.run()

    expect([subject.count, result.faults, result.failsWithoutFaults]).toEqual([1, [], true])
    expect(hasFailed(result)).toBe(true)
  },
)

longTest('random faults keep to the options', () => {
  const faults = {
    kinds: ['isolate'],
    max: 2,
    after: '5s',
    within: '7s',
    maxDuration: '1s',
  } as const
  for (const seed of listSeeds(6)) {
    const steps = createSubject(BUSY, { faults }, seed)
      .run()
      .faults.filter(({ duration }) => duration)

    expect([1, 2]).toContain(steps.length)
    for (const { at, duration, isolate } of steps) {
      expect(isolate).toBeDefined()
      expect(toMicros(at)).toBeGreaterThanOrEqual(seconds(5))
      expect(toMicros(at)).toBeLessThanOrEqual(seconds(7))
      expect(toMicros(duration)).toBeLessThanOrEqual(seconds(1))
    }
  }
})

longTest(
  'every-step tries each fault once, in shuffled order, and hits the window before an fsync',
  () => {
    const subject = createSubject(`${ONE_WRITE}bugs: [single-node-early-ack]`, {
      strategy: 'every-step',
      faults: { kinds: ['crash'] },
    })
    const results = Array.from({ length: subject.count }, (_, index) => subject.run(index))
    const times = results.map(({ faults }) => toMicros(faults[0]?.at))

    expect(new Set(results.map(({ faults }) => JSON.stringify(faults))).size).toBe(subject.count)
    expect(times).not.toEqual(times.toSorted((a, b) => a - b))
    expect(new Set(results.map(hasFailed))).toEqual(new Set([true, false]))
  },
)
