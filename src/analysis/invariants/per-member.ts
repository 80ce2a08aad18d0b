import {
  type CheckerEvent,
  type CheckerEventKind,
  createViolation,
  type Invariant,
  type ViolationData,
} from './invariant.ts'
import {
  cloneRunningMembers,
  createRunningMembers,
  isMemberStopped,
  observeMember,
  PROCESS_LIFECYCLE_KINDS,
  type RunningMembers,
  trackProcesses,
} from './running-members.ts'

/** A violation on one member. `text` is a clause that follows "On <machine>,". */
export interface MemberViolation {
  readonly text: string
  readonly data: Omit<ViolationData, 'machines'>
  readonly causes: readonly number[]
}

/** Defines a property that each member must satisfy independently while its process runs. */
interface MemberInvariantOptions<M> {
  readonly name: string
  readonly description: string
  /** Event kinds to subscribe to. Each must carry the member's name. */
  readonly kinds: readonly CheckerEventKind[]
  readonly unit: string
  /** Whether an event counts as one checked `unit`. */
  readonly isCounted: (event: CheckerEvent['event']) => boolean
  readonly create: () => M
  readonly clone: (member: M) => M
  readonly check: (member: M, record: CheckerEvent) => MemberViolation | undefined
}

export interface MemberStates<M> {
  checked: number
  readonly members: Map<string, M>
  readonly running: RunningMembers
}

/**
 * Creates an invariant with separate state for each member. The state is discarded when the process
 * exits.
 */
export function createMemberInvariant<M>(
  options: MemberInvariantOptions<M>,
): Invariant<MemberStates<M>> {
  const { name, description, kinds, unit, isCounted, create, clone, check } = options
  return {
    name,
    description,
    kinds: [...kinds, ...PROCESS_LIFECYCLE_KINDS],
    unit,
    countChecked: ({ checked }) => checked,
    create: () => ({ checked: 0, members: new Map(), running: createRunningMembers() }),
    clone: ({ checked, members, running }) => ({
      checked,
      members: new Map([...members].map(([key, member]) => [key, clone(member)])),
      running: cloneRunningMembers(running),
    }),
    onEvent(state, record) {
      const { members, running } = state
      const { event, machine } = record
      const stopped = trackProcesses(running, record)
      if (stopped !== undefined) {
        for (const key of members.keys()) if (isMemberStopped(stopped, key)) members.delete(key)
      }
      if (machine === null || !('name' in event)) return undefined
      const key = observeMember(running, machine, event.name)
      const member = members.get(key) ?? create()
      members.set(key, member)
      if (isCounted(event)) state.checked += 1
      const violation = check(member, record)
      if (violation === undefined) return undefined
      const { text, data, causes } = violation
      return createViolation(record, {
        invariant: name,
        message: `On ${machine}, ${text}.`,
        data: { machines: [machine], ...data },
        causes,
      })
    },
  }
}
