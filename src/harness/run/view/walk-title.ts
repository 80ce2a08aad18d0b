import { tellableWidth, titleLines, whyLines } from '../../../analysis/render/walk/title.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { DEFAULT_WIDTH, type WalkLook } from './walk-style.ts'

/**
 * The lines with which `renderWalkthrough` begins, known before the run: they can be shown at once.
 *
 * @param seed Seed of the run to come.
 */
export function walkTitle(
  scenario: Scenario,
  seed: string,
  look: WalkLook = {},
): readonly string[] {
  const { width = DEFAULT_WIDTH, ascii = false, color = false } = look
  const { edition, story } = scenario
  const lines = { width: tellableWidth(width), ascii, color }
  return [...titleLines(lines, story, { edition, seed }), ...whyLines(lines, story)]
}
