import { DEFAULT_WIDTH } from '../../../harness/run/view/walk-style.ts'
import { walkTitle } from '../../../harness/run/view/walk-title.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { openScenario } from '../open-scenario.ts'
import { type ExitCode, type LookWish, lookOf, type Terminal } from '../terminal.ts'

/** What `etcdsim walk` was asked. */
export interface WalkOptions extends LookWish {
  /** False: printed at once, although it is a terminal. True by default there. */
  readonly pause?: boolean
  /** File for a recording; `-` for standard output. */
  readonly cast?: string
  /** True: the lines of a known beginning, too. */
  readonly all?: boolean
  readonly explain?: boolean
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * Prints the narrated walkthrough of a scenario, step by step where a person has the keys; without a scenario the way
 * through all stories.
 *
 * The title comes before the simulator is even loaded: it depends on nothing that happens.
 */
export async function walk(
  file: string | undefined,
  options: WalkOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { explain = false, bug: bugs = [] } = options
  findBugs(bugs)
  const look = {
    ...lookOf(terminal, options),
    explain,
    ...(options.all === true ? { opener: null } : {}),
  }
  if (file === undefined) {
    const { listLessons } = await import('./lessons.ts')
    return listLessons(look, terminal)
  }
  const saved = /\.ndjson(\.gz)?$/.test(file)
    ? (await import('../saved-trace.ts')).openTrace(file, options)
    : undefined
  const scenario = saved?.scenario ?? (await openScenario(file))
  const seed = options.seed ?? scenario.seed
  if (options.cast !== undefined) {
    const { recordWalk } = await import('./asciicast.ts')
    const castLook = {
      ...look,
      width: options.width ?? DEFAULT_WIDTH,
      ascii: options.ascii ?? false,
    }
    const color = (options.color ?? 'auto') !== 'never'
    const wanted = { scenario, seed, bugs, look: { ...castLook, color }, file: options.cast, saved }
    return recordWalk(wanted, terminal)
  }
  const { keyboard } = terminal
  if (
    saved === undefined &&
    options.pause === true &&
    keyboard !== undefined &&
    terminal.isTerminal
  ) {
    const { walkByKeys } = await import('./pager.ts')
    return walkByKeys({ scenario, seed, bugs, look, width: options.width }, terminal, keyboard)
  }
  const title = walkTitle(scenario, seed, look)
  terminal.out(`${title.join('\n')}\n`)
  const { walkOn } = await import('./print.ts')
  return walkOn({ scenario, seed, bugs, look, told: title.length, saved }, terminal)
}
