import { expect, test } from 'vitest'
import { drawStory, THEMES } from '../../scripts/timeline-image.ts'
import { loadScenario, runScenario } from '../../src/node.ts'

const run = runScenario(loadScenario('scenarios/new-cluster.yaml'))

test.each([
  ['light', THEMES.light],
  ['dark', THEMES.dark],
] as const)('the picture of the README for %s pages is drawn from a run', async (name, theme) => {
  await expect(drawStory(run, theme)).toMatchFileSnapshot(
    `../../docs/images/seven-steps-${name}.svg`,
  )
})
