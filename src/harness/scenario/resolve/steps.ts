import { NEVER, type SimTime } from '../../../base/time.ts'
import { namesIn } from '../../../etcd/etcdctl/id-variables.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { renameHosts } from '../../../world/runtime/role-aliases.ts'
import { machinesAt, movesIn } from '../address-changes.ts'
import { type Path, problem } from '../issues.ts'
import type { ScenarioStep } from '../scenario.ts'
import type { StepShape } from '../schema.ts'
import type { Step } from '../steps/define-step.ts'
import { isAsking, isFault, STEP_FIELDS, STEP_WORDS, type StepWord } from '../steps/registry.ts'
import { durationAt, type Resolving, type Role } from './context.ts'

/** One line of `steps` in its meaning, and the name of the response it asks for. */
export interface ResolvedStep {
  readonly step: ScenarioStep
  /** Null when the step asks for nothing. */
  readonly response: string | null
}

/** Gives every step its meaning, in the order of the file. */
export function resolveSteps(
  into: Resolving,
  shapes: readonly StepShape[],
): readonly ResolvedStep[] {
  const names = new Set<string>()
  const resolved = shapes.map((shape, position) => {
    const path: Path = ['steps', position]
    const at = durationAt(into, [...path, 'at'], shape.at)
    const name = shape.as ?? `step-${position + 1}`
    const does = resolveDoing(into, path, shape, name)
    const asks = does.some(isAsking)
    if (asks && names.has(name)) {
      into.problems.push(problem('SCENARIO_DUPLICATE_RESPONSE', [...path, 'as'], { id: name }))
    }
    if (asks) names.add(name)
    return { step: { at, does }, response: asks ? name : null }
  })
  const done = resolved.map(({ step }) => step.does)
  const known = faultNames(done.flat())
  for (const [position, does] of done.entries()) {
    checkHealed(into, ['steps', position], does, known)
  }
  for (const [position, does] of done.entries()) {
    checkIds(into, ['steps', position], does, names)
  }
  const steps = resolved.map(({ step }) => step)
  checkCopies(into, steps)
  const moves = movesIn(steps)
  if (moves.length === 0) return resolved
  // A machine that is asked by its name is asked where it is by then.
  return resolved.map(({ step, response }, position) => {
    const shape = shapes[position]
    if (response === null || shape === undefined) return { step, response }
    const machines = machinesAt(into.machines, moves, step.at)
    const later: Resolving = { ...into, machines, problems: [] }
    const does = resolveDoing(later, ['steps', position], shape, response)
    return { step: { ...step, does }, response }
  })
}

/** Reports every copy of a disk that is put back and was never made. */
function checkCopies(into: Resolving, steps: readonly ScenarioStep[]): void {
  const made = new Map<string, SimTime>()
  for (const { at, does } of steps) {
    for (const done of does) {
      if (done.kind !== 'copy-disk') continue
      made.set(done.machine, Math.min(at, made.get(done.machine) ?? at))
    }
  }
  for (const [position, { at, does }] of steps.entries()) {
    for (const done of does) {
      if (done.kind !== 'restore-disk' || (made.get(done.of) ?? NEVER) <= at) continue
      const path: Path = ['steps', position, 'do', 'restore-disk']
      into.problems.push(problem('SCENARIO_NO_COPY', path, { machine: done.of }))
    }
  }
}

/** Names by which faults can be healed. */
export const faultNames = (does: readonly Action[]): ReadonlySet<string> =>
  new Set(does.filter(isFault).flatMap(({ id }) => (id === undefined ? [] : [id])))

/**
 * Reports a problem when a step heals a fault that no step begins.
 *
 * @param path Where the step stands, without its `do`.
 */
export function checkHealed(
  into: Resolving,
  path: Path,
  does: readonly Action[],
  known: ReadonlySet<string>,
): void {
  for (const done of does) {
    if (done.kind !== 'heal' || done.id === undefined || known.has(done.id)) continue
    const data = { name: done.id, known: [...known] }
    into.problems.push(problem('SCENARIO_UNKNOWN_FAULT', [...path, 'do', 'heal'], data))
  }
}

/**
 * Reports a problem when a command of etcdctl names the id of nothing.
 *
 * @param path Where the step stands, without its `do`.
 * @param known Names of the steps whose leases can be meant.
 */
export function checkIds(
  into: Resolving,
  path: Path,
  does: readonly Action[],
  known: ReadonlySet<string>,
): void {
  for (const done of does) {
    if (done.kind !== 'etcdctl') continue
    for (const name of [...done.args, done.input].flatMap(namesIn)) {
      if (into.machines.has(name) || known.has(name)) continue
      const data = { name, known: [...into.machines.keys(), ...known] }
      into.problems.push(problem('SCENARIO_UNKNOWN_ID', [...path, 'do', 'etcdctl'], data))
    }
  }
}

/**
 * What one step does.
 *
 * @param path Where the step stands, without its `do`.
 * @param name Names the response, if it asks for something.
 */
export function resolveDoing(
  into: Resolving,
  path: Path,
  shape: Omit<StepShape, 'at'>,
  name: string,
): readonly Action[] {
  const at: Path = [...path, 'do']
  const said = shape.do === 'heal' ? { heal: true } : shape.do
  const words = Object.keys(said) as StepWord[]
  const [word] = words
  if (word === undefined) {
    into.problems.push(problem('SCENARIO_EMPTY_STEP', at, { known: Object.keys(STEP_FIELDS) }))
    return []
  }
  if (words.length > 1) {
    into.problems.push(problem('SCENARIO_MULTIPLE_ACTIONS', at, { keys: words }))
    return []
  }
  const read: (step: Step, said: never) => Action | readonly Action[] =
    STEP_WORDS[word].read
  const does = [read({ into, path: [...at, word], name }, Object.values(said)[0] as never)].flat()
  return withLasting(into, path, shape, withFound(into, does, { as: shape.as, name }))
}

/**
 * What finds the leader or a follower before something is done to it. The step's own name is the machine's for
 * later steps, unless it is that of a response.
 */
function withFound(
  { roles }: Resolving,
  does: readonly Action[],
  { as, name }: { readonly as: string | undefined; readonly name: string },
): readonly Action[] {
  if (roles === null || roles.met.size === 0) return does
  const own = does.some(isAsking) ? undefined : as
  const names = new Map(
    [...roles.met].map((role, place) => [
      role,
      (place === 0 ? own : undefined) ?? `${role}-${name}`,
    ]),
  )
  roles.met.clear()
  for (const found of names.values()) roles.named.add(found)
  const renamed = (word: string) => {
    const found = names.get(word as Role)
    return found === undefined ? undefined : { name: found, ip: found }
  }
  return [
    ...[...names].map(([role, found]) => ({ kind: 'find', role, name: found }) as const),
    ...does.map((done) => renameHosts(done, renamed)),
  ]
}

/** Gives faults their name and their end; reports both where nothing can have them. */
function withLasting(
  into: Resolving,
  path: Path,
  { as: id, lasts }: Omit<StepShape, 'at'>,
  does: readonly Action[],
): readonly Action[] {
  const hasFault = does.some(isFault)
  // A step without a meaning has a mistake of its own.
  const isIdle = does.length > 0 && !hasFault
  const isNamed = does.some((done) => isAsking(done) || done.kind === 'find')
  if (id !== undefined && isIdle && !isNamed) {
    into.problems.push(problem('SCENARIO_UNUSED_NAME', [...path, 'as'], { id }))
  }
  if (lasts === undefined && (id === undefined || !hasFault)) return does
  if (lasts !== undefined && isIdle) {
    const faults = Object.entries(STEP_WORDS).flatMap(([word, entry]) =>
      'isFault' in entry && entry.isFault ? [word] : [],
    )
    into.problems.push(problem('SCENARIO_UNUSED_END', [...path, 'lasts'], { faults }, 'key'))
  }
  const lasting = {
    ...(id === undefined ? {} : { id }),
    ...(lasts === undefined ? {} : { lastsUs: durationAt(into, [...path, 'lasts'], lasts) }),
  }
  return does.map((done) => (isFault(done) ? { ...done, ...lasting } : done))
}
