// Law: a step or an assertion has the same outcome in a scenario file and in the body of a test.

import { describe, expect, test } from 'vitest'
import { type Duration, formatDuration, requireDuration } from '../../src/base/text/duration.ts'
import { simulate, type World } from '../../src/frontends/testing/testing.ts'
import {
  type Assertions,
  runScenario,
  type ScenarioInput,
  SimError,
  scenario,
} from '../../src/index.ts'
import { sampleCases } from '../support/long-suite.ts'
import { ALL_EXAMPLES, type Example, selectExamples } from './examples.ts'

/** The cluster is unhealthy only while the defragmentation runs, and no election or write shows it. */
const BRIEF_OUTAGE: Example = {
  name: 'a brief outage',
  input: {
    cluster: 1,
    steps: [
      { at: '5s', 'slow-disk': { machine: 'm1', by: '2s', file: 'defrag' } },
      { at: '5s', etcdctl: { run: 'defrag', to: 'm1', timeout: '1m' } },
    ],
    expect: [{ at: '10s', healthy: false }],
    duration: '10s',
  },
}

const CASES = sampleCases(
  [...ALL_EXAMPLES, BRIEF_OUTAGE],
  [...selectExamples('steps.start', 'assertions.discovery-state'), BRIEF_OUTAGE],
)

const toMicros = (time: unknown) => requireDuration(time as Duration, 'time')

/** `failed at N` gives the microsecond at which `always` became false. */
type Outcome = 'passed' | 'failed' | `failed at ${number}` | 'refused'

interface Form {
  readonly inFile: (assertions: Assertions, window: { since: string; end: string }) => object
  /** Is called at the start of the window. */
  readonly inBody: (world: World, assertions: Assertions, length: Duration) => Promise<void>
}

const FORMS: Record<'at' | 'by' | 'always', Form> = {
  at: {
    inFile: (assertions, { end }) => ({ ...assertions, at: end }),
    inBody: (world, assertions, length) =>
      world.advance(length).then(() => world.assert(assertions)),
  },
  by: {
    inFile: (assertions, { since, end }) => ({
      ...assertions,
      by: end,
      ...(isAboutWholeRun(assertions) ? {} : { since }),
    }),
    inBody: (world, assertions, length) => world.eventually(assertions, { within: length }),
  },
  always: {
    inFile: (assertions, { since }) => ({
      always: assertions,
      ...(isAboutWholeRun(assertions) ? {} : { since }),
    }),
    inBody(world, assertions, length) {
      world.always(assertions)
      return world.advance(length)
    },
  },
}

const isAboutWholeRun = (assertions: Assertions) =>
  ['linearizable', 'diagnosis', 'response'].some((key) => key in assertions)

/** Pairs each assertion of an example with each operator, and adds a claim that most faults break. */
function listClaims({ expect: expectations = [] }: ScenarioInput) {
  const own = expectations.map(
    ({ at, by, since, until, always, never, ...assertions }) =>
      (always ?? never ?? assertions) as Assertions,
  )
  const operators = Object.keys(FORMS) as (keyof typeof FORMS)[]
  return [
    ...own.flatMap((assertions) => operators.map((operator) => ({ operator, assertions }))),
    { operator: 'always', assertions: { healthy: true } } as const,
  ]
}

async function orRefused(run: () => Outcome | Promise<Outcome>): Promise<Outcome> {
  try {
    return await run()
  } catch (error) {
    if (error instanceof SimError) return 'refused'
    throw error
  }
}

/** Runs a test from power-on whose body, and not its scenario, applies the steps. */
function simulateSteps(input: ScenarioInput, body: (world: World) => Promise<void>) {
  const { steps = [], expect: _, ...rest } = input
  const { machines } = scenario({ ...rest, steps })
  const spares = machines.filter(({ bootAt, bare }) => bootAt === null && !bare).length
  const cluster = spares === 0 ? {} : { cluster: { size: Number(rest.cluster), spares } }
  const options = { from: 'power-on', allowViolations: true } as const
  return simulate({ ...rest, ...cluster }, options, async (world) => {
    await world.apply(steps)
    await body(world)
  })
}

describe.each(CASES)('$name', ({ input }) => {
  const end = String(input.duration)
  // The window opens shortly before the first step, when the cluster of most examples is up.
  const sinceUs = Math.max(toMicros(input.steps?.[0]?.at ?? '5s') - 1000, 1000)
  const window = { since: formatDuration(sinceUs), end }
  const length = formatDuration(toMicros(end) - sinceUs) as Duration
  const lenient: ScenarioInput = {
    ...input,
    steps: (input.steps ?? []).map((step) => ({ ...step, 'allow-failure': true })),
    'allow-etcd-failure': true,
  }

  test('its steps succeed or fail in both', async () => {
    const { failures } = runScenario(scenario({ ...input, expect: [] }))
    const inBody = await simulateSteps(input, async () => {}).then(
      () => true,
      (error) => (error instanceof SimError ? Promise.reject(error) : false),
    )
    expect(inBody).toBe(failures.every(({ kind }) => kind === 'invariant'))
  })

  test.each(listClaims(input))('$operator $assertions', async ({ operator, assertions }) => {
    const form = FORMS[operator]
    const describeFailure = (at: number | null): Outcome =>
      operator === 'always' && at !== null ? `failed at ${at}` : 'failed'
    const run = (expectation: object) =>
      runScenario(scenario({ ...lenient, expect: [expectation] })).expectations

    const inFile = await orRefused(() => {
      const failed = run(form.inFile(assertions, window)).find(({ holds }) => !holds)
      if (failed === undefined) return 'passed'
      // Unlike `by`, `eventually` is satisfied by a state that holds already, or before a later fault.
      const hasHeld = () =>
        run({ never: assertions, since: window.since }).every((one) => !one.holds)
      return operator === 'by' && isState(assertions) && hasHeld()
        ? 'passed'
        : describeFailure(failed.at)
    })

    const inBody = await orRefused(async () => {
      let world: World | undefined
      try {
        await simulateSteps(lenient, async (own) => {
          world = own
          await own.advance(formatDuration(sinceUs - own.simulation.now) as Duration)
          await form.inBody(own, assertions, length)
        })
        return 'passed'
      } catch (error) {
        if (!String(error).includes('Expected {')) throw error
        return describeFailure(world?.simulation.now ?? null)
      }
    })

    expect(inBody).toBe(inFile)
  })
})

const isState = (assertions: Assertions): boolean =>
  !['event', 'journal', 'exit-code', 'holds', 'violated'].some((key) => key in assertions) &&
  !isAboutWholeRun(assertions)
