import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { Cluster } from './cluster.ts'

const SEEDS = Array.from({ length: 40 }, (_, position) => position + 1)

/** Runs a three-member cluster for 2 s, by which time it has a leader. */
function settled(seed: number): { cluster: Cluster; leader: string; others: readonly string[] } {
  const names = ['m1', 'm2', 'm3']
  const cluster = new Cluster(names, seed)
  cluster.run(2_000_000)
  const leader = cluster.leader()?.settings.name
  if (leader === undefined) throw new Error('no leader within 2 s')
  return { cluster, leader, others: names.filter((name) => name !== leader) }
}

describe('a partitioned follower', () => {
  longTest('increments its term about every 300 ms: 33 times in 10.1 s', () => {
    const rises = SEEDS.map((seed) => {
      const { cluster, others } = settled(seed)
      const [isolated = ''] = others
      const before = cluster.member(isolated).term
      cluster.isolate(isolated)
      cluster.run(12_100_000)
      return cluster.member(isolated).term - before
    })

    const mean = rises.reduce((sum, rise) => sum + rise, 0) / rises.length
    expect([Math.min(...rises) >= 25, Math.max(...rises) <= 50]).toEqual([true, true])
    expect(Math.round(mean)).toBe(33)
  })

  test('deposes a healthy leader when the partition heals', () => {
    const { cluster, leader, others } = settled(1)
    const [isolated = ''] = others
    cluster.isolate(isolated)
    cluster.run(12_000_000)
    const inflated = cluster.member(isolated).term
    const healthy = cluster.member(leader)
    expect([healthy.state, healthy.term < inflated]).toEqual(['leader', true])

    cluster.heal()
    cluster.run(14_000_000)

    const after = cluster.leader()
    const started = cluster.effects.some(
      ({ member, effect }) =>
        member === leader && effect.kind === 'term-started' && effect.term >= inflated,
    )
    expect([after !== undefined && after.term >= inflated, started]).toEqual([true, true])
  })
})

describe('a partitioned leader', () => {
  longTest(
    'never steps down, while the majority elects a new leader, usually in the next term',
    () => {
      const outcomes = SEEDS.map((seed) => {
        const { cluster, leader, others } = settled(seed)
        const { term } = cluster.member(leader)
        cluster.isolate(leader)
        cluster.run(4_000_000)
        const successor = cluster.leader()
        expect(others).toContain(successor?.settings.name)
        expect(cluster.member(leader).state).toBe('leader')
        return (successor?.term ?? 0) - term
      })

      expect(outcomes.filter((rise) => rise === 1).length).toBeGreaterThan(SEEDS.length * 0.8)
    },
  )

  test('is replaced within 150 to 400 ms unless the vote splits', () => {
    for (const seed of SEEDS) {
      const { cluster, leader } = settled(seed)
      const { term } = cluster.member(leader)
      cluster.isolate(leader)
      cluster.run(4_000_000)
      const elected = cluster.effects.find(
        ({ atUs, effect }) =>
          atUs > 2_000_000 && effect.kind === 'state-changed' && effect.to === 'leader',
      )
      const split = (cluster.leader()?.term ?? 0) > term + 1
      const delayUs = (elected?.atUs ?? 0) - 2_000_000
      expect(split || (delayUs >= 149_000 && delayUs <= 401_000)).toBe(true)
    }
  })
})
