// Renders the narrated steps of a run as the SVG at the top of the README. `npm run golden` updates
// it.

import type { BoundStep } from '../src/analysis/render/narration.ts'
import type { ArrowRow, MarkerRow } from '../src/analysis/render/walk/row.ts'
import { buildWalkRows } from '../src/analysis/render/walk/rows.ts'
import type { Run } from '../src/harness/run/run.ts'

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
const CAPTION = { x: 56, characters: 46, height: 21 }
const LANES = { from: 470, to: 930 }
const ROW_HEIGHT = 27
const TOP = 64
/** Padding between a step's separator and its first row. */
const STEP_PAD = 20
/** Width of one character of the monospace labels, in pixels. */
const CHAR_WIDTH = 7.3

/** One row of the diagram: a request with its response, or a marker on one lane. */
type Item = MarkerRow | Exchange

interface Exchange {
  readonly kind: 'exchange'
  readonly row: ArrowRow
  /** Alternative labels for the request and response, longest first. */
  readonly texts: readonly string[]
}

interface Block {
  readonly step: BoundStep
  readonly captionLines: readonly string[]
  readonly items: readonly Item[]
  readonly y: number
  readonly height: number
}

/** Renders each narration step on the left and its events as a sequence diagram on the right. */
export function renderTimelineImage(run: Run, theme: Theme): string {
  const blocks = layOutSteps(run)
  const last = blocks.at(-1)
  const height = (last?.y ?? TOP) + (last?.height ?? 0) + 12
  const names = ['discovery', ...run.scenario.machines.map(({ name }) => name)]
  const spacing = (LANES.to - LANES.from) / Math.max(1, names.length - 1)
  const lanes = new Map(names.map((name, index) => [name, LANES.from + index * spacing]))
  const { title } = run.scenario
  const description = blocks.map(({ step }) => `${step.step}. ${step.text}`).join(' ')
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-labelledby="title description">`,
    `<title id="title">${escaped(title)}</title>`,
    `<desc id="description">${escaped(description)}</desc>`,
    styleOf(theme),
    `<rect width="${WIDTH}" height="${height}" rx="8" fill="${theme.page}"/>`,
    ...[...lanes].map(([name, x]) => textAt({ x, y: 36, text: name, as: 'name' })),
    ...drawLanes(blocks, lanes, height - 12),
    ...blocks.flatMap((block) => drawBlock(block, lanes)),
    '</svg>\n',
  ].join('\n')
}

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

/** Lays out the steps vertically. */
function layOutSteps(run: Run): readonly Block[] {
  const rows = buildWalkRows([...run.trace], run.narration?.bound ?? [], [])
  const blocks: Block[] = []
  let y = TOP
  for (const [position, row] of rows.entries()) {
    if (row.kind !== 'step') continue
    const next = rows.findIndex(({ kind }, index) => index > position && kind === 'step')
    const below = rows.slice(position + 1, next < 0 ? rows.length : next)
    const items = toItems(below.filter((one) => one.kind === 'marker' || one.kind === 'arrow'))
    const captionLines = wrapCaption(row.step.text)
    const height =
      STEP_PAD +
      Math.max(captionLines.length * CAPTION.height, items.length * ROW_HEIGHT) +
      STEP_PAD / 2
    blocks.push({ step: row.step, captionLines, items, y, height })
    y += height
  }
  return blocks
}

/** Merges each response into its request, and keeps only the last of consecutive role changes. */
function toItems(rows: readonly (MarkerRow | ArrowRow)[]): readonly Item[] {
  const items: Item[] = []
  for (const [position, row] of rows.entries()) {
    const next = rows[position + 1]
    if (row.kind === 'marker') {
      const isPassing =
        next?.kind === 'marker' && next.actor === row.actor && next.role !== undefined
      if (row.role === undefined || !isPassing) items.push(row)
    } else if (row.actor === row.from) {
      const response = rows
        .slice(position + 1)
        .filter((one) => one.kind === 'arrow')
        .find(({ from, to }) => from === row.to && to === row.from)
      const texts = labelsWithoutIp(row).flatMap((requestLabel) =>
        response === undefined
          ? [requestLabel]
          : labelsWithoutIp(response).map((responseLabel) =>
              joinLabels(requestLabel, responseLabel),
            ),
      )
      items.push({ kind: 'exchange', row, texts })
    }
  }
  return items
}

/** Returns the label variants that contain no IP address. */
const labelsWithoutIp = ({ label }: ArrowRow): readonly string[] =>
  label.filter((text) => !/\d\.\d+\.\d+\.\d/.test(text))

const joinLabels = (requestLabel: string, responseLabel: string): string =>
  `${requestLabel}${requestLabel.endsWith('?') ? '' : ':'} ${responseLabel.replace(/^peers: /, '')}`

function wrapCaption(text: string): readonly string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
    if (`${line} ${word}`.length > CAPTION.characters && line !== '') {
      lines.push(line)
      line = word
    } else line = line === '' ? word : `${line} ${word}`
  }
  return [...lines, line]
}

const yOf = (block: Block, index: number): number => block.y + STEP_PAD + 8 + index * ROW_HEIGHT

/** Draws each lane in segments, by state: powered off, on, running etcd, leader. */
function drawLanes(
  blocks: readonly Block[],
  lanes: ReadonlyMap<string, number>,
  bottom: number,
): readonly string[] {
  return [...lanes].flatMap(([name, x]) => {
    const segments: string[] = []
    let as = name === 'discovery' ? 'runs' : 'off'
    let from = TOP - 16
    const end = (to: number): void => {
      segments.push(`<path class="lane ${as}" d="M${x} ${from}V${to}"/>`)
      from = to
    }
    for (const block of blocks) {
      for (const [index, item] of block.items.entries()) {
        const next = item.kind === 'marker' && item.actor === name ? stateAfter(item) : undefined
        if (next === undefined || next === as) continue
        end(yOf(block, index))
        as = next
      }
    }
    end(bottom)
    return segments
  })
}

function stateAfter({ role, lane, label }: MarkerRow): string | undefined {
  if (role !== undefined) return role === 'leader' ? 'leads' : 'runs'
  if (lane === 'start') return 'runs'
  return label[0] === 'power on' ? 'on' : undefined
}

function drawBlock(block: Block, lanes: ReadonlyMap<string, number>): readonly string[] {
  const { step, captionLines, items, y } = block
  return [
    `<path class="rule" d="M20 ${y}H${WIDTH - 20}"/>`,
    textAt({ x: 34, y: y + STEP_PAD + 13, text: String(step.step), as: 'number' }),
    ...captionLines.map((text, index) =>
      textAt({ x: CAPTION.x, y: y + STEP_PAD + 13 + index * CAPTION.height, text, as: 'say' }),
    ),
    ...items.flatMap((item, index) =>
      item.kind === 'marker'
        ? drawMarker(item, lanes.get(item.actor) ?? 0, yOf(block, index))
        : drawExchange(item, lanes, yOf(block, index)),
    ),
  ]
}

function drawMarker(
  { label, role, style, isClient }: MarkerRow,
  x: number,
  y: number,
): readonly string[] {
  const text = role === undefined ? label[0] : role
  const half = (text.length * CHAR_WIDTH) / 2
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
  const direction = Math.sign(to - from)
  const tip = to - direction * 3
  const room = Math.floor((Math.abs(to - from) - 20) / CHAR_WIDTH)
  const line = y + 6
  const text = texts.find(({ length }) => length <= room) ?? texts.at(-1) ?? ''
  return [
    `<path class="arrow" d="M${from + direction * 3} ${line}H${tip - direction * 6}"/>`,
    `<path class="head" d="M${tip} ${line}l${-direction * 9} -4.5v9z"/>`,
    labelAt({ x: (from + to) / 2, y: y + 1, text, as: '' }),
  ]
}

interface Text {
  readonly x: number
  readonly y: number
  readonly text: string
  /** CSS class, or empty. */
  readonly as: string
}

/** Draws a label on an opaque background, so that it hides the lanes behind it. */
const labelAt = (label: Text): string => {
  const { x, y, text } = label
  const width = text.length * CHAR_WIDTH + 6
  const under = `<rect class="under" x="${round(x - width / 2)}" y="${round(y - 12)}" width="${round(width)}" height="15"/>`
  return under + textAt(label)
}

const textAt = ({ x, y, text, as }: Text): string =>
  `<text${as === '' ? '' : ` class="${as}"`} x="${round(x)}" y="${round(y)}">${escaped(text)}</text>`

const round = (value: number): number => Math.round(value * 10) / 10

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
