import { signal } from '@preact/signals'
import { chooseView, hasRaftView, stageView } from '../stage/raft/state.ts'
import { ViewAsSelect } from '../stage/view-as.tsx'
import { isPlaying, speed } from '../state.ts'
import { togglePlayback } from './player.ts'

const SPEEDS = [0.25, 0.5, 1, 2, 4]
const VIEWS = [
  ['cluster', 'Cluster'],
  ['raft', 'Raft'],
] as const

const isOpen = signal(false)

/** A button that shows and hides the less common controls. */
export function Transport() {
  return (
    <div class="transport">
      <button
        type="button"
        class="options quiet"
        aria-label="Options"
        aria-expanded={isOpen.value}
        onClick={() => (isOpen.value = !isOpen.value)}
      >
        {isOpen.value ? '×' : 'Options'}
      </button>
      {isOpen.value && <Options />}
    </div>
  )
}

/** The switch between the stage's views, the play button and the playback speed. */
function Options() {
  return (
    <>
      {hasRaftView.value && (
        <div class="views" role="group" aria-label="View">
          {VIEWS.map(([view, name]) => (
            <button
              type="button"
              key={view}
              aria-pressed={stageView.value === view}
              onClick={() => chooseView(view)}
            >
              {name}
            </button>
          ))}
        </div>
      )}
      <ViewAsSelect />
      <button type="button" class="play" onClick={togglePlayback}>
        <svg width="12" height="12" aria-hidden="true">
          <path d={isPlaying.value ? 'M1 0h4v12h-4zM7 0h4v12h-4z' : 'M1 0l11 6l-11 6z'} />
        </svg>
        {isPlaying.value ? 'Pause' : 'Play'}
      </button>
      <select
        aria-label="Speed"
        value={speed.value}
        onChange={({ currentTarget }) => (speed.value = Number(currentTarget.value))}
      >
        {SPEEDS.map((factor) => (
          <option key={factor} value={factor}>
            {factor}×
          </option>
        ))}
      </select>
    </>
  )
}
