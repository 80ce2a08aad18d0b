// How `etcdsim confirm` compares the times of outputs, and recognizes a fault that it has stretched.
// The real runs here are made up.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { type Step, scenario } from '../../../src/index.ts'
import { compare, describeDrift, differs } from '../../../src/interop/confirm/compare.ts'
import { conclude } from '../../../src/interop/confirm/confirm.ts'
import type { Intervention } from '../../../src/interop/confirm/drift.ts'
import { explainRun } from '../../../src/interop/confirm/other-seeds.ts'
import type { Plan } from '../../../src/interop/confirm/plan.ts'
import { createPlan } from '../../../src/interop/confirm/planner.ts'
import type { RealRun } from '../../../src/interop/confirm/replay.ts'
import { longTest } from '../../support/long-suite.ts'

type TimedStep = Step & { readonly at: string }

function planSteps(...steps: TimedStep[]): Plan {
  const plan = createPlan(scenario({ 'etcd-version': '3.4', cluster: 1, steps, duration: '20s' }))
  if ('reason' in plan) throw new Error(plan.reason)
  return plan
}

const listAwaited = ({ operations }: Plan) =>
  operations.filter((one) => one.kind === 'await-output')

const delay = (at: number, length: number): Intervention => ({
  kind: 'delay',
  at: seconds(at),
  lengthUs: seconds(length),
})

/** Returns a real run in which the last awaited output is late, and the replay has waited for it. */
function delayOutput(plan: Plan, late: number, earlier: Intervention[] = []): RealRun {
  const awaited = listAwaited(plan).at(-1)
  if (awaited === undefined) throw new Error('No output is awaited.')
  const { subject, line, at } = awaited
  const tookUs = at - subject.startedAt + seconds(late)
  return {
    responses: new Map(),
    measurements: [{ kind: 'output', subject, line, at, tookUs, hasHappened: true }],
    deposed: new Set(),
    ids: new Map(),
    interventions: [...earlier, { kind: 'delay', at, lengthUs: seconds(Math.max(0, late)) }],
  }
}

const LOCK: TimedStep = { at: '15s', etcdctl: 'lock job' }
const WATCH: TimedStep[] = [
  { at: '4s', etcdctl: 'watch a' },
  { at: '5s', etcdctl: 'put a 1' },
  { at: '9s', etcdctl: 'put a 2' },
]

test('every event of a watch is awaited, but only the first renewal of a lease', () => {
  const plan = planSteps(
    ...WATCH,
    { at: '10s', etcdctl: 'lease grant 3', as: 'lease' },
    { at: '11s', etcdctl: 'lease keep-alive $lease' },
  )

  expect(listAwaited(plan).map(({ line }) => line)).toEqual([1, 4, 1])
})

test.for<[string, TimedStep[], number, string[]]>([
  ['a lock', [LOCK], 2, []],
  ['a lock', [LOCK], 4, ['time until line 1 of 15.0s etcdctl lock job']],
  ['a later event', WATCH, 4, ['time until line 4 of 4.0s etcdctl watch a']],
  ['a later event', WATCH, -4, ['time until line 4 of 4.0s etcdctl watch a']],
])('the time of %s is compared within the margin (%#)', ([, steps, late, labels]) => {
  const plan = planSteps(...steps)

  const rows = compare(plan, delayOutput(plan, late)).filter(differs)

  expect(rows.map(({ label }) => label)).toEqual(labels.map((one) => expect.stringContaining(one)))
})

test.for([
  [true, 1],
  [false, 0],
] as const)(
  'a variant without a line explains only its absence (printed: %s)',
  ([hasHappened, count]) => {
    const plan = planSteps(LOCK)
    const variant = { ...plan, subjects: plan.subjects.map((one) => ({ ...one, lineTimes: [] })) }
    const run = delayOutput(plan, 5)
    const measurements = run.measurements.map((one) => ({ ...one, hasHappened }))

    expect(compare(plan, { ...run, measurements }, variant).filter(differs)).toHaveLength(count)
  },
)

describe('a late output is blamed on confirm itself', () => {
  const partition: TimedStep = { at: '4s', partition: [['m1'], ['operator']], duration: '6s' }
  const pause: TimedStep = { at: '4s', pause: 'm1', duration: '6s' }
  const kill: TimedStep = { at: '2s', kill: { machine: 'm1', signal: 'SIGKILL' } }
  const expiry: TimedStep[] = [
    { at: '4s', put: { key: 'a', value: '1', ttl: 8 } },
    { at: '5s', etcdctl: 'watch a' },
  ]

  test.for<[string, boolean, TimedStep[], Intervention[]]>([
    [
      'if delays have stretched a partition',
      true,
      [partition, LOCK],
      [delay(5, 0.6), delay(10, 0.6)],
    ],
    ['or a pause', true, [pause, LOCK], [delay(6, 2)]],
    ['or a downtime', true, [kill, LOCK], [delay(6, 2)]],
    [
      'if a transfer has postponed an expiry',
      true,
      expiry,
      [{ kind: 'move-leader', at: seconds(9) }],
    ],
    ['not if the delay is short', false, [partition, LOCK], [delay(6, 0.5)]],
    [
      'not if the delays are outside the fault',
      false,
      [partition, LOCK],
      [delay(4, 2), delay(11, 2)],
    ],
    ['not if the fault ends later', false, [{ ...pause, at: '12s' }, ...WATCH], [delay(13, 2)]],
    ['not if only the wait for the lock outlasts its TTL', false, [LOCK], []],
  ])('%s', ([, isBlamed, steps, interventions]) => {
    const plan = planSteps(...steps)
    const run = delayOutput(plan, 12, interventions)

    const rows = compare(plan, run).filter(differs)

    expect(rows.map((row) => describeDrift(row, plan, run) !== undefined)).toEqual([isBlamed])
  })

  longTest('and the answer is then inconclusive', () => {
    const plan = planSteps(partition, LOCK)
    const run = delayOutput(plan, 21, [delay(6, 2)])

    expect(conclude([explainRun(plan, run)])).toMatchObject({
      answer: 'inconclusive',
      reason: expect.stringMatching(/stretched ".*" from 6.0s to 8.0s/),
    })
  })
})
