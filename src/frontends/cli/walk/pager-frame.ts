import { formatRole } from '../../../analysis/render/format-role.ts'
import type { WalkSections } from '../../../analysis/render/walk/walk.ts'
import type { MachineView, RunningMember } from '../../../world/view.ts'

/** The state from which the pager draws one frame. */
export interface PagerView {
  readonly sections: WalkSections
  /** Number of visible sections of the body. */
  readonly cursor: number
  readonly width: number
  readonly height: number
  /** The machines at the time of the last visible piece. */
  readonly machines: readonly MachineView[]
  readonly members: readonly RunningMember[]
  /** Whether to show a status line for each machine below the diagram. */
  readonly showMachines: boolean
  /** The answer that the reader has chosen, if the last visible block is a question. */
  readonly choice?: number | undefined
}

const KEY_HELP = 'b back  j/k one line  o all lines  i machines  q quit'
const QUESTION_KEY_HELP = 'Enter find out  b back  q quit'
const SHORT_KEY_HELP = 'b j k o i q'

/** Renders the screen as at most `height` lines. */
export function renderPagerFrame(view: PagerView): readonly string[] {
  const { sections, cursor, width, height, showMachines } = view
  const isAtEnd = cursor >= sections.body.length
  const shown = sections.body.slice(0, cursor).flatMap(({ lines }) => lines)
  const last = sections.body[cursor - 1]
  const results = last?.kind === 'question' ? last.results : []
  const result = results[view.choice ?? -1] ?? []
  const text = [...sections.description, ...shown, ...result, ...(isAtEnd ? sections.footer : [])]
  const details = showMachines
    ? view.machines.map((machine) => formatMachineDetails(machine, view.members))
    : []
  const [long, short] = isAtEnd
    ? [KEY_HELP, SHORT_KEY_HELP]
    : [`Enter next step  ${KEY_HELP}`, `Enter ${SHORT_KEY_HELP}`]
  const usualKeys = long.length <= width ? long : short
  const keys = results.length > 0 ? `1-${results.length} answer  ${QUESTION_KEY_HELP}` : usualKeys
  const status = [...details, formatStatusLine(view), keys].map((line) => line.slice(0, width))
  const footer = status.slice(Math.max(0, status.length - Math.max(2, height - 1)))
  const title = [...sections.title, ...sections.names]
  const head = title.length + footer.length + 1 < height ? title : []
  const bodyHeight = Math.max(0, height - head.length - footer.length)
  const heading = sections.body.slice(0, cursor).findLastIndex(({ kind }) => kind !== 'row')
  const [caption = [], ...rows] = sections.body
    .slice(Math.max(0, heading), cursor)
    .map(({ lines }) => lines)
  const below = [...rows.flat(), ...result, ...(isAtEnd ? sections.footer : [])]
  // The caption stays in view while the rows under it scroll.
  const room = bodyHeight - caption.length - 1
  const isPinned = heading >= 0 && room > 0 && below.length > room + 1
  const all = isPinned ? [...caption, '    ...', ...below.slice(-room)] : text
  const body = bodyHeight === 0 ? [] : all.slice(-bodyHeight)
  const padding = Array.from({ length: bodyHeight - body.length }, () => '')
  return [...head, ...body, ...padding, ...footer]
}

/** Formats the status line: the current step and the role of each machine. */
function formatStatusLine({
  sections,
  cursor,
  machines,
  members,
  showMachines,
}: PagerView): string {
  const stepOf = (blocks: WalkSections['body']): number =>
    blocks.findLast((block) => block.kind === 'step')?.step ?? 0
  const total = stepOf(sections.body)
  const isAsking = sections.body[cursor - 1]?.kind === 'question'
  const step = `${isAsking ? 'predict ' : ''}step ${stepOf(sections.body.slice(0, cursor + Number(isAsking)))}`
  const position = total === 0 ? `line ${cursor} of ${sections.body.length}` : `${step} of ${total}`
  const roles = showMachines
    ? ''
    : machines.map((machine) => formatMachineRole(machine, members)).join(', ')
  return `-- ${position}${roles === '' ? '' : `: ${roles}`} --`
}

function formatMachineRole(
  { name, power, paused }: MachineView,
  members: readonly RunningMember[],
): string {
  if (power !== 'on') return `${name} ${power}`
  if (paused) return `${name} paused`
  const view = members.find(({ machine }) => machine === name)?.view
  return view === undefined ? `${name} on` : `${name} ${view.role}`
}

function formatMachineDetails(machine: MachineView, members: readonly RunningMember[]): string {
  const { name, ip, power, boot, programs } = machine
  const view = members.find(({ machine: on }) => on === name)?.view
  const processes = programs.length === 0 ? 'no processes' : `running ${programs.join(', ')}`
  const prefix = `   ${name} ${ip}  ${power}, boot ${boot}, ${processes}`
  if (view === undefined) return prefix
  const { lastIndex, commitIndex } = view
  return `${prefix}; ${formatRole(view)}, last index ${lastIndex}, commit index ${commitIndex}`
}
