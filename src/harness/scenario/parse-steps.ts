import { type Issue, SimError } from '../../base/errors.ts'
import { createSourceText } from '../../base/text/source.ts'
import { parseYaml, toPlainValue } from '../../base/text/yaml.ts'
import type { Action } from '../../world/runtime/action.ts'
import { isRequestAction } from '../../world/runtime/action-properties.ts'
import { withoutTrigger } from '../../world/runtime/triggers.ts'
import { createIssue, type DocumentPath } from './issues.ts'
import { locateIssues, stripByteOrderMark } from './parse.ts'
import { getRegistryNames } from './registry-names.ts'
import { createRoleScope, enablesV2Api, type ResolveContext } from './resolve/context.ts'
import {
  collectFaultNames,
  resolveStepActions,
  validateHealTargets,
  validateIdVariables,
} from './resolve/steps.ts'
import { resolveTrigger } from './resolve/triggers.ts'
import type { Scenario } from './scenario.ts'
import { type StepShape, scenarioSchema } from './schema.ts'
import { convertZodIssues } from './zod-issues.ts'

/** Options for parsing steps that do not come from a scenario file. */
export interface ParseStepsOptions {
  /** Label for the text in error messages, such as "body". */
  readonly file: string
  /** Response and fault names already in use, in addition to those in the scenario. */
  readonly usedNames: ReadonlySet<string>
  /** Prefix for generated response names: "control" produces `control-1`. */
  readonly prefix: string
}

/** Locating an issue scans the text, which may be one very long line. */
const MAX_ISSUES = 20

const stepsSchema = scenarioSchema.pick({ steps: true })

/**
 * Parses one step or a list of steps, in YAML or JSON, to be applied immediately. A step is written
 * as in a scenario file, but without `at`: `{ pause: m1, duration: 5s }`.
 *
 * @throws {SimError} with up to 20 `TEXT_*`, `YAML_*` or `SCENARIO_*` issues.
 */
export function parseSteps(
  text: string,
  scenario: Scenario,
  options: ParseStepsOptions,
): readonly Action[] {
  const source = createSourceText(options.file, stripByteOrderMark(text))
  const { document, issues } = parseYaml(source)
  if (issues.length > 0) throw new SimError(issues.map(withStepHint))
  const value = toPlainValue(document)
  const names = new StepNames(scenario, options)
  const context = createContext(scenario, names.used)
  const actions = Array.isArray(value)
    ? value.flatMap((entry, index) => parseStepEntry(context, { entry, path: [index], names }))
    : parseStepEntry(context, { entry: value, path: [], names })
  if (context.errors.length === 0) return actions
  throw new SimError(locateIssues(source, document, context.errors.slice(0, MAX_ISSUES)))
}

/** Replaces the default hint for empty input, which suggests starting a scenario file. */
const withStepHint = (issue: Issue): Issue =>
  issue.code === 'TEXT_EMPTY' ? { ...issue, hint: 'Write a step, such as `crash: leader`.' } : issue

/**
 * Returns the name that an action defines for its response, its fault or the machine it selects.
 */
export function namesDefinedBy(outer: Action): readonly string[] {
  const action = withoutTrigger(outer)
  if (action.kind === 'select') return [action.name]
  return 'id' in action && action.id !== undefined ? [action.id] : []
}

/** Tracks the names of responses, which must be unique, and of faults. */
class StepNames {
  readonly used: Set<string>
  private readonly prefix: string
  private count: number

  constructor({ steps }: Scenario, { usedNames, prefix }: ParseStepsOptions) {
    const scenarioNames = steps.flatMap(({ actions }) => actions.flatMap(namesDefinedBy))
    this.used = new Set([...scenarioNames, ...usedNames])
    this.count = usedNames.size
    this.prefix = prefix
  }

  /** Generates an unused response name. */
  next(): string {
    do this.count += 1
    while (this.used.has(`${this.prefix}-${this.count}`))
    return `${this.prefix}-${this.count}`
  }

  /** Reserves a response name. Returns false if it is already in use. */
  reserve(name: string): boolean {
    if (this.used.has(name)) return false
    this.used.add(name)
    return true
  }
}

/** Creates a context in which names resolve as they do in the scenario's own file. */
function createContext(
  { etcdVersion, machines, steps, discovery }: Scenario,
  usedNames: ReadonlySet<string>,
): ResolveContext {
  return {
    errors: [],
    warnings: [],
    roles: createRoleScope(usedNames),
    etcdVersion,
    enablesV2: enablesV2Api(etcdVersion, [...machines, ...steps]),
    machines: new Map(machines.map((machine) => [machine.name, machine])),
    discovery,
    known: getRegistryNames(),
    locate: () => null,
    read: () => undefined,
    readBytes: () => undefined,
  }
}

interface StepEntry {
  readonly entry: unknown
  /** Location of the entry in the parsed text. */
  readonly path: DocumentPath
  readonly names: StepNames
}

/** Validates one entry as if it were the only step of a scenario. */
function parseStepEntry(
  context: ResolveContext,
  { entry, path, names }: StepEntry,
): readonly Action[] {
  const isMapping = typeof entry === 'object' && entry !== null && !Array.isArray(entry)
  if (isMapping && 'at' in entry) {
    context.errors.push(createIssue('SCENARIO_TIMED_STEP', [...path, 'at'], {}, 'key'))
  }
  const value = { steps: [isMapping ? { ...entry, at: '0s' } : entry] }
  const shape = stepsSchema.safeParse(value)
  const issues = shape.success ? [] : [...convertZodIssues(value, shape.error.issues)]
  const actions = (shape.data?.steps ?? []).flatMap((step) =>
    resolveNamedStep({ ...context, errors: issues }, step, names),
  )
  // Strip the synthetic prefix `steps[0]` from the paths.
  context.errors.push(
    ...issues.map((issue) => ({ ...issue, path: [...path, ...issue.path.slice(2)] })),
  )
  return actions
}

function resolveNamedStep(
  context: ResolveContext,
  step: StepShape,
  names: StepNames,
): readonly Action[] {
  const actions = resolveStepActions(context, ['steps', 0], step, step.as ?? names.next())
  for (const { id } of actions.filter(isRequestAction)) {
    if (names.reserve(id)) continue
    context.errors.push(createIssue('SCENARIO_DUPLICATE_RESPONSE', ['steps', 0, 'as'], { id }))
  }
  validateHealTargets(context, ['steps', 0], actions, names.used)
  validateIdVariables(context, ['steps', 0], actions, names.used)
  for (const name of collectFaultNames(actions)) names.used.add(name)
  return resolveTrigger(context, ['steps', 0], step, actions)
}
