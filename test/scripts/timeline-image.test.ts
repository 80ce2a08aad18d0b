import { expect, test } from 'vitest'
import { renderTimelineImage, THEMES } from '../../scripts/timeline-image.ts'
import { runScenario } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'

const run = runScenario(loadScenario('scenarios/new-cluster.yaml'))

test.each([
  ['light', THEMES.light],
  ['dark', THEMES.dark],
] as const)("the guide's %s timeline image matches the current run", async (name, theme) => {
  await expect(renderTimelineImage(run, theme)).toMatchFileSnapshot(
    `../../docs/images/seven-steps-${name}.svg`,
  )
})
