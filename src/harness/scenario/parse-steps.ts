import { type Issue, SimError } from '../../base/errors.ts'
import { sourceText } from '../../base/text/source.ts'
import { parseYaml, plainValue } from '../../base/text/yaml.ts'
import type { Action } from '../../world/runtime/action.ts'
import { type Path, problem } from './issues.ts'
import { knownNames } from './known-names.ts'
import { locate, withoutByteOrderMark } from './parse.ts'
import type { Resolving } from './resolve/context.ts'
import { checkHealed, checkIds, faultNames, resolveDoing } from './resolve/steps.ts'
import type { Scenario } from './scenario.ts'
import { type StepShape, scenarioSchema } from './schema.ts'
import { isAsking } from './steps/registry.ts'
import { shapeProblems } from './zod-issues.ts'

/** How steps are read that are not in a scenario file. */
export interface StepsOptions {
  /** What messages call the text, in place of a file: "body". */
  readonly file: string
  /** Names of responses and faults that were given before, besides the scenario's own. */
  readonly taken: ReadonlySet<string>
  /** Begins the name of a response that the step itself does not name: "control" gives `control-1`. */
  readonly prefix: string
}

/** Each has to be found in a text that can be one long line. */
const MAX_ISSUES = 20

const stepsSchema = scenarioSchema.pick({ steps: true })

/**
 * Reads what is to be done to the world of a scenario now: one step or a list, in YAML or JSON. A step
 * is what stands behind `do` in a scenario file (`{ kill: m1 }`), or has a `do` and perhaps `as` and `lasts`.
 *
 * @throws {SimError} codes `TEXT_*`, `YAML_*` and `SCENARIO_*`, all mistakes at once, but 20 at most.
 */
export function parseSteps(
  text: string,
  scenario: Scenario,
  options: StepsOptions,
): readonly Action[] {
  const source = sourceText(options.file, withoutByteOrderMark(text))
  const { document, issues } = parseYaml(source)
  if (issues.length > 0) throw new SimError(issues.map(aboutSteps))
  const value = plainValue(document)
  const names = new Names(scenario, options)
  const into = resolvingOf(scenario, names.taken)
  const does = Array.isArray(value)
    ? value.flatMap((entry, position) => readStep(into, { entry, path: [position], names }))
    : readStep(into, { entry: value, path: [], names })
  if (into.problems.length === 0) return does
  throw new SimError(locate(source, document, into.problems.slice(0, MAX_ISSUES)))
}

/** The general remedy for an empty text is to begin a scenario. */
const aboutSteps = (issue: Issue): Issue =>
  issue.code === 'TEXT_EMPTY' ? { ...issue, hint: 'Write a step, such as `heal`.' } : issue

/** The name that an intervention gives: to its response, to a fault, or to a machine that it finds. */
export function namesGiven(does: Action): readonly string[] {
  if (does.kind === 'find') return [does.name]
  return 'id' in does && does.id !== undefined ? [does.id] : []
}

/** The names of responses, each of which is given once, and of faults. */
class Names {
  readonly taken: Set<string>
  private readonly prefix: string
  private count: number

  constructor({ steps }: Scenario, { taken, prefix }: StepsOptions) {
    const own = steps.flatMap(({ does }) => does.flatMap(namesGiven))
    this.taken = new Set([...own, ...taken])
    this.count = taken.size
    this.prefix = prefix
  }

  /** A name for a response that was not given before. */
  next(): string {
    do this.count += 1
    while (this.taken.has(`${this.prefix}-${this.count}`))
    return `${this.prefix}-${this.count}`
  }

  /** Gives a name to a response; false when it was given before. */
  take(name: string): boolean {
    if (this.taken.has(name)) return false
    this.taken.add(name)
    return true
  }
}

/** The words of steps mean what they mean in the scenario's own file. */
function resolvingOf(
  { edition, machines, discovery }: Scenario,
  taken: ReadonlySet<string>,
): Resolving {
  return {
    problems: [],
    warnings: [],
    roles: { met: new Set(), named: new Set(taken) },
    edition,
    machines: new Map(machines.map((machine) => [machine.name, machine])),
    discovery,
    known: knownNames(),
    placeOf: () => null,
    read: () => undefined,
    readBytes: () => undefined,
  }
}

interface Entry {
  readonly entry: unknown
  /** Where it stands in the text. */
  readonly path: Path
  readonly names: Names
}

/** Reads one entry as if it were the only step of a scenario. */
function readStep(into: Resolving, { entry, path, names }: Entry): readonly Action[] {
  const isWhole = typeof entry === 'object' && entry !== null && 'do' in entry
  if (isWhole && 'at' in entry) {
    into.problems.push(problem('SCENARIO_TIMED_STEP', [...path, 'at'], {}, 'key'))
  }
  const value = { steps: [isWhole ? { ...entry, at: '0s' } : { at: '0s', do: entry }] }
  const shape = stepsSchema.safeParse(value)
  const found = shape.success ? [] : [...shapeProblems(value, shape.error.issues)]
  const does = (shape.data?.steps ?? []).flatMap((step) =>
    resolveNamed({ ...into, problems: found }, step, names),
  )
  // What is written without `do` stands one level higher than in a scenario.
  const outer = isWhole ? 2 : 3
  into.problems.push(...found.map((one) => ({ ...one, path: [...path, ...one.path.slice(outer)] })))
  return does
}

function resolveNamed(into: Resolving, step: StepShape, names: Names): readonly Action[] {
  const does = resolveDoing(into, ['steps', 0], step, step.as ?? names.next())
  for (const { id } of does.filter(isAsking)) {
    if (names.take(id)) continue
    into.problems.push(problem('SCENARIO_DUPLICATE_RESPONSE', ['steps', 0, 'as'], { id }))
  }
  checkHealed(into, ['steps', 0], does, names.taken)
  checkIds(into, ['steps', 0], does, names.taken)
  for (const name of faultNames(does)) names.taken.add(name)
  return does
}
