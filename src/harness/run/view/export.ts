import { renderJepsen } from '../../../analysis/render/export/jepsen.ts'
import { renderPerfetto } from '../../../analysis/render/export/perfetto.ts'
import { renderPlantuml } from '../../../analysis/render/export/plantuml.ts'
import { renderShiviz } from '../../../analysis/render/export/shiviz.ts'
import { renderSvg } from '../../../analysis/render/export/svg.ts'
import { withLosses } from '../../../analysis/render/mermaid.ts'
import { walkRows } from '../../../analysis/render/walk/rows.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Run } from '../run.ts'
import type { EXPORTS } from './formats.ts'
import type { MermaidWindow } from './mermaid.ts'

/** A run, or a part of it, for another program; lines without line ends. */
export function exportRun(
  run: Run,
  format: (typeof EXPORTS)[number],
  { from = 0, to = Infinity }: MermaidWindow = {},
): Iterable<string> {
  const events: Recorded[] = []
  for (const recorded of run.trace) {
    if (recorded.t >= from && recorded.t <= to) events.push(recorded)
  }
  switch (format) {
    case 'shiviz':
      return renderShiviz(events)
    case 'perfetto':
      return [renderPerfetto(events, Math.min(run.end.at, to))]
    case 'jepsen':
      return renderJepsen(events)
    case 'plantuml':
      return renderPlantuml(rowsOf(run, events), pictureOf(run))
    case 'svg':
      return [renderSvg(rowsOf(run, events), pictureOf(run))]
  }
}

function rowsOf({ story, violations }: Run, events: readonly Recorded[]) {
  const shown = new Set(events.map(({ seq }) => seq))
  const steps = (story?.bound ?? []).filter(({ seq }) => shown.has(seq))
  return withLosses(walkRows(events, steps, violations), events)
}

const pictureOf = ({ scenario, end }: Run) => ({
  hosts: [
    ...(scenario.discovery === null ? [] : ['discovery']),
    ...scenario.machines.map(({ name }) => name),
  ],
  longest: end.at,
})
