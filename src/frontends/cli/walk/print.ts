import { resolve } from 'node:path'
import { Simulation } from '../../../harness/engine/simulation.ts'
import { builtinPath } from '../../../harness/files/package.ts'
import { formatWithoutCommand, listRepeatCommand } from '../../../harness/report/experiment.ts'
import { showsNotSimulated } from '../../../harness/report/format-failures.ts'
import { describeWhatIf } from '../../../harness/report/what-if.ts'
import { formatReproCommand, type Run, runScenario } from '../../../harness/run/run.ts'
import {
  findNextScenario,
  findVersionCounterpart,
  formatWalkCommand,
} from '../../../harness/scenario/lessons.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { experimentFor, renderWalkthrough } from '../../../harness/view/walk.ts'
import type { WalkthroughOptions } from '../../../harness/view/walk-style.ts'
import { listReproCommand, reportVerdict } from '../failure-report.ts'
import { withProgramName } from '../program-name.ts'
import { formatExtensionArgs, loadExtensions } from '../run/extensions.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** The run that a walkthrough shows. */
export interface WalkedRun {
  readonly scenario: Scenario
  readonly seed: string
  readonly bugs: readonly string[]
  /** The value of `--module`. */
  readonly module?: string | undefined
  /** The value of `--without`. The step is already missing from `scenario`. */
  readonly without?: string | undefined
  /** The scenario with that step. */
  readonly written: Scenario
}

/** Whether the options leave out a step or inject a bug. */
export const isChanged = ({ without, bugs }: WalkedRun): boolean =>
  without !== undefined || bugs.length > 0

export const toSimulationOptions = ({ seed, bugs, module }: WalkedRun) =>
  module === undefined ? { seed, bugs } : { seed, ...loadExtensions({ module }, bugs) }

/** Runs the scenario. The command that reproduces the run repeats `--module`. */
export function simulateWalk(walked: WalkedRun): Run {
  const { scenario, seed, bugs, module, without } = walked
  const command = [
    formatReproCommand(scenario, seed, bugs),
    ...formatExtensionArgs({ module }),
  ].join(' ')
  return {
    ...runScenario(scenario, toSimulationOptions(walked)),
    reproCommand: without === undefined ? command : formatWithoutCommand(command, without),
  }
}

/** Returns the style with the answer to `--without`. */
export function withDifferences<Style extends WalkthroughOptions>(
  walked: WalkedRun & { readonly style: Style },
  run: Run,
): Style {
  const { without, written, style } = walked
  const changed = run.endState()
  if (without === undefined || changed === null) return style
  const original = Simulation.start(written, toSimulationOptions(walked))
  original.runToEnd()
  return { ...style, differences: describeWhatIf(original, changed) }
}

export interface PrintWalkthroughOptions extends WalkedRun {
  readonly style: WalkthroughOptions
  /** Number of title lines that have already been printed. */
  readonly printedLines: number
  /** The run, if it was loaded from a trace file. */
  readonly saved: Run | undefined
}

/** Runs the scenario and prints its walkthrough, except for the title. */
export function printWalkthrough(options: PrintWalkthroughOptions, terminal: Terminal): ExitCode {
  const { printedLines } = options
  const run = options.saved ?? simulateWalk(options)
  const style = withDifferences(options, run)
  const next = suggestNextCommands(
    run,
    terminal.name,
    listExperimentCommand(run, style, terminal),
    isChanged(options),
  )
  terminal.outStyled(
    `${renderWalkthrough(run, { ...style, next })
      .slice(printedLines)
      .join('\n')}\n`,
  )
  return finishWalk(run, options, terminal)
}

/** Names what the run did not simulate, reports its verdict, and returns the exit code. */
export function finishWalk(
  run: Run,
  { style, without, written }: WalkedRun & { readonly style: WalkthroughOptions },
  terminal: Terminal,
): ExitCode {
  // A what-if of a lesson has an answer, and no verdict.
  const isAnswer = without !== undefined && written.narration.steps.length > 0
  for (const { kind, message } of isAnswer || !showsNotSimulated(run.failures) ? run.warnings : [])
    if (kind === 'not-simulated') terminal.err(`warning: ${message}\n`)
  if (isAnswer) return 0
  // An explained walkthrough has the report already.
  if (style.explain === true) return run.verdict.kind === 'passed' ? 0 : 1
  return reportVerdict(run, terminal)
}

/** Runs the experiment of `--explain` with a progress line, and returns the command that repeats it. */
export function listExperimentCommand(
  run: Run,
  style: WalkthroughOptions,
  { status }: Terminal,
): readonly string[] {
  const experiment = experimentFor(run, style, status)
  if (experiment.lines.length > 0) status('')
  // `--without` leaves out only one step, so an experiment on top of it has no command.
  return listRepeatCommand(experiment, run.reproCommand)
}

/**
 * Returns the commands to suggest after a walkthrough: the next scenario in the lessons (or this
 * run again, if there is none), the same situation in another etcd version, and the command that
 * opens this run in the playground. A lesson of the course is preceded by its number.
 *
 * @param isWhatIf - Whether the user has changed the run. A lesson then leads back to itself.
 */
export function suggestNextCommands(
  run: Run,
  program: string,
  first: readonly string[] = [],
  isWhatIf = false,
): readonly string[] {
  const { name, file } = run.scenario
  // A user's file may have the name of a lesson.
  const lesson = file === name || resolve(file ?? '') === builtinPath(name) ? name : ''
  const following = findNextScenario(lesson)
  const next = isWhatIf && following !== undefined ? lesson : following
  // `etcdsim playground` accepts neither `--bug` nor `--module`.
  const isCommand =
    run.reproCommand.startsWith('etcdsim run ') && !/ --(bug|module) /.test(run.reproCommand)
  const playback = isCommand ? [run.reproCommand.replace('run', 'playground')] : []
  const counterpart = findVersionCounterpart(lesson)
  const named = (command: string): string => withProgramName(command, program)
  const walk = (name: string): string => formatWalkCommand(name, program)
  return [
    ...first.map(named),
    ...(next === undefined ? listReproCommand(run).map(named) : [walk(next)]),
    ...(counterpart === undefined || counterpart === next ? [] : [walk(counterpart)]),
    ...playback.map(named),
  ]
}
