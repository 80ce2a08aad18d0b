import { expect, test } from 'vitest'
import { omitExactTimes } from './golden.ts'

test.each([
  ['   3.990s    │── heartbeat ─▶│', '       3s    │── heartbeat ─▶│'],
  [' 7d 00:00:01.032  m1  logs', '     7d 00:00:01  m1  logs'],
  ['logs (5 times, last at 49.437s)', 'logs (5 times, last at 49s)'],
  ['logs (5 times, last at 01:02:03.456)', 'logs (5 times, last at 01:02:03)'],
  ['took too long (4.998698s)', 'took too long (4s)'],
  ['cluster m1@1039246 runs', 'cluster m1@… runs'],
  [' fingerprint  c8f3248b39d98584 after 20.000s', ' fingerprint  … after 20s'],
])('a golden walkthrough omits the exact time in "%s"', (line, kept) => {
  expect(omitExactTimes(line)).toBe(kept)
})

test('a golden walkthrough keeps addresses, versions, IDs and settings', () => {
  const line = ' 10.10.10.200:2379 etcd 3.4.23 member 311939 timeout 1.35s latency 1.5ms'

  expect(omitExactTimes(line)).toBe(line)
})
