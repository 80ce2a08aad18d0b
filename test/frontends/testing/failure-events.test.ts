import { expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { rowsOf } from '../../support/report.ts'

longTest(
  'a failed test lists the events that its scenario lists: the fault and both bootstraps',
  async () => {
    const input: ScenarioInput = {
      'etcd-version': '0.4',
      cluster: { size: 3, bootstrap: 'discovery' },
      bugs: ['assume-dead-means-new'],
      seed: '822814513',
      steps: [{ at: '1s', kill: 'm1' }],
      duration: '30s',
    }
    const report = runScenario(scenario(input)).report()
    const error = await simulate(input, { from: 'power-on' }, (world) =>
      world.advance('30s'),
    ).catch(String)

    expect(report.failures[0]?.name).toBe('one-bootstrap-per-token')
    expect(rowsOf(report).join('\n')).toMatch(/cluster m1@.*KILL.*m2 bootstraps/s)
    for (const { text, isMinor } of report.events) if (!isMinor) expect(error).toContain(text)
  },
)

longTest('no fault is cut from a report', async () => {
  const steps = Array.from(
    { length: 12 },
    (_, index) => ({ at: `${10 + index}s`, pause: 'm1', duration: '200ms' }) as const,
  )
  const input = { cluster: 3, steps, duration: '30s' } as const
  const report = runScenario(
    scenario({ ...input, expect: [{ at: '30s', leader: 'none' }] }),
  ).report()
  const error = await simulate(input, {}, async (world) => {
    await world.advance('25s')
    throw new Error('Failed.')
  }).catch(String)

  expect(rowsOf(report).filter((row) => row.includes('for 200ms'))).toHaveLength(12)
  expect(String(error).match(/for 200ms/g)).toHaveLength(12)
})

test('the report of a failed request lists the error with which etcd exited after a fault', () => {
  const run = runScenario(
    scenario({
      'etcd-version': '3.5',
      cluster: { size: 1, bootstrap: 'discovery' },
      steps: [
        { at: '8s', crash: { machine: 'm1', disk: 'wiped' }, duration: '1s' },
        { at: '15s', etcdctl: 'put a 1' },
      ],
      duration: '25s',
    }),
  )

  expect(rowsOf(run.report()).join('\n')).toMatch(/^m1 etcd exits.*registered/m)
})
