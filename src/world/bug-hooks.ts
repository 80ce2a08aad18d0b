import { throwIssue } from '../base/errors.ts'
import { findClosestName } from '../base/text/suggest.ts'
import { type DiscoveryRules, REAL_DISCOVERY_RULES } from '../etcd/discovery/bug-hooks.ts'
import { type GoRaftRules, REAL_GORAFT_RULES } from '../etcd/goraft/bug-hooks.ts'
import { CORRECT_RAFT_HOOKS, type RaftHooks } from '../etcd/raft/bug-hooks.ts'
import { type MemberRules, REAL_MEMBER_RULES } from '../etcd/server/bug-hooks.ts'
import { type ExpiryRules, REAL_EXPIRY_RULES } from '../etcd/shared/expiry-rules.ts'
import type { InternalLimits } from '../etcd/shared/limits.ts'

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

/**
 * Returns the correct hooks with the given bugs injected, in order.
 *
 * @throws {SimError} BUG_INVALID.
 */
export function injectBugs(bugs: readonly InjectedBug[], limits: InternalLimits = {}): WorldHooks {
  return bugs.reduce((hooks, bug) => injectBug(bug, hooks), { ...CORRECT_HOOKS, limits })
}

/** Returns the hooks by their names, such as `raft.majority`. Limits are optional, and left out. */
const flatten = ({ limits: _, ...components }: WorldHooks): ReadonlyMap<string, unknown> =>
  new Map(
    Object.entries(components).flatMap(([component, hooks]) =>
      Object.entries(hooks ?? {}).map(([name, hook]) => [`${component}.${name}`, hook] as const),
    ),
  )

/** Injects a bug and checks the result, since the types of a custom bug may not have been checked. */
function injectBug(bug: InjectedBug, hooks: WorldHooks): WorldHooks {
  // All runs share the correct hooks, so a bug that assigns to its argument must get a copy.
  const copies = Object.entries(hooks).map(([component, own]) => [component, { ...own }])
  const result = bug.inject(Object.fromEntries(copies))
  const [before, after] = [flatten(hooks), flatten(Object(result))]
  const reject = (problem: string, hint: string): never =>
    throwIssue({ code: 'BUG_INVALID', message: `The bug "${bug.name}" ${problem}.`, hint })
  for (const name of after.keys()) {
    if (before.has(name)) continue
    const closest = findClosestName(name, [...before.keys()])
    const hint = closest ? `Did you mean "${closest}"?` : 'See docs/reference/hooks.md.'
    reject(`sets the unknown hook "${name}"`, hint)
  }
  const copyHint =
    'Return a copy of all hooks, such as { ...hooks, raft: { ...hooks.raft, majority } }.'
  for (const [name, hook] of before) {
    if (typeof after.get(name) !== typeof hook)
      reject(`returns no ${typeof hook} for the hook "${name}"`, copyHint)
  }
  return result.limits === undefined ? reject('returns no "limits"', copyHint) : result
}

/** Returns the names of the hooks and limits that a bug changes, whatever its `replaces` says. */
export function listReplacedHooks(bug: InjectedBug): readonly string[] {
  const injected = injectBugs([bug])
  const correct = flatten(CORRECT_HOOKS)
  return [
    ...[...flatten(injected)].flatMap(([name, hook]) => (hook === correct.get(name) ? [] : name)),
    ...Object.keys(injected.limits).map((name) => `limits.${name}`),
  ]
}

type Hook = (...args: unknown[]) => unknown

/**
 * Returns a copy of a bug in which each function that the bug replaces has gone through `wrap`.
 * @param onConstant Called if the bug changes a hook that is not a function.
 */
export function wrapHooks(
  bug: InjectedBug,
  wrap: (faulty: Hook, correct: Hook) => Hook,
  onConstant?: () => void,
): InjectedBug {
  const inject = (hooks: WorldHooks): WorldHooks => {
    const injected = injectBug(bug, hooks)
    const components = Object.entries(injected).map(([component, own]) => {
      const wrapped = Object.entries<unknown>(own).map(([name, faulty]) => {
        const correct = Object(hooks)[component]?.[name]
        if (faulty === correct) return [name, faulty]
        if (typeof faulty === 'function') return [name, wrap(faulty.bind(own), correct)]
        onConstant?.()
        return [name, faulty]
      })
      return [component, Object.fromEntries(wrapped)]
    })
    return Object.fromEntries(components)
  }
  return { ...bug, inject }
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
