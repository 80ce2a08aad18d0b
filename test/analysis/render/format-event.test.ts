import fc from 'fast-check'
import { expect, test } from 'vitest'
import { DIFFERENCES, explainSteps } from '../../../src/analysis/render/doc-discrepancies.ts'
import { formatAction } from '../../../src/analysis/render/format-action.ts'
import { describe } from '../../../src/analysis/render/format-event.ts'
import { markOf } from '../../../src/analysis/render/lane-marker.ts'
import { formatTime, formatElapsed } from '../../../src/base/text/format-time.ts'
import { days, seconds } from '../../../src/base/time.ts'
import { anyRun } from '../../world/trace/arbitrary-event.ts'
import { runOf } from '../../world/trace/run-builder.ts'
import { TIMELINE } from './timeline.ts'

test('every event of every kind has words', () => {
  fc.assert(
    fc.property(anyRun, (run) => {
      for (const recorded of run) expect(describe(recorded)).not.toBe('')
    }),
  )
})

test('the timeline of the first machine in words', () => {
  const words = TIMELINE.filter(({ machine, t }) => machine === 'm1' && t < seconds(2)).map(
    describe,
  )

  expect(words).toEqual([
    'm1: power on, boot 1',
    'm1: etcd starts as process 1',
    'm1: asks discovery:443: PUT //506f6c1bc729377252232a0121247119/m1',
    'm1: gets 201 from discovery',
    'm1: its address http://10.10.10.1:7001 stands under the token',
    'm1: asks discovery:443: PUT //506f6c1bc729377252232a0121247119/_state?prevExist=false',
    'm1: gets 201 from discovery',
    'm1: is first: sets the mark that a cluster was started',
    'm1: starts the cluster m1@1206000',
    'm1: is leader in term 0',
  ])
})

test.each([
  [3_000_000, 0, 'clock moves by 3s, drift 0 ppm', 'clock +3s'],
  [-3_000_000, 500, 'clock moves by -3s, drift 500 ppm', 'clock -3s, drift +500 ppm'],
  [0, 500, 'clock drifts by 500 ppm', 'clock drift +500 ppm'],
  [0, -200, 'clock drifts by -200 ppm', 'clock drift -200 ppm'],
  [0, 0, 'clock runs true', 'clock runs true'],
])('a clock that moves by %d us and drifts by %d ppm: "%s"', (byUs, driftPpm, said, label) => {
  const event = { kind: 'clock.skewed', byUs, driftPpm } as const
  const [skewed] = runOf([1, 'm1', event])

  expect(skewed === undefined ? '' : describe(skewed)).toBe(`m1: ${said}`)
  expect(formatAction({ ...event, kind: 'skew', machine: 'm1' })).toBe(
    `clock of m1 ${said.slice('clock '.length)}`,
  )
  expect(markOf(event)?.label[0]).toBe(label)
})

test('times are relative and spans short', () => {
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
    'for ever',
  ])
})

test('each step of the timeline has its statement and what really happens', () => {
  const steps = [1, 2, 3, 4, 5, 6, 7, 8].map((number) => ({ number, events: [] }))
  const notes = explainSteps('CoreOS cluster discovery, "New Clusters"', steps)

  expect(notes.map(({ length }) => length)).toEqual([2, 2, 2, 2, 2, 2, 2, 0])
  expect(explainSteps('another document, "New Clusters"', steps).flat()).toEqual([])
  expect(DIFFERENCES.every(({ statement, real }) => statement !== '' && real !== '')).toBe(true)
})

test('where the document has no numbers, events say which statement a step shows, each once', () => {
  const token = 't'
  const notes = explainSteps('CoreOS cluster discovery, "Existing Clusters"', [
    { number: 1, events: [{ kind: 'discovery.failed', token, reason: 'no-peer-listed' }] },
    { number: 2, events: [{ kind: 'discovery.failed', token, reason: 'no-peer-answers' }] },
    { number: 3, events: [{ kind: 'discovery.heartbeat-sent', token }] },
    { number: 4, events: [{ kind: 'discovery.heartbeat-sent', token }] },
  ])

  expect(notes.map(([first]) => first?.text.slice(0, 22))).toEqual([
    ...['CoreOS cluster discove', undefined, '"Existing Clusters", 3', undefined],
  ])
})
