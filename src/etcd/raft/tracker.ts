import type { ConfState } from './conf-change.ts'
import type { Progress } from './progress.ts'

/** Who belongs to the cluster, prepared for quick use. In the order of ids everywhere. */
export interface Members {
  readonly configuration: ConfState
  readonly all: readonly Progress[]
  /** Voters of either half. */
  readonly voters: readonly Progress[]
  readonly incoming: readonly Progress[]
  readonly outgoing: readonly Progress[]
}

/** @param all In the order of ids. */
export function createMembers(configuration: ConfState, all: readonly Progress[]): Members {
  const { voters, votersOutgoing } = configuration
  return {
    configuration,
    all,
    voters: among(all, [...voters, ...votersOutgoing]),
    incoming: among(all, voters),
    outgoing: among(all, votersOutgoing),
  }
}

function among(all: readonly Progress[], ids: readonly number[]): readonly Progress[] {
  return all.filter(({ id }) => ids.includes(id))
}

/** The cluster of a node that has not been told of any. */
export const NO_MEMBERS = createMembers(
  { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
  [],
)

/**
 * What is known of a node; undefined when it is no member. A search, for etcd's ids have 53 bits:
 * as keys of a map they cost three times as much.
 */
export function findMember({ all }: Members, id: number): Progress | undefined {
  for (let at = 0; at < all.length; at += 1) if (all[at]?.id === id) return all[at]
  return undefined
}
