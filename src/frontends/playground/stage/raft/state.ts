import { computed, signal } from '@preact/signals'
import { groupByCluster } from '../../../../analysis/render/playback/raft-logs.ts'
import { isInFlight, membersAt } from '../../../../analysis/render/playback/raft-state.ts'
import type { StageView } from '../../../../analysis/render/playback/steps.ts'
import { formatQuorumSize } from '../../../../base/majority.ts'
import type { ObservedMember, ObservedMessage } from '../../../../world/raft-history.ts'
import { currentFrame, currentRun, cursor, playback, sandbox, stepIndex } from '../../state.ts'
import { PHONE_WIDTH } from '../layout.ts'

/** The view that the user chose for all steps, or null to show each step in its default view. */
export const chosenView = signal<StageView | null>(null)
/** The subject of the inspector: a message, or the member on the machine of this name. */
export const inspected = signal<ObservedMessage | string>('')

/** The number of machines whose logs are legible side by side. A larger sandbox has a row for each. */
const MAX_COLUMNS = innerWidth < PHONE_WIDTH ? 5 : 7

const currentStep = computed(() => {
  const step = playback.value.stops[stepIndex.value]
  const isCrowded = sandbox.value !== undefined && currentRun.value.machines.length > MAX_COLUMNS
  return step && isCrowded ? { ...step, show: null } : step
})

/**
 * Whether the Raft view is available. It shows all members at once, so it is disabled in a single
 * machine's viewpoint.
 */
export const hasRaftView = computed(() => playback.value.raft !== null)

/** The current step, if the stage shows its own picture instead of a view of the whole state. */
export const pictureStep = computed(() =>
  chosenView.value === null && hasRaftView.value && currentStep.value?.show
    ? currentStep.value
    : null,
)

/** Null while the stage shows the picture of a step. */
export const stageView = computed(() => {
  if (pictureStep.value !== null) return null
  return hasRaftView.value ? (chosenView.value ?? currentStep.value?.view ?? 'cluster') : 'cluster'
})

/**
 * Switches the stage to a view. Choosing the current step's default view, or in a step with a picture
 * the same view again, clears the choice, so that each step uses its default again.
 */
export function chooseView(view: StageView): void {
  const { show, view: usual } = currentStep.value ?? {}
  if (hasRaftView.value) chosenView.value = view === (show ? chosenView.value : usual) ? null : view
}

/** Switches to the other view, or from a step's picture through both views and back. */
export const chooseNextView = (): void =>
  chooseView(
    stageView.value === 'raft' || (stageView.value === 'cluster' && currentStep.value?.show)
      ? 'cluster'
      : 'raft',
  )

/**
 * The frame before the current step. The Raft view compares the current frame with this one to
 * highlight changes.
 */
export const frameBeforeStep = computed(() => {
  const step = currentStep.value
  return step === undefined || step.isCollapsed ? undefined : playback.value.frames[step.first - 1]
})

/** The members in the current frame and before the current step, by machine. */
export const members = computed(() => membersAt(playback.value.raft, currentFrame.value))
export const membersBeforeStep = computed(() =>
  membersAt(playback.value.raft, frameBeforeStep.value),
)

/** The machines of each cluster in the current frame. */
export const groups = computed(() => {
  const names = currentRun.value.machines.map(({ name }) => name)
  const changes = playback.value.raft?.clusterChanges ?? []
  const past = changes.filter(({ seq }) => seq <= currentFrame.value.seq)
  return groupByCluster(names, members.value, past)
})

const formatMemberList = (member: ObservedMember | undefined): string =>
  [member?.voters.toSorted(), member?.learners].join(';')

/**
 * Describes the quorum of a cluster whose running members have the same member list, and whether the
 * current step has changed that list. Undefined if their lists differ.
 */
export function findCommonQuorum(machines: readonly string[]) {
  const running = machines.flatMap((name) => {
    const member = members.value.get(name)
    return member?.isRunning && member.voters.length > 0 ? { name, member } : []
  })
  const [first] = running
  if (first === undefined) return { text: '', isNew: false }
  const list = formatMemberList(first.member)
  if (running.some(({ member }) => formatMemberList(member) !== list)) return undefined
  const before = membersBeforeStep.value.get(first.name)
  return {
    text: `quorum ${formatQuorumSize(first.member.voters.length)}`,
    isNew: before !== undefined && formatMemberList(before) !== list,
  }
}

/** On the last frame of a step, the messages that brought it about. */
export const arrivedMessages = computed(() => {
  const isStop = cursor.value === currentStep.value?.last
  return (isStop && playback.value.raft?.stepMessages[stepIndex.value]) || []
})

/** The Raft messages in flight, newest first. */
export const messagesInFlight = computed(() => {
  const { t } = currentFrame.value
  return playback.value.raft?.messages.filter((message) => isInFlight(message, t)).reverse() ?? []
})
