import type { SimTime } from '../../base/time.ts'
import type { Action } from './action.ts'
import { addressOf } from './config.ts'
import type { Core } from './core.ts'
import { FIRST_MACHINE } from './hosts.ts'
import { leadingMachine, membersOf } from './view.ts'

type Find = Extract<Action, { readonly kind: 'find' }>

/** A machine that was looked for in vain. */
export interface NotFound {
  readonly at: SimTime
  readonly role: Find['role']
}

/** A host as interventions name it: by its name, or by an address in a URL. */
export interface Named {
  readonly name: string
  readonly ip: string
}

/** Names of machines that only the run itself can tell: who leads, who follows. */
export class FoundMachines {
  /** Null for nobody. */
  private readonly machines: Map<string, Named | null>
  /** Names that steps to come will give. */
  private readonly promised: Set<string>
  readonly missed: NotFound[]

  constructor(from?: FoundMachines) {
    this.machines = new Map(from?.machines)
    this.promised = new Set(from?.promised)
    this.missed = [...(from?.missed ?? [])]
  }

  /** An intervention in which any machine stands where one is yet to be found: to be checked, not done. */
  example(core: Core, does: Action): Action {
    if (does.kind === 'find') this.promised.add(does.name)
    if (this.promised.size === 0) return does
    const any = namedAt(core, FIRST_MACHINE)
    return renameHosts(does, (name) => (this.promised.has(name) ? any : undefined))
  }

  /** The intervention with the machines that were found; undefined when nobody was: then nothing can be done. */
  settle(core: Core, does: Action): Action | undefined {
    if (does.kind === 'find') return this.find(core, does)
    if (this.machines.size === 0) return does
    let isVain = false
    const settled = renameHosts(does, (name) => {
      const found = this.machines.get(name)
      if (found === null) isVain = true
      return found ?? undefined
    })
    return isVain ? undefined : settled
  }

  private find(core: Core, does: Find): Find {
    const machine = machineOf(core, does.role)
    const number = core.hostNumbers.get(machine ?? '')
    this.machines.set(does.name, number === undefined ? null : namedAt(core, number))
    if (machine === null) this.missed.push({ at: core.now, role: does.role })
    return { ...does, machine }
  }
}

function namedAt(core: Core, number: number): Named {
  const { name, worldConfig } = core.machine(number)
  return { name, ip: worldConfig === null ? '' : addressOf(worldConfig) }
}

/** Of several followers the first in the order of the machines. */
function machineOf(core: Core, role: Find['role']): string | null {
  const members = membersOf(core)
  if (role === 'leader') return leadingMachine(members)
  const follows = members.find(({ view }) => view.role === 'follower' && view.leader !== '')
  return follows?.machine ?? null
}

/** Fields that name a host. */
const HOST_FIELDS: ReadonlySet<string> = new Set(['machine', 'of', 'host', 'from', 'to', 'via'])
/** Fields that hold a URL, whose host may be such a name. */
const URL_FIELDS: ReadonlySet<string> = new Set(['url', 'endpoint'])

/** The same intervention about other hosts: wherever `find` knows a name, what it gives stands there. */
export function renameHosts(
  does: Action,
  find: (name: string) => Named | undefined,
): Action {
  const renamed = Object.entries(does).map(([field, value]: [string, unknown]) => {
    if (field === 'groups' && 'groups' in does) {
      const groups = does.groups.map((group) => group.map((name) => find(name)?.name ?? name))
      return [field, groups]
    }
    if (field === 'endpoints' && 'endpoints' in does) {
      return [field, does.endpoints.map((url) => renameInUrl(url, find))]
    }
    if (typeof value !== 'string') return [field, value]
    if (HOST_FIELDS.has(field)) return [field, find(value)?.name ?? value]
    return [field, URL_FIELDS.has(field) ? renameInUrl(value, find) : value]
  })
  // The same fields with values of the same types.
  return Object.fromEntries(renamed) as Action
}

const renameInUrl = (url: string, find: (name: string) => Named | undefined): string =>
  url.replace(/^(https?:\/\/)([^/:]+)/, (whole, scheme: string, host: string) => {
    const found = find(host)
    return found === undefined ? whole : `${scheme}${found.ip}`
  })
