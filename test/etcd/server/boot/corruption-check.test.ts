import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../../src/index.ts'

/** Crashes m1 of three members at 4 s, and boots it at 5 s. Returns the events after that boot. */
function restartWithCheck(steps: NonNullable<ScenarioInput['steps']>, version = '3.7') {
  const flag =
    version < '3.6'
      ? '--experimental-initial-corrupt-check=true'
      : '--feature-gates=InitialCorruptCheck=true'
  const { trace } = runScenario(
    scenario({
      'etcd-version': version,
      cluster: { size: 3, flags: [flag] },
      steps: [{ at: '4s', crash: 'm1', duration: '1s' }, ...steps],
      duration: '24s',
    }),
  )
  return [...trace.from(1)].filter(({ t }) => t >= seconds(5))
}

/** Returns the whole seconds from the boot of m1 until it is ready. */
function secondsUntilReady(records: ReturnType<typeof restartWithCheck>): number {
  const ready = records.find(
    ({ machine, event }) =>
      machine === 'm1' && event.kind === 'journal.line' && event.text.includes('ready to serve'),
  )
  return Math.floor((ready?.t ?? Infinity) / seconds(1)) - 5
}

const PAUSE = { at: '4s', pause: 'm3' }
const POWER_CUT = { at: '4s', crash: ['m2', 'm3'], duration: '1s' }

test.each([
  ['up', '3.7', [], 0],
  ['stopped', '3.7', [{ at: '4s', kill: 'm3' }], 0],
  ['paused', '3.7', [PAUSE], 7],
  ['checking too', '3.7', [POWER_CUT], 14],
  ['unknown without a snapshot', '3.5', [POWER_CUT], 0],
])('waits only for peers that do not answer: %s, on %s', (_, version, steps, waitSeconds) => {
  const elapsed = secondsUntilReady(restartWithCheck(steps, version))

  expect(elapsed).toBeGreaterThanOrEqual(waitSeconds)
  // An election may follow the check.
  expect(elapsed).toBeLessThan(waitSeconds + 3)
})

test('answers a request on the peer port only after the check', () => {
  const records = restartWithCheck([
    PAUSE,
    { at: '10s', curl: { url: 'http://10.10.10.1:2380/version' } },
  ])

  const response = records.find(({ event }) => event.kind === 'client.responded')
  expect(response?.t).toBeGreaterThan(seconds(12))
})

test('exits at once on SIGTERM during the check', () => {
  const kill = { machine: 'm1', signal: 'SIGTERM' } as const
  const records = restartWithCheck([PAUSE, { at: '8s', kill }])

  const exit = records.find(({ event }) => event.kind === 'process.exited')
  expect(exit).toMatchObject({ t: seconds(8), event: { signal: 'SIGTERM' } })
})
