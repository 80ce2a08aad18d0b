import { clampWalkWidth, renderDescription, renderTitle } from '../../analysis/render/walk/title.ts'
import { findSimulatedVersion } from '../scenario/launches.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { DEFAULT_WIDTH, type WalkthroughOptions } from './walk-style.ts'

/**
 * Renders the opening lines of `renderWalkthrough`. They do not depend on the run, so they can be
 * printed before it starts.
 */
export function renderWalkthroughTitle(
  scenario: Scenario,
  seed: string,
  options: WalkthroughOptions = {},
): readonly string[] {
  const { width = DEFAULT_WIDTH, ascii = false, color = false } = options
  const { narration } = scenario
  const etcdVersion = findSimulatedVersion(scenario)
  const layout = { width: clampWalkWidth(width), ascii, color }
  return [
    ...renderTitle(layout, narration, { etcdVersion, seed }),
    ...renderDescription(layout, narration),
  ]
}
