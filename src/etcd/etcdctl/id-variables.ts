import { hashToHexId } from '../../base/hash.ts'

/**
 * Derives the ID of the lease that a step grants from the step's name: 16 hex digits, always
 * positive.
 *
 * Departure: real etcdctl lets the server choose the ID. Deriving it lets a scenario refer to a
 * lease before it is granted. See `derived-lease-id` in docs/fidelity.md.
 */
export const deriveLeaseId = (name: string): string => `4${hashToHexId(name).slice(0, 15)}`

/** The name of the variable that stands for the current revision of the store. */
export const REVISION_VARIABLE = 'revision'

const ID_VARIABLE = /\$([A-Za-z][\w-]*)/g

/**
 * Returns the names of the `$name` variables in a string, such as `worker` in `--lease=$worker`.
 */
export const findIdVariables = (text: string): readonly string[] =>
  [...text.matchAll(ID_VARIABLE)].map(([, name = '']) => name)

/** Replaces the name of each `$name` variable in a string. */
export const renameIdVariables = (text: string, rename: (name: string) => string): string =>
  text.replace(ID_VARIABLE, (_, name: string) => `$${rename(name)}`)

/** What identifies the member of a machine. */
export interface MachineIdentity {
  /** The machine's addresses and DNS names. */
  readonly hosts: readonly string[]
  /** The hex ID of the member that runs on the machine, if there is one. */
  readonly memberId?: string | undefined
}

/** The values of the variables at the time of a command. */
interface VariableScope {
  /** Returns undefined if there is no such machine. */
  readonly findMachine: (name: string) => MachineIdentity | undefined
  /** For each `member add` step, the hex ID of the added member. Null until the step has succeeded. */
  readonly addedMembers: ReadonlyMap<string, string | null>
  readonly getRevision: () => number
}

/**
 * Expands each `$name` in a string. `$revision` becomes the current revision. A machine becomes the
 * ID of the member that runs on it, and a `member add` step that of the member that it has added. Both
 * stay as they are if there is no such member. Validation admits only one other kind of name: a step
 * that grants a lease, which becomes the lease's ID.
 */
export const expandIdVariables = (text: string, scope: VariableScope): string =>
  text.replace(ID_VARIABLE, (variable, name: string) => {
    const machine = scope.findMachine(name)
    if (machine !== undefined) return machine.memberId ?? variable
    if (name === REVISION_VARIABLE) return String(scope.getRevision())
    if (scope.addedMembers.has(name)) return scope.addedMembers.get(name) ?? variable
    return deriveLeaseId(name)
  })

/**
 * A machine given in place of a member ID. The command looks the ID up in the member list, so that
 * it also finds a member that is not running.
 */
export interface MemberReference extends Pick<MachineIdentity, 'hosts'> {
  readonly machine: string
}

/** Returns the reference if an argument is exactly the variable of a machine. */
export function toMemberReference(arg: string, scope: VariableScope): MemberReference | undefined {
  const [machine = ''] = findIdVariables(arg)
  const identity = arg === `$${machine}` ? scope.findMachine(machine) : undefined
  return identity && { machine, hosts: identity.hosts }
}
