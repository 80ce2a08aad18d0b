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
}

const KEY_HELP = 'Enter next step  b back  j/k one line  o all lines  i machines  q quit'
const SHORT_KEY_HELP = 'Enter b j k o i q'

/** Renders the screen as at most `height` lines. */
export function renderPagerFrame(view: PagerView): readonly string[] {
  const { sections, cursor, width, height, showMachines } = view
  const isAtEnd = cursor >= sections.body.length
  const shown = sections.body.slice(0, cursor).flatMap(({ lines }) => lines)
  const text = [...sections.description, ...shown, ...(isAtEnd ? sections.footer : [])]
  const details = showMachines
    ? view.machines.map((machine) => formatMachineDetails(machine, view.members))
    : []
  const keys = KEY_HELP.length <= width ? KEY_HELP : SHORT_KEY_HELP
  const status = [...details, formatStatusLine(view), keys].map((line) => line.slice(0, width))
  const footer = status.slice(Math.max(0, status.length - Math.max(2, height - 1)))
  const title = [...sections.title, ...sections.names]
  const head = title.length + footer.length + 1 < height ? title : []
  const bodyHeight = Math.max(0, height - head.length - footer.length)
  const body = bodyHeight === 0 ? [] : text.slice(-bodyHeight)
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
  const isStep = ({ kind }: { readonly kind: string }): boolean => kind === 'step'
  const total = sections.body.filter(isStep).length
  const current = sections.body.slice(0, cursor).filter(isStep).length
  const isAsking = sections.body[cursor - 1]?.kind === 'question'
  const step = isAsking ? `predict step ${current + 1}` : `step ${current}`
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
