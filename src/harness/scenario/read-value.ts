import type { Path, ScenarioIssue } from './issues.ts'
import { type ResolveOptions, resolveScenario } from './resolve/resolve.ts'
import type { Scenario } from './scenario.ts'
import { scenarioSchema } from './schema.ts'
import { shapeProblems } from './zod-issues.ts'

/** A scenario, or everything that is wrong with the value. */
export type ReadValue =
  | {
      readonly kind: 'scenario'
      readonly scenario: Scenario
      /** What is no mistake, and yet hardly meant. */
      readonly warnings: readonly ScenarioIssue[]
    }
  | { readonly kind: 'problems'; readonly problems: readonly ScenarioIssue[] }

/** Checks the value of a scenario, its shape and its meaning in one go. */
export function readValue(value: unknown, options: ResolveOptions): ReadValue {
  const shape = scenarioSchema.safeParse(value)
  if (shape.success) {
    const { scenario, problems, warnings } = resolveScenario(shape.data, options)
    if (problems.length > 0) return { kind: 'problems', problems }
    return { kind: 'scenario', scenario, warnings }
  }
  const problems = shapeProblems(value, shape.error.issues)
  return { kind: 'problems', problems: [...problems, ...problemsOfRest(value, problems, options)] }
}

/** What is wrong with the meaning of those parts whose shape is right. */
function problemsOfRest(
  value: unknown,
  problems: readonly ScenarioIssue[],
  options: ResolveOptions,
): readonly ScenarioIssue[] {
  const rest = salvage(value, problems)
  const shape = rest === undefined ? undefined : scenarioSchema.safeParse(rest.value)
  if (rest === undefined || shape === undefined || !shape.success) return []
  return trueOfWhole(rest, resolveScenario(shape.data, options).problems)
}

/** Mistakes that only look like some when what they refer to was left out, by where that stands. */
const DEPENDENT: ReadonlyMap<string, ReadonlySet<string>> = new Map([
  ['machines', new Set(['SCENARIO_UNKNOWN_MACHINE', 'SCENARIO_MISSING_TARGET'])],
  ['steps', new Set(['SCENARIO_UNKNOWN_RESPONSE', 'SCENARIO_UNKNOWN_FAULT'])],
  ['discovery', new Set(['SCENARIO_NO_DISCOVERY', 'SCENARIO_UNKNOWN_MACHINE'])],
])

/** What is left of a value without the parts whose shape is wrong. */
interface Salvaged {
  readonly value: Readonly<Record<string, unknown>>
  /** Where a part of it stood in the whole value. */
  readonly originOf: (path: Path) => Path
  /** Top-level keys of which something was left out. */
  readonly touched: ReadonlySet<string>
}

/** Stand-ins for keys that must be there; whatever is said about them is not told. */
const STAND_INS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['title', 'untitled'],
  ['edition', '0.4'],
  ['seed', '1'],
  ['ends', '36500d'],
])
/** Lists whose entries are mistakes of their own: the others can still be read. */
const LISTS: ReadonlySet<string> = new Set(['machines', 'steps', 'expect', 'story'])

/**
 * Leaves out what is wrong in shape, so that the meaning of the rest can be checked in the same
 * go: a person gets all mistakes at once. Undefined when too little is left to go on.
 */
function salvage(value: unknown, problems: readonly ScenarioIssue[]): Salvaged | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined
  const kept = new Map<string, readonly number[]>()
  const fields: Record<string, unknown> = { ...value }
  const touched = new Set<string>()
  for (const key of new Set(problems.map(({ path }) => String(path[0] ?? '')))) {
    touched.add(key)
    const broken = problems.filter(({ path }) => path[0] === key).map(({ path }) => path[1])
    const list = fields[key]
    if (LISTS.has(key) && Array.isArray(list) && broken.every(isPosition)) {
      const positions = [...list.keys()].filter((position) => !broken.includes(position))
      kept.set(key, positions)
      fields[key] = positions.map((position) => list[position])
    } else {
      delete fields[key]
    }
  }
  for (const [key, standIn] of STAND_INS) if (!(key in fields)) fields[key] = standIn
  return { value: fields, originOf: (path) => originIn(kept, path), touched }
}

const isPosition = (step: string | number | undefined): boolean => typeof step === 'number'

function originIn(kept: ReadonlyMap<string, readonly number[]>, path: Path): Path {
  const [key, position, ...rest] = path
  const positions = kept.get(String(key))
  if (key === undefined || typeof position !== 'number' || positions === undefined) return path
  return [key, positions[position] ?? position, ...rest]
}

/**
 * Problems of the rest that are true of the whole: none about keys of which something was left
 * out, and none about names that what was left out may have declared.
 */
function trueOfWhole(
  salvaged: Salvaged,
  problems: readonly ScenarioIssue[],
): readonly ScenarioIssue[] {
  const { touched, originOf } = salvaged
  const mayDepend = ({ code }: ScenarioIssue) =>
    [...touched].some((key) => DEPENDENT.get(key)?.has(code) === true)
  return problems
    .filter((found) => !mayDepend(found))
    .map((found) => ({ ...found, path: originOf(found.path) }))
    .filter(({ path }) => path.length > 1 || !touched.has(String(path[0])))
}
