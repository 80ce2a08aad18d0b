import { entryAt, hasLog, type LogColumn } from '../../../../analysis/render/playback/raft-logs.ts'
import { formatQuorumSize } from '../../../../base/majority.ts'
import type { ObservedMember } from '../../../../world/raft-history.ts'
import type { RaftLayout } from './layout.ts'
import { LogEntry } from './log-entry.tsx'
import { frameBeforeStep, members, membersBeforeStep } from './state.ts'

interface ColumnProps {
  readonly layout: RaftLayout
  readonly columns: readonly LogColumn[]
}

/** The space between two entries. */
const GAP = 6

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

/** Draws the newest entries of a member's log, with its member list below them. */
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
      {columns.map((column, position) => (
        <g key={column.first} transform={`translate(${(position + 0.5) * cell.width - GAP / 2} 0)`}>
          <LogEntry
            {...{ member, peers, column }}
            width={cell.width - GAP}
            height={cell.height}
            charWidth={layout.charWidth + 1.5}
            replaced={member.overwritten.findLast(({ index }) => index === column.first)}
            hasHalo={
              isCompared &&
              entryAt(member, column.last)?.term !== entryAt(before, column.last)?.term
            }
            hasHeader
          />
        </g>
      ))}
      {layout.hasSummaries && showsMembers && <MemberList layout={layout} member={member} />}
    </g>
  )
}

function MemberList({ layout, member }: { layout: RaftLayout; member: ObservedMember }) {
  const { cell, columns, isCompact, charWidth } = layout
  const { isRunning, voters, learners } = member
  if (!isRunning || voters.length === 0) return null
  const quorum = `quorum ${formatQuorumSize(voters.length)}`
  const list = [...voters.toSorted(), ...learners.map((learner) => `(${learner})`)].join(' ')
  const full = `members ${list} · ${quorum}`
  return (
    <text class="start tiny members" y={isCompact ? 31 : cell.height / 2 + 17}>
      {full.length * charWidth < columns * cell.width - 3 * GAP ? full : quorum}
    </text>
  )
}
