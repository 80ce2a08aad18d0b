// What the library promises with every supported version of fast-check. This file imports only
// packages, because scripts/test-package.ts also compiles and runs it beside each of those versions.

import { check, faults, simulate, type World } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { afterEach, expect, test } from 'vitest'

afterEach(() => fc.resetConfigureGlobal())

/** Returns the inputs that a search without faults passes to its body. */
async function collectInputs<T>(inputs: fc.Arbitrary<T>, options: object): Promise<T[]> {
  const seen: T[] = []
  await check(1, { ...options, faults: false, inputs }, (_world, input) => void seen.push(input))
  return [...new Set(seen)]
}

test('a seed generates the same inputs with every version', async () => {
  const inputs = await collectInputs(fc.nat(), { seed: 1, runs: 3 })

  expect(inputs).toEqual([1734666829, 11, 250976304, 1767716989])
})

test('the global configuration gives the default seed and number of runs', async () => {
  const expected = await collectInputs(fc.nat(), { seed: 7, runs: 2 })
  fc.configureGlobal({ seed: 7, numRuns: 2 })

  expect(await collectInputs(fc.nat(), {})).toEqual(expected)
})

test('an input is shrunk', async () => {
  const inputs = fc.array(fc.nat(1000))
  const search = check(1, { seed: 1, faults: false, inputs }, (_world, numbers) => {
    expect(Math.max(...numbers)).toBeLessThan(100)
  })

  await expect(search).rejects.toThrow('input: [100]')
})

test('a generated scenario is shrunk', async () => {
  const scenarios = fc.record({ cluster: fc.integer({ min: 1, max: 7 }) })
  const sizes: number[] = []
  const search = check(scenarios, { seed: 1, faults: false }, (world) => {
    sizes.push(world.machines.length)
    expect(world.machines).toHaveLength(1)
  })

  await expect(search).rejects.toThrow('cluster: { cluster: 2 }')
  expect(Math.max(...sizes)).toBeGreaterThan(2)
})

test("the faults of a user's arbitrary are shrunk", async () => {
  const pauses = fc
    .integer({ min: 1, max: 9 })
    .map((seconds) => [{ at: '1s', pause: 'm1', duration: `${seconds}s` }] as const)
  const search = check(1, { seed: 1, faults: pauses }, async (world) => {
    await world.advance('3500ms')
    await world.apply({ put: { key: '/k', value: 'v', timeout: '200ms' } })
  })

  await expect(search).rejects.toThrow("pause: 'm1', duration: '3s'")
})

test('fc.assert shrinks the lists of `faults`, and prints them as steps', async () => {
  const lengths: number[] = []
  const property = fc.asyncProperty(faults(3, { kinds: ['pause'] }), async (steps) => {
    lengths.push(steps.length)
    return steps.length === 0
  })

  await expect(fc.assert(property, { seed: 1 })).rejects.toThrow(
    /^Counterexample: \[\[\{ at: '\w+', pause: '\w+', duration: '\w+' \}\]\]$/m,
  )
  expect(Math.max(...lengths)).toBeGreaterThan(1)
})

test('fc.pre skips a run of `check`, which does not count', async () => {
  const accepted = new Set<number>()
  let skipped = 0
  await check(1, { seed: 1, runs: 5, faults: false, inputs: fc.nat() }, (_world, input) => {
    if (input % 2 === 1) skipped++
    fc.pre(input % 2 === 0)
    accepted.add(input)
  })

  expect(skipped).toBeGreaterThan(0)
  expect(accepted.size).toBe(5)
})

test('fc.pre in `simulate` skips a run of fc.assert', async () => {
  let runs = 0
  const property = fc.asyncProperty(fc.nat(), (seed) =>
    simulate(1, { seed }, () => fc.pre(++runs > 2)),
  )

  await fc.assert(property, { seed: 1, numRuns: 1 })

  expect(runs).toBe(3)
})

test('a sequence of fc.commands that breaks its model is shrunk', async () => {
  type Command = fc.AsyncCommand<{ value?: string }, World>
  const put: Command = {
    check: () => true,
    async run(model, world) {
      await world.apply({ put: { key: '/k', value: 'new' } })
      model.value = 'old'
    },
    toString: () => 'put',
  }
  const get: Command = {
    check: (model) => model.value !== undefined,
    async run(model, world) {
      expect((await world.apply({ get: { key: '/k' } })).value).toBe(model.value)
    },
    toString: () => 'get',
  }
  const property = fc.asyncProperty(fc.commands([fc.constant(put), fc.constant(get)]), (commands) =>
    simulate(1, { seed: 1 }, (real) => fc.asyncModelRun(() => ({ model: {}, real }), commands)),
  )

  await expect(fc.assert(property, { seed: 1 })).rejects.toThrow('Counterexample: [put,get ')
})
