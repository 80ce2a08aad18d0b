import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { addressOf, runOnBareMachines, start } from '../bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3']

test.each([
  ['3.4', 30, 31],
  ['3.5', 30, 31],
  ['3.6', 17, 21],
] as const)(
  'on %s, a leader with a frozen peer refuses clients after SIGTERM, and exits late',
  (version, earliest, latest) => {
    const run = runOnBareMachines(ALL, {
      'etcd-version': version,
      steps: [
        // m3 starts last, so that it is neither the leader nor its successor.
        ...ALL.map((name) => ({
          at: name === 'm3' ? '4s' : '0s',
          ...start(name, ALL, { env: { ETCD_ENABLE_V2: '' } }),
        })),
        { at: '10s', pause: 'm3', duration: '20s' },
        { at: '14s', kill: { machine: 'leader', signal: 'SIGTERM' } },
        ...['m1', 'm2'].map((name) => ({
          at: '14.5s',
          curl: { url: `http://${addressOf(name)}:2379/version` },
        })),
      ],
      duration: '32s',
    })
    const records = [...run.trace.from(1)]
    const exit = records.find(
      ({ event }) => event.kind === 'process.exited' && event.signal === 'SIGTERM',
    )
    expect(exit?.t).toBeGreaterThanOrEqual(seconds(earliest))
    expect(exit?.t).toBeLessThan(seconds(latest))
    expect(records.filter(({ event }) => event.kind === 'client.failed')).toHaveLength(1)
    expect(run.violations).toEqual([])
  },
)
