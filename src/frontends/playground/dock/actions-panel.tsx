import { isPoweredOff } from '../../../analysis/render/playback/scene.ts'
import { hasV3Api } from '../../../base/version.ts'
import { formatStep, type UntimedStep } from '../added-step.ts'
import { injectFault } from '../player/player.ts'
import { currentFrame, currentRun, isBusy } from '../state.ts'

/** Buttons to crash, boot or wipe each machine and, for etcd 0.4, to inject the split-brain bug. */
export function MachineActions() {
  const { machines, etcdVersion } = currentRun.value
  const fitting = ({ name }: { name: string }): readonly UntimedStep[] =>
    isPoweredOff(currentFrame.value.actors[name])
      ? [{ boot: name }, { wipe: name }]
      : [{ crash: name }]
  const faults: readonly UntimedStep[] = [
    ...machines.flatMap(fitting),
    ...(hasV3Api(etcdVersion) ? [] : [{ bug: 'assume-dead-means-new' }]),
  ]
  return (
    <p class="faults">
      {faults.map((fault) => (
        <button
          type="button"
          key={formatStep(fault)}
          disabled={isBusy.value}
          onClick={() => void injectFault(fault)}
        >
          {formatStep(fault)}
        </button>
      ))}
    </p>
  )
}
