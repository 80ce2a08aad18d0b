import type { Handoff } from '../../../../analysis/render/playback/handoffs.ts'
import { hasReached } from '../../../../analysis/render/playback/raft-state.ts'
import { banner, currentFrame, playback, violations } from '../../state.ts'
import { type RaftLayout, truncate } from './layout.ts'
import { frameBeforeStep, members } from './state.ts'

/** Shows the banner above the rows, or else a membership change or the legend below them. */
export function Footer({ layout }: { layout: RaftLayout }) {
  const handoff = findCurrentHandoff()
  return (
    <g transform={`translate(0 ${layout.noteY})`}>
      {banner.value !== undefined ? (
        <g class={violations.value.length > 0 ? 'violation' : 'bug'}>
          <text class="fault big" x={layout.width / 2}>
            {banner.value.short}
          </text>
        </g>
      ) : handoff !== undefined ? (
        <HandoffStages layout={layout} handoff={handoff} />
      ) : (
        <Legend layout={layout} />
      )}
    </g>
  )
}

/** Returns the latest membership change, unless it had completed before the current step. */
function findCurrentHandoff(): Handoff | undefined {
  const handoff = playback.value.raft?.handoffs.findLast(({ stages }) =>
    stages.some(({ at }) => at !== null && hasReached(currentFrame.value, at)),
  )
  const before = frameBeforeStep.value ?? currentFrame.value
  return handoff?.stages.every(({ at }) => at !== null && hasReached(before, at))
    ? undefined
    : handoff
}

function HandoffStages({ layout, handoff }: { layout: RaftLayout; handoff: Handoff }) {
  const { width, margin, isPhone } = layout
  const { command, stages } = handoff
  const perRow = isPhone ? 3 : stages.length
  // Reserve extra width for the last column, which has the longest text.
  const pitch = (width - 2 * margin - 30) / perRow
  return (
    <g class="handoff" role="group" aria-label={command}>
      {!isPhone && (
        <text class="start role tiny" x={margin} y="-14">
          Membership change: {command}
        </text>
      )}
      {stages.map(({ text: doneText, pendingText = doneText, at }, position) => {
        const isDone = at !== null && hasReached(currentFrame.value, at)
        const text = isDone ? doneText : pendingText
        const [row, column] = [Math.floor(position / perRow), position % perRow]
        const room = column === perRow - 1 ? pitch + 30 : pitch - 6
        return (
          <g
            key={doneText}
            class={isDone ? 'done' : ''}
            transform={`translate(${margin + column * pitch} ${row * 26 - (isPhone ? 24 : 6)})`}
            role="img"
            aria-label={`${text}: ${isDone ? 'done' : 'not yet'}`}
          >
            <rect width={room} height="4" rx="2" />
            <text class="start tiny" y={isPhone ? 17 : 20}>
              {truncate(`${isDone ? '✓ ' : ''}${text}`, room, isPhone ? 5.4 : 5.8)}
            </text>
          </g>
        )
      })}
    </g>
  )
}

function Legend({ layout: { width, margin, isPhone, logX } }: { layout: RaftLayout }) {
  const hasOverwritten = [...members.value.values()].some(
    ({ overwritten }) => overwritten.length > 0,
  )
  const cell = <rect class="cell" y="-10" width="16" height="12" rx="3" />
  const items = [
    { name: isPhone ? 'committed' : 'committed (colour: term)', look: 'term-2', symbol: cell },
    { name: 'uncommitted', look: 'uncommitted', symbol: cell },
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
    shown.reduce((sum, { name }) => sum + name.length * 6.6 + (isPhone ? 34 : 44), 0)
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
