// `etcdsim walk two-worlds`: the lesson's two worlds in two columns, with a question.

import { Line, type LineLayout, wrapText } from '../../../analysis/render/line.ts'
import { renderNextCommands } from '../../../analysis/render/walk/footer.ts'
import { renderTitle } from '../../../analysis/render/walk/title.ts'
import { formatTime } from '../../../base/text/format-time.ts'
import { shellQuote } from '../../../base/text/shell-quote.ts'
import { loadScenario } from '../../../harness/files/load-scenario.ts'
import { builtinPath } from '../../../harness/files/package.ts'
import {
  findNextScenario,
  formatWalkCommand,
  TWO_WORLDS,
} from '../../../harness/scenario/lessons.ts'
import {
  computeTwoWorlds,
  type TwoWorlds,
  type WorldsStep,
} from '../../../harness/view/two-worlds.ts'
import { type ExitCode, resolveOutputStyle, type StyleOptions, type Terminal } from '../terminal.ts'
import { redrawScreen } from './pager.ts'
import { actionForKey } from './pager-cursor.ts'

const INDENT = 4
/** A narrower terminal shows one world below the other. */
const MIN_WIDTH_FOR_COLUMNS = 72

/** Prints the lesson with both choices or, in a terminal, shows it step by step. */
export async function walkTwoWorlds(
  options: StyleOptions & { readonly pause?: boolean; readonly seed?: string },
  terminal: Terminal,
): Promise<ExitCode> {
  const { name, title, etcdVersion } = TWO_WORLDS
  const lesson = computeTwoWorlds(
    loadScenario(builtinPath(TWO_WORLDS.base), TWO_WORLDS.base),
    () => null,
    options.seed,
  )
  const layout = resolveOutputStyle(terminal, options)
  const { seed } = lesson
  const head = [...renderTitle(layout, { title, steps: [] }, { etcdVersion, seed }), '']
  const { steps, results, takeaway } = renderSections(layout, lesson)
  const command = `${name} --seed ${shellQuote(seed)}`
  const footer = [
    ...renderNextCommands([
      formatWalkCommand(findNextScenario(name) ?? name, terminal.name),
      `${terminal.name} playground ${command}`,
    ]),
    '',
    ...takeaway,
  ]
  const { keyboard } = terminal
  if (options.pause !== true || keyboard === undefined || !terminal.isTerminal) {
    terminal.outStyled(`${[head, ...steps, ...results, footer].flat().join('\n')}\n`)
    return 0
  }
  // The result of the choice and the takeaway follow the question.
  const question = steps.length - 1
  let [position, choice] = [0, 0]
  const draw = (): void => {
    const body = steps[position] ?? [
      ...(results[choice] ?? []),
      ...(position > question + 1 ? takeaway : []),
    ]
    const keys = [
      ...(position === question || position > question + 1 ? [] : ['Enter next step']),
      ...(position < question
        ? []
        : [position === question ? '1/2 choose' : `${2 - choice} other choice`]),
      'b back',
      'q quit',
    ]
    const lines = [...head, ...body, ...wrapText(layout, { text: `-- ${keys.join(', ')} --` })]
    terminal.outRaw(redrawScreen(lines.slice(-(terminal.rows ?? 24))))
  }
  await new Promise<void>((resolve) => {
    const close = keyboard.open((key) => {
      const action = actionForKey(key)
      if (action === 'quit') return resolve(close())
      if (action === 'step-back') position = Math.max(0, position - 1)
      else if (action === 'step' && position !== question)
        position = Math.min(question + 2, position + 1)
      else if (position >= question && (action === 0 || action === 1))
        [position, choice] = [question + 1, action]
      draw()
    })
    draw()
  })
  if (position > question) terminal.outStyled(`${footer.join('\n')}\n`)
  else terminal.out(`Full walkthrough: ${terminal.name} walk ${command} --no-pause\n`)
  return 0
}

/** Renders the steps, of which the last is the question, and the result of each choice. */
function renderSections(
  layout: LineLayout,
  { steps, question, choices, takeaway }: TwoWorlds<null>,
) {
  const heading = (step: number, text: string) =>
    wrapText(layout, { first: String(step).padStart(2), indent: INDENT, text, style: 'heading' })
  const labels = choices.map(({ label }, position) => `[${position + 1}] ${label}`)
  return {
    steps: [
      ...steps.map((step, position) => [
        ...heading(position + 1, step.text),
        ...renderWorlds(layout, step),
      ]),
      [
        ...heading(steps.length + 1, question),
        ...labels.flatMap((text) => wrapText(layout, { indent: INDENT, text })),
        '',
      ],
    ],
    results: choices.map((choice, position) => [
      ...heading(steps.length + 2, `${labels[position]}. ${choice.text}`),
      ...renderWorlds(layout, choice),
    ]),
    takeaway: wrapText(layout, {
      first: ' takeaway',
      indent: 14,
      text: takeaway,
      style: 'heading',
    }),
  }
}

function renderWorlds(layout: LineLayout, { view, worlds }: WorldsStep<null>): readonly string[] {
  const isStacked = layout.width < MIN_WIDTH_FOR_COLUMNS
  const width = isStacked ? layout.width - INDENT : Math.floor((layout.width - INDENT - 3) / 2)
  const columns = worlds.map((world) =>
    [
      world.title,
      `${formatTime(world.t, world.t)}, ${view === 'inside' ? `as ${TWO_WORLDS.machine}` : 'from outside'}`,
      ...world[view],
    ].flatMap((text) => wrapText({ ...layout, width, color: false }, { text })),
  )
  const rows = (isStacked ? columns.map((column) => [column]) : [columns]).flatMap(
    ([left = [], right]) => [
      '',
      ...Array.from({ length: Math.max(left.length, right?.length ?? 0) }, (_, row) => {
        const line = new Line(layout)
        const style = row === 0 ? 'registry' : 'plain'
        line.put(INDENT, left[row] ?? '', style)
        if (right !== undefined)
          line.put(line.put(INDENT + width + 1, '│') + 1, right[row] ?? '', style)
        return line.finish()
      }),
    ],
  )
  return [...rows, '']
}
