// How `etcdsim confirm` compares TTLs. The real runs here are made up.

import { describe, expect, test } from 'vitest'
import { readOutput } from '../../../src/analysis/requests/outcome.ts'
import { seconds } from '../../../src/base/time.ts'
import { type ScenarioInput, type Step, scenario } from '../../../src/index.ts'
import { compare, describeDrift, differs } from '../../../src/interop/confirm/compare.ts'
import { conclude } from '../../../src/interop/confirm/confirm.ts'
import type { Intervention } from '../../../src/interop/confirm/drift.ts'
import { explainRun } from '../../../src/interop/confirm/other-seeds.ts'
import type { Plan } from '../../../src/interop/confirm/plan.ts'
import { createPlan } from '../../../src/interop/confirm/planner.ts'
import type { RealRun } from '../../../src/interop/confirm/replay.ts'
import { longTest } from '../../support/long-suite.ts'

type TimedStep = Step & { readonly at: string }

function planSteps(
  steps: readonly TimedStep[],
  cluster: ScenarioInput['cluster'] = { size: 1, flags: ['--enable-v2'] },
): Plan {
  const plan = createPlan(scenario({ 'etcd-version': '3.4', cluster, steps, duration: '20s' }))
  if ('reason' in plan) throw new Error(plan.reason)
  return plan
}

/** Returns a real run in which the request with the ID `last` has an edited output. */
function respond(
  plan: Plan,
  edit: (simulated: string) => string,
  interventions: readonly Intervention[] = [],
): RealRun {
  const subject = plan.subjects.find((one) => one.kind === 'request' && one.action.id === 'last')
  if (subject?.kind !== 'request') throw new Error('There is no request "last".')
  const { outcome } = subject
  const response = {
    status: outcome.exitCode ?? outcome.status ?? 0,
    text: edit(readOutput(outcome)),
  }
  const responses = new Map([[subject, response]])
  return { responses, measurements: [], deposed: new Set(), ids: new Map(), interventions }
}

const GRANT: TimedStep = { at: '4s', etcdctl: 'lease grant 10', as: 'lease' }
const TIME_TO_LIVE = { etcdctl: 'lease timetolive $lease', as: 'last' }
const V2_PUT: TimedStep = { at: '4s', put: { key: '/a', value: 'v', ttl: 10, api: 'v2' } }
const V2_GET = { curl: { url: 'http://10.10.10.1:2379/v2/keys/a' }, as: 'last' }

const gateway = (call: string, body: object) =>
  ({
    curl: {
      url: `http://10.10.10.1:2379/v3/lease/${call}`,
      method: 'POST',
      body: JSON.stringify(body),
    },
  }) as const

describe('a remaining time agrees only within the margin', () => {
  const gatewaySteps = (at: string): TimedStep[] => [
    { at: '4s', ...gateway('grant', { ID: '7', TTL: '10' }) },
    { at, ...gateway('timetolive', { ID: '7' }), as: 'last' },
  ]

  // Each row has the steps, a part of the simulated output, and one replacement on each side of the margin.
  test.for<[string, TimedStep[], string, string, string]>([
    ['etcdctl', [GRANT, { at: '6.5s', ...TIME_TO_LIVE }], '(7s)', '(5s)', '(4s)'],
    ['etcdctl, when overdue', [GRANT, { at: '13.5s', ...TIME_TO_LIVE }], '(0s)', '(-2s)', '(-3s)'],
    ['the v2 API', [V2_PUT, { at: '6.5s', ...V2_GET }], '"ttl":8', '"ttl":10', '"ttl":600'],
    ['the gateway', gatewaySteps('6.5s'), '"TTL":"7"', '"TTL":"9"', '"TTL":"10"'],
    [
      'the gateway, which omits 0',
      gatewaySteps('13.5s'),
      '"7",',
      '"7","TTL":"1",',
      '"7","TTL":"3",',
    ],
  ])('in the output of %s', ([, steps, simulated, close, far]) => {
    const plan = planSteps(steps)
    const differsWith = (real: string) =>
      compare(
        plan,
        respond(plan, (text) => text.replace(simulated, real)),
      ).some(differs)

    expect([differsWith(close), differsWith(far)]).toEqual([false, true])
  })
})

test.for<[string, TimedStep[], string, string]>([
  ['a granted TTL', [GRANT, { at: '6.5s', ...TIME_TO_LIVE }], 'TTL(10s)', 'TTL(11s)'],
  [
    'a value that resembles a TTL',
    [
      { at: '4s', put: { key: 'a', value: '{"ttl":5}' } },
      { at: '5s', etcdctl: 'get a', as: 'last' },
    ],
    '5',
    '6',
  ],
])('%s has no margin', ([, steps, simulated, real]) => {
  const plan = planSteps(steps)

  expect(
    compare(
      plan,
      respond(plan, (text) => text.replace(simulated, real)),
    ).some(differs),
  ).toBe(true)
})

describe('a difference is blamed on confirm itself', () => {
  const delay = (at: number, length: number): Intervention => ({
    kind: 'delay',
    at: seconds(at),
    lengthUs: seconds(length),
  })
  const transfer = (at: number): Intervention => ({ kind: 'move-leader', at: seconds(at) })
  const other = (text: string) => `${text} and more`
  const remaining = (time: number) => (text: string) => text.replace('(5s)', `(${time}s)`)
  const early: TimedStep[] = [GRANT, { at: '8.5s', ...TIME_TO_LIVE }]
  const late: TimedStep[] = [GRANT, { at: '16s', ...TIME_TO_LIVE }]
  const renewal: TimedStep = { at: '7s', etcdctl: 'lease keep-alive --once $lease' }

  test.for<[string, boolean, TimedStep[], (text: string) => string, Intervention]>([
    ['if a delay has outlasted the lease', true, early, other, delay(6, 6)],
    ['or a v2 key', true, [V2_PUT, { at: '8.5s', ...V2_GET }], other, delay(6, 6)],
    ['also at an earlier request', true, [...late, renewal], other, delay(6, 8)],
    ['if a delay has shortened the remaining time', true, early, remaining(1), delay(6, 4)],
    ['if a transfer has restarted the remaining time', true, early, remaining(10), transfer(8)],
    ['if a transfer has kept the lease alive', true, late, other, transfer(8)],
    ['not if the lease has outlasted the delay', false, early, other, delay(6, 4)],
    ['not if the delay precedes the grant', false, early, other, delay(3, 20)],
    ['not if the delay follows the request', false, early, other, delay(9, 20)],
    [
      'not if a renewal follows the delay',
      false,
      [GRANT, renewal, { at: '12s', ...TIME_TO_LIVE }],
      other,
      delay(6, 4),
    ],
    ['not if the lease has expired in both runs', false, late, other, delay(6, 6)],
    [
      'not if the remaining time is off by another amount',
      false,
      early,
      remaining(600),
      delay(6, 4),
    ],
    ['not if the transfer follows the expiry', false, late, other, transfer(15)],
    [
      'not if a transfer meets a v2 key',
      false,
      [V2_PUT, { at: '16s', ...V2_GET }],
      other,
      transfer(8),
    ],
  ])('%s', ([, isBlamed, steps, edit, intervention]) => {
    const plan = planSteps(steps)
    const run = respond(plan, edit, [intervention])

    const rows = compare(plan, run).filter(differs)

    expect(rows.map((row) => describeDrift(row, plan, run) !== undefined)).toEqual([isBlamed])
  })

  longTest('and the answer is then inconclusive', () => {
    const plan = planSteps(early)
    const answer = (...interventions: Intervention[]) =>
      conclude([explainRun(plan, respond(plan, other, interventions))]).answer

    expect([answer(delay(6, 6)), answer()]).toEqual(['inconclusive', 'differs'])
  })
})

// The firewall of the real run is empty only if the host of the discovery service is in use.
longTest('the real leadership moves soon after an election that restarts a lease', () => {
  const kill: TimedStep = { at: '6s', kill: { machine: 'leader', signal: 'SIGKILL' } }
  const movesBefore = (steps: TimedStep[], at: number) =>
    planSteps(steps, { size: 3, bootstrap: 'discovery' }).operations.some(
      (one) => one.kind === 'await-leader' && one.at > seconds(6) && one.at < seconds(at),
    )

  expect([movesBefore([GRANT, kill], 12), movesBefore([kill], 12)]).toEqual([true, false])
})
