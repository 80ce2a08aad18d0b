import { wrapped } from '../../../analysis/render/line.ts'
import type { WalkLook } from '../../../harness/run/view/walk-style.ts'
import { LESSONS, SHORT_WAY } from '../../../harness/scenario/lessons.ts'
import { openScenario } from '../open-scenario.ts'
import { commandHere } from '../program-name.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Where what is learned stands, behind the names of stories. */
const INDENT = 34

/** Prints the lessons with their stories, and what each of them teaches. */
export async function listLessons(
  look: Required<Pick<WalkLook, 'width' | 'ascii' | 'color'>>,
  terminal: Terminal,
): Promise<ExitCode> {
  const print = (lines: readonly string[]): void => {
    terminal.out(`${lines.join('\n')}\n`)
  }
  const example = commandHere('etcdsim walk new-cluster', terminal.name)
  print(wrapped(look, { text: `Each story is told by a command such as ${example}` }))
  for (const [position, { title, stories }] of LESSONS.entries()) {
    print(['', ...wrapped(look, { text: `${position + 1}. ${title}`, style: 'heading' })])
    for (const name of stories) {
      const { remember } = (await openScenario(name)).story
      print(wrapped(look, { first: `   ${name}`, indent: INDENT, text: remember }))
    }
  }
  print(['', ...wrapped(look, { text: `For half an hour: ${SHORT_WAY.join(', ')}.` })])
  return 0
}
