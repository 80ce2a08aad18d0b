import { expect, test, vi } from 'vitest'
import { runScenario, Simulation, type Step, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

function startCluster(): Simulation {
  const run = Simulation.start(scenario({ cluster: 3, duration: '1m' }))
  run.runUntil('10s')
  return run
}

const listOff = (run: Simulation) => run.machines().filter(({ power }) => power === 'off')

longTest('applied steps give the same history as the steps of a scenario', () => {
  const steps = [
    { at: '11s', etcdctl: 'put /a 1' },
    { at: '12s', crash: 'leader', duration: '5s' },
    { at: '13s', when: { kind: 'raft.became-leader' }, pause: 'event-machine', duration: '1s' },
  ] satisfies Step[]
  const run = startCluster()

  run.apply(steps)
  run.runUntil('1m')

  expect(run.fingerprint).toBe(
    runScenario(scenario({ cluster: 3, steps, duration: '1m' })).fingerprint,
  )
})

test('a fork knows the names of earlier steps, and its own names stay in the fork', () => {
  const run = startCluster()
  run.apply({ crash: 'leader', as: 'old' })
  const fork = run.fork()

  fork.apply([{ boot: 'old' }, { pause: 'follower', as: 'frozen' }])

  expect([listOff(run).length, listOff(fork).length]).toEqual([1, 0])
  expect(() => run.apply({ resume: 'frozen' })).toThrow(/^step\.resume: Unknown machine "frozen"/)
})

test('returns the result of a named request', () => {
  const run = startCluster()
  run.apply({ etcdctl: 'put /a 1', as: 'write' })
  expect(run.result('write')).toMatchObject({ ok: false, exitCode: null })

  run.runUntil('11s')

  expect(run.result('write')).toMatchObject({ ok: true, exitCode: 0, output: 'OK\n' })
  expect(() => run.result('read')).toThrow(/SIMULATION_UNKNOWN_REQUEST/)
})

test('returns the result of a scenario step that has allow-failure', () => {
  const steps = [
    { at: '10s', etcdctl: 'lease revoke 1', as: 'revoke', 'allow-failure': true },
  ] satisfies Step[]
  const run = Simulation.start(scenario({ cluster: 3, steps, duration: '1m' }))

  run.runUntil('11s')

  expect(run.result('revoke')).toMatchObject({ ok: false, exitCode: 1 })
})

test('applies no step of a list that has an invalid one', () => {
  const run = startCluster()

  expect(() => run.apply([{ crash: 'm1' }, { at: '5s', crash: 'm2' }])).toThrow(
    /^steps\[1\]\.at: The time 5s has passed/,
  )
  expect(run.parts.recording.hasExternalActions).toBe(false)
})

test('rejects a step that has no effect, unless it may fail', () => {
  const run = startCluster()

  run.apply({ resume: 'm1', 'allow-failure': true })

  expect(() => run.apply({ resume: 'm2' })).toThrow(/m2 was not paused.*STEP_NO_EFFECT/)
})

test('rejects a fork inside a listener, and stays usable', () => {
  const run = Simulation.start(scenario({ cluster: 3, duration: '1m' }))
  run.once('raft.became-candidate', () => void run.fork())

  expect(() => run.runUntil('10s')).toThrow(/Cannot fork .*SIMULATION_IS_RUNNING/)
  const fork = run.fork()
  fork.runUntil('10s')
  expect(fork.fingerprint).toBe(startCluster().fingerprint)
})

test('the result of a get has the value', () => {
  const run = startCluster()
  run.apply({ put: { key: '/job', value: 'worker-1' } })
  run.runUntil('11s')
  run.apply({ get: { key: '/job', to: 'leader' }, as: 'read' })
  run.runUntil('12s')

  expect(run.result('read')).toMatchObject({ ok: true, value: 'worker-1' })
})

test('a rejected list of steps defines no names', () => {
  const run = startCluster()
  const read = { get: { key: '/a' }, as: 'read' }
  const select = { select: { role: 'followers', as: 'chosen' } } as const

  expect(() => run.apply([read, select, { crash: 'm9' }])).toThrow('Unknown machine "m9"')

  expect(() => run.apply({ crash: 'chosen' })).toThrow('Unknown machine "chosen"')
  run.apply({ select: { role: 'leader', as: 'chosen' } })
  expect(() => run.apply({ ...read, get: { key: '/a', to: 'chosen' } })).not.toThrow()
})

test.each<Step>([
  { etcdctl: 'put /a 1' },
  { put: { key: '/a', value: '1', to: 'leader' } },
  { when: { kind: 'kv.changed', key: '/a', machine: 'leader' }, get: { key: '/a' } },
])('applying %j does not read the earlier steps', (step) => {
  const run = startCluster()
  run.apply(step)
  const get = vi.fn(() => [])
  Object.defineProperty(run.steps.at(-1), 'actions', { get })

  run.apply(step)

  expect(get).not.toHaveBeenCalled()
})
