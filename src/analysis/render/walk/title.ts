import { displayWidth } from '../display-width.ts'
import { Line, type LineLayout, wrapText } from '../line.ts'
import type { Narration } from '../narration.ts'
import type { WalkOptions } from './options.ts'

const MIN_WIDTH = 20

export function clampWalkWidth(width: number): number {
  return Math.max(MIN_WIDTH, width)
}

/**
 * Renders the title, with the etcd version, seed and step count on the right if they fit, otherwise
 * below. The result does not depend on the run's events.
 */
export function renderTitle(
  layout: LineLayout,
  narration: Pick<Narration, 'title' | 'steps'>,
  options: Pick<WalkOptions, 'etcdVersion' | 'seed'>,
): readonly string[] {
  const count = new Set(narration.steps.map(({ step }) => step)).size
  const steps = count === 0 ? '' : ` · ${count} ${count === 1 ? 'step' : 'steps'}`
  const facts = `etcd ${options.etcdVersion} · seed ${options.seed}${steps}`
  const factsWidth = displayWidth(facts, layout.ascii)
  const right = layout.width - factsWidth
  if (displayWidth(narration.title, layout.ascii) + 2 <= right) {
    const line = new Line(layout)
    line.put(0, narration.title, 'heading')
    line.put(right, facts)
    return [line.finish()]
  }
  return [
    ...wrapText(layout, { text: narration.title, style: 'heading' }),
    ...wrapText(layout, { text: facts }),
  ]
}

/** Renders the narration's description, if it has one. */
export function renderDescription(
  layout: LineLayout,
  { description }: Narration,
): readonly string[] {
  return description === '' ? [] : ['', ...wrapText(layout, { text: description }), '']
}
