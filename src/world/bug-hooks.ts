import { rejectPromise } from '../base/arguments.ts'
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

/**
 * The hooks that match the behaviour of the real software. A faulty hook can delegate to them.
 *
 * @experimental
 */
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
 * @experimental
 * @example
 * ```ts
 * import { type InjectedBug, runScenario } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const oneIsEnough: InjectedBug = { name: 'one-is-enough', hooks: { goraft: { quorum: () => 1 } } }
 * const scenario = loadScenario('scenarios/split-brain.yaml')
 * const { violations } = runScenario(scenario, { bugs: [oneIsEnough] })
 * ```
 */
export interface InjectedBug {
  /** A unique name, by which scenarios and reports refer to the bug. */
  readonly name: string
  /**
   * The faulty hooks, by component. All others stay correct. A faulty hook can call its counterpart
   * in `CORRECT_HOOKS`.
   */
  readonly hooks: { readonly [C in keyof WorldHooks]?: Partial<WorldHooks[C]> }
  /** One or two sentences that describe the bug and its effect. */
  readonly description?: string
}

type Replacement = readonly [component: string, hook: string, faulty: unknown]

const listReplacements = ({ hooks }: InjectedBug): readonly Replacement[] =>
  Object.entries(hooks).flatMap(([component, own]) =>
    Object.entries(own ?? {}).map(([hook, faulty]): Replacement => [component, hook, faulty]),
  )

/** Returns the names of the hooks and limits that a bug replaces, such as `raft.majority`. */
export const listReplacedHooks = (bug: InjectedBug): readonly string[] =>
  listReplacements(bug).map(([component, hook]) => `${component}.${hook}`)

const findCorrectHook = (component: string, hook: string): unknown =>
  Object(CORRECT_HOOKS)[component]?.[hook]

function withReplacements<H extends object>(hooks: H, replacements: readonly Replacement[]): H {
  const all: Record<string, object> = Object({ ...hooks })
  for (const [component, hook, faulty] of replacements)
    all[component] = { ...all[component], [hook]: faulty }
  return all as H
}

/**
 * Returns the correct hooks with the given bugs injected. Of two bugs with the same hook, the later applies.
 *
 * @throws {SimError} BUG_INVALID.
 */
export function injectBugs(bugs: readonly InjectedBug[], limits: InternalLimits = {}): WorldHooks {
  for (const bug of bugs) validateBug(bug)
  return withReplacements({ ...CORRECT_HOOKS, limits }, bugs.flatMap(listReplacements))
}

/** Checks a bug's hooks, since the types of a custom bug may not have been checked. */
function validateBug(bug: InjectedBug): void {
  const reject = (problem: string, hint: string): never =>
    throwIssue({ code: 'BUG_INVALID', message: `The bug "${bug.name}" ${problem}.`, hint })
  const replacements = listReplacements(bug)
  if (replacements.length === 0)
    reject('replaces no hook', 'Write its hooks as in { raft: { majority: () => 1 } }.')
  for (const [component, hook, faulty] of replacements) {
    const name = `${component}.${hook}`
    // Limits are optional, so they have no correct value.
    const type = component === 'limits' ? 'number' : typeof findCorrectHook(component, hook)
    if (type === 'undefined') {
      const closest = findClosestName(name, listReplacedHooks({ name: '', hooks: CORRECT_HOOKS }))
      const hint = closest ? `Did you mean "${closest}"?` : 'See docs/reference/hooks.md.'
      reject(`sets the unknown hook "${name}"`, hint)
    }
    if (typeof faulty !== type)
      reject(`has no ${type} for the hook "${name}"`, 'See docs/reference/hooks.md.')
  }
}

type Hook = (...args: unknown[]) => unknown

/**
 * Returns a copy of a bug in which each faulty function has gone through `wrap`.
 * @throws {SimError} BUG_INVALID.
 */
export function wrapHooks(
  bug: InjectedBug,
  wrap: (faulty: Hook, correct: Hook, name: string) => Hook,
): InjectedBug {
  validateBug(bug)
  const wrapped = listReplacements(bug).map((replacement): Replacement => {
    const [component, hook, faulty] = replacement
    if (typeof faulty !== 'function') return replacement
    const correct = findCorrectHook(component, hook) as Hook
    return [component, hook, wrap(faulty as Hook, correct, `${component}.${hook}`)]
  })
  return { ...bug, hooks: withReplacements({}, wrapped) }
}

/**
 * Returns a copy of a bug whose hooks throw EXTENSION_FAILED instead of returning a promise, which
 * would count as true whatever the hook decides.
 * @throws {SimError} BUG_INVALID.
 */
export const requireSynchronousHooks = (bug: InjectedBug): InjectedBug =>
  wrapHooks(bug, (faulty, _correct, name) => (...args) => {
    const decision = faulty(...args)
    rejectPromise(decision, () => ({
      subject: `The hook "${name}" of the bug "${bug.name}"`,
      hint: 'Make the hook synchronous.',
    }))
    return decision
  })

/** Returns true if a bug gives another value to a hook that is not a function, or sets a limit. */
export const changesConstant = (bug: InjectedBug): boolean =>
  listReplacements(bug).some(
    ([component, hook, faulty]) =>
      typeof faulty !== 'function' && faulty !== findCorrectHook(component, hook),
  )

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
