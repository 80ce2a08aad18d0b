// Evaluates the assertions in a scenario's `expect` section, for the `ExpectationMonitor`.
//
// This file handles assertions about the current state: roles, membership, the discovery registry
// and keys. history.ts matches assertions about past events, and linearizable.ts checks client
// histories. For a failed assertion, actual.ts describes what happened, failure-data.ts names the
// machines, keys and requests involved, and update.ts computes the values that would make it pass.

import type { MemberRole, MemberView } from '../../../sim/host/member-view.ts'
import { findLeaderMachine, type RunningMember } from '../../../world/runtime/view.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { describeEtcdFailures } from './actual.ts'

/** An assertion about the current state of the world. */
export type StateAssertion = Extract<
  Assertion,
  { kind: 'leader' | 'leaders' | 'followers' | 'members' | 'registry' | 'state' | 'store' }
>

export function evaluateStateAssertion(assertion: StateAssertion, view: RunView): boolean {
  switch (assertion.kind) {
    case 'leader':
      return assertion.machine === 'any'
        ? leaderOf(view) !== null
        : leaderOf(view) === assertion.machine
    case 'leaders':
      return isSameSet(assertion.machines, leadersOf(view))
    case 'followers':
      return assertion.machines.every((name) => isFollower(view, name))
    case 'members':
      return isSameSet(assertion.machines, membersOf(view, assertion.on) ?? [])
    case 'registry':
      return isSameSet(assertion.machines, registeredMachines(view))
    case 'state':
      return (view.registry()?.hasState ?? false) === assertion.exists
    case 'store':
      return (valueOn(view, assertion.on, assertion.key) ?? null) === assertion.value
  }
}

/** Returns the current value of the machine list or key that an assertion checks. */
export function readAssertedValue(
  assertion: Extract<Assertion, { kind: 'members' | 'registry' | 'store' }>,
  view: RunView,
): readonly string[] | string | null {
  if (assertion.kind === 'store') return valueOn(view, assertion.on, assertion.key) ?? null
  const names =
    assertion.kind === 'registry' ? registeredMachines(view) : (membersOf(view, assertion.on) ?? [])
  return [...names].sort()
}

/**
 * Describes the actual state for a state assertion.
 * @param since Formatted time since which the state has held; undefined for an assertion about a
 *   single time.
 */
export function describeActualState(
  assertion: StateAssertion,
  view: RunView,
  since?: string,
): string {
  const actual = describeState(assertion, view, since)
  const includesTime =
    since === undefined || ['leader', 'leaders', 'followers'].includes(assertion.kind)
  return includesTime ? actual : `${actual} ${since}`
}

function describeState(
  assertion: StateAssertion,
  view: RunView,
  since: string | undefined,
): string {
  switch (assertion.kind) {
    case 'leader':
    case 'leaders':
    case 'followers':
      return since === undefined ? describeRoles(view) : describeLeaders(view, since)
    case 'members': {
      const members = membersOf(view, assertion.on)
      return members === undefined
        ? 'no member list is available'
        : `the members are ${formatNames(members)}`
    }
    case 'registry':
      return `the registry lists ${formatNames(registeredMachines(view))}`
    case 'state':
      return view.registry()?.hasState === true ? '_state exists' : '_state does not exist'
    case 'store': {
      const value = valueOn(view, assertion.on, assertion.key)
      return value === undefined
        ? `${assertion.on} has no ${assertion.key}`
        : `${assertion.key} is "${value}"`
    }
  }
}

const leaderOf = (view: RunView): string | null => findLeaderMachine(view.members())

const isLeader = (member: RunningMember): boolean => member.view.role === 'leader'

const leadersOf = (view: RunView): readonly string[] =>
  view
    .members()
    .filter(isLeader)
    .map(({ machine }) => machine)

function isFollower(view: RunView, machine: string): boolean {
  return view
    .members()
    .filter((running) => running.machine === machine)
    .some(({ view: member }) => member.role === 'follower' && member.leader !== '')
}

/** Roles in order of preference when a machine runs several etcd processes. */
const ROLE_PREFERENCE: readonly MemberRole[] = ['leader', 'follower', 'candidate', 'standby']

/**
 * Returns the member that assertions about a machine refer to. Prefers the leader, then a follower,
 * then the oldest.
 */
function memberOn(view: RunView, machine: string | null): MemberView | undefined {
  const own = view.members().filter((running) => running.machine === machine)
  for (const role of ROLE_PREFERENCE) {
    const serving = own.find(({ view: member }) => member.role === role)
    if (serving !== undefined) return serving.view
  }
  return own[0]?.view
}

/**
 * Returns the member list, as machine names, of the member on `on` or else of the leader. Undefined
 * if it is not running.
 */
function membersOf(view: RunView, on: string | null): readonly string[] | undefined {
  const member = memberOn(view, on ?? leaderOf(view))
  return member?.members.map(({ name }) => view.machineOf(name))
}

const registeredMachines = (view: RunView): readonly string[] =>
  (view.registry()?.entries ?? []).map(({ name }) => view.machineOf(name))

function valueOn(view: RunView, machine: string, key: string): string | undefined {
  return memberOn(view, machine)?.getV2(key)
}

function describeLeaders(view: RunView, since: string): string {
  const leaders = leadersOf(view)
  if (leaders.length > 0)
    return `${formatNames(leaders)} ${leaders.length === 1 ? 'was leader' : 'were leaders'} ${since}`
  return `there was no leader ${since}${view.members().length === 0 ? '' : ` (${describeRoles(view)})`}`
}

function describeRoles(view: RunView): string {
  const roles = view
    .members()
    .map(({ machine, view: member }) => `${machine} is ${member.role} in term ${member.term}`)
  if (roles.length > 0) return roles.join(', ')
  const failures = describeEtcdFailures(view)
  return failures === '' ? 'no etcd is running' : `no etcd is running: ${failures}`
}

const formatNames = (names: readonly string[]): string =>
  names.length === 0 ? 'none' : [...names].sort().join(', ')

function isSameSet(expected: readonly string[], actual: readonly string[]): boolean {
  const names = new Set(actual)
  return names.size === new Set(expected).size && expected.every((name) => names.has(name))
}
