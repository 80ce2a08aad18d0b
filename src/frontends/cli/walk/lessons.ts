import { wrapText } from '../../../analysis/render/line.ts'
import type { WalkthroughOptions } from '../../../harness/run/view/walk-style.ts'
import { LESSONS, QUICK_TOUR } from '../../../harness/scenario/lessons.ts'
import { openScenario } from '../open-scenario.ts'
import { withProgramName } from '../program-name.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Column at which each scenario's takeaway starts. */
const INDENT = 34

/** Prints the lessons, with the scenarios of each and their takeaways. */
export async function listLessons(
  style: Required<Pick<WalkthroughOptions, 'width' | 'ascii' | 'color'>>,
  terminal: Terminal,
): Promise<ExitCode> {
  const print = (lines: readonly string[]): void => {
    terminal.out(`${lines.join('\n')}\n`)
  }
  const example = withProgramName('etcdsim walk new-cluster', terminal.name)
  print(wrapText(style, { text: `To walk through a scenario, run a command such as ${example}` }))
  for (const [index, { title, scenarios }] of LESSONS.entries()) {
    print(['', ...wrapText(style, { text: `${index + 1}. ${title}`, style: 'heading' })])
    for (const name of scenarios) {
      const { takeaway } = (await openScenario(name)).narration
      print(wrapText(style, { first: `   ${name}`, indent: INDENT, text: takeaway }))
    }
  }
  print(['', ...wrapText(style, { text: `A 30-minute tour: ${QUICK_TOUR.join(', ')}.` })])
  return 0
}
