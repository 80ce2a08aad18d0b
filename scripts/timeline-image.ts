import type { BoundStep } from '../src/analysis/render/narration.ts'
import type { ArrowRow, MarkRow } from '../src/analysis/render/walk/row.ts'
import { walkRows } from '../src/analysis/render/walk/rows.ts'
import type { Run } from '../src/harness/run/run.ts'

/** Colours of a picture: there is one for light and one for dark pages. */
export const THEMES = {
  light: {
    page: '#ffffff',
    text: '#1f2328',
    quiet: '#59636e',
    line: '#d1d9e0',
    accent: '#0969da',
    onAccent: '#ffffff',
    fault: '#cf222e',
  },
  dark: {
    page: '#0d1117',
    text: '#f0f6fc',
    quiet: '#9198a1',
    line: '#3d444d',
    accent: '#4493f8',
    onAccent: '#0d1117',
    fault: '#f85149',
  },
} as const

type Theme = (typeof THEMES)[keyof typeof THEMES]

const WIDTH = 1000
const SAYING = { x: 56, characters: 46, height: 21 }
const LANES = { from: 470, to: 930 }
const ROW_HEIGHT = 27
const TOP = 64
/** Between a step's line and its first row. */
const STEP_PAD = 20
/** Of a character of labels, in pixels: they are set in a font of one width. */
const LETTER = 7.3

/** What is drawn on one line: an exchange, or something on one lane. */
type Item = MarkRow | Exchange

interface Exchange {
  readonly kind: 'exchange'
  readonly row: ArrowRow
  /** Question and answer in several ways, the best first. */
  readonly texts: readonly string[]
}

interface Block {
  readonly step: BoundStep
  readonly said: readonly string[]
  readonly items: readonly Item[]
  readonly y: number
  readonly height: number
}

/** The steps of a run's story as an SVG: what is said on the left, and beside it what happens. */
export function drawStory(run: Run, theme: Theme): string {
  const blocks = blocksOf(run)
  const last = blocks.at(-1)
  const height = (last?.y ?? TOP) + (last?.height ?? 0) + 12
  const names = ['discovery', ...run.scenario.machines.map(({ name }) => name)]
  const spacing = (LANES.to - LANES.from) / Math.max(1, names.length - 1)
  const lanes = new Map(names.map((name, place) => [name, LANES.from + place * spacing]))
  const { title } = run.scenario
  const told = blocks.map(({ step }) => `${step.step}. ${step.say}`).join(' ')
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-labelledby="title told">`,
    `<title id="title">${escaped(title)}</title>`,
    `<desc id="told">${escaped(told)}</desc>`,
    styleOf(theme),
    `<rect width="${WIDTH}" height="${height}" rx="8" fill="${theme.page}"/>`,
    ...[...lanes].map(([name, x]) => textAt({ x, y: 36, text: sayLane(name), as: 'name' })),
    ...drawLanes(blocks, lanes, height - 12),
    ...blocks.flatMap((block) => drawBlock(block, lanes)),
    '</svg>\n',
  ].join('\n')
}

const sayLane = (name: string): string => (name === 'discovery' ? 'the list' : name)

function styleOf({ text, quiet, line, accent, onAccent, fault, page }: Theme): string {
  return `<style>
text { font: 13px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; fill: ${quiet}; text-anchor: middle }
.say { font: 15px system-ui, "Segoe UI", Roboto, Helvetica, Arial, sans-serif; fill: ${text}; text-anchor: start }
.name, .number { font: 600 15px system-ui, "Segoe UI", Roboto, Helvetica, Arial, sans-serif; fill: ${text} }
.number { fill: ${accent} }
.role { fill: ${text} }
.leader { fill: ${onAccent}; font-weight: 600 }
.under { fill: ${page} }
.lane, .rule, .arrow { stroke: ${line}; fill: none }
.off { stroke-dasharray: 2 5 }
.runs { stroke: ${quiet}; stroke-width: 2 }
.leads { stroke: ${accent}; stroke-width: 4 }
.arrow { stroke: ${quiet}; stroke-width: 1.5 }
.head { fill: ${quiet} }
.pill { fill: ${accent} }
.fault { fill: ${fault} }
</style>`
}

/** Each step with its rows, one below the other. */
function blocksOf(run: Run): readonly Block[] {
  const rows = walkRows([...run.trace], run.story?.bound ?? [], [])
  const blocks: Block[] = []
  let y = TOP
  for (const [position, row] of rows.entries()) {
    if (row.kind !== 'step') continue
    const next = rows.findIndex(({ kind }, place) => place > position && kind === 'step')
    const below = rows.slice(position + 1, next < 0 ? rows.length : next)
    const items = itemsOf(below.filter((one) => one.kind === 'mark' || one.kind === 'arrow'))
    const said = linesOf(row.step.say)
    const height =
      STEP_PAD + Math.max(said.length * SAYING.height, items.length * ROW_HEIGHT) + STEP_PAD / 2
    blocks.push({ step: row.step, said, items, y, height })
    y += height
  }
  return blocks
}

/** An answer joins its question; of two roles at once only the last is told. */
function itemsOf(rows: readonly (MarkRow | ArrowRow)[]): readonly Item[] {
  const items: Item[] = []
  for (const [position, row] of rows.entries()) {
    const next = rows[position + 1]
    if (row.kind === 'mark') {
      const isPassing = next?.kind === 'mark' && next.actor === row.actor && next.role !== undefined
      if (row.role === undefined || !isPassing) items.push(row)
    } else if (row.actor === row.from) {
      const answer = rows
        .slice(position + 1)
        .filter((one) => one.kind === 'arrow')
        .find(({ from, to }) => from === row.to && to === row.from)
      const texts = plainly(row).flatMap((asked) =>
        answer === undefined ? [asked] : plainly(answer).map((heard) => joined(asked, heard)),
      )
      items.push({ kind: 'exchange', row, texts })
    }
  }
  return items
}

/** The ways to say it that have no whole address in them. */
const plainly = ({ label }: ArrowRow): readonly string[] =>
  label.filter((text) => !/\d\.\d+\.\d+\.\d/.test(text))

const joined = (asked: string, heard: string): string =>
  `${asked}${asked.endsWith('?') ? '' : ':'} ${heard.replace(/^list: /, '')}`

function linesOf(text: string): readonly string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
    if (`${line} ${word}`.length > SAYING.characters && line !== '') {
      lines.push(line)
      line = word
    } else line = line === '' ? word : `${line} ${word}`
  }
  return [...lines, line]
}

const yOf = (block: Block, place: number): number => block.y + STEP_PAD + 8 + place * ROW_HEIGHT

/** Each lane in pieces: off, on, with etcd, leading. */
function drawLanes(
  blocks: readonly Block[],
  lanes: ReadonlyMap<string, number>,
  bottom: number,
): readonly string[] {
  return [...lanes].flatMap(([name, x]) => {
    const pieces: string[] = []
    let as = name === 'discovery' ? 'runs' : 'off'
    let from = TOP - 16
    const end = (to: number): void => {
      pieces.push(`<path class="lane ${as}" d="M${x} ${from}V${to}"/>`)
      from = to
    }
    for (const block of blocks) {
      for (const [place, item] of block.items.entries()) {
        const next = item.kind === 'mark' && item.actor === name ? stateAfter(item) : undefined
        if (next === undefined || next === as) continue
        end(yOf(block, place))
        as = next
      }
    }
    end(bottom)
    return pieces
  })
}

function stateAfter({ role, lane, label }: MarkRow): string | undefined {
  if (role !== undefined) return role === 'leader' ? 'leads' : 'runs'
  if (lane === 'begins') return 'runs'
  return label[0] === 'power on' ? 'on' : undefined
}

function drawBlock(block: Block, lanes: ReadonlyMap<string, number>): readonly string[] {
  const { step, said, items, y } = block
  return [
    `<path class="rule" d="M20 ${y}H${WIDTH - 20}"/>`,
    textAt({ x: 34, y: y + STEP_PAD + 13, text: String(step.step), as: 'number' }),
    ...said.map((text, place) =>
      textAt({ x: SAYING.x, y: y + STEP_PAD + 13 + place * SAYING.height, text, as: 'say' }),
    ),
    ...items.flatMap((item, place) =>
      item.kind === 'mark'
        ? drawMark(item, lanes.get(item.actor) ?? 0, yOf(block, place))
        : drawExchange(item, lanes, yOf(block, place)),
    ),
  ]
}

function drawMark(
  { label, role, style, isClient }: MarkRow,
  x: number,
  y: number,
): readonly string[] {
  const text = role === undefined ? label[0] : role
  const half = (text.length * LETTER) / 2
  const middle = Math.min(x, WIDTH - 16 - half)
  const as = style === 'fault' ? 'fault' : role !== undefined || isClient === true ? 'role' : ''
  if (role !== 'leader') return [labelAt({ x: middle, y: y + 4, text, as })]
  return [
    `<rect class="pill" x="${x - half - 9}" y="${y - 10}" width="${half * 2 + 18}" height="20" rx="10"/>`,
    textAt({ x, y: y + 4, text, as: 'leader' }),
  ]
}

function drawExchange(
  { row, texts }: Exchange,
  lanes: ReadonlyMap<string, number>,
  y: number,
): readonly string[] {
  const from = lanes.get(row.from) ?? 0
  const to = lanes.get(row.to) ?? 0
  const way = Math.sign(to - from)
  const tip = to - way * 3
  const room = Math.floor((Math.abs(to - from) - 20) / LETTER)
  const line = y + 6
  const text = texts.find(({ length }) => length <= room) ?? texts.at(-1) ?? ''
  return [
    `<path class="arrow" d="M${from + way * 3} ${line}H${tip - way * 6}"/>`,
    `<path class="head" d="M${tip} ${line}l${-way * 9} -4.5v9z"/>`,
    labelAt({ x: (from + to) / 2, y: y + 1, text, as: '' }),
  ]
}

interface Text {
  readonly x: number
  readonly y: number
  readonly text: string
  /** A class of the style, or the empty text. */
  readonly as: string
}

/** A label on the lanes hides what is under it. */
const labelAt = (label: Text): string => {
  const { x, y, text } = label
  const width = text.length * LETTER + 6
  const under = `<rect class="under" x="${round(x - width / 2)}" y="${round(y - 12)}" width="${round(width)}" height="15"/>`
  return under + textAt(label)
}

const textAt = ({ x, y, text, as }: Text): string =>
  `<text${as === '' ? '' : ` class="${as}"`} x="${round(x)}" y="${round(y)}">${escaped(text)}</text>`

const round = (value: number): number => Math.round(value * 10) / 10

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
