import type { ReportStyle } from '../../../src/harness/report/format-report.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { formatReport, runScenario, Simulation } from '../../../src/index.ts'

export const parse = (text: string) =>
  parseScenario(text, { file: 'a.yaml', read: () => undefined })

export const run = (text: string) => runScenario(parse(text))

/** Returns the report of a scenario, with single spaces. */
export const printReport = (text: string, style?: ReportStyle): string =>
  formatReport(run(text).report(), style).join('\n').replace(/ +/g, ' ')

export function simulateToEnd(text: string): Simulation {
  const simulation = Simulation.start(parse(text))
  simulation.runToEnd()
  return simulation
}
