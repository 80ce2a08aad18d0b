import { OPERATION_MARKS } from '../../../../analysis/render/playback/client-operations.ts'
import { currentFrame, playback } from '../../state.ts'
import { type RaftLayout, truncate } from './layout.ts'
import { frameBeforeStep } from './state.ts'

/**
 * Draws the latest client operations with their results. Operations that changed in the current
 * step are highlighted, and are the last to be hidden when space runs out.
 */
export function ClientLane({ layout }: { layout: RaftLayout }) {
  const { clientY, nodeX, statusX, width, margin, isPhone, charWidth } = layout
  if (clientY === null) return null
  const { seq } = currentFrame.value
  const started = (playback.value.raft?.operations ?? []).flatMap((operation, position) => {
    const state = operation.states.findLast((candidate) => candidate.seq <= seq)
    const isNew = (state?.seq ?? 0) > (frameBeforeStep.value?.seq ?? seq)
    return state === undefined ? [] : [{ ...operation, position, state, isNew }]
  })
  const fitting = Math.floor((width - margin - statusX) / (isPhone ? 208 : 250))
  // A step may compare two results, so the lane's label gives way to the second one.
  const isCrowded = fitting < 2 && started.filter(({ isNew }) => isNew).length > 1
  const left = isCrowded ? margin : statusX
  const room = width - margin - left
  const count = isCrowded ? 2 : Math.max(1, fitting)
  const rank = ({ isNew, state }: (typeof started)[number]): number =>
    isNew ? 2 : state.kind === 'pending' ? 1 : 0
  const shown = started
    .sort((a, b) => rank(a) - rank(b) || a.state.seq - b.state.seq)
    .slice(-count)
    .sort((a, b) => a.position - b.position)
  const pitch = Math.floor(room / count)
  const inner = pitch - 24
  return (
    <g transform={`translate(0 ${clientY})`} role="group" aria-label="Clients">
      {!isCrowded && shown.length > 0 && (
        <text class={isPhone ? 'quiet tiny' : 'quiet small'} x={nodeX} y="4">
          clients
        </text>
      )}
      {shown.map(({ position, request, via, state, isNew }, place) => {
        const target = via === '' ? '' : `via ${via}`
        const label = [request, target, state.text].filter(Boolean).join(', ')
        return (
          <g
            key={position}
            class={`operation ${state.kind}${isNew ? ' new' : ''}`}
            transform={`translate(${left + place * pitch} 0)`}
            role="img"
            aria-label={label}
          >
            <title>{label}</title>
            <rect y="-22" width={pitch - 6} height="44" rx="8" />
            <text class="start tiny" x="12" y="-4">
              {truncate([request, target].join(' '), inner, charWidth)}
            </text>
            <text class="start small role" x="12" y="14">
              {truncate(`${OPERATION_MARKS[state.kind]} ${state.text}`, inner, charWidth + 1)}
            </text>
          </g>
        )
      })}
    </g>
  )
}
