import { throwIssue } from '../../base/errors.ts'
import { type DiscoveryRules, REAL_DISCOVERY_RULES } from '../../etcd/discovery/bug-hooks.ts'
import { type GoRaftRules, REAL_GORAFT_RULES } from '../../etcd/goraft/bug-hooks.ts'
import { CORRECT_RAFT_HOOKS, type RaftHooks } from '../../etcd/raft/bug-hooks.ts'
import { type MemberRules, REAL_MEMBER_RULES } from '../../etcd/server/bug-hooks.ts'
import { type ExpiryRules, REAL_EXPIRY_RULES } from '../../etcd/shared/expiry-rules.ts'
import type { InternalLimits } from '../../etcd/shared/limits.ts'

/** The safety-critical decisions of the protocols, as hooks that an injected bug can replace. */
export interface WorldHooks {
  /** Decisions of the Raft of etcd 0.4. */
  readonly goraft: GoRaftRules
  /** Decisions of the Raft of etcd 3.x. */
  readonly raft: RaftHooks
  /** Decisions of the three discovery protocols. */
  readonly discovery: DiscoveryRules
  /** Decisions about when v2 keys expire. */
  readonly expiry: ExpiryRules
  /** Decisions of the 3.x server outside Raft. */
  readonly member: MemberRules
  /** Internal limits that no etcd flag changes. */
  readonly limits: InternalLimits
}

/** The hooks that match the behaviour of the real software. */
export const CORRECT_HOOKS: WorldHooks = {
  goraft: REAL_GORAFT_RULES,
  raft: CORRECT_RAFT_HOOKS,
  discovery: REAL_DISCOVERY_RULES,
  expiry: REAL_EXPIRY_RULES,
  member: REAL_MEMBER_RULES,
  limits: {},
}

/**
 * A deliberate bug that replaces correct hooks with faulty ones. Pass custom bugs to a run in its
 * `bugs` option.
 *
 * @example
 * ```ts
 * import { type InjectedBug, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const oneIsEnough: InjectedBug = {
 *   name: 'one-is-enough',
 *   replaces: 'goraft.quorum',
 *   description: 'A candidate wins an election with only its own vote.',
 *   inject: (hooks) => ({ ...hooks, goraft: { ...hooks.goraft, quorum: () => 1 } }),
 * }
 * const scenario = loadScenario('scenarios/split-brain.yaml')
 * const { violations } = runScenario(scenario, { bugs: [oneIsEnough] })
 * ```
 */
export interface InjectedBug {
  /** A unique name, by which scenarios and reports refer to the bug. */
  readonly name: string
  /** The hook that the bug replaces, as `component.hook`. */
  readonly replaces: string
  /** Returns a copy of `hooks` that contains the bug. */
  readonly inject: (hooks: WorldHooks) => WorldHooks
  /** One or two sentences that describe the bug and its effect. */
  readonly description: string
}

/** Returns the correct hooks with the given bugs injected, in order. */
export function injectBugs(bugs: readonly InjectedBug[], limits: InternalLimits = {}): WorldHooks {
  return bugs.reduce((hooks, bug) => bug.inject(hooks), { ...CORRECT_HOOKS, limits })
}

/**
 * Looks up a bug by name.
 *
 * @throws {SimError} WORLD_UNKNOWN_BUG.
 */
export function getBug(name: string, available: readonly InjectedBug[] = []): InjectedBug {
  const found = available.find((bug) => bug.name === name)
  if (found !== undefined) return found
  const names = available.map((bug) => bug.name).join(', ')
  return throwIssue({
    code: 'WORLD_UNKNOWN_BUG',
    message: `Unknown bug "${name}".`,
    hint:
      names === ''
        ? 'Pass the available bugs to the world in its "bugs" option.'
        : `Use one of ${names}.`,
  })
}
