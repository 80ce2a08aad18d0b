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

/**
 * Expands each `$name` in a string. A machine name becomes a `MemberReference` in text form, and
 * `$revision` the current revision. Any other name is
 * a step's name, and becomes the lease ID derived from it.
 *
 * @param hostsOf Returns a machine's addresses and DNS names, or undefined if there is no such
 *   machine.
 */
export const expandIdVariables = (
  text: string,
  hostsOf: (name: string) => readonly string[] | undefined,
  getRevision?: () => number,
): string =>
  text.replace(ID_VARIABLE, (_, name: string) => {
    const hosts = hostsOf(name)
    if (hosts === undefined && name === REVISION_VARIABLE && getRevision)
      return String(getRevision())
    return hosts === undefined ? deriveLeaseId(name) : `$${[name, ...hosts].join(',')}`
  })

/** A machine name given in place of a member ID. The command looks the ID up in the member list. */
interface MemberReference {
  readonly machine: string
  readonly hosts: readonly string[]
}

/** Parses a reference written by `expandIdVariables`. Returns undefined for any other text. */
export function parseMemberReference(text: string): MemberReference | undefined {
  if (!text.startsWith('$')) return undefined
  const [machine = '', ...hosts] = text.slice(1).split(',')
  return { machine, hosts }
}
