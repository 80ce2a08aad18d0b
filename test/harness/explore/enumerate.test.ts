import { expect, test } from 'vitest'
import {
  createPlacedFaults,
  type EnumerationSubject,
  enumerateFaults,
} from '../../../src/harness/explore/enumerate.ts'
import { ScenarioSearch } from '../../../src/harness/explore/enumerate-scenario.ts'
import { scenario } from '../../../src/index.ts'

const STEPS = [10, 20, 30].map((at) => ({ at, machine: 'a', description: 'step', targets: ['a'] }))

/** Fails if the packets from `a` are dropped at 10, and those to it at 30. */
function createSubject(tried: string[] = []): EnumerationSubject {
  return {
    faultsAt: (step) =>
      createPlacedFaults(step, {
        scenario: { machines: [], discovery: null },
        kinds: ['partition-oneway'],
        durationUs: 1,
      }),
    run(faults) {
      const name = faults.map(({ label, step }) => `${label.split(' ')[1]}@${step.at}`).join(' ')
      tried.push(name)
      return {
        steps: STEPS,
        outcome:
          name === 'from@10 to@30' ? { kind: 'failed', name, message: '' } : { kind: 'passed' },
      }
    },
  }
}

test('tries each fault once, and with two faults each later one after it', async () => {
  const [one, two]: [string[], string[]] = [[], []]

  expect(await enumerateFaults(createSubject(one))).toEqual({ runs: 6 })
  expect(await enumerateFaults(createSubject(two), { maxFaults: 2 })).toEqual({ runs: 18 })
  expect(one).not.toContain('from@10 to@30')
  expect(two).toContain('from@10 to@30')
  expect(new Set(two).size).toBe(two.length)
})

test('a search can be stopped', async () => {
  const tried: string[] = []
  const result = await enumerateFaults(createSubject(tried), { shouldStop: () => tried.length > 2 })
  expect(result).toEqual({ runs: 2 })
})

test('injects nothing into a subject that fails by itself', async () => {
  const outcome = { kind: 'failed', name: 'always', message: '' } as const
  const result = await enumerateFaults({
    ...createSubject(),
    run: () => ({ steps: STEPS, outcome }),
  })
  expect(result).toEqual({ runs: 0 })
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
    expect: [{ at: '3s', healthy: false }],
    duration: '3s',
  })

  const search = new ScenarioSearch(separateClusters)
  expect(search.count).toBe(1)
  expect(await search.try(0)).toMatchObject({ faults: [], outcome: { name: 'linearizable' } })
})
