import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { runOnBareMachines, start } from '../bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3']

test.each([
  ['3.4', 30, 31],
  ['3.5', 30, 31],
  ['3.6', 13, 19],
] as const)(
  'on %s, a leader with a frozen peer refuses clients after SIGTERM, and exits late',
  (version, earliest, latest) => {
    const run = runOnBareMachines(ALL, {
      'etcd-version': version,
      steps: [
        ...ALL.map((name) => ({ at: '0s', ...start(name, ALL, { env: { ETCD_ENABLE_V2: '' } }) })),
        { at: '6s', select: { role: 'leader', as: 'head' } },
        { at: '7s', pause: 'follower', duration: '23s' },
        { at: '12s', kill: { machine: 'head', signal: 'SIGTERM' } },
        { at: '12.5s', get: { key: 'a', to: 'head' } },
      ],
      duration: '32s',
    })
    const records = [...run.trace.from(1)]
    const exit = records.find(
      ({ event }) => event.kind === 'process.exited' && event.signal === 'SIGTERM',
    )
    expect(exit?.t).toBeGreaterThanOrEqual(seconds(earliest))
    expect(exit?.t).toBeLessThan(seconds(latest))
    expect(records.find(({ event }) => event.kind === 'client.failed')?.t).toBeLessThan(seconds(13))
    expect(run.violations).toEqual([])
  },
)
