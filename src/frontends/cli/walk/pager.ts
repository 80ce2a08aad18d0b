import { Replay } from '../../../harness/run/replay.ts'
import { renderWalkthroughSections } from '../../../harness/view/walk.ts'
import type { WalkthroughOptions } from '../../../harness/view/walk-style.ts'
import { withProgramName } from '../program-name.ts'
import { type ExitCode, type Keyboard, resolveOutputWidth, type Terminal } from '../terminal.ts'
import {
  actionForKey,
  moveCursor,
  type PagerAction,
  timeAtCursor,
  translateCursor,
} from './pager-cursor.ts'
import { renderPagerFrame } from './pager-frame.ts'
import {
  finishWalk,
  isChanged,
  listExperimentCommand,
  simulateWalk,
  suggestNextCommands,
  toSimulationOptions,
  type WalkedRun,
  withDifferences,
} from './print.ts'

export interface PagerOptions extends WalkedRun {
  readonly style: WalkthroughOptions
  /** The value of `--width`. If undefined, the pager follows the terminal's width. */
  readonly width: number | undefined
}

/** Shows a walkthrough step by step until the user quits. */
export async function runPager(
  options: PagerOptions,
  terminal: Terminal,
  keyboard: Keyboard,
): Promise<ExitCode> {
  const { scenario } = options
  const run = simulateWalk(options)
  const style = withDifferences(options, run)
  const replay = new Replay(scenario, toSimulationOptions(options))
  let opener = style.expandHint === null ? null : 'o'
  const next = suggestNextCommands(
    run,
    terminal.name,
    listExperimentCommand(run, style, terminal),
    isChanged(options),
  )
  const renderAtWidth = (width: number) =>
    renderWalkthroughSections(run, { ...style, width, expandHint: opener, next })
  let renderedWidth = resolveOutputWidth(terminal, options.width)
  let sections = renderAtWidth(renderedWidth)
  let cursor = moveCursor(sections.body, 0, 'step')
  let showMachines = false
  let choice: number | undefined
  const draw = (): void => {
    const width = resolveOutputWidth(terminal, options.width)
    if (width !== renderedWidth) sections = renderAtWidth(width)
    renderedWidth = width
    const time = timeAtCursor(sections.body, cursor)
    replay.seek(Math.max(0, time))
    const machines = time < 0 ? [] : replay.machines()
    const members = replay.members()
    const height = terminal.rows ?? 24
    const view = { sections, cursor, width, height, machines, members, showMachines, choice }
    terminal.outRaw(redrawScreen(renderPagerFrame(view)))
  }
  const move = (action: Exclude<PagerAction, 'quit'>): void => {
    if (action !== 'inspect') choice = typeof action === 'number' ? action : undefined
    if (action === 'inspect') showMachines = !showMachines
    else if (action === 'open') {
      opener = opener === null ? 'o' : null
      const opened = renderAtWidth(renderedWidth)
      cursor = translateCursor(sections.body, cursor, opened.body)
      sections = opened
    } else if (typeof action !== 'number') cursor = moveCursor(sections.body, cursor, action)
    draw()
  }
  await new Promise<void>((resolve, reject) => {
    const close = keyboard.open((key) => {
      const action = actionForKey(key)
      if (action === undefined) return
      try {
        if (action !== 'quit') return move(action)
        close()
        resolve()
      } catch (thrown) {
        close()
        reject(thrown)
      }
    })
    draw()
  })
  if (cursor >= sections.body.length) terminal.outStyled(`${sections.footer.slice(1).join('\n')}\n`)
  else terminal.out(`Full walkthrough: ${toNoPauseCommand(run.reproCommand, terminal.name)}\n`)
  return finishWalk(run, options, terminal)
}

const toNoPauseCommand = (command: string, name: string): string =>
  `${withProgramName(command.replace(/^etcdsim run /, 'etcdsim walk '), name)} --no-pause`

/**
 * Returns the escape sequences that overwrite the screen without clearing it first, which would
 * flicker.
 */
export function redrawScreen(lines: readonly string[]): string {
  const rows = lines.map((line) => `${line}\u001b[K`)
  return `\u001b[H${rows.join('\r\n')}\u001b[J`
}
