import { runInNewContext } from 'node:vm'
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import { addProbes, applyMutant, listMutants } from '../../../scripts/mutate/mutants.ts'
import { keepValue, probeMutant, takeAffecting } from '../../../scripts/mutate/probes.ts'

const SOURCE = `function sum(limit: number, kind: string): number {
  let total = 1
  total += 1
  for (let n = 0; n < limit; n += 1) total += n
  switch (kind) {
    case 'double':
      return total * 2
    default:
      return total
  }
}`

const mutants = await listMutants('sum.ts', SOURCE)

function sum(source: string, limit: number, kind: string): unknown {
  const { code } = transformSync(source, { loader: 'ts' })
  const globals = { keepValue, probeMutant, limit, kind }
  return runInNewContext(`${code}; sum(limit, kind)`, globals)
}

test('every mutant has its own ID, and compiles', () => {
  const divides = mutants.find(({ id }) => id === 'sum.ts:7:14:1') ?? expect.unreachable()

  expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length)
  for (const mutant of mutants) transformSync(applyMutant(SOURCE, mutant), { loader: 'ts' })
  expect(sum(applyMutant(SOURCE, divides), 0, 'double')).toBe(1)
})

test('probes keep the result, and name only the mutants that might change it', () => {
  expect(sum(addProbes(SOURCE, mutants), 0, 'double')).toBe(4)
  const ids = takeAffecting()
  const affecting = mutants
    .filter(({ id }) => ids.includes(id))
    .map(({ replacement }) => replacement)

  expect(affecting).toEqual(expect.arrayContaining(['total / 2', 'n <= limit', 'total -= 1']))
  // The first gives the same value here, and the second never runs.
  expect(affecting).not.toContain('false')
  expect(affecting).not.toContain('total -= n')
})
