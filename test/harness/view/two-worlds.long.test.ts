import { expect, test } from 'vitest'
import { computeTwoWorlds } from '../../../src/harness/view/two-worlds.ts'
import { loadScenario } from '../../../src/node.ts'

const base = loadScenario('scenarios/stale-token.yaml')
const countsIn = (text = '') =>
  /Of the (\d+) lines in its journal, (\d+) are/.exec(text)?.slice(1).map(Number) ?? []

for (const seed of ['1', '2', '3', '7', '42', 'class']) {
  test(`m4 sees the same in both worlds, and each choice ends as its text says: seed ${seed}`, () => {
    const { steps, choices } = computeTwoWorlds(base, () => null, seed)
    const [lines, identical] = countsIn(steps.at(-1)?.text)

    expect(lines).toBeGreaterThan(10)
    expect(identical).toBe(lines)
    for (const { worlds } of [...steps, ...choices]) expect(worlds[0]?.t).toBe(worlds[1]?.t)
    for (const { worlds } of steps) expect(worlds[0]?.inside).toEqual(worlds[1]?.inside)
    expect(steps[2]?.worlds[0]?.inside.at(-1)).toContain('i/o timeout')
    expect(steps.at(-1)?.worlds.map(({ outside }) => outside)).toEqual([
      ['No cluster is running.'],
      ['One cluster: m1 to m3 (leader: m1).'],
    ])
    expect(choices.map(({ worlds }) => worlds.map(({ outside }) => outside))).toEqual([
      [
        ['No cluster is running.'],
        [expect.stringMatching(/^One cluster: m1 to m4 .* \/owner is "old"\.$/)],
      ],
      [
        ['One cluster: m4 (leader: m4). /owner is "new".'],
        [
          'Cluster 1: m1 to m3 (leader: m1). /owner is "old".',
          'Cluster 2: m4 (leader: m4). /owner is "new".',
        ],
      ],
    ])
  })
}
