import { expect, test } from 'vitest'
import { buildWalkRows } from '../../../src/analysis/render/walk/rows.ts'
import { collectOutcomes, createRepetitionFilter } from '../../../src/analysis/requests/outcome.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { listStepResults } from '../../../src/frontends/playground/report/step-results.ts'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { documentFromScenario } from '../../../src/search/document.ts'
import { REDUCING_PASSES } from '../../../src/search/shrink/passes.ts'

const PUTS = { put: { key: '/a', value: '1' }, repeat: 4, every: '100ms' }

const run = (...steps: NonNullable<ScenarioInput['steps']>) =>
  runScenario(scenario({ 'etcd-version': '3.7', cluster: 1, steps, duration: '12s' }))

const sendTimes = ({ trace }: ReturnType<typeof run>) =>
  [...collectOutcomes(trace.from(1)).values()].map(({ sentAt }) => sentAt)

test('sends requests without waiting for responses, and `when` delays only the first', () => {
  const result = run(
    { at: '1s', when: { kind: 'machine.paused' }, after: '1s', ...PUTS },
    { at: '4s', pause: 'm1', duration: '2s' },
  )
  expect(sendTimes(result)).toEqual([5000, 5100, 5200, 5300].map(ms))
  expect(result.verdict.kind).toBe('passed')
})

test('fails the step once if later requests fail', () => {
  const { failures } = run({ at: '4s', ...PUTS }, { at: '4150ms', crash: 'm1', duration: '7s' })
  expect(failures.filter(({ kind }) => kind === 'step').map(({ message }) => message)).toEqual([
    expect.stringContaining('request 3 of 4'),
  ])
})

test('fails the step if the run ends before its last request', () => {
  const when = { kind: 'raft.became-leader' }
  const { failures } = run({ at: '0s', when, after: '5s', ...PUTS, every: '3s' })
  expect(failures[0]?.message).toMatch(/ended after \d of its 4 requests/)
})

test('shows as many rows for many requests as for two', () => {
  const [few, many] = [2, 9].map((repeat) => {
    const result = run({ at: '4s', ...PUTS, repeat })
    return [
      listStepResults(result, []).length,
      buildWalkRows([...result.trace.from(1)], [], []).length,
    ]
  })
  expect(many).toEqual(few)
})

test('shows the first success as well as the first failure', () => {
  const result = run({ at: '4s', ...PUTS }, { at: '4150ms', crash: 'm1', duration: '7s' })
  const records = [...result.trace.from(1)]
  const isFolded = createRepetitionFilter(collectOutcomes(records))
  const shown = collectOutcomes(records.filter((record) => !isFolded(record)))
  expect([...shown.keys()]).toEqual(['step-1', 'step-1#3'])
  expect(result.failures.find(({ kind }) => kind === 'step')?.name).toBe('step-1#3')
})

test('saves a scenario that gives the same run, although the steps change places', () => {
  const result = run({ at: '5s', get: { key: '/a' } }, { at: '4s', ...PUTS })
  const saved = parseScenario(serializeScenario(result.scenario).yaml, {
    file: 'saved.yaml',
    read: () => undefined,
  })
  expect(runScenario(saved).fingerprint).toBe(result.fingerprint)
})

test('shrinking tries lower counts', () => {
  const document = documentFromScenario(run({ at: '4s', ...PUTS }).scenario)
  const candidates = REDUCING_PASSES.flatMap((pass) => [
    ...pass(document, { at: seconds(5) } as never),
  ])
  expect(candidates.map(({ input }) => input.steps?.[0]?.repeat)).toEqual(
    expect.arrayContaining([2, 3]),
  )
})

test('`apply` waits for all requests, and returns the first failure', () =>
  simulate(1, { seed: 1 }, async (world) => {
    expect((await world.apply(PUTS)).ok).toBe(true)
    const step = { etcdctl: 'role add a', repeat: 3, every: '1s' }
    await expect(world.apply(step)).rejects.toThrow('request 2 of 3')
    expect((await world.apply({ ...step, 'allow-failure': true })).ok).toBe(false)
  }))
