// How `etcdsim confirm` reports a lease that only one run has lost, and an outcome of another seed.
// The real runs here are made up.

import { describe, expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { formatConfirmation } from '../../../src/frontends/cli/commands/confirm.ts'
import { type ScenarioInput, scenario } from '../../../src/index.ts'
import { compare, describeDrift, differs, type Row } from '../../../src/interop/confirm/compare.ts'
import { conclude } from '../../../src/interop/confirm/confirm.ts'
import type { Intervention } from '../../../src/interop/confirm/drift.ts'
import type { Plan } from '../../../src/interop/confirm/plan.ts'
import { createPlan } from '../../../src/interop/confirm/planner.ts'
import type { RealRun } from '../../../src/interop/confirm/replay.ts'

function planSteps(steps: readonly object[]): Plan {
  const input = { 'etcd-version': '3.4', cluster: 1, hosts: ['alice'], steps, duration: '25s' }
  const plan = createPlan(scenario(input as ScenarioInput), { seed: '7' })
  if ('reason' in plan) throw new Error(plan.reason)
  return plan
}

/** Returns the caveats for a holder that loses its lease in the simulator, and keeps it on real etcd. */
function listCaveats(command: string, interventions: readonly Intervention[]) {
  const plan = planSteps([
    { at: '4s', etcdctl: 'lease grant 10', as: 'lease' },
    { at: '5s', etcdctl: { run: command, from: 'alice' }, as: 'holder' },
    { at: '6s', isolate: 'alice' },
  ])
  const holder = plan.subjects.find((one) => one.kind === 'request' && one.action.id === 'holder')
  if (holder === undefined) throw new Error('There is no holder.')
  const run: RealRun = {
    responses: new Map([[holder, { status: 'running', text: '' }]]),
    measurements: [],
    deposed: new Set(),
    ids: new Map(),
    interventions,
  }
  return compare(plan, run)
    .filter(differs)
    .map((row) => describeDrift(row, plan, run))
}

test.each(['lock job --ttl=14', 'lease keep-alive $lease'])(
  'a delay of the steps cannot explain the end of %s',
  (command) => {
    const delay = { kind: 'delay', at: seconds(7), lengthUs: seconds(0.5) } as const

    expect(listCaveats(command, [delay])).toEqual([undefined])
  },
)

test('a transfer that has restarted the lease can explain a lost lock', () => {
  const transfer = { kind: 'move-leader', at: seconds(9) } as const

  expect(listCaveats('lock job --ttl=10', [transfer])).toEqual([
    expect.stringContaining('moved the leadership'),
  ])
})

describe('the last line of a confirmation', () => {
  const response = { status: 0, text: 'OK' }
  const same: Row = {
    label: 'put',
    at: 0,
    simulated: 'OK',
    real: 'OK',
    caveat: undefined,
    values: { kind: 'outcome', simulated: response, real: response },
  }
  const race: Row = { ...same, withOwnSeed: 'timed out' }

  test.for<[Row[][], string]>([
    [[[same]], '1 real run.'],
    [[[race]], '1 real run. The real outcome is that of another seed, not of seed 7.'],
    [
      [[same], [race]],
      '2 real runs. In 1 of them, the real outcome is that of another seed, not of seed 7.',
    ],
  ])('says if the real outcome is that of another seed (%#)', ([runs, ending]) => {
    const prepared = { plan: planSteps([]), installations: new Map(), releases: 'etcd 3.4.23' }

    const lines = formatConfirmation(prepared, conclude(runs)).trimEnd().split('\n')

    expect(lines.at(-1)?.split('outcomes, ')[1]).toBe(ending)
  })
})
