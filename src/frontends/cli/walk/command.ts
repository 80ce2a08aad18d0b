// `etcdsim walk`: a narrated walkthrough of a scenario.
//
// This file selects the output mode: an interactive pager in a terminal (pager.ts), plain text
// otherwise (print.ts), or an asciicast recording (asciicast.ts). The pager reads keys through
// keyboard.ts, navigates with pager-cursor.ts and draws with pager-frame.ts. The walkthrough itself
// is rendered in src/harness/view.

import { throwIssue } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { locateTroubleshootingPage } from '../../../harness/files/package.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { DEFAULT_WIDTH } from '../../../harness/view/walk-style.ts'
import { renderWalkthroughTitle } from '../../../harness/view/walk-title.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { openScenario } from '../open-scenario.ts'
import type { RunOverrides } from '../saved-trace.ts'
import { isTwoWorldsLesson, throwNotAScenario } from '../scenario-files.ts'
import { type ExitCode, resolveOutputStyle, type StyleOptions, type Terminal } from '../terminal.ts'

export interface WalkOptions extends StyleOptions, RunOverrides {
  /** False prints the whole walkthrough at once, even in a terminal. */
  readonly pause?: boolean
  /** Write an asciicast to this file, or to stdout for `-`. */
  readonly cast?: string
  /** Expand the collapsed bootstrap and retries. */
  readonly all?: boolean
  readonly explain?: boolean
  /** The number of the step to leave out. */
  readonly without?: string
}

/**
 * Implements `etcdsim walk`.
 *
 * The title does not depend on the run, so it is printed before the simulator is loaded.
 */
export async function walkCommand(
  file: string,
  options: WalkOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { explain = false, bug: bugs = [], module, without, etcdVersion } = options
  findBugs(bugs)
  if (isTwoWorldsLesson(file)) {
    const used = {
      cast: options.cast,
      all: options.all,
      explain,
      without,
      bug: bugs[0],
      module,
      'etcd-version': etcdVersion,
    }
    const [option] =
      Object.entries(used).find(([, value]) => value !== undefined && value !== false) ?? []
    if (option !== undefined) throwNotAScenario(`--${option}`)
    return (await import('./two-worlds.ts')).walkTwoWorlds(options, terminal)
  }
  const style = {
    ...resolveOutputStyle(terminal, options),
    explain,
    troubleshootingPage: locateTroubleshootingPage(),
    ...(options.all === true ? { expandHint: null } : {}),
  }
  const saved = /\.ndjson(\.gz)?$/.test(file)
    ? (await import('../saved-trace.ts')).loadTraceFile(file, options)
    : undefined
  const extensions =
    module === undefined
      ? { bugs }
      : (await import('../run/extensions.ts')).loadExtensions({ module }, bugs)
  const written =
    saved?.scenario ?? (await openScenario(file, terminal, options.seed, extensions, etcdVersion))
  const scenario =
    without === undefined ? written : await leaveOut(written, without, saved !== undefined)
  const seed = options.seed ?? scenario.seed
  const walked = { scenario, seed, bugs, module, without, written }
  if (options.cast !== undefined) {
    const { writeAsciicast } = await import('./asciicast.ts')
    const { listModuleFiles } = await import('../run/extensions.ts')
    for (const path of listModuleFiles(module)) terminal.files.addInput(path)
    if (saved !== undefined) terminal.files.addInput(file)
    const castStyle = {
      ...style,
      width: options.width ?? DEFAULT_WIDTH,
      ascii: options.ascii ?? false,
    }
    const color = (options.color ?? 'auto') !== 'never'
    const castOptions = {
      ...walked,
      style: { ...castStyle, color },
      file: options.cast,
      saved,
    }
    return writeAsciicast(castOptions, terminal)
  }
  const { keyboard } = terminal
  if (
    saved === undefined &&
    options.pause === true &&
    keyboard !== undefined &&
    terminal.isTerminal
  ) {
    const { runPager } = await import('./pager.ts')
    return runPager({ ...walked, style, width: options.width }, terminal, keyboard)
  }
  const title = renderWalkthroughTitle(scenario, seed, style)
  terminal.outStyled(`${title.join('\n')}\n`)
  const { printWalkthrough } = await import('./print.ts')
  return printWalkthrough({ ...walked, style, printedLines: title.length, saved }, terminal)
}

/** @throws {SimError} BAD_ARGUMENT, CLI_TRACE_OPTION_CONFLICT. */
async function leaveOut(scenario: Scenario, step: string, isSaved: boolean): Promise<Scenario> {
  if (isSaved) {
    const message = 'A saved trace cannot be run again with --without.'
    throwIssue({ code: 'CLI_TRACE_OPTION_CONFLICT', message, hint: 'Name its scenario instead.' })
  }
  if (scenario.steps[Number(step) - 1] === undefined) {
    const message = `There is no step "${step}": the scenario has ${formatCount(scenario.steps.length, 'step')}.`
    throwIssue({ code: 'BAD_ARGUMENT', message, hint: 'Count them from 1, in order of time.' })
  }
  const { leaveOutStep } = await import('../../../harness/report/experiment.ts')
  const changed = leaveOutStep(scenario, Number(step))
  // The expectations of a lesson describe its own run, and a what-if is meant to break them.
  return scenario.narration.steps.length > 0 ? { ...changed, expect: [] } : changed
}
