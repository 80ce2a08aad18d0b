import { expect, test } from 'vitest'
import { attempt } from '../../../src/harness/explore/failure.ts'
import { generateFuzzScenario } from '../../../src/harness/fuzz/generate.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { longTest } from '../../support/long-suite.ts'

const OPTIONS = { etcdVersion: '3.4', allowQuorumLoss: false, kinds: ['branches'] } as const

/** Returns the first branch whose run from time 0 satisfies a condition. */
function findBranch(
  bugs: readonly string[],
  maxSeed: number,
  isFound: (result: ReturnType<typeof attempt>) => boolean,
) {
  for (let seed = 1; seed <= maxSeed; seed += 1) {
    const scenario = generateFuzzScenario(OPTIONS, `${seed}`, { bugs })
    const result = attempt(scenario, { bugs })
    if (isFound(result)) return { scenario, result }
  }
  throw new Error(`No branch of ${maxSeed} seeds was the one.`)
}

test('the search returns a branch that fails from time 0, and only with the injected bug', () => {
  const { scenario, result } = findBranch(['short-log-elected'], 12, ({ failures }) =>
    failures.some(({ kind }) => kind === 'invariant'),
  )

  expect(result.evidence.faults.effective).toBeGreaterThan(0)
  expect(attempt(scenario).verdict.kind).toBe('passed')
})

longTest('the search finds etcd issue 20418, in a branch that can be saved as a file', () => {
  const { scenario, result } = findBranch([], 150, ({ verdict: { knownBugs = [] } }) =>
    knownBugs.includes('read-index-retry'),
  )
  const { yaml } = serializeScenario(scenario)
  const saved = attempt(parseScenario(yaml, { file: 'branch.yaml', read: () => undefined }))

  expect(saved.run.fingerprint).toBe(result.run.fingerprint)
})
