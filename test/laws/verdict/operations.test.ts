// Law: correct operations without a fault pass on every seed, also across regions. It has no exception.

import { expect, test } from 'vitest'
import { Random } from '../../../src/base/random.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { drawCluster, type Fields, listSeeds } from './generate.ts'

/** Long enough for a change of members, which etcd accepts only after 5 s of good connections. */
const INTERVAL_S = 20

test.each(listSeeds(4, 600))('operations without a fault pass: %s', (seed) => {
  const random = new Random(seed)
  const { input, version, members: initial, spare } = drawCluster(random)
  let members = initial
  const operations = [
    (): readonly Fields[] => {
      members = [...members, spare]
      const isLearner = version !== '0.4' && random.chance(40)
      return isLearner
        ? [{ join: { machine: spare, learner: true } }, { promote: spare }]
        : [{ join: spare }]
    },
    () => [{ 'replace-member': random.pick(members), duration: '1s' }],
    () => [{ put: { key: '/a', value: '1' } }],
    () => {
      // A member that is removed from etcd 0.4 asks to join again.
      if (version === '0.4') return []
      const removed = random.pick(members)
      members = members.filter((name) => name !== removed)
      return [{ 'remove-member': removed }]
    },
  ]
  const steps: Fields[] = []
  const claims: Fields[] = []
  let at = 10
  for (const operate of random.shuffle(operations).slice(0, random.between(1, 3))) {
    steps.push(...operate().map((step) => ({ at: `${at}s`, ...step })))
    claims.push({ by: `${at + INTERVAL_S}s`, since: `${at}s`, healthy: true, members })
    at += INTERVAL_S
  }
  const written = { ...input, seed, steps, expect: claims, duration: `${at}s` }

  expect(runScenario(scenario(written as ScenarioInput)).verdict, JSON.stringify(written)).toEqual({
    kind: 'passed',
  })
})
