import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { createIssue, type DocumentPath } from '../issues.ts'
import type { StartablePrograms } from '../programs.ts'
import type { Assertion, Expectation, Timing } from '../scenario.ts'
import type { AssertionsShape, ExpectationShape } from '../schema.ts'
import { resolveAssertions } from './assertions.ts'
import { type ResolveContext, resolveDuration } from './context.ts'

/** The end time and the names, other than machines, that expectations may refer to. */
export interface ExpectationScope {
  readonly endsAt: SimTime
  /** Names of the steps that produce a response. */
  readonly responses: readonly string[]
  readonly programs: StartablePrograms
}

const TIMING_KEYS = ['by', 'at', 'always', 'never'] as const
const BOUND_KEYS = ['from', 'until'] as const

export function resolveExpectations(
  context: ResolveContext,
  shapes: readonly ExpectationShape[],
  scope: ExpectationScope,
): readonly Expectation[] {
  return shapes.flatMap((shape, index) => {
    const path: DocumentPath = ['expect', index]
    const timing = resolveTiming(context, path, shape, scope)
    if (timing === undefined) return []
    const assertions = resolveNestedAssertions(context, path, shape, scope)
    return [{ timing, assertions, text: formatExpectation(shape), location: context.locate(path) }]
  })
}

function resolveTiming(
  context: ResolveContext,
  path: DocumentPath,
  shape: ExpectationShape,
  scope: ExpectationScope,
): Timing | undefined {
  const keys = TIMING_KEYS.filter((key) => shape[key] !== undefined)
  const [key] = keys
  if (key === undefined) {
    context.errors.push(createIssue('SCENARIO_NO_TIMING', path, {}))
    return undefined
  }
  if (keys.length > 1) context.errors.push(createIssue('SCENARIO_MULTIPLE_TIMINGS', path, { keys }))
  if (key === 'always' || key === 'never')
    return resolveInterval(context, path, shape, { ...scope, key })
  for (const bound of BOUND_KEYS) {
    if (shape[bound] === undefined) continue
    const data = { key: bound }
    context.errors.push(createIssue('SCENARIO_UNUSED_BOUND', [...path, bound], data, 'key'))
  }
  const time = resolveTime(context, [...path, key], shape[key] ?? '', scope.endsAt)
  return key === 'by' ? { kind: 'by', until: time } : { kind: 'at', at: time }
}

function resolveInterval(
  context: ResolveContext,
  path: DocumentPath,
  shape: ExpectationShape,
  options: { readonly key: 'always' | 'never'; readonly endsAt: SimTime },
): Timing {
  const { key, endsAt } = options
  const from =
    shape.from === undefined ? 0 : resolveTime(context, [...path, 'from'], shape.from, endsAt)
  const until =
    shape.until === undefined
      ? endsAt
      : resolveTime(context, [...path, 'until'], shape.until, endsAt)
  if (from > until) {
    const data = { from: formatDuration(from), until: formatDuration(until) }
    context.errors.push(createIssue('SCENARIO_EMPTY_INTERVAL', path, data))
  }
  return { kind: key, from, until }
}

/** Parses a time. Reports an error if it is after the end of the scenario. */
function resolveTime(
  context: ResolveContext,
  path: DocumentPath,
  text: string,
  endsAt: SimTime,
): SimTime {
  const time = resolveDuration(context, path, text)
  // An `endsAt` of 0 means that `duration` is invalid, which is reported separately.
  if (endsAt > 0 && time > endsAt) {
    const data = { duration: formatDuration(endsAt), at: formatDuration(time) }
    context.errors.push(createIssue('SCENARIO_ENDS_EARLY', path, data))
  }
  return time
}

function resolveNestedAssertions(
  context: ResolveContext,
  path: DocumentPath,
  shape: ExpectationShape,
  scope: ExpectationScope,
): readonly Assertion[] {
  const parentKey = shape.always !== undefined ? 'always' : 'never'
  const inner = shape.always ?? shape.never
  if (inner === undefined) return resolveAssertions(context, path, shape, scope)
  const misplaced = Object.keys(omitTimingKeys(shape))
  for (const key of misplaced) {
    const data = { key, parentKey }
    context.errors.push(createIssue('SCENARIO_MISPLACED_ASSERTION', [...path, key], data, 'key'))
  }
  if (parentKey === 'always' && typeof inner !== 'string')
    validateAlways(context, [...path, parentKey], inner, shape)
  if (typeof inner !== 'string')
    return resolveAssertions(context, [...path, parentKey], inner, scope)
  const known = context.known.invariants
  if (!known.includes(inner)) {
    const data = { name: inner, known }
    context.errors.push(createIssue('SCENARIO_UNKNOWN_INVARIANT', [...path, parentKey], data))
  }
  return [{ kind: 'holds', invariant: inner }]
}

/** Assertions about a single event. They only make sense under `always` together with `count`. */
const SINGLE_EVENT_KEYS = ['response', 'journal', 'exit-code', 'event'] as const

/** Reports assertions that cannot hold throughout an interval. */
function validateAlways(
  context: ResolveContext,
  path: DocumentPath,
  inner: AssertionsShape,
  { from, until }: ExpectationShape,
): void {
  const eventKey = SINGLE_EVENT_KEYS.find((key) => inner[key] !== undefined)
  if (eventKey === undefined || inner.count !== undefined) return
  const data = { key: eventKey, from: until ?? from ?? '20s' }
  context.errors.push(createIssue('SCENARIO_ALWAYS_WITH_EVENT', [...path, eventKey], data, 'key'))
}

function omitTimingKeys(shape: ExpectationShape): AssertionsShape {
  const { by: _by, at: _at, always: _a, never: _n, from: _f, until: _u, ...assertions } = shape
  return assertions
}

/** Formats an expectation as one line of YAML, without the outer braces. */
function formatExpectation(shape: ExpectationShape): string {
  return formatFlowStyle(shape).slice(2, -2)
}

function formatFlowStyle(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlowStyle).join(', ')}]`
  if (typeof value !== 'object' || value === null) return String(value)
  return `{ ${Object.entries(value)
    .map(([key, inner]) => `${key}: ${formatFlowStyle(inner)}`)
    .join(', ')} }`
}
