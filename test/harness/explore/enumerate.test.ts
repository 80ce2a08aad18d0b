import { expect, test } from 'vitest'
import {
  createStepFaults,
  type EnumerationSubject,
  enumerateFaults,
  formatEnumeration,
} from '../../../src/index.ts'

const STEPS = [10, 20, 30].map((at) => ({ at, machine: 'a', description: 'step' }))

/** Fails if `a` is paused at 10 and crashes at 30. */
function createSubject(tried: string[] = []): EnumerationSubject {
  return {
    faultsAt: (step) =>
      createStepFaults(step, {
        machines: ['a'],
        hosts: [],
        kinds: ['pause', 'crash'],
        durationUs: 1,
      }),
    run(faults) {
      const name = faults.map(({ kind, step }) => `${kind}@${step.at}`).join(' ')
      tried.push(name)
      return {
        steps: STEPS,
        outcome:
          name === 'pause@10 crash@30' ? { kind: 'failed', name, message: '' } : { kind: 'passed' },
      }
    },
  }
}

test('finds with two faults what one fault cannot', async () => {
  const one = await enumerateFaults(createSubject())
  const two = await enumerateFaults(createSubject(), { maxFaults: 2 })
  expect([formatEnumeration(one), one.findings]).toEqual(['6 runs: 6 faults at 3 steps', []])
  expect([two.runs, two.findings.map(({ outcome }) => outcome.name)]).toEqual([
    18,
    ['pause@10 crash@30'],
  ])
})

test('shards together try every combination exactly once', async () => {
  const [whole, parts]: [string[], string[]] = [[], []]
  await enumerateFaults(createSubject(whole), { maxFaults: 2 })
  for (const index of [1, 2, 3, 4])
    await enumerateFaults(createSubject(parts), { maxFaults: 2, shard: { index, total: 4 } })
  expect(parts.filter(Boolean).sort()).toEqual(whole.filter(Boolean).sort())
})

test('a search that is stopped says so', async () => {
  const tried: string[] = []
  const result = await enumerateFaults(createSubject(tried), { shouldStop: () => tried.length > 2 })
  expect([result.isComplete, formatEnumeration(result)]).toEqual([
    false,
    '2 runs: 2 of 6 faults at 3 steps',
  ])
})

test('injects nothing into a subject that fails by itself', async () => {
  const outcome = { kind: 'failed', name: 'always', message: '' } as const
  const result = await enumerateFaults({
    ...createSubject(),
    run: () => ({ steps: STEPS, outcome }),
  })
  expect(result).toMatchObject({ runs: 0, isComplete: false, findings: [{ faults: [], outcome }] })
})
