import { type Run, runScenario } from '../../../harness/run/run.ts'
import { renderWalkthrough } from '../../../harness/run/view/walk.ts'
import type { WalkLook } from '../../../harness/run/view/walk-style.ts'
import { storyAfter } from '../../../harness/scenario/lessons.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { failureLines } from '../failure-report.ts'
import { commandHere } from '../program-name.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** A walkthrough whose title stands already. */
export interface BegunWalk {
  readonly scenario: Scenario
  readonly seed: string
  readonly bugs: readonly string[]
  readonly look: WalkLook
  /** Lines that are printed. */
  readonly told: number
  /** The run, when a trace has told it. */
  readonly saved: Run | undefined
}

/** Runs the scenario and prints the rest of its walkthrough. */
export function walkOn(begun: BegunWalk, terminal: Terminal): ExitCode {
  const { scenario, seed, bugs, look, told } = begun
  const run = begun.saved ?? runScenario(scenario, { seed, bugs })
  const next = nextCommands(run, terminal.name)
  terminal.out(
    `${renderWalkthrough(run, { ...look, next })
      .slice(told)
      .join('\n')}\n`,
  )
  if (run.verdict.kind === 'passed') return 0
  terminal.err(`${failureLines(run, terminal.name).join('\n')}\n`)
  return 1
}

/**
 * What to type after a walkthrough: the next story, or for one that is not on the way the run once more; and what shows
 * this one as a film.
 */
export function nextCommands(run: Run, program: string): readonly string[] {
  const next = storyAfter(run.scenario.name)
  const isCommand = run.command.startsWith('etcdsim run ') && run.bugs.length === 0
  const playback = isCommand ? [run.command.replace('run', 'play')] : []
  const commands = [next === undefined ? run.command : `etcdsim walk ${next}`, ...playback]
  return commands.map((command) => commandHere(command, program))
}
