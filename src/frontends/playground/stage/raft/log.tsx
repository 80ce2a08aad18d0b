import {
  entryAt,
  findCommitState,
  hasLog,
  type LogColumn,
} from '../../../../analysis/render/playback/raft-logs.ts'
import { quorumOf } from '../../../../analysis/render/playback/raft-state.ts'
import type { RaftEntryView } from '../../../../sim/host/raft-view.ts'
import type { ObservedMember } from '../../../../world/raft-history.ts'
import { isInCourse } from '../../state.ts'
import { type RaftLayout, truncate } from './layout.ts'
import { frameBeforeStep, members, membersBeforeStep } from './state.ts'

interface ColumnProps {
  readonly layout: RaftLayout
  readonly columns: readonly LogColumn[]
}

/** The space between two entries. */
const GAP = 6
/** The number of colours that terms cycle through. */
const TERM_COLOURS = 4

/** Returns the class that tints the entries of a term. */
export const colourOf = (term: number): string => `term-${term % TERM_COLOURS}`

interface HeaderProps extends ColumnProps {
  readonly y: number
  /** The highest index in any of the logs. */
  readonly lastIndex: number
  /** Whether there is room for the words "log index". */
  readonly isNamed: boolean
}

/** Labels the columns with their log indexes, and marks the gaps where indexes are omitted. */
export function LogHeader({ layout: { logX, cell }, columns, y, lastIndex, isNamed }: HeaderProps) {
  if (columns.length === 0) return null
  return (
    <g transform={`translate(${logX} ${y})`}>
      {isNamed && (
        <text class="end quiet tiny" x="-12">
          log index
        </text>
      )}
      {columns.map(({ first, last }, column) => (
        <g key={first} transform={`translate(${column * cell.width} 0)`}>
          {first > (columns[column - 1]?.last ?? 0) + 1 && (
            <text class="quiet tiny" x={-GAP / 2}>
              …
            </text>
          )}
          <text class="quiet tiny" x={(cell.width - GAP) / 2}>
            {first === last ? first : `${first}–${last}`}
          </text>
        </g>
      ))}
      {columns.every(({ last }) => last < lastIndex) && (
        <text class="quiet tiny" x={columns.length * cell.width - GAP / 2}>
          …
        </text>
      )}
    </g>
  )
}

interface LogProps extends ColumnProps {
  readonly name: string
  /** The members of the same cluster. */
  readonly peers: readonly ObservedMember[]
  /** Whether to show the member list, which is needed only while the members disagree on it. */
  readonly showsMembers: boolean
}

/**
 * Draws the newest entries of a member's log, with the member's indexes and member list below them.
 */
export function Log({ layout, name, columns, peers, showsMembers }: LogProps) {
  const member = members.value.get(name)
  if (!hasLog(member)) return null
  const { logX, cell } = layout
  const before = membersBeforeStep.value.get(name)
  const isCompared = frameBeforeStep.value !== undefined
  return (
    <g
      class={member.isRunning ? 'log' : 'log stopped'}
      transform={`translate(${logX} 0)`}
      role="group"
      aria-label={`Log of ${name}`}
    >
      {columns.map(({ first, last }, column) => {
        const index = Math.min(last, member.lastIndex)
        const entry = entryAt(member, index)
        const overwritten = member.overwritten.findLast((old) => old.index === first)
        return (
          <g key={first} transform={`translate(${column * cell.width} 0)`}>
            {first <= member.lastIndex && (
              <Cell
                layout={layout}
                content={first === last ? describeEntry(index, entry) : describeBootstrap(index)}
                state={first === last ? findCommitState(member, index, peers) : 'committed'}
                isNew={
                  isCompared && entry?.term !== entryAt(before, index)?.term && entry !== undefined
                }
              />
            )}
            {overwritten !== undefined && <Overwritten layout={layout} entry={overwritten} />}
          </g>
        )
      })}
      {layout.hasSummaries && (
        <Summary
          layout={layout}
          name={name}
          member={member}
          peers={peers}
          showsMembers={showsMembers}
        />
      )}
    </g>
  )
}

interface CellContent {
  readonly kind: RaftEntryView['kind'] | 'bootstrap'
  /** The two lines in the cell. */
  readonly value: string
  readonly detail: string
  readonly description: string
  /** The class that tints the cell; may be empty. */
  readonly colour: string
}

/** @param entry - Undefined if it has been compacted, or is older than the recorded entries. */
function describeEntry(index: number, entry: RaftEntryView | undefined): CellContent {
  if (entry === undefined) {
    const description = `Entry ${index}, not shown`
    return { kind: 'internal', value: '…', detail: '', description, colour: '' }
  }
  const { kind, label, term, command } = entry
  return {
    kind,
    value: label,
    detail: `term ${term}`,
    description: `Entry ${index}, term ${term}, ${command}`,
    colour: colourOf(term),
  }
}

const describeBootstrap = (last: number): CellContent => ({
  kind: 'bootstrap',
  value: 'bootstrap',
  detail: last === 1 ? '1 entry' : `${last} entries`,
  description: `Entries 1 to ${last}, the initial members and the first leader's own entries`,
  colour: '',
})

interface CellProps {
  readonly layout: RaftLayout
  readonly content: CellContent
  readonly state: ReturnType<typeof findCommitState>
  /** Whether the member appended the entry during the current step. */
  readonly isNew: boolean
}

function Cell({ layout: { cell, charWidth }, content, state, isNew }: CellProps) {
  const { kind, value, detail, description, colour } = content
  const [width, { height }] = [cell.width - GAP, cell]
  // A value is in a larger type than `charWidth` allows for, and is condensed to fit.
  const text = truncate(value, width, charWidth)
  const textLength = text.length * charWidth * 1.3 > width ? width - 8 : undefined
  const label = `${description}, ${state}`
  return (
    <g class={`entry ${state.replaceAll(' ', '-')} ${colour}`} role="img" aria-label={label}>
      <title>{label}</title>
      {isNew && <rect class="halo" y={-height / 2} width={width} height={height} rx="6" />}
      <rect class="cell" y={-height / 2} width={width} height={height} rx="6" />
      <text
        class={`value ${kind}`}
        x={width / 2}
        y={height > 48 ? -4 : -2}
        textLength={textLength}
        lengthAdjust="spacingAndGlyphs"
      >
        {text}
      </text>
      <text class="term" x={width / 2} y={height > 48 ? 17 : height > 36 ? 14 : 11}>
        {detail}
      </text>
    </g>
  )
}

/** Draws an overwritten entry as a crossed-out tag on the top edge of the cell that it occupied. */
function Overwritten({ layout: { cell }, entry }: { layout: RaftLayout; entry: RaftEntryView }) {
  const text = truncate(entry.label, cell.width - 20, 8)
  const half = text.length * 4 + 2
  const label = `Overwritten: entry ${entry.index}, term ${entry.term}, ${entry.command}`
  return (
    <g
      class="overwritten"
      transform={`translate(${(cell.width - GAP) / 2} ${-cell.height / 2 - 2})`}
      role="img"
      aria-label={label}
    >
      <title>{label}</title>
      <rect x={-half - 6} y="-9" width={2 * half + 12} height="18" rx="9" />
      <text y="5">{text}</text>
      <path d={`M${-half} 0.5H${half}`} />
    </g>
  )
}

interface SummaryProps extends Omit<LogProps, 'columns'> {
  readonly member: ObservedMember
}

const INDEXES_HELP = `commit: the last entry that this member knows to be committed
match: the last entry that the leader knows this member to have
next: the next entry that the leader will send it`

function Summary({ layout, name, member, peers, showsMembers }: SummaryProps) {
  const { cell, columns, isPhone, isCompact, charWidth } = layout
  const y = isCompact ? 31 : cell.height / 2 + 17
  const right = columns * cell.width - GAP
  const { isRunning, commitIndex, voters, learners } = member
  const progress = findProgress(name, member, peers)
  const commit = isRunning ? `commit ${commitIndex}` : 'log when it stopped'
  const all = progress ? `${commit} · match ${progress.match} · next ${progress.next}` : commit
  const hasList = showsMembers && isRunning && voters.length > 0
  // The course does not teach the indexes, so it leaves them to the tooltip.
  const indexes = isCompact || isInCourse.value || (hasList && isPhone) ? '' : all
  const quorum = `quorum ${quorumOf(member)} of ${voters.length}`
  const list = [...voters.toSorted(), ...learners.map((learner) => `(${learner})`)].join(' ')
  const room = right - indexes.length * charWidth - 12
  const membership = [`members ${list} · ${quorum}`, quorum].find(
    (text) => text.length * charWidth <= room,
  )
  return (
    <g>
      <title>{`${all}\n\n${INDEXES_HELP}`}</title>
      {indexes !== '' && (
        <text class="start quiet tiny indexes" y={y}>
          {indexes}
        </text>
      )}
      {hasList && (
        <text
          class={`${indexes === '' ? 'start' : 'end'} tiny members`}
          x={indexes === '' ? 0 : right}
          y={y}
        >
          {membership}
        </text>
      )}
    </g>
  )
}

/**
 * Returns a member's replication progress, as tracked by the leader with the highest term that
 * lists the member.
 */
function findProgress(
  name: string,
  { role, isRunning }: ObservedMember,
  peers: readonly ObservedMember[],
) {
  if (role === 'leader' && isRunning) return undefined
  return peers
    .filter((other) => other.isRunning)
    .sort((a, b) => b.term - a.term)
    .flatMap(({ progress }) => progress)
    .find(({ machine }) => machine === name)
}
