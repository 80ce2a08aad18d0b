import { TWO_WORLDS } from '../../../harness/scenario/lessons.ts'
import { STEP_KEYS, toggleViewpoint } from '../player/player.ts'
import { currentRun, playback, runSpec, stepIndex } from '../state.ts'
import { shownMachines, viewpoint } from './machine-view.ts'

/** Selects the machine as which the run is shown. */
export function ViewAsSelect() {
  const current = viewpoint.value?.name ?? ''
  if (current === '' && !currentRun.value.canRerun) return null
  // The select keeps the focus after a choice, and would take these keys from the playback.
  const step = (event: KeyboardEvent): void => {
    const move = STEP_KEYS[event.key]
    if (move !== undefined) event.preventDefault()
    move?.()
  }
  return (
    <select
      class="view-as"
      aria-label="View as"
      value={current}
      onChange={({ currentTarget }) => void toggleViewpoint(currentTarget.value || current)}
      onKeyDown={step}
    >
      <option value="">{current === '' ? 'View as' : 'Outside'}</option>
      {shownMachines.value.map(({ name }) => (
        <option key={name} value={name}>
          As {name}
        </option>
      ))}
    </select>
  )
}

/** Offers m4's view in the scenarios of `two-worlds`, in the step of its first unanswered request. */
export function ViewAsOffer() {
  const { machine, scenarios } = TWO_WORLDS
  if (viewpoint.value !== null || !scenarios.includes(runSpec.value.scenarioName)) return null
  const { frames, stops } = playback.value
  const lost = frames.findIndex(({ message }) => message?.from === machine && message.isLost)
  const { first = 0, last = -1 } = stops[stepIndex.value] ?? {}
  if (lost < first || lost > last) return null
  return (
    <button type="button" class="link" onClick={() => void toggleViewpoint(machine)}>
      View as {machine}
    </button>
  )
}
