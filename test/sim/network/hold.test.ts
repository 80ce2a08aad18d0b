import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { Simulation, type Step, scenario } from '../../../src/index.ts'

const HOLD_END = seconds(10.6)

/** Starts a run in which m3 learns of three puts, 200 ms apart, through a link that is held. */
function start(replay: string, ...more: (Step & { at: string })[]): Simulation {
  const puts = ['a', 'b', 'c'].map((key, index) => ({
    at: `${10_100 + 200 * index}ms`,
    etcdctl: { run: `put ${key} 1`, to: 'm1' },
  }))
  const steps = [
    { at: '8s', etcdctl: 'move-leader $m1' },
    { at: '10s', hold: { from: 'm1', to: 'm3', replay }, duration: '600ms' },
    ...more,
    ...puts,
  ]
  return Simulation.start(scenario({ cluster: 3, steps, duration: '12s' }))
}

/** Returns when m3 appends each put, relative to the end of the hold. */
function listArrivals(run: Simulation): number[] {
  run.runToEnd()
  return [...run.trace.of(new Set(['raft.appended']))]
    .filter(({ machine, t }) => machine === 'm3' && t > seconds(10))
    .map(({ t }) => t - HOLD_END)
}

test('delivers the packets at once when the hold ends', () => {
  const arrivals = listArrivals(start('0s'))
  expect(arrivals).toHaveLength(3)
  expect(arrivals.filter((us) => us <= 0 || us > ms(20))).toEqual([])
})

test('replays the packets with their spacing, compressed into the replay time', () => {
  const [a = 0, b = 0, c = 0] = listArrivals(start('300ms'))
  expect(a).toBeGreaterThan(0)
  expect(c).toBeLessThan(ms(600))
  expect([b - a, c - b].filter((us) => us < ms(95) || us > ms(125))).toEqual([])
})

test('keeps the packets until the last hold of the link has ended', () => {
  const second = { at: '10s', hold: { from: 'm1', to: 'm3' }, duration: '800ms' } as const
  expect(listArrivals(start('0s', second))[0]).toBeGreaterThan(ms(200))
})

test('a fork has its own copy of the held packets', () => {
  const run = start('300ms')
  run.runUntil('10.4s')
  const fork = run.fork()
  expect(listArrivals(run)).toEqual(listArrivals(fork))
  expect(fork.fingerprint).toBe(run.fingerprint)
})
