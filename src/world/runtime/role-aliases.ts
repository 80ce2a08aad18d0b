import type { SimTime } from '../../base/time.ts'
import type { Action } from './action.ts'
import { addressOf } from './config.ts'
import type { Core } from './core.ts'
import { FIRST_MACHINE } from './hosts.ts'
import { findLeaderMachine, listRunningMembers } from './view.ts'

type SelectAction = Extract<Action, { readonly kind: 'select' }>

/** A `select` action that found no machine with the requested role. */
export interface UnresolvedRole {
  readonly at: SimTime
  readonly role: SelectAction['role']
}

/** The name and IP address that replace an alias in an action. */
export interface HostRef {
  readonly name: string
  readonly ip: string
}

/** Aliases that `select` actions bind to the leader or a follower at run time. */
export class RoleAliases {
  /** An alias maps to null if no machine had the role. */
  private readonly machines: Map<string, HostRef | null>
  /** Aliases declared by `select` actions, including those that have not run yet. */
  private readonly declared: Set<string>
  readonly unresolved: UnresolvedRole[]

  constructor(from?: RoleAliases) {
    this.machines = new Map(from?.machines)
    this.declared = new Set(from?.declared)
    this.unresolved = [...(from?.unresolved ?? [])]
  }

  /**
   * Substitutes an arbitrary machine for each alias, so that the action can be validated before it
   * runs.
   */
  withPlaceholders(core: Core, action: Action): Action {
    if (action.kind === 'select') this.declared.add(action.name)
    if (this.declared.size === 0) return action
    const placeholder = hostRefOf(core, FIRST_MACHINE)
    return renameHosts(action, (name) => (this.declared.has(name) ? placeholder : undefined))
  }

  /**
   * Replaces aliases with the selected machines. Returns undefined if the action uses an alias that
   * matched no machine.
   */
  resolve(core: Core, action: Action): Action | undefined {
    if (action.kind === 'select') return this.select(core, action)
    if (this.machines.size === 0) return action
    let isUnresolved = false
    const resolved = renameHosts(action, (name) => {
      const found = this.machines.get(name)
      if (found === null) isUnresolved = true
      return found ?? undefined
    })
    return isUnresolved ? undefined : resolved
  }

  private select(core: Core, action: SelectAction): SelectAction {
    const machine = findMachineWithRole(core, action.role)
    const number = core.hostNumbers.get(machine ?? '')
    this.machines.set(action.name, number === undefined ? null : hostRefOf(core, number))
    if (machine === null) this.unresolved.push({ at: core.now, role: action.role })
    return { ...action, machine }
  }
}

function hostRefOf(core: Core, number: number): HostRef {
  const { name, config: worldConfig } = core.machine(number)
  return { name, ip: worldConfig === null ? '' : addressOf(worldConfig) }
}

/** Returns the machine with a role. For followers, returns the first in machine order. */
function findMachineWithRole(core: Core, role: SelectAction['role']): string | null {
  const members = listRunningMembers(core)
  if (role === 'leader') return findLeaderMachine(members)
  const follower = members.find(({ view }) => view.role === 'follower' && view.leader !== '')
  return follower?.machine ?? null
}

const HOST_FIELDS: ReadonlySet<string> = new Set(['machine', 'of', 'host', 'from', 'to'])
/** Fields that contain a URL, whose host may be an alias. */
const URL_FIELDS: ReadonlySet<string> = new Set(['url', 'endpoint'])

/** Returns a copy of the action in which every host that `lookup` resolves is replaced. */
export function renameHosts(action: Action, lookup: (name: string) => HostRef | undefined): Action {
  const renamed = Object.entries(action).map(([field, value]: [string, unknown]) => {
    if (field === 'groups' && 'groups' in action) {
      const groups = action.groups.map((group) => group.map((name) => lookup(name)?.name ?? name))
      return [field, groups]
    }
    if (field === 'endpoints' && 'endpoints' in action) {
      return [field, action.endpoints.map((url) => renameInUrl(url, lookup))]
    }
    if (typeof value !== 'string') return [field, value]
    if (HOST_FIELDS.has(field)) return [field, lookup(value)?.name ?? value]
    return [field, URL_FIELDS.has(field) ? renameInUrl(value, lookup) : value]
  })
  // The cast is safe: field names and value types are unchanged.
  return Object.fromEntries(renamed) as Action
}

const renameInUrl = (url: string, lookup: (name: string) => HostRef | undefined): string =>
  url.replace(/^(https?:\/\/)([^/:]+)/, (match, scheme: string, host: string) => {
    const found = lookup(host)
    return found === undefined ? match : `${scheme}${found.ip}`
  })
