import { expect, test } from 'vitest'
import { FaultTimeline } from '../../../src/analysis/render/fault-timeline.ts'
import { SceneBuilder } from '../../../src/analysis/render/playback/scene.ts'
import { renderWalkthrough } from '../../../src/harness/view/walk.ts'
import { runScenario, scenario } from '../../../src/index.ts'

// The last restart replays the learner's addition and its promotion.
const run = runScenario(
  scenario({
    cluster: 1,
    steps: [
      { at: '10s', join: { machine: 'm2', learner: true } },
      { at: '20s', etcdctl: { run: 'member promote $m2', to: 'm1' } },
      { at: '25s', crash: 'm2', duration: '100ms' },
    ],
    duration: '30s',
  }),
)

test('a walkthrough shows a learner until its promotion, and the promotion once', () => {
  const [before, after, ...more] = renderWalkthrough(run).join('\n').split('promoted to FOLLOWER')

  expect(before).toContain('LEARNER term')
  expect(after).not.toContain('LEARNER')
  expect(more).toEqual([])
})

test('the playground shows a learner until its promotion', () => {
  const machines = ['m1', 'm2'].map((name, index) => ({ name, ip: `10.10.10.${index + 1}` }))
  const statusAt = (seconds: number) => {
    const builder = new SceneBuilder(machines, { registries: [], roles: {} }, new FaultTimeline([]))
    const records = [...run.trace].filter(({ t }) => t <= seconds * 1e6)
    return records.reduce(
      (scene, record) => builder.next(scene, record),
      SceneBuilder.first(machines),
    ).actors.m2?.status
  }

  expect([19, 21].map(statusAt)).toEqual(['learner', 'follower'])
})
