import { renameMachines } from '../../../world/pattern.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { HistoryAssertion } from '../../scenario/timing.ts'
import type { Aliases, RunView } from '../run-view.ts'
import { followersOf, leaderOf } from './state.ts'

/**
 * Resolves an alias or a role to the machines that it currently refers to. A machine name, or a
 * role that no machine has, is returned unchanged.
 */
function machinesOf(name: string, aliases: Aliases, view: RunView): readonly string[] {
  const machines = aliases.get(name) ?? machinesWithRole(name, view)
  return machines.length === 0 ? [name] : machines
}

function machinesWithRole(name: string, view: RunView): readonly string[] {
  if (name === 'leader') return [leaderOf(view) ?? name]
  if (name === 'follower') return followersOf(view).slice(0, 1)
  return name === 'followers' ? followersOf(view) : []
}

/**
 * Replaces the roles and aliases in an assertion about the current state. Returns one assertion for
 * each machine that `on` stands for.
 */
export function bindMachines(
  assertion: Exclude<Assertion, HistoryAssertion>,
  aliases: Aliases,
  view: RunView,
): readonly Exclude<Assertion, HistoryAssertion>[] {
  const expand = (name: string) => machinesOf(name, aliases, view)
  if (assertion.kind === 'leader' && assertion.machine !== null) {
    return expand(assertion.machine).map((machine) => ({ ...assertion, machine }))
  }
  const listed =
    'machines' in assertion
      ? { ...assertion, machines: assertion.machines.flatMap(expand) }
      : assertion
  if (!('on' in listed) || listed.on === null) return [listed]
  return expand(listed.on).map((on) => ({ ...listed, on }))
}

/**
 * If an alias in a history assertion includes the machine on which an event occurred, returns the
 * assertion with the alias replaced by that machine.
 */
export function bindAlias(
  assertion: HistoryAssertion,
  aliases: Aliases,
  { machine }: TraceRecord,
): HistoryAssertion {
  if (aliases.size === 0 || machine === null || 'id' in assertion) return assertion
  const bind = (name: string): string => (aliases.get(name)?.includes(machine) ? machine : name)
  if (assertion.kind === 'event') {
    return { ...assertion, pattern: renameMachines(assertion.pattern, bind) }
  }
  return assertion.on === null ? assertion : { ...assertion, on: bind(assertion.on) }
}
