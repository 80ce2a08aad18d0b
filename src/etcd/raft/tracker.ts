import type { ConfState } from './conf-change.ts'
import type { Progress } from './progress.ts'

/** A configuration with the progress of its members. Each list is sorted by ID. */
export interface Members {
  readonly configuration: ConfState
  /** Voters and learners. */
  readonly all: readonly Progress[]
  /** The union of `incoming` and `outgoing`. */
  readonly voters: readonly Progress[]
  readonly incoming: readonly Progress[]
  readonly outgoing: readonly Progress[]
}

/** @param all - The progress of every member, sorted by ID. */
export function createMembers(configuration: ConfState, all: readonly Progress[]): Members {
  const { voters, votersOutgoing } = configuration
  const select = (ids: readonly number[]) => all.filter(({ id }) => ids.includes(id))
  return {
    configuration,
    all,
    voters: select([...voters, ...votersOutgoing]),
    incoming: select(voters),
    outgoing: select(votersOutgoing),
  }
}

/** The membership of a node that has not yet learned a configuration. */
export const NO_MEMBERS = createMembers(
  { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
  [],
)

/** Searches linearly: clusters are small, and 53-bit IDs are slow as `Map` keys. */
export function findMember({ all }: Members, id: number): Progress | undefined {
  for (let at = 0; at < all.length; at += 1) if (all[at]?.id === id) return all[at]
  return undefined
}
