import {
  type Heard,
  type HeardKind,
  type Invariant,
  type ViolationData,
  violationAt,
} from './invariant.ts'
import {
  cloneResidents,
  createResidents,
  follow,
  isGone,
  RESIDENT_KINDS,
  type Residents,
  showName,
} from './running-members.ts'

/** What is wrong on a machine, as words behind its name, and the events that show it. */
export interface PlaybackViolation {
  readonly text: string
  readonly data: Omit<ViolationData, 'machines'>
  readonly causes: readonly number[]
}

/** A claim about each member by itself, as long as its process runs. */
interface MemberClaim<M> {
  readonly name: string
  readonly claim: string
  /** Events that give the member's name. */
  readonly kinds: readonly HeardKind[]
  readonly create: () => M
  readonly clone: (member: M) => M
  readonly judge: (member: M, heard: Heard) => PlaybackViolation | undefined
}

/** What is remembered of all members. */
export interface MemberStates<M> {
  readonly members: Map<string, M>
  readonly residents: Residents
}

/** The invariant that the claim holds of every member: what a process knew goes with it. */
export function ofMembers<M>(about: MemberClaim<M>): Invariant<MemberStates<M>> {
  const { name, claim, kinds, create, clone, judge } = about
  return {
    name,
    claim,
    kinds: [...kinds, ...RESIDENT_KINDS],
    create: () => ({ members: new Map(), residents: createResidents() }),
    clone: ({ members, residents }) => ({
      members: new Map([...members].map(([key, member]) => [key, clone(member)])),
      residents: cloneResidents(residents),
    }),
    fold({ members, residents }, heard) {
      const { event, machine } = heard
      const gone = follow(residents, heard)
      if (gone !== undefined) {
        for (const key of members.keys()) if (isGone(gone, key)) members.delete(key)
      }
      if (machine === null || !('name' in event)) return undefined
      const key = showName(residents, machine, event.name)
      const member = members.get(key) ?? create()
      members.set(key, member)
      const violation = judge(member, heard)
      if (violation === undefined) return undefined
      const { text, data, causes } = violation
      return violationAt(heard, {
        invariant: name,
        claim: `On ${machine} ${text}.`,
        data: { machines: [machine], ...data },
        causes,
      })
    },
  }
}
