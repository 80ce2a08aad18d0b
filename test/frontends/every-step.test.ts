// A step means the same however it is applied. Each type's example from the reference runs as a
// scenario. It then runs without the first step of that type and all later ones, which are applied
// to the running simulation instead.

import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { EXAMPLES } from '../../scripts/docs/reference.ts'
import { assertDefined } from '../../src/base/assert.ts'
import { type Duration, parseDuration } from '../../src/base/text/duration.ts'
import { simulate } from '../../src/frontends/testing/testing.ts'
import { listExpectedViolations } from '../../src/harness/engine/failure.ts'
import { withoutChecks } from '../../src/harness/engine/recording.ts'
import type { ScenarioInput, Step } from '../../src/harness/scenario/schema.ts'
import { STEP_TYPES } from '../../src/harness/scenario/steps/registry.ts'
import { type Scenario, Simulation, scenario } from '../../src/index.ts'
import { type ServedCluster, serve } from '../../src/node.ts'
import { longTest } from '../support/long-suite.ts'

const TYPES = Object.keys(STEP_TYPES)

interface Example {
  readonly whole: Scenario
  /** The scenario without `steps`. */
  readonly start: Scenario
  /** The time after which `steps` are applied. */
  readonly before: Duration
  /** The step under test, which has no `at`, and the later steps. */
  readonly steps: readonly Step[]
}

function splitExample(type: string): Example {
  const input: ScenarioInput = parse(assertDefined(EXAMPLES.steps[type], `${type} has an example`))
  // An applied step cannot run before the first microsecond has passed.
  const all = (input.steps ?? []).map((step) => ({
    ...step,
    at: step.at === '0s' ? '1us' : step.at,
    'allow-failure': true,
  }))
  const index = all.findIndex((step) => type in step)
  const { at, ...tested } = assertDefined(all[index], `the example of ${type} uses it`)
  const whole = scenario({ ...input, steps: all })
  return {
    whole,
    start: withoutChecks({ ...whole, steps: whole.steps.slice(0, index) }),
    before: `${(parseDuration(String(at)) ?? 0) - 1}us`,
    steps: [tested, ...all.slice(index + 1)],
  }
}

/** Lists the events up to the end of the example. Waiting for a request can take a run further. */
const eventsOf = ({ trace }: Simulation, { whole }: Example): readonly string[] =>
  [...trace.from(1)].filter(({ t }) => t <= whole.endsAt).map((record) => JSON.stringify(record))

const remainingTime = ({ now }: Simulation, { whole }: Example): Duration =>
  `${Math.max(0, whole.endsAt - now)}us`

function throughScenario(example: Example): readonly string[] {
  const simulation = Simulation.start(example.whole)
  simulation.runUntil(example.whole.endsAt)
  return eventsOf(simulation, example)
}

function throughWorld(example: Example): Promise<readonly string[]> {
  const allowViolations = listExpectedViolations(example.whole)
  return simulate(example.start, { from: 'power-on', allowViolations }, async (world) => {
    await world.advance(example.before)
    await world.apply(example.steps)
    await world.advance(remainingTime(world.simulation, example))
    return eventsOf(world.simulation, example)
  })
}

async function throughControlApi(example: Example): Promise<readonly string[]> {
  const served = await serve(example.start, { speed: 'manual', at: example.before })
  try {
    await post(served, 'faults', example.steps)
    await post(served, 'advance', { by: remainingTime(served.simulation, example) })
    return eventsOf(served.simulation, example)
  } finally {
    // The served scenario has no assertions, so nothing in it allows the example's violation.
    const [violation] = listExpectedViolations(example.whole)
    if (violation === undefined) await served.close()
    else await expect(served.close()).rejects.toThrow(`Invariant ${violation} was violated`)
  }
}

async function post({ control }: ServedCluster, route: string, value: object): Promise<void> {
  const body = JSON.stringify(value)
  const response = await fetch(`${control}/_sim/${route}`, { method: 'POST', body })
  expect(response.status, await response.text()).toBe(200)
}

test('every step type has an example', () => {
  expect(TYPES.filter((type) => !(type in EXAMPLES.steps))).toEqual([])
})

longTest.each(TYPES)(
  '%s gives the same events in a scenario, in world.apply and in the control API',
  async (type) => {
    const example = splitExample(type)

    const expected = throughScenario(example)

    expect(await throughWorld(example)).toEqual(expected)
    expect(await throughControlApi(example)).toEqual(expected)
  },
)
