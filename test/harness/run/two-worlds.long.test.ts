import { expect, test } from 'vitest'
import { computeTwoWorlds } from '../../../src/harness/run/view/two-worlds.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import { loadScenario } from '../../../src/node.ts'

const load = (name: string): Scenario => loadScenario(`scenarios/${name}.yaml`)
const countsIn = (text = '') =>
  /has (\d+) lines so far, and (\d+) of/.exec(text)?.slice(1).map(Number) ?? []

for (const seed of ['1', '2', '3', '7', '42', 'class']) {
  test(`m4 sees the same in both worlds, and each choice ends as its text says: seed ${seed}`, () => {
    const { steps, question, choices } = computeTwoWorlds(load, () => null, seed)
    const [lines, identical] = countsIn(steps.at(-1)?.text)

    expect(lines).toBeGreaterThan(10)
    expect(identical).toBe(lines)
    expect(question).toContain('identical for 37 lines')
    for (const { worlds } of steps) expect(worlds[0]?.inside).toEqual(worlds[1]?.inside)
    expect(steps[2]?.worlds[0]?.inside.at(-1)).toContain('i/o timeout')
    expect(steps.at(-1)?.worlds.map(({ outside }) => outside)).toEqual([
      ['No cluster is running.'],
      ['One cluster: m1 to m3 (leader: m1).'],
    ])
    expect(choices.map(({ worlds }) => worlds.map(({ outside }) => outside))).toEqual([
      [
        ['No cluster is running.'],
        [expect.stringMatching(/^One cluster: m1 to .* \/owner is "old"\.$/)],
      ],
      [
        ['One cluster: m4 (leader: m4).'],
        [
          'Cluster 1: m1 to m3 (leader: m1). /owner is "old".',
          'Cluster 2: m4 and m5 (leader: m4). /owner is "new".',
        ],
      ],
    ])
  })
}

test('counts the identical lines in the runs: without the partition, the journals differ', () => {
  const withoutPartition = (name: string): Scenario => {
    const scenario = load(name)
    return name === 'split-brain' ? { ...scenario, steps: scenario.steps.slice(1) } : scenario
  }
  const { steps, question } = computeTwoWorlds(withoutPartition, () => null)
  const [lines = 0, identical] = countsIn(steps.at(-1)?.text)

  expect(identical).toBeLessThan(lines)
  expect(question).toContain(`identical for ${identical} lines`)
})
