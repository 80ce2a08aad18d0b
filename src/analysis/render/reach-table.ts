import { displayWidth } from './display-width.ts'
import { Line, type LineLayout, wrapText } from './line.ts'
import {
  formatUnreachableReason,
  type ReachCell,
  type ReachMatrix,
  type ReachTarget,
} from './reachability.ts'

const GAP = 2
const OUTCOME_LABELS = { open: 'ok', skipped: '-', 'unknown-host': 'no DNS' } as const

/**
 * Renders the matrix with one row per address and one column per machine, followed by the reasons
 * for failures. The table is omitted if it is wider than the terminal. Lines have no trailing
 * newline.
 */
export function renderReachMatrix(matrix: ReachMatrix, layout: LineLayout): readonly string[] {
  const { targets, machines } = matrix
  if (targets.length === 0)
    return ['No peer address is registered yet, so there is nothing to probe.']
  const headers = targets.map(formatTarget)
  const left = Math.max(...headers.map((head) => displayWidth(head, layout.ascii))) + 1 + GAP
  const widths = machines.map((name) => Math.max(7, displayWidth(name, layout.ascii)) + GAP)
  const width = left + widths.reduce((sum, columnWidth) => sum + columnWidth, 0) - GAP
  const table =
    width > layout.width ? [] : [...tableLines(matrix, { layout, headers, left, widths }), '']
  return [...table, ...reasonLines(matrix, layout), countLine(matrix)]
}

interface Columns {
  readonly layout: LineLayout
  readonly headers: readonly string[]
  readonly left: number
  readonly widths: readonly number[]
}

function tableLines(matrix: ReachMatrix, columns: Columns): readonly string[] {
  const { layout, headers, left, widths } = columns
  const head = new Line(layout)
  const title = 'curl from'
  head.put(left - GAP - title.length, title)
  let column = left
  for (const [position, name] of matrix.machines.entries()) {
    head.put(column, name)
    column += widths[position] ?? 0
  }
  const rows = headers.map((text, row) => {
    const line = new Line(layout)
    line.put(1, text)
    let cellColumn = left
    for (const [position] of matrix.machines.entries()) {
      const cell = matrix.cells[position * headers.length + row]
      if (cell !== undefined)
        line.put(cellColumn, formatOutcome(cell), isFault(cell) ? 'fault' : 'plain')
      cellColumn += widths[position] ?? 0
    }
    return line.finish()
  })
  return [head.finish(), ...rows]
}

interface FailureGroup {
  readonly cell: ReachCell
  readonly from: readonly string[]
  readonly ports: readonly number[]
}

/**
 * Renders one line per address and failure reason, listing the affected ports and source machines.
 */
function reasonLines(matrix: ReachMatrix, layout: LineLayout): readonly string[] {
  return groupFailures(matrix).flatMap(({ cell, from, ports }) => {
    const { outcome, target, reason } = cell
    const explanation = reason === null ? '' : formatUnreachableReason(reason)
    const text =
      outcome === 'skipped'
        ? `${cell.from} sends no requests: ${explanation}`
        : `${target.host} port ${ports.join(', ')} from ${from.join(', ')}: ${explanation}`
    const style = isFault(cell) ? 'fault' : 'plain'
    return wrapText(layout, { first: ` ${formatOutcome(cell)}`, indent: 10, text, style })
  })
}

function groupFailures({ cells }: ReachMatrix): readonly FailureGroup[] {
  const byPort = mergeByKey(
    cells
      .filter(({ reason }) => reason !== null)
      .map((cell) => ({ cell, from: [cell.from], ports: [] })),
    ({ cell: { outcome, from, target, reason } }) =>
      outcome === 'skipped'
        ? `${from} ${reason}`
        : `${target.host} ${target.port} ${outcome} ${reason}`,
  ).map((group) => ({ ...group, ports: [group.cell.target.port] }))
  return mergeByKey(byPort, ({ cell: { outcome, from: source, target, reason }, from }) =>
    outcome === 'skipped' ? source : `${target.host} ${outcome} ${reason} ${from.join()}`,
  )
}

/** Merges groups that have the same key, in order of first appearance. */
function mergeByKey(
  all: readonly FailureGroup[],
  keyOf: (group: FailureGroup) => string,
): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup>()
  for (const group of all) {
    const key = keyOf(group)
    const { cell, from, ports } = groups.get(key) ?? { ...group, from: [], ports: [] }
    groups.set(key, {
      cell,
      from: [...new Set([...from, ...group.from])],
      ports: [...new Set([...ports, ...group.ports])],
    })
  }
  return [...groups.values()]
}

function countLine({ cells }: ReachMatrix): string {
  const probed = cells.filter(({ outcome }) => outcome !== 'skipped')
  const open = probed.filter(({ outcome }) => outcome === 'open').length
  return `${open} of ${probed.length} requests got a response.`
}

function formatTarget({ machine, role, host, port }: ReachTarget): string {
  return `${machine ?? '(unknown)'} ${role} ${host}:${port}`
}

function formatOutcome({ outcome }: ReachCell): string {
  switch (outcome) {
    case 'open':
    case 'skipped':
    case 'unknown-host':
      return OUTCOME_LABELS[outcome]
    default:
      return outcome
  }
}

const isFault = ({ outcome }: ReachCell): boolean => outcome !== 'open' && outcome !== 'skipped'
