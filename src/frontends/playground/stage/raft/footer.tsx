import { findCommitState } from '../../../../analysis/render/playback/raft-logs.ts'
import { banner, violations } from '../../state.ts'
import type { RaftLayout } from './layout.ts'
import { members } from './state.ts'

/** Shows the banner above the rows, or else the legend below them. */
export function Footer({ layout }: { layout: RaftLayout }) {
  return (
    <g transform={`translate(0 ${layout.noteY})`}>
      {banner.value !== undefined ? (
        <g class={violations.value.length > 0 ? 'violation' : 'bug'}>
          <text class="fault big" x={layout.width / 2}>
            {banner.value.short}
          </text>
        </g>
      ) : (
        <Legend layout={layout} />
      )}
    </g>
  )
}

function Legend({ layout: { width, margin, isPhone, logX, charWidth } }: { layout: RaftLayout }) {
  const hasOverwritten = [...members.value.values()].some(
    ({ overwritten }) => overwritten.length > 0,
  )
  const all = [...members.value.values()]
  const hasUnknown = all.some(
    (member) =>
      findCommitState(member, member.commitIndex + 1, all) === 'not known to be committed',
  )
  const cell = <rect class="cell" y="-10" width="16" height="12" rx="3" />
  const items = [
    { name: isPhone ? 'committed' : 'committed (colour: term)', look: 'term-2', symbol: cell },
    { name: 'uncommitted', look: 'uncommitted', symbol: cell },
    ...(hasUnknown
      ? [
          {
            name: 'not known to be committed',
            look: 'not-known-to-be-committed term-2',
            symbol: cell,
          },
        ]
      : []),
    ...(hasOverwritten
      ? [
          {
            name: 'overwritten',
            look: 'overwritten',
            symbol: <rect y="-9" width="16" height="10" rx="5" />,
          },
        ]
      : []),
    { name: 'election timer', look: '', symbol: <path class="timer" d="M9 -10a6 6 0 1 1 -6 6" /> },
  ].slice(0, isPhone ? 3 : 4)
  const widthOf = (shown: typeof items): number =>
    shown.reduce((sum, { name }) => sum + name.length * charWidth + (isPhone ? 34 : 44), 0)
  const left = isPhone
    ? (width - widthOf(items)) / 2
    : Math.min(logX, width - margin - widthOf(items))
  return (
    <g>
      {items.map(({ name, look, symbol }, position) => (
        <g key={name} transform={`translate(${left + widthOf(items.slice(0, position))} 4)`}>
          <g class={look}>{symbol}</g>
          <text class="start quiet tiny" x="22">
            {name}
          </text>
        </g>
      ))}
    </g>
  )
}
