import { expect, test } from 'vitest'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { resultsOf } from '../server/bare-cluster.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

/** Returns the distinct results of a command that has all three endpoints, over several seeds. */
function resultsAfter(fault: Step, etcdctl: string) {
  const steps = [fault, { at: '10s', etcdctl, as: 'command' }]
  const results = Array.from(
    { length: 10 },
    (_, seed) =>
      resultsOf(
        runScenario(scenario({ 'etcd-version': '3.5', seed, cluster: 3, steps, duration: '20s' })),
      ).command,
  )
  return [...new Set(results)].sort()
}

test.each(['m1', 'm3'])('a read times out with some seeds while %s is isolated', (isolate) => {
  expect(resultsAfter({ at: '4s', isolate }, 'get a')).toEqual([
    '0 ',
    '1 Error: context deadline exceeded',
  ])
})

test('a retry moves on from an isolated member', () => {
  expect(resultsAfter({ at: '4s', isolate: 'm1' }, 'get a --command-timeout=9s')).toEqual(['0 '])
})

test.each([{ pause: 'm1' }, { crash: 'm1' }])('a command loses no time after %j', (fault) => {
  expect(resultsAfter({ at: '4s', ...fault }, 'get a --command-timeout=50ms')).toEqual(['0 '])
})
