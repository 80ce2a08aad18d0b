import { replaceMemberVariable } from '../../etcd/client/v2-requests.ts'
import { readCommand, spellCommand } from '../../etcd/etcdctl/command-line.ts'
import { renameIdVariables } from '../../etcd/etcdctl/id-variables.ts'
import { findLeader } from '../../sim/host/cluster-status.ts'
import { addressOf } from '../config.ts'
import type { Core } from '../core.ts'
import { FIRST_MACHINE } from '../hosts.ts'
import { listRunningMembers } from '../view.ts'
import type { Action } from './action.ts'

type SelectAction = Extract<Action, { readonly kind: 'select' }>

/** The name and IP address that replace an alias in an action. */
export interface HostRef {
  readonly name: string
  readonly ip: string
}

/** Returns the machines that an alias stands for, or undefined if the name is not an alias. */
type AliasLookup = (name: string) => readonly HostRef[] | undefined

/** Aliases that `select` actions bind to the leader or to followers at run time. */
export class RoleAliases {
  /** The machines of each alias. The list is empty if no machine had the role. */
  private readonly machines: Map<string, readonly string[]>
  /** Aliases declared by `select` actions, including those that have not run yet. */
  private readonly declared: Set<string>

  constructor(from?: RoleAliases) {
    this.machines = new Map(from?.machines)
    this.declared = new Set(from?.declared)
  }

  /** Returns the machines that an alias is bound to, or undefined if it is not bound yet. */
  machinesOf(alias: string): readonly string[] | undefined {
    return this.machines.get(alias)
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
   * Replaces the aliases in an action with the selected machines, as `expandAliases` does. Returns
   * no action if an alias matched no machine.
   */
  resolve(core: Core, action: Action): readonly Action[] {
    if (action.kind === 'select') return [this.select(core, action)]
    if (this.machines.size === 0) return [action]
    return expandAliases(action, (alias) =>
      this.machines.get(alias)?.map((name) => hostRefOf(core, core.machineByName(name).number)),
    )
  }

  private select(core: Core, action: SelectAction): SelectAction {
    const machines = action.machines ?? findMachinesWithRole(core, action.role)
    this.machines.set(action.name, machines)
    return { ...action, machines }
  }
}

function hostRefOf(core: Core, number: number): HostRef {
  const { name, config: worldConfig } = core.machine(number)
  return { name, ip: worldConfig === null ? '' : addressOf(worldConfig) }
}

/** Returns the machines with a role, in machine order. `follower` selects only the first. */
function findMachinesWithRole(core: Core, role: SelectAction['role']): readonly string[] {
  const members = listRunningMembers(core)
  if (role === 'leader') return [findLeader(members)?.machine ?? []].flat()
  const followers = members.filter(({ view }) => view.role === 'follower' && view.leader !== '')
  const machines = [...new Set(followers.map(({ machine }) => machine))]
  return role === 'follower' ? machines.slice(0, 1) : machines
}

/**
 * Replaces an action's aliases. A field that lists hosts gets all machines of an alias. For a field
 * that holds one host, the action is repeated for each machine.
 */
function expandAliases(action: Action, lookup: AliasLookup): readonly Action[] {
  const aliases = listHosts(action).filter((name) => lookup(name) !== undefined)
  if (aliases.some((alias) => lookup(alias)?.length === 0)) return []
  const listed = expandHostLists(action, lookup)
  const alias = listHosts(listed).find((name) => aliases.includes(name))
  if (alias === undefined) return [listed]
  return (lookup(alias) ?? []).flatMap((host) =>
    expandAliases(
      renameHosts(listed, (name) => (name === alias ? host : undefined)),
      (name) => (name === alias ? undefined : lookup(name)),
    ),
  )
}

function expandHostLists(action: Action, lookup: AliasLookup): Action {
  if (action.kind === 'partition') return { ...action, groups: expandGroups(action.groups, lookup) }
  if (!('endpoints' in action)) return action
  const endpoints = action.endpoints.flatMap(
    (url) => lookup(URL_HOST.exec(url)?.[2] ?? '')?.map((to) => renameInUrl(url, () => to)) ?? url,
  )
  return { ...action, endpoints }
}

/**
 * Expands the aliases in the groups of a partition so that no machine is in two groups. A machine
 * that an alias selects is removed from groups that name it directly: `[[leader], [m1, m2, m3]]`
 * separates the leader from the other two. A single-machine alias also takes precedence over a
 * multi-machine alias, as in `[[leader, follower], [followers]]`.
 */
function expandGroups(
  groups: readonly (readonly string[])[],
  lookup: AliasLookup,
): readonly (readonly string[])[] {
  const machinesOf = (alias: string) => lookup(alias)?.map(({ name }) => name)
  const selected = new Set(groups.flat().flatMap((name) => machinesOf(name) ?? []))
  const singledOut = new Set(
    groups.flat().flatMap((name) => (machinesOf(name)?.length === 1 ? machinesOf(name) : [])),
  )
  const expand = (name: string): readonly string[] => {
    const machines = machinesOf(name)
    if (machines === undefined) return selected.has(name) ? [] : [name]
    return machines.length === 1 ? machines : machines.filter((host) => !singledOut.has(host))
  }
  return groups.map((group) => group.flatMap(expand))
}

/** Returns every name in an action that may be an alias. */
export function listHosts(action: Action): readonly string[] {
  const names: string[] = []
  renameHosts(action, (name) => void names.push(name))
  return names
}

type HostLookup = (name: string) => HostRef | undefined

const HOST_FIELDS: ReadonlySet<string> = new Set(['machine', 'of', 'host', 'from', 'to'])

/** Returns a copy of the action in which every host that `lookup` resolves is replaced. */
export function renameHosts(action: Action, lookup: HostLookup): Action {
  const rename = (name: string): string => lookup(name)?.name ?? name
  const fields = Object.entries(action).map(([field, value]: [string, unknown]) => {
    if (typeof value !== 'string') return [field, value]
    if (HOST_FIELDS.has(field)) return [field, rename(value)]
    return [field, field === 'url' ? renameInUrl(value, lookup) : value]
  })
  // The cast is safe: field names and value types are unchanged.
  const renamed = Object.fromEntries(fields) as Action
  switch (renamed.kind) {
    case 'partition':
      return { ...renamed, groups: renamed.groups.map((group) => group.map(rename)) }
    case 'request':
      return { ...renamed, url: replaceMemberVariable(renamed.url, (name) => `$${rename(name)}`) }
    case 'etcdctl': {
      const endpoints = renamed.endpoints.map((url) => renameInUrl(url, lookup))
      if (renamed.keyRequest !== undefined) return { ...renamed, endpoints }
      const args = renamed.args.map((arg) => renameIdVariables(arg, rename))
      return { ...renamed, endpoints, args: renamePeerUrls(args, lookup) }
    }
    default:
      return renamed
  }
}

function renamePeerUrls(args: readonly string[], lookup: HostLookup): readonly string[] {
  const given = readCommand({ args }).flags.get('peer-urls') ?? ''
  const urls = given.split(',').map((url) => renameInUrl(url, lookup))
  if (urls.join() === given) return args
  const [, ...words] = spellCommand({ args })
  return words.map((word) =>
    word === `--peer-urls=${given}` ? `--peer-urls=${urls.join()}` : word,
  )
}

const URL_HOST = /^(https?:\/\/)([^/:]+)/

const renameInUrl = (url: string, lookup: HostLookup): string =>
  url.replace(URL_HOST, (match, scheme: string, host: string) => {
    const found = lookup(host)
    return found === undefined ? match : `${scheme}${found.ip}`
  })
