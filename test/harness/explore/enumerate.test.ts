import { expect, test } from 'vitest'
import { enumerateScenario } from '../../../src/frontends/testing/testing.ts'
import {
  createStepFaults,
  type EnumerationSubject,
  enumerateFaults,
  formatEnumeration,
  scenario,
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

test('checks the history of etcd 0.4 too', async () => {
  const numbers = [1, 2]
  const separateClusters = scenario({
    'etcd-version': '0.4',
    machines: numbers.map((n) => ({ name: `m${n}`, 'private-ipv4': `10.0.0.${n}`, bare: true })),
    steps: numbers.flatMap((n) => [
      { at: '0s', start: { machine: `m${n}`, flags: [`-addr=10.0.0.${n}:4001`] } },
      {
        at: `${n}s`,
        curl: { url: `http://10.0.0.${n}:4001/v2/keys/a?value=${n}`, method: 'PUT' },
      },
    ]),
    duration: '3s',
  })

  const { findings } = await enumerateScenario(separateClusters)
  expect(findings).toMatchObject([{ faults: [], outcome: { name: 'linearizable' } }])
})
