// Law: the trace and the effects say when each fault has ended, however it ended.
//
// The check reads the active faults from the world after each step. There is one exception: a permanent
// change of a clock is no active fault of the world, although it lasts until a `heal`.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { FaultTimeline } from '../../src/analysis/render/fault-timeline.ts'
import { seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/index.ts'
import { findEnd } from '../../src/world/actions/effects.ts'
import { parseText } from '../search/subjects.ts'
import { propertyRuns } from '../support/long-suite.ts'

const fault = fc.tuple(
  fc.constantFrom(
    'crash: m1',
    'stop: m1',
    'pause: m1',
    'isolate: m1',
    'discovery: silent',
    'discovery: refusing',
    'discovery: up',
    'full-disk: m1',
  ),
  fc.constantFrom('', ', duration: 1.5s', ', duration: 20s', ', as: named'),
)
const step = fc.oneof(
  fault.map((parts) => parts.join('')),
  fc.constantFrom('heal: true', 'heal: named', 'boot: m1', 'reboot: m1', 'resume: m1'),
)

function start(steps: readonly string[]): Simulation {
  const lines = steps.map((one, index) => `{ at: ${index + 1}s, ${one}, allow-failure: true }`)
  return Simulation.start(
    parseText(`cluster: { size: 1, bootstrap: discovery }\nsteps: [${lines}]\nduration: 9s`),
  )
}

test('the trace and the effects agree with the active faults of the world', () => {
  const steps = fc.array(step, { minLength: 3, maxLength: 7 }).filter((all) => {
    const named = all.filter((one) => one.includes('named'))
    return named.every((one, index) => one.includes('as:') === (index === 0))
  })
  const property = fc.property(steps, (all) => {
    const run = start(all)
    const samples = all.map((_, index) => {
      run.runUntil(seconds(index + 1.25))
      return { t: run.now, faults: run.world.activeFaults.map(({ action }) => action) }
    })
    const timeline = new FaultTimeline(run.trace)
    for (const { t, faults } of samples) {
      const lasting = run.world.effects.all.filter((one) => one.at <= t && findEnd(one) > t)
      expect(timeline.activeAt(t).map(({ fault }) => fault)).toEqual(faults)
      expect(lasting.map(({ action }) => action)).toEqual(faults)
    }
  })
  fc.assert(property, { numRuns: propertyRuns(100) })
})

test('a permanent change of a clock ends the earlier ones, and lasts until a heal', () => {
  const skew = 'clock-skew: { machine: m1, by: 1s }'
  const run = start([`${skew}, duration: 1.5s`, skew, 'reboot: m1', 'heal: true'])
  run.runToEnd()

  const skews = run.world.effects.all.filter(({ action }) => action.kind === 'clock-skew')
  expect(skews.map(findEnd)).toEqual([seconds(2), seconds(4)])
  expect(new FaultTimeline(run.trace).periods.map(({ end }) => end?.t)).toEqual([
    seconds(2),
    seconds(4),
  ])
})
