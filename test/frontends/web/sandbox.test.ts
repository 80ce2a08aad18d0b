import { expect, test } from 'vitest'
import type { EtcdVersion } from '../../../src/base/version.ts'
import type { Fault } from '../../../src/frontends/web/fault.ts'
import { formatKeyCommand, parseSandboxName } from '../../../src/frontends/web/sandbox.ts'
import { runScenario, seconds } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { playValid, saveScenario } from './library.ts'

/** Times the actions as the page does when each follows the end of the run. */
const session = (...actions: readonly (readonly [Fault['action'], string])[]): readonly Fault[] =>
  actions.map(([action, target], position) => ({
    at: seconds(15 + 30 * position) - 1,
    action,
    target,
  }))

const VALUE = `-it's "é" & $`

function checkRegression(version: EtcdVersion): void {
  const faults = session(
    [
      'command',
      `m2 ${formatKeyCommand({ operation: 'put', key: '/a b', value: VALUE }, 'm2', version)}`,
    ],
    ['add-member', 'm4~m1'],
    ['remove-member', 'm1~m2'],
    ['add-member', 'm5~m4'],
    ['crash', 'm2'],
  )
  const spec = { scenarioName: `sandbox:${version}:3`, faults }
  const saved = saveScenario(spec)
  const run = runScenario(saved)

  expect([run.verdict, run.warnings]).toEqual([{ kind: 'passed' }, []])
  expect(run.fingerprint).toBe(playValid(spec).fingerprint)
  expect(saved.expect.flatMap(({ assertions }) => assertions)).toEqual(
    expect.arrayContaining([
      { kind: 'members', machines: ['m2', 'm3', 'm4', 'm5'], on: null },
      { kind: 'store', on: 'm5', key: '/a b', value: VALUE },
    ]),
  )
  const withoutJoiner = {
    ...saved,
    machines: saved.machines.map((machine) =>
      machine.name === 'm5' ? { ...machine, bootAt: null } : machine,
    ),
  }
  expect(runScenario(withoutJoiner).verdict.kind).toBe('failed')
}

longTest(
  'saves a session as a scenario that passes, and fails if the cluster behaves differently',
  () => {
    // One version for each way to change the membership.
    for (const version of ['0.4', '3.6'] as const) checkRegression(version)
  },
)

longTest('boots no machine if etcd refuses the new member, and asserts the refusal', () => {
  const spec = {
    scenarioName: 'sandbox',
    faults: session(['crash', 'm3'], ['add-member', 'm4~m1']),
  }
  const { machines, commandResults } = playValid(spec)

  expect(machines).toHaveLength(3)
  expect(commandResults).toEqual([
    null,
    { isOk: false, output: 'Error: etcdserver: unhealthy cluster' },
  ])
  expect(runScenario(saveScenario(spec)).verdict).toEqual({ kind: 'passed' })
})

test.each(['sandbox:3.6:0', 'sandbox:3.6:8', 'sandbox:2.0:3', 'sandbox:3.6'])(
  '%s is not a sandbox',
  (name) => {
    expect(parseSandboxName(name)).toBeUndefined()
  },
)
