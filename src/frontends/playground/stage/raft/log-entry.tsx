import {
  entryAt,
  findCommitState,
  type LogColumn,
} from '../../../../analysis/render/playback/raft-logs.ts'
import type { RaftEntryView } from '../../../../sim/host/raft-view.ts'
import type { ObservedMember } from '../../../../world/raft-history.ts'
import type { Size } from '../../size.ts'
import { truncate } from './layout.ts'

/** The number of colours that terms cycle through. */
const TERM_COLOURS = 4

interface LogEntryProps extends Size {
  readonly member: ObservedMember
  /** The members of the same cluster. */
  readonly peers: readonly ObservedMember[]
  readonly column: LogColumn
  /** The average width of a character of the label. */
  readonly charWidth: number
  /** The overwritten entry to cross out. */
  readonly replaced: RaftEntryView | undefined
  readonly hasHalo: boolean
  readonly 'data-subject'?: string
  /** Whether a header has the index, so that the entry shows its term instead. Default: false. */
  readonly hasHeader?: boolean
}

/** Draws an entry of a member's log, or all those of the bootstrap, around the origin. */
export function LogEntry(props: LogEntryProps) {
  const { member, peers, column, width, height, charWidth, replaced, hasHeader } = props
  const [first, last] = [column.first, Math.min(column.last, member.lastIndex)]
  if (first > last && replaced === undefined) return null
  const isBootstrap = first < column.last
  // An entry may have been compacted, or be older than the recorded ones.
  const entry = isBootstrap ? undefined : entryAt(member, first)
  const state = isBootstrap ? 'committed' : findCommitState(member, first, peers)
  const index = isBootstrap ? `${first}–${last}` : first
  const prefix = hasHeader ? '' : `${index}: `
  const label = truncate(isBootstrap ? 'bootstrap' : (entry?.label ?? '…'), width, charWidth - 1.5)
  const text = entry && state === 'committed' ? `${label} ✓` : label
  const term = entry && hasHeader ? `term ${entry.term}` : ''
  const lost = replaced ? truncate(replaced.label, width - 8, charWidth) : ''
  const isInline = !hasHeader && (prefix + lost + text).length * charWidth < width
  const shortState = width < 200 ? state.replace('to be', 'as') : state
  const hasState = hasHeader ? state === 'uncommitted' : state !== 'committed'
  const note = (isInline ? '' : lost) || (hasState ? shortState : term)
  const description = [
    entry ? `Entry ${index}, term ${entry.term}, ${entry.command}` : `${index}: ${label}`,
    replaced ? `${state}. Overwritten: term ${replaced.term}, ${replaced.command}` : state,
  ].join(', ')
  const box = { x: -width / 2, y: -height / 2, width, height, rx: 8 }
  const condense = (length: number) =>
    length * charWidth > width - 8 && { textLength: width - 8, lengthAdjust: 'spacingAndGlyphs' }
  return (
    <g
      class={`entry ${state.replaceAll(' ', '-')} ${entry ? `term-${entry.term % TERM_COLOURS}` : ''}`}
      data-subject={props['data-subject']}
      role="img"
      aria-label={description}
    >
      {hasHeader && <title>{description}</title>}
      {props.hasHalo && <rect class="halo" {...box} />}
      <rect class="cell" {...box} />
      <text y={note === '' ? height / 7 : -2}>
        <tspan {...condense(prefix.length * 0.7 + text.length)}>
          <tspan class="small">{prefix}</tspan>
          {isInline && lost && <tspan class="fault expired">{lost}</tspan>}
          <tspan class={entry ? 'role' : 'quiet'} dx={isInline && lost ? 12 : 0}>
            {text}
          </tspan>
        </tspan>
        <tspan
          class={lost && !isInline ? 'small fault expired' : 'small'}
          x="0"
          y={height * 0.35}
          {...condense(note.length * (hasHeader ? 0.9 : 0.7))}
        >
          {note}
        </tspan>
      </text>
    </g>
  )
}
