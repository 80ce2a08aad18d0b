import type { EventPattern, PatternValue } from '../../../world/runtime/pattern.ts'
import { EVENT_KINDS, eventFieldsOf } from '../../../world/trace/event-schema.ts'
import { createIssue, type DocumentPath } from '../issues.ts'
import type { StartablePrograms } from '../programs.ts'
import type { Assertion } from '../scenario.ts'
import type { AssertionsShape, PatternShape } from '../schema.ts'
import { CONNECTION_FAILURES } from '../schema-primitives.ts'
import { type ResolveContext, validateHostName, validateMachineName } from './context.ts'

const ASSERTION_KEYS = [
  'leader',
  'leaders',
  'followers',
  'members',
  'registry',
  'discovery-state',
  'journal',
  'exit-code',
  'response',
  'store',
  'violated',
  'holds',
  'diagnosis',
  'linearizable',
  'event',
] as const

/** Keys that only qualify an assertion, each with the assertions it applies to. */
const QUALIFIER_KEYS: readonly (readonly [
  key: keyof AssertionsShape,
  owners: readonly (keyof AssertionsShape)[],
])[] = [
  ['on', ['journal', 'exit-code', 'store', 'members', 'diagnosis']],
  ['source', ['journal']],
  ['program', ['exit-code']],
  ['status', ['response']],
  ['body', ['response']],
  ['output', ['response']],
  ['failure', ['response']],
  ['count', ['event']],
]

/** The names, other than machines, that assertions may refer to. */
export interface AssertionScope {
  /** Names of the steps that produce a response. */
  readonly responses: readonly string[]
  readonly programs: StartablePrograms
}

/** Resolves all assertions of one expectation. Reports an error if there are none. */
export function resolveAssertions(
  context: ResolveContext,
  path: DocumentPath,
  shape: AssertionsShape,
  { responses, programs }: AssertionScope,
): readonly Assertion[] {
  validateKeys(context, path, shape)
  const input: AssertionSource = { context, path, shape }
  return [
    ...resolveClusterAssertions(input),
    ...resolveRegistryAssertions(input),
    ...resolveProcessAssertions(input, programs),
    ...resolveStoreAssertions(input),
    ...resolveResponseAssertions(input, responses),
    ...resolveAnalysisAssertions(input),
    ...resolveEventAssertions(input),
  ]
}

interface AssertionSource {
  readonly context: ResolveContext
  readonly path: DocumentPath
  readonly shape: AssertionsShape
}

function validateKeys(context: ResolveContext, path: DocumentPath, shape: AssertionsShape): void {
  if (!ASSERTION_KEYS.some((key) => shape[key] !== undefined)) {
    context.errors.push(createIssue('SCENARIO_NO_ASSERTION', path, { known: ASSERTION_KEYS }))
  }
  for (const [key, owners] of QUALIFIER_KEYS) {
    if (shape[key] === undefined || owners.some((owner) => shape[owner] !== undefined)) continue
    const data = { key, owner: owners.map((owner) => `"${owner}"`).join(' or ') }
    context.errors.push(createIssue('SCENARIO_UNUSED_KEY', [...path, key], data, 'key'))
  }
  if (shape.on !== undefined) validateHostName(context, [...path, 'on'], shape.on)
}

/** Validates and returns the machine names under `key`. */
function resolveMachineList(
  input: AssertionSource,
  key: 'leaders' | 'followers' | 'members' | 'registry',
) {
  const names = input.shape[key] ?? []
  for (const [index, name] of names.entries()) {
    validateMachineName(input.context, [...input.path, key, index], name)
  }
  return names
}

function resolveClusterAssertions(input: AssertionSource): readonly Assertion[] {
  const { context, path, shape } = input
  const assertions: Assertion[] = []
  if (shape.leader !== undefined) {
    const isNone = shape.leader === 'none'
    const isKeyword = isNone || shape.leader === 'any'
    if (!isKeyword) validateMachineName(context, [...path, 'leader'], shape.leader)
    assertions.push({ kind: 'leader', machine: isNone ? null : shape.leader })
  }
  for (const kind of ['leaders', 'followers'] as const) {
    if (shape[kind] !== undefined)
      assertions.push({ kind, machines: resolveMachineList(input, kind) })
  }
  if (shape.members !== undefined) {
    const machines = resolveMachineList(input, 'members')
    assertions.push({ kind: 'members', machines, on: shape.on ?? null })
  }
  return assertions
}

function resolveRegistryAssertions(input: AssertionSource): readonly Assertion[] {
  const { context, path, shape } = input
  const assertions: Assertion[] = []
  for (const key of ['registry', 'discovery-state'] as const) {
    if (shape[key] === undefined || context.discovery !== null) continue
    context.errors.push(createIssue('SCENARIO_NO_DISCOVERY', [...path, key], { key }, 'key'))
  }
  if (shape.registry !== undefined) {
    assertions.push({ kind: 'registry', machines: resolveMachineList(input, 'registry') })
  }
  if (shape['discovery-state'] !== undefined) {
    assertions.push({ kind: 'state', exists: shape['discovery-state'] === 'started' })
  }
  return assertions
}

function resolveProcessAssertions(
  input: AssertionSource,
  programs: StartablePrograms,
): readonly Assertion[] {
  const { context, path, shape } = input
  const on = shape.on ?? null
  const assertions: Assertion[] = []
  if (shape.journal !== undefined) {
    const matcher = resolveJournalMatcher(input, shape.journal)
    assertions.push({ kind: 'journal', on, source: shape.source ?? null, matcher })
  }
  // Together with `response`, the exit code refers to that etcdctl step instead.
  if (shape['exit-code'] !== undefined && shape.response === undefined) {
    const { program: name = 'etcd' } = shape
    if (!programs.mayRun(name)) {
      const data = { name, known: programs.known }
      context.errors.push(createIssue('SCENARIO_UNKNOWN_PROGRAM', [...path, 'program'], data))
    }
    assertions.push({ kind: 'exit', on, program: name, code: shape['exit-code'] })
  }
  return assertions
}

/**
 * Resolves a substring or a regular expression. Warns if a substring looks like a regular
 * expression.
 */
function resolveJournalMatcher(
  { context, path }: AssertionSource,
  value: NonNullable<AssertionsShape['journal']>,
): Extract<Assertion, { kind: 'journal' }>['matcher'] {
  const at = [...path, 'journal']
  if (typeof value === 'string') {
    if (value.includes('.*')) {
      context.warnings.push({
        ...createIssue('SCENARIO_PLAIN_PATTERN', at, { text: value }),
        severity: 'warning',
      })
    }
    return { contains: value }
  }
  if (!isValidRegExp(value.matches)) {
    context.errors.push(createIssue('SCENARIO_BAD_PATTERN', at, { key: 'journal' }))
  }
  return value
}

function resolveStoreAssertions(input: AssertionSource): readonly Assertion[] {
  const { context, path, shape } = input
  if (shape.store === undefined) return []
  const { on } = shape
  if (on === undefined) {
    context.errors.push(createIssue('SCENARIO_MISSING_KEY', path, { key: 'on', example: 'm1' }))
  }
  return Object.entries(shape.store).map(([key, value]) => {
    if (!key.startsWith('/')) {
      context.errors.push(createIssue('SCENARIO_BAD_KEY', [...path, 'store', key], { key }, 'key'))
    }
    return { kind: 'store', on: on ?? '', key, value }
  })
}

function resolveResponseAssertions(
  input: AssertionSource,
  responses: readonly string[],
): readonly Assertion[] {
  const { context, path, shape } = input
  if (shape.response === undefined) return []
  if (!responses.includes(shape.response)) {
    const data = { name: shape.response, known: responses }
    context.errors.push(createIssue('SCENARIO_UNKNOWN_RESPONSE', [...path, 'response'], data))
  }
  if (
    shape.failure !== undefined &&
    !CONNECTION_FAILURES.some((known) => known === shape.failure)
  ) {
    const data = { name: shape.failure, known: CONNECTION_FAILURES }
    context.errors.push(createIssue('SCENARIO_UNKNOWN_FAILURE', [...path, 'failure'], data))
  }
  const { response: id, 'exit-code': exit, output } = shape
  if (exit !== undefined || output !== undefined) {
    return [{ kind: 'command', id, exit: exit ?? null, output: output ?? null }]
  }
  return [
    {
      kind: 'response',
      id,
      status: shape.status ?? null,
      bodyContains: shape.body ?? null,
      failure: shape.failure ?? null,
    },
  ]
}

function resolveAnalysisAssertions(input: AssertionSource): readonly Assertion[] {
  const { context, path, shape } = input
  const assertions: Assertion[] = []
  for (const kind of ['violated', 'holds'] as const) {
    const invariant = shape[kind]
    if (invariant === undefined) continue
    const known = context.known.invariants
    if (!known.includes(invariant)) {
      const data = { name: invariant, known }
      context.errors.push(createIssue('SCENARIO_UNKNOWN_INVARIANT', [...path, kind], data))
    }
    assertions.push({ kind, invariant })
  }
  if (shape.diagnosis !== undefined) {
    const data = { name: shape.diagnosis, known: context.known.diagnoses }
    if (!data.known.includes(data.name)) {
      context.errors.push(createIssue('SCENARIO_UNKNOWN_DIAGNOSIS', [...path, 'diagnosis'], data))
    }
    assertions.push({ kind: 'diagnosed', name: shape.diagnosis, on: shape.on ?? null })
  }
  if (shape.linearizable !== undefined) {
    assertions.push({ kind: 'linearizable', expected: shape.linearizable })
  }
  return assertions
}

function resolveEventAssertions(input: AssertionSource): readonly Assertion[] {
  const { context, path, shape } = input
  if (shape.event === undefined) return []
  const pattern = resolveEventPattern(context, [...path, 'event'], shape.event)
  return [{ kind: 'event', pattern, count: shape.count ?? null }]
}

/** Resolves an event pattern. Reports unknown kinds, fields and machines, and invalid values. */
export function resolveEventPattern(
  context: ResolveContext,
  path: DocumentPath,
  shape: PatternShape,
): EventPattern {
  if (!EVENT_KINDS.includes(shape.kind)) {
    const data = { name: shape.kind, known: EVENT_KINDS }
    context.errors.push(createIssue('SCENARIO_UNKNOWN_EVENT', [...path, 'kind'], data))
  }
  const known = eventFieldsOf(shape.kind)
  const { machine } = shape
  if (typeof machine === 'string') validateHostName(context, [...path, 'machine'], machine)
  const fields: Record<string, PatternValue> = {}
  for (const [key, value] of Object.entries(shape)) {
    if (value === undefined) continue
    if (known !== undefined)
      validateEventField(context, [...path, key], { kind: shape.kind, key, known })
    if (isPatternValue(value)) fields[key] = value
    else context.errors.push(createIssue('SCENARIO_BAD_PATTERN', [...path, key], { key }))
  }
  return { ...fields, kind: shape.kind }
}

/** A dotted path is only valid for fields that hold an object or a record. */
function validateEventField(
  context: ResolveContext,
  path: DocumentPath,
  field: { readonly kind: string; readonly key: string; readonly known: EventFields },
): void {
  const { kind, key, known } = field
  const [first = '', ...inner] = key.split('.')
  if (key === 'kind' || key === 'machine') return
  const type = known.get(first)
  if (type !== undefined && (inner.length === 0 || type === 'object' || type === 'record')) return
  const data = { kind, name: key, known: ['machine', ...known.keys()] }
  context.errors.push(createIssue('SCENARIO_UNKNOWN_FIELD', path, data, 'key'))
}

type EventFields = NonNullable<ReturnType<typeof eventFieldsOf>>

function isPatternValue(value: unknown): value is PatternValue {
  if (value === null || typeof value !== 'object') {
    return value === null || ['string', 'number', 'boolean'].includes(typeof value)
  }
  if (Array.isArray(value)) {
    return value.every((element) => typeof element === 'string' || typeof element === 'number')
  }
  const [entry, ...more] = Object.entries(value)
  if (entry === undefined || more.length > 0) return false
  const [operator, operand] = entry
  if (operator === 'contains') return typeof operand === 'string' || typeof operand === 'number'
  return operator === 'matches' && typeof operand === 'string' && isValidRegExp(operand)
}

function isValidRegExp(source: string): boolean {
  try {
    new RegExp(source)
    return true
  } catch {
    return false
  }
}
