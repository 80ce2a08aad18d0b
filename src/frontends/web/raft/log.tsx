import { quorumOf } from '../../../analysis/render/playback/raft-state.ts'
import type { RaftEntryView } from '../../../sim/host/raft-view.ts'
import type { ObservedMember } from '../../../world/runtime/raft-history.ts'
import { type RaftLayout, truncate } from './layout.ts'
import { frameBeforeStep, members, membersBeforeStep } from './state.ts'

interface ColumnProps {
  readonly layout: RaftLayout
  /** The log indexes to show. */
  readonly columns: readonly number[]
}

/** The space between two entries. */
const GAP = 6
/** The number of colours that terms cycle through. */
const TERM_COLOURS = 4

/** Labels the columns with their log indexes, and marks the gaps where indexes are omitted. */
export function LogHeader({ layout, columns }: ColumnProps) {
  const { logX, cell, headerY } = layout
  if (columns.length === 0) return null
  return (
    <g transform={`translate(${logX} ${headerY})`}>
      <text class="end quiet tiny" x="-12">
        log index
      </text>
      {columns.map((index, column) => (
        <g key={index} transform={`translate(${column * cell.width} 0)`}>
          {index > (columns[column - 1] ?? 0) + 1 && (
            <text class="quiet tiny" x={-GAP / 2}>
              …
            </text>
          )}
          <text class="quiet tiny" x={(cell.width - GAP) / 2}>
            {index}
          </text>
        </g>
      ))}
    </g>
  )
}

const entryAt = (member: ObservedMember | undefined, index: number) =>
  member?.log.find((item) => item.index <= index && index <= item.last)

/**
 * Draws the newest entries of a member's log, with the member's indexes and member list below them.
 */
export function Log({ layout, name, columns }: ColumnProps & { readonly name: string }) {
  const member = members.value.get(name)
  if (member === undefined || (!member.isRunning && member.log.length === 0)) return null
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
      {columns.map((index, column) => {
        const entry = entryAt(member, index)
        const overwritten = member.overwritten.findLast((old) => old.index === index)
        return (
          <g key={index} transform={`translate(${column * cell.width} 0)`}>
            {index <= member.lastIndex && (
              <Entry
                cell={cell}
                index={index}
                entry={entry}
                isCommitted={index <= member.commitIndex}
                isNew={isCompared && entry?.term !== entryAt(before, index)?.term}
              />
            )}
            {overwritten !== undefined && <Overwritten layout={layout} entry={overwritten} />}
          </g>
        )
      })}
      <Summary layout={layout} name={name} member={member} />
    </g>
  )
}

interface EntryProps {
  readonly cell: RaftLayout['cell']
  readonly index: number
  /** Undefined if the entry has been compacted, or is older than the entries that were recorded. */
  readonly entry: RaftEntryView | undefined
  readonly isCommitted: boolean
  /** Whether the member appended the entry during the current step. */
  readonly isNew: boolean
}

function Entry({ cell, index, entry, isCommitted, isNew }: EntryProps) {
  const [width, { height }] = [cell.width - GAP, cell]
  const state = isCommitted ? 'committed' : 'uncommitted'
  const content = entry === undefined ? 'not shown' : `term ${entry.term}, ${entry.command}`
  const label = `Entry ${index}, ${content}, ${state}`
  const colour = entry === undefined ? '' : `term-${entry.term % TERM_COLOURS}`
  return (
    <g class={`entry ${state} ${colour}`} role="img" aria-label={label}>
      <title>{label}</title>
      {isNew && <rect class="halo" y={-height / 2} width={width} height={height} rx="6" />}
      <rect class="cell" y={-height / 2} width={width} height={height} rx="6" />
      <text class={`value ${entry?.kind ?? 'internal'}`} x={width / 2} y={height > 40 ? -1 : 0}>
        {truncate(entry?.label ?? '…', width - 2, entry?.kind === 'data' ? 7.4 : 6.6)}
      </text>
      {entry !== undefined && (
        <text class="term" x={width / 2} y={height > 40 ? 14 : 12}>
          term {entry.term}
        </text>
      )}
    </g>
  )
}

/** Draws an overwritten entry as a crossed-out tag on the top edge of the cell that it occupied. */
function Overwritten({ layout: { cell }, entry }: { layout: RaftLayout; entry: RaftEntryView }) {
  const text = truncate(entry.label, cell.width - 20, 7)
  const half = text.length * 3.5 + 2
  const label = `Overwritten: entry ${entry.index}, term ${entry.term}, ${entry.command}`
  return (
    <g
      class="overwritten"
      transform={`translate(${(cell.width - GAP) / 2} ${-cell.height / 2 - 2})`}
      role="img"
      aria-label={label}
    >
      <title>{label}</title>
      <rect x={-half - 6} y="-8" width={2 * half + 12} height="16" rx="8" />
      <text y="4">{text}</text>
      <path d={`M${-half} 0.5H${half}`} />
    </g>
  )
}

interface SummaryProps {
  readonly layout: RaftLayout
  readonly name: string
  readonly member: ObservedMember
}

function Summary({ layout, name, member }: SummaryProps) {
  const { cell, columns, isPhone, logX } = layout
  const y = isPhone ? 38 : cell.height / 2 + 16
  const right = columns * cell.width - GAP
  const { isRunning, commitIndex, voters, learners } = member
  const progress = findProgress(name, member)
  const indexes = [
    isRunning ? `commit ${commitIndex}` : 'log when it stopped',
    ...(progress === undefined ? [] : [`match ${progress.match}`, `next ${progress.next}`]),
  ].join(' · ')
  const quorum = `quorum ${quorumOf(member)} of ${voters.length}`
  const list = [...voters.toSorted(), ...learners.map((learner) => `(${learner})`)].join(' ')
  // On a phone the member list is below the machine, because the indexes fill the row.
  const end = isPhone ? -10 : right
  const room = isPhone ? logX - 24 : right - 200
  const short = `quorum ${quorumOf(member)}`
  const membership = [`members ${list} · ${quorum}`, `${list} · ${short}`, quorum].find(
    (text) => text.length * (isPhone ? 5.6 : 6.2) <= room,
  )
  const before = membersBeforeStep.value.get(name)
  const isChanged =
    frameBeforeStep.value !== undefined &&
    [before?.voters, before?.learners].join(';') !== [voters, learners].join(';')
  return (
    <>
      <text class="start quiet tiny indexes" y={y}>
        {indexes}
      </text>
      {isRunning && voters.length > 0 && (
        <text class={`end tiny members ${isChanged ? 'role' : 'quiet'}`} x={end} y={y}>
          {membership ?? short}
        </text>
      )}
    </>
  )
}

/**
 * Returns a member's replication progress, as tracked by the leader with the highest term that
 * lists the member.
 */
function findProgress(name: string, { role, isRunning }: ObservedMember) {
  if (role === 'leader' && isRunning) return undefined
  return [...members.value.values()]
    .filter((other) => other.isRunning)
    .sort((a, b) => b.term - a.term)
    .flatMap(({ progress }) => progress)
    .find(({ machine }) => machine === name)
}
