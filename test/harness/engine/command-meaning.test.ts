// What the verdict, the search and the reports take an etcdctl command to mean.

import { expect, test } from 'vitest'
import { assertDefined } from '../../../src/base/assert.ts'
import { mayHaveBeenWritten } from '../../../src/harness/engine/assertions/key-history.ts'
import { listReconfigurations } from '../../../src/harness/engine/reconfigurations.ts'
import { findRemoval } from '../../../src/harness/verdict/waivers.ts'
import { renderWalkthrough } from '../../../src/harness/view/walk.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { resultsOf } from '../../etcd/server/bare-cluster.ts'
import { rowsOf } from '../../support/report.ts'

const runSteps = (...steps: NonNullable<ScenarioInput['steps']>) =>
  runScenario(scenario({ 'etcd-version': '3.7', cluster: 1, steps, duration: '9s' }))

const runCommand = (etcdctl: string) =>
  runSteps({ at: '7s', etcdctl, as: 'command', 'allow-failure': true })

const stateAfter = (etcdctl: string) =>
  assertDefined(runCommand(etcdctl).endState(), 'a run has one')

test.each([
  ['put /admin 1', 0],
  ['put /members/a 1', 0],
  ['put member remove', 0],
  ['member list', 0],
  ['member --hex add x --learner --peer-urls http://10.9.9.9:2380', 1],
])('%s makes %i reconfigurations', (command, count) => {
  expect(listReconfigurations(stateAfter(command))).toHaveLength(count)
})

test('a failed command is not about the machine in its endpoints', () => {
  const state = (command: string) =>
    assertDefined(
      runScenario(
        scenario({
          cluster: 1,
          machines: [{ name: 'spare', 'private-ipv4': '10.9.9.9', bare: true }],
          steps: [{ at: '3s', etcdctl: command, 'allow-failure': true }],
          duration: '9s',
        }),
      ).endState(),
      'a run has one',
    )

  expect(findRemoval(state('member remove $spare'), 'spare')).toBeDefined()
  expect(findRemoval(state('member remove 1 --endpoints=10.9.9.9:2379'), 'spare')).toBeUndefined()
})

test.each([
  ['put --command-timeout 2s /a /b', true],
  ['put /b /a', false],
  ['user add /a --no-password', false],
])('whether %s may write /a: %s', (command, isWritten) => {
  expect(mayHaveBeenWritten('/a', stateAfter(command))).toBe(isWritten)
})

test.each([
  ['put --command-timeout 2s /a 2', 'writes /a: 2'],
  ['--consistency s get /a', 'reads /a (serializable): key not found'],
  ['put -- --prefix 2', 'writes --prefix: 2'],
  ['get -- --consistency=s', 'reads --consistency=s: key not found'],
])('the caption of %s is "%s"', (command, caption) => {
  const text = renderWalkthrough(runCommand(command), { width: 200 }).join('\n')

  expect(text.replaceAll('"', '')).toContain(caption)
})

test.each([
  ['del /a --prefix=yes', '1 Error: invalid argument "yes" for "--prefix" flag: strconv.ParseBool'],
  ['get /a --limit=x', '1 Error: invalid argument "x" for "--limit" flag: strconv.ParseInt'],
  ['get /a --command-timeout=5', '1 Error: invalid argument "5" for "--command-timeout" flag'],
  ['get /a --command-timeout=-1s', '1 Error: context deadline exceeded'],
  ['member update $m1 --peer-urls=10.10.10.1:2380', '1 Error: parse "10.10.10.1:2380": first path'],
  ['member add x --learner --peer-urls http://leader:2390', 'URLS="http://10.10.10.1:2390"'],
  ['member add x --learner --peer-urls=http://x:1,http://leader:7', 'http://10.10.10.1:7'],
  ['endpoint --cluster health', '0 http://10.10.10.1:2379 is healthy'],
  ['endpoint health --endpoints=10.10.10.1:2379 --endpoints=10.10.10.1:1', ':2379 is healthy'],
])('%s prints %s', (command, result) => {
  const step = { at: '3s', etcdctl: command, as: 'command', 'allow-failure': true }

  expect(resultsOf(runSteps(step)).command).toContain(result)
})

test('a killed etcdutl is reported under its name', () => {
  const run = runSteps(
    { at: '5s', etcdctl: 'snapshot save b.db' },
    { at: '6s', when: { kind: 'disk.step', step: 'restore-members' }, kill: 'm1' },
    { at: '7s', etcdutl: { run: 'snapshot restore b.db --data-dir=/new', from: 'm1' } },
  )

  expect(rowsOf(assertDefined(run.report(), 'the step fails')).join('\n')).toContain(
    'fault SIGKILL to etcdutl on m1',
  )
})
