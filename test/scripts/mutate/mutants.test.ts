import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import { applyMutant, listMutants } from '../../../scripts/mutate/mutants.ts'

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

test('every mutant compiles, and reports when it is reached', async () => {
  const mutants = await listMutants('sum.ts', SOURCE)
  const compile = (id: string): string => {
    const mutant = mutants.find((each) => each.id === id) ?? expect.unreachable()
    return transformSync(applyMutant(SOURCE, mutant), { loader: 'ts' }).code
  }

  expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length)
  for (const { id } of mutants) expect(compile(id)).toContain('reachMutant(')
  expect(compile('sum.ts:7:14:1')).toContain('return reachMutant(total / 2)')
})
