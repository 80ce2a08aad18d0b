import { throwIssue } from '../../base/errors.ts'
import { type DiscoveryRules, REAL_DISCOVERY_RULES } from '../../etcd/discovery/bug-hooks.ts'
import { type GoRaftRules, REAL_GORAFT_RULES } from '../../etcd/goraft/bug-hooks.ts'
import { CORRECT_RAFT_HOOKS, type RaftHooks } from '../../etcd/raft/bug-hooks.ts'
import { type MemberRules, REAL_MEMBER_RULES } from '../../etcd/server/bug-hooks.ts'
import { type ExpiryRules, REAL_EXPIRY_RULES } from '../../etcd/shared/expiry-rules.ts'

/** Every safety-relevant choice of the protocols, as values. */
export interface WorldRules {
  readonly goraft: GoRaftRules
  readonly raft: RaftHooks
  readonly discovery: DiscoveryRules
  readonly expiry: ExpiryRules
  readonly member: MemberRules
}

/** The rules of the real software. */
export const REAL_RULES: WorldRules = {
  goraft: REAL_GORAFT_RULES,
  raft: CORRECT_RAFT_HOOKS,
  discovery: REAL_DISCOVERY_RULES,
  expiry: REAL_EXPIRY_RULES,
  member: REAL_MEMBER_RULES,
}

/**
 * A planted bug: replaces rules of the real software by wrong ones. Bugs of one's own are handed to a run by its
 * option `bugs`.
 *
 * @example
 * ```ts
 * import { type BugSwitch, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const oneIsEnough: BugSwitch = {
 *   name: 'one-is-enough',
 *   replaces: 'goraft.quorum',
 *   story: 'A candidate takes itself for a majority.',
 *   plant: (rules) => ({ ...rules, goraft: { ...rules.goraft, quorum: () => 1 } }),
 * }
 * const story = loadScenario('scenarios/leader-partition.yaml')
 * const { violations } = runScenario(story, { bugs: [oneIsEnough] })
 * ```
 */
export interface InjectedBug {
  readonly name: string
  /** The rule it replaces, as `core.rule`. */
  readonly replaces: string
  /** The rules with the bug in them. */
  readonly plant: (rules: WorldRules) => WorldRules
  /** What goes wrong, in a sentence or two. */
  readonly story: string
  /** Why storms cannot find it; left out where they can. */
  readonly fuzzExemption?: string
}

/** The real rules with some bugs planted, in the order given. */
export function plantBugs(bugs: readonly InjectedBug[]): WorldRules {
  return bugs.reduce((rules, bug) => bug.plant(rules), REAL_RULES)
}

/**
 * The switch of a name.
 *
 * @throws {SimError} WORLD_UNKNOWN_BUG.
 */
export function bugNamed(name: string, known: readonly InjectedBug[] = []): InjectedBug {
  const found = known.find((bug) => bug.name === name)
  if (found !== undefined) return found
  const names = known.map((bug) => bug.name).join(', ')
  return throwIssue({
    code: 'WORLD_UNKNOWN_BUG',
    message: `No bug switch is called "${name}".`,
    hint: names === '' ? 'Hand the catalogue of switches to the world.' : `Use one of ${names}.`,
  })
}
