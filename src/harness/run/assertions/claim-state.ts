import type { MemberRole, MemberView } from '../../../sim/host/member-view.ts'
import { leadingMachine, type RunningMember } from '../../../world/runtime/view.ts'
import type { Claim } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { foundDeaths } from './actual.ts'

/** Claims that a look at the world decides. */
export type StateClaim = Extract<
  Claim,
  { kind: 'leader' | 'leaders' | 'followers' | 'members' | 'registry' | 'state' | 'store' }
>

/** Whether a claim about the present state holds. */
export function holdsNow(claim: StateClaim, view: RunView): boolean {
  switch (claim.kind) {
    case 'leader':
      return claim.machine === 'any' ? leaderOf(view) !== null : leaderOf(view) === claim.machine
    case 'leaders':
      return isSameSet(claim.machines, leadersOf(view))
    case 'followers':
      return claim.machines.every((name) => isFollower(view, name))
    case 'members':
      return isSameSet(claim.machines, membersOf(view, claim.on) ?? [])
    case 'registry':
      return isSameSet(claim.machines, listedOf(view))
    case 'state':
      return (view.registry()?.isFounded ?? false) === claim.isRecorded
    case 'store':
      return (valueOn(view, claim.on, claim.key) ?? null) === claim.value
  }
}

/** What a claim that names machines or a value would have to name now. */
export function valueNow(
  claim: Extract<Claim, { kind: 'members' | 'registry' | 'store' }>,
  view: RunView,
): readonly string[] | string | null {
  if (claim.kind === 'store') return valueOn(view, claim.on, claim.key) ?? null
  const names = claim.kind === 'registry' ? listedOf(view) : (membersOf(view, claim.on) ?? [])
  return [...names].sort()
}

/**
 * What a claim about the present state found instead, in a few words.
 *
 * @param since When it became so, as a person says it; undefined for a claim about one moment.
 */
export function foundNow(claim: StateClaim, view: RunView, since?: string): string {
  const found = foundState(claim, view, since)
  const isSaid = since === undefined || ['leader', 'leaders', 'followers'].includes(claim.kind)
  return isSaid ? found : `${found} ${since}`
}

function foundState(claim: StateClaim, view: RunView, since: string | undefined): string {
  switch (claim.kind) {
    case 'leader':
    case 'leaders':
    case 'followers':
      return since === undefined ? rolesOf(view) : sayLeaders(view, since)
    case 'members': {
      const members = membersOf(view, claim.on)
      return members === undefined ? 'nobody knows of members' : `members ${listOf(members)}`
    }
    case 'registry':
      return `listed are ${listOf(listedOf(view))}`
    case 'state':
      return view.registry()?.isFounded === true ? '_state is recorded' : 'there is no _state'
    case 'store': {
      const value = valueOn(view, claim.on, claim.key)
      return value === undefined ? `${claim.on} has no ${claim.key}` : `${claim.key} is "${value}"`
    }
  }
}

const leaderOf = (view: RunView): string | null => leadingMachine(view.members())

const isLeader = (member: RunningMember): boolean => member.view.role === 'leader'

const leadersOf = (view: RunView): readonly string[] =>
  view
    .members()
    .filter(isLeader)
    .map(({ machine }) => machine)

function isFollower(view: RunView, machine: string): boolean {
  return view
    .members()
    .filter((placed) => placed.machine === machine)
    .some(({ view: member }) => member.role === 'follower' && member.leader !== '')
}

/** Roles of those that serve, in the order in which a machine with several etcds is known by one. */
const SERVING: readonly MemberRole[] = ['leader', 'follower', 'candidate', 'standby']

/** The etcd of a machine that claims are about: of several the leader, else a follower, the oldest. */
function memberOn(view: RunView, machine: string | null): MemberView | undefined {
  const own = view.members().filter((placed) => placed.machine === machine)
  for (const role of SERVING) {
    const serving = own.find(({ view: member }) => member.role === role)
    if (serving !== undefined) return serving.view
  }
  return own[0]?.view
}

/** Machines that are members as one machine (or the leader) knows it; undefined when it is off. */
function membersOf(view: RunView, on: string | null): readonly string[] | undefined {
  const member = memberOn(view, on ?? leaderOf(view))
  return member?.members.map(({ name }) => view.machineOf(name))
}

const listedOf = (view: RunView): readonly string[] =>
  (view.registry()?.entries ?? []).map(({ name }) => view.machineOf(name))

function valueOn(view: RunView, machine: string, key: string): string | undefined {
  return memberOn(view, machine)?.valueOf(key)
}

function sayLeaders(view: RunView, since: string): string {
  const leaders = leadersOf(view)
  if (leaders.length > 0) return `${listOf(leaders)} led ${since}`
  return `nobody led ${since}${view.members().length === 0 ? '' : ` (${rolesOf(view)})`}`
}

function rolesOf(view: RunView): string {
  const roles = view
    .members()
    .map(({ machine, view: member }) => `${machine} ${member.role} in term ${member.term}`)
  if (roles.length > 0) return roles.join(', ')
  const deaths = foundDeaths(view)
  return deaths === '' ? 'no etcd runs' : `no etcd runs: ${deaths}`
}

const listOf = (names: readonly string[]): string =>
  names.length === 0 ? 'nobody' : [...names].sort().join(', ')

function isSameSet(wanted: readonly string[], found: readonly string[]): boolean {
  const names = new Set(found)
  return names.size === new Set(wanted).size && wanted.every((name) => names.has(name))
}
