import { renderJepsen } from '../../../analysis/render/export/jepsen.ts'
import { renderPerfetto } from '../../../analysis/render/export/perfetto.ts'
import { renderPlantuml } from '../../../analysis/render/export/plantuml.ts'
import { renderShiviz } from '../../../analysis/render/export/shiviz.ts'
import { renderSvg } from '../../../analysis/render/export/svg.ts'
import { addPacketLossRows } from '../../../analysis/render/mermaid.ts'
import { buildWalkRows } from '../../../analysis/render/walk/rows.ts'
import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import type { Run } from '../run.ts'
import type { EXPORT_FORMATS } from './formats.ts'
import type { MermaidWindow } from './mermaid.ts'

/**
 * Exports a run, or a time range of it, in another tool's format. Lines have no trailing newline.
 */
export function exportRun(
  run: Run,
  format: (typeof EXPORT_FORMATS)[number],
  { from = 0, to = Infinity }: MermaidWindow = {},
): Iterable<string> {
  const events: TraceRecord[] = []
  for (const recorded of run.trace) {
    if (recorded.t >= from && recorded.t <= to) events.push(recorded)
  }
  switch (format) {
    case 'shiviz':
      return renderShiviz(events)
    case 'perfetto': {
      const violations = run.violations.filter(({ at }) => at >= from && at <= to)
      return [renderPerfetto(events, violations, Math.min(run.end.at, to))]
    }
    case 'jepsen':
      return renderJepsen(events)
    case 'plantuml':
      return renderPlantuml(buildRows(run, events), diagramOptions(run))
    case 'svg':
      return [renderSvg(buildRows(run, events), diagramOptions(run))]
  }
}

function buildRows({ narration, violations }: Run, events: readonly TraceRecord[]) {
  const shown = new Set(events.map(({ seq }) => seq))
  const steps = (narration?.bound ?? []).filter(({ seq }) => shown.has(seq))
  return addPacketLossRows(buildWalkRows(events, steps, violations), events)
}

const diagramOptions = ({ scenario, end }: Run) => ({
  hosts: [
    ...(scenario.discovery === null ? [] : ['discovery']),
    ...scenario.machines.map(({ name }) => name),
  ],
  maxTime: end.at,
})
