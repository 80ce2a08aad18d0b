import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Learners } from '../../../src/analysis/health/learners.ts'
import { formatAction, formatHealedFault } from '../../../src/analysis/render/format-action.ts'
import { formatRecord } from '../../../src/analysis/render/format-event.ts'
import { formatRole } from '../../../src/analysis/render/format-role.ts'
import { toLaneMarker } from '../../../src/analysis/render/lane-marker.ts'
import { formatElapsed, formatTime } from '../../../src/base/text/format-time.ts'
import { days, seconds } from '../../../src/base/time.ts'
import { anyRun } from '../../world/trace/arbitrary-event.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { TIMELINE } from './timeline.ts'

test('formats every kind of event as non-empty text', () => {
  fc.assert(
    fc.property(anyRun, (run) => {
      for (const recorded of run) expect(formatRecord(recorded)).not.toBe('')
    }),
  )
})

test('formats the bootstrap events of the first machine', () => {
  const lines = TIMELINE.filter(({ machine, t }) => machine === 'm1' && t < seconds(2)).map(
    formatRecord,
  )

  expect(lines).toEqual([
    'm1: power on, boot 1',
    'm1: etcd starts as process 1',
    'm1: sends PUT //506f6c1bc729377252232a0121247119/m1 to discovery:443',
    'm1: receives 201 from discovery',
    'm1: registers peer address http://10.10.10.1:7001 at the discovery URL',
    'm1: sends PUT //506f6c1bc729377252232a0121247119/_state?prevExist=false to discovery:443',
    'm1: receives 201 from discovery',
    'm1: creates _state, so it is the initial leader',
    'm1: bootstraps a new cluster',
    'm1: becomes leader in term 0',
  ])
})

test.each([
  [3_000_000, 0, 'clock jumps by 3s, drift 0 ppm', 'clock +3s'],
  [-3_000_000, 500, 'clock jumps by -3s, drift 500 ppm', 'clock -3s, runs 0.05% fast'],
  [0, 500, 'clock drifts by 500 ppm', 'clock runs 0.05% fast'],
  [0, -200, 'clock drifts by -200 ppm', 'clock runs 0.02% slow'],
  [0, 0, 'clock has no drift', 'clock runs normally'],
])(
  'formats a clock jump of %d us with a drift of %d ppm as "%s"',
  (byUs, driftPpm, text, label) => {
    const event = { kind: 'clock.skewed', byUs, driftPpm } as const
    const [skewed] = runOf([1, 'm1', event])

    expect(skewed === undefined ? '' : formatRecord(skewed)).toBe(`m1: ${text}`)
    expect(formatAction({ ...event, kind: 'clock-skew', machine: 'm1' })).toBe(
      `clock of m1 ${text.slice('clock '.length)}`,
    )
    expect(toLaneMarker(event, new Learners())?.label[0]).toBe(label)
  },
)

test('formats timestamps and durations', () => {
  expect([
    formatTime(1_204_999, seconds(10)),
    formatTime(1_204_999, days(8)),
    formatTime(days(7) + seconds(61), days(8)),
  ]).toEqual(['1.204s', '00:00:01.204', '7d 00:01:01.000'])
  expect([250, 4500, -5_000_000, days(7), Number.POSITIVE_INFINITY].map(formatElapsed)).toEqual([
    '250us',
    '4.5ms',
    '-5s',
    '7d',
    'forever',
  ])
})

test.each([
  [[['m1'], ['m1', 'm2', 'm3']], 'm1 | m2, m3'],
  [
    [
      ['m1', 'm2'],
      ['m1', 'm3'],
    ],
    'm1 | m2 | m3',
  ],
  [[['m1', 'm2'], ['m3']], 'm1, m2 | m3'],
])('shows each host of the partition %j on one side', (groups, sides) => {
  expect(formatAction({ kind: 'partition', groups })).toBe(`partition: ${sides}`)
})

test('gives no term outside Raft', () => {
  expect(formatRole({ isLearner: false, role: 'joining', term: 0 })).toBe('joining')
  expect(formatRole({ isLearner: false, role: 'proxy', term: 0 })).toBe('a proxy')
  expect(formatRole({ isLearner: false, role: 'candidate', term: 4 })).toBe('candidate in term 4')
})

test('applies the duration and the end of a crash to the power, not to the disk', () => {
  const crash = {
    kind: 'crash',
    machine: 'm3',
    disk: 'unsynced-lost',
    durationUs: seconds(5),
  } as const

  expect([formatAction(crash), formatHealedFault(crash)]).toEqual([
    'power loss on m3 for 5s, disk unsynced-lost',
    'healed: power loss on m3',
  ])
})
