// The converse of sabotage.test.ts: a passing test still passes after a change that keeps its claims true.

import fc from 'fast-check'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { formatDuration } from '../../src/base/text/duration.ts'
import type { World } from '../../src/frontends/testing/testing.ts'
import { Simulation } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { requirePass } from './sabotage/cases.ts'
import { DOCUMENTED, GENERATED } from './sabotage/scenarios.ts'
import {
  execute,
  type Fields,
  type Route,
  resolveDocument,
  type Subject,
} from './sabotage/subject.ts'

const SCENARIOS = fc.oneof(DOCUMENTED, GENERATED)

beforeAll(() => void vi.spyOn(console, 'error').mockReturnValue())
afterAll(() => void vi.restoreAllMocks())

function assertHarmless<T>(
  subjects: fc.Arbitrary<Subject>,
  route: Route,
  choices: fc.Arbitrary<T>,
  change: (subject: Subject, choice: T) => Partial<Subject>,
): Promise<void> {
  const property = fc.asyncProperty(subjects, choices, async (subject, choice) => {
    await requirePass(subject, route)
    expect(await execute({ ...subject, ...change(subject, choice) }, route)).toMatchObject({
      kind: 'passed',
    })
  })
  return fc.assert(property, { numRuns: propertyRuns(60), unbiased: true })
}

test('a test still passes if it reads the state after every change', () =>
  assertHarmless(
    SCENARIOS,
    'simulate',
    fc.constantFrom('leader', 'members', 'fingerprint'),
    (_, getter) => ({
      body: (world: World) => world.always(() => world[getter] !== undefined),
    }),
  ))

/** Returns expectations that a run of the scenario shows to be true. */
function listTrueExpectations({ scenario }: Subject, percent: number): readonly Fields[] {
  const run = Simulation.start(resolveDocument(scenario))
  run.runUntil(Math.ceil((run.scenario.endsAt * percent) / 100))
  const time = formatDuration(run.now)
  const healthy = run.healthProblems()?.length === 0
  // `by` waits for changes of members, and for each etcd that is starting.
  const { pendingChanges, absences } = run.world
  const isChanging =
    pendingChanges.length + absences.length > 0 || run.world.findUndecidedEtcd() !== undefined
  const absent = ['member.removed', 'machine.paused', 'member-change.failed'].filter(
    (kind) => [...run.eventsOfKind(new Set([kind]))].length === 0,
  )
  return [
    { at: time, healthy },
    ...(healthy && isChanging ? [] : [{ by: time, healthy }]),
    { never: { journal: { contains: 'elceted leader' } } },
    ...absent.map((kind) => ({ never: { event: { kind } }, until: time })),
  ]
}

test('a test still passes with further true expectations', () =>
  assertHarmless(SCENARIOS, 'run', fc.integer({ min: 1, max: 100 }), (subject, percent) => ({
    scenario: {
      ...subject.scenario,
      expect: [...(subject.scenario.expect ?? []), ...listTrueExpectations(subject, percent)],
    },
  })))

/** Matches the key `/a` in JSON text. A longer name that begins with it still sorts before `/b`. */
const KEY = /(?<=[" ]|\\n|keys)\/a\b/g

test('a test still passes if a key is renamed', () =>
  assertHarmless(
    SCENARIOS.filter(({ scenario }) => JSON.stringify(scenario).search(KEY) >= 0),
    'run',
    fc.constantFrom('/aa', '/a-members', '/a-lease'),
    ({ scenario }, name) => ({
      scenario: JSON.parse(JSON.stringify(scenario).replace(KEY, name)),
    }),
  ))
