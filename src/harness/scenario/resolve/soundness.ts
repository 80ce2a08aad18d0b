// Rejects combinations of a time operator and assertions that would pass or fail regardless of the
// run, or that do not mean what they appear to. Problems that can only be detected during a run are
// checked by the `ExpectationMonitor`.

import type { StateProperty } from '../../../analysis/invariants/property.ts'
import { formatDuration, MAX_DURATION_US } from '../../../base/text/duration.ts'
import type { Micros } from '../../../base/time.ts'
import { createIssue, type DocumentPath } from '../errors/issues.ts'
import type { Assertion, Timing } from '../scenario.ts'
import type { AssertionsShape, SingleExpectation } from '../schema.ts'
import { endOf, isHistoryAssertion, isNegative } from '../timing.ts'
import type { ResolveContext } from './context.ts'
import type { ResolvedStep } from './steps.ts'

interface ResolvedExpectation {
  readonly shape: SingleExpectation
  readonly timing: Timing
  readonly assertions: readonly Assertion[]
  readonly toleranceUs?: Micros
  readonly steps: readonly ResolvedStep[]
}

/** Reports the unsound combinations in one expectation, which is at `path` in the scenario. */
export function validateSoundness(
  context: ResolveContext,
  path: DocumentPath,
  expectation: ResolvedExpectation,
): void {
  const { shape, timing, assertions } = expectation
  const nested = shape.always ?? shape.never
  const fields: AssertionsShape = typeof nested === 'string' ? {} : (nested ?? shape)
  const fieldsPath = nested === undefined ? path : [...path, timing.kind]
  validateWindow(context, path, expectation)
  if (timing.kind === 'always') validateAlways(context, fieldsPath, fields, timing)
  if (timing.kind === 'never') validateNever(context, fieldsPath, fields, assertions)
  if (assertions.some((one) => isNegative(one, timing)))
    validateFreeText(context, fieldsPath, fields)
}

function validateWindow(
  context: ResolveContext,
  path: DocumentPath,
  { timing, assertions, toleranceUs, steps }: ResolvedExpectation,
): void {
  const deadline = endOf(timing)
  for (const assertion of assertions) {
    if (!('id' in assertion)) continue
    const sentAt = steps.find(({ response }) => response === assertion.id)?.step.at ?? 0
    if (sentAt < deadline) continue
    const data = { name: assertion.id, at: formatDuration(sentAt), end: formatDuration(deadline) }
    context.errors.push(createIssue('SCENARIO_STEP_AFTER_WINDOW', path, data))
  }
  if ((timing.from ?? 0) === deadline && assertions.some((one) => isNegative(one, timing))) {
    const data = { from: formatDuration(deadline), until: formatDuration(deadline) }
    context.errors.push(createIssue('SCENARIO_EMPTY_INTERVAL', path, data))
  }
  const lengthUs = deadline - (timing.from ?? 0)
  if (toleranceUs !== undefined && toleranceUs >= lengthUs) {
    const data = {
      key: 'tolerance',
      instead: `tolerance: ${formatDuration(Math.floor(lengthUs / 10))}`,
    }
    context.errors.push(createIssue('SCENARIO_EMPTY_ASSERTION', [...path, 'tolerance'], data))
  }
  if ((timing.from ?? 0) === 0) return
  const ignoresStart = (assertion: Assertion): boolean =>
    assertion.kind === 'diagnosed' ||
    assertion.kind === 'linearizable' ||
    assertion.kind === 'outage'
  const countsEvents = (assertion: Assertion): boolean =>
    isHistoryAssertion(assertion) || 'invariant' in assertion
  if (assertions.some(ignoresStart) || (timing.kind === 'at' && !assertions.some(countsEvents))) {
    context.errors.push(createIssue('SCENARIO_UNUSED_START', [...path, 'since'], {}, 'key'))
  }
}

/**
 * The assertion keys that describe a one-off occurrence, and so cannot hold throughout a window.
 */
const ONE_OFF_KEYS = ['response', 'journal', 'exit-code', 'event', 'violated', 'diagnosis'] as const

const findOneOffKey = (fields: AssertionsShape) =>
  ONE_OFF_KEYS.find(
    (name) => fields[name] !== undefined && (name !== 'event' || fields.count !== 0),
  )

/** The assertion keys that describe the outcome of one run, and not a state or an event. */
const OUTCOME_KEYS = ['response', 'violated', 'holds', 'diagnosis', 'linearizable'] as const

/** Reports the assertions at `path` that a property of this kind cannot have. */
export function validatePropertySoundness(
  context: ResolveContext,
  path: DocumentPath,
  kind: StateProperty['kind'],
  fields: AssertionsShape,
): void {
  const reject = (key: string, other: string, hint: string): void => {
    context.errors.push(
      createIssue('SCENARIO_CONFLICTING_KEYS', [...path, key], { key, other, hint }, 'key'),
    )
  }
  const outcome = OUTCOME_KEYS.find((key) => fields[key] !== undefined)
  const oneOff = findOneOffKey(fields)
  if (outcome !== undefined)
    reject(
      outcome,
      'properties',
      'Move it to "expect". A search checks the invariants and linearizability in every run.',
    )
  else if (kind === 'always' && oneOff !== undefined)
    reject(oneOff, kind, 'Use "eventually" or "sometimes", or forbid an event with `count: 0`.')
  else if (kind === 'sometimes' && fields.count === 0)
    reject('count', kind, 'Every count is 0 at first. To forbid the event, use "always".')
  if (fields.count === 0) validateFreeText(context, path, fields)
}

function validateAlways(
  context: ResolveContext,
  path: DocumentPath,
  fields: AssertionsShape,
  timing: Timing,
): void {
  const key = findOneOffKey(fields)
  // Only the scenario of a test can lack an end.
  const at = endOf(timing) < MAX_DURATION_US ? formatDuration(endOf(timing)) : undefined
  if (key !== undefined) {
    const data = { key, at }
    context.errors.push(createIssue('SCENARIO_ALWAYS_WITH_EVENT', [...path, key], data, 'key'))
  } else if (fields.linearizable === false) {
    const data = { key: 'linearizable: false', at }
    context.errors.push(createIssue('SCENARIO_ALWAYS_WITH_EVENT', [...path, 'linearizable'], data))
  }
}

/** The event fields that hold a whole message, which is rarely known exactly. */
const FREE_TEXT_FIELDS = ['text', 'output', 'body', 'error', 'message']

/** Reports an exact match of a message in an event that must not occur. */
function validateFreeText(
  context: ResolveContext,
  path: DocumentPath,
  { event }: AssertionsShape,
): void {
  for (const key of FREE_TEXT_FIELDS) {
    const text = event?.[key]
    if (typeof text !== 'string' || text === '') continue
    const data = { key, text, isPattern: true }
    context.errors.push(createIssue('SCENARIO_NEVER_EXACT', [...path, 'event', key], data))
  }
}

/** Syntax that shows that a substring was meant as a regular expression. */
const REGEXP_SYNTAX = /\.[*+]|\w\|\w|\\[dsw]|^\^/

function validateNever(
  context: ResolveContext,
  path: DocumentPath,
  fields: AssertionsShape,
  assertions: readonly Assertion[],
): void {
  for (const key of ['output', 'body'] as const) {
    const text = fields[key]
    if (typeof text !== 'string') continue
    context.errors.push(createIssue('SCENARIO_NEVER_EXACT', [...path, key], { key, text }))
  }
  const line = typeof fields.journal === 'string' ? fields.journal : fields.journal?.equals
  if (line !== undefined) {
    context.errors.push(
      createIssue('SCENARIO_NEVER_JOURNAL', [...path, 'journal'], {
        text: line,
        isRegExp: REGEXP_SYNTAX.test(line),
      }),
    )
  }
  for (const key of ['journal', 'output', 'body', 'value'] as const) {
    const matcher = fields[key]
    const text = typeof matcher === 'object' ? matcher?.contains : undefined
    if (text === undefined || !REGEXP_SYNTAX.test(text)) continue
    context.warnings.push({
      ...createIssue('SCENARIO_PLAIN_PATTERN', [...path, key], { key, text }),
      severity: 'warning',
    })
  }
  for (const assertion of assertions) {
    const instead = suggestInsteadOfNever(assertion)
    if (instead === undefined) continue
    context.errors.push(createIssue('SCENARIO_DOUBLE_NEGATIVE', path, { instead }))
  }
  if (assertions.length > 1) context.errors.push(createIssue('SCENARIO_NEVER_SEVERAL', path, {}))
}

/**
 * Returns a suggested replacement for an assertion that makes no sense under `never`, or undefined
 * if the assertion is valid there.
 */
function suggestInsteadOfNever(assertion: Assertion): string | undefined {
  switch (assertion.kind) {
    case 'holds':
      return `always: ${assertion.invariant}`
    case 'linearizable':
      return `at: TIME, linearizable: ${!assertion.expected}`
    case 'outage':
      return `at: TIME, response: ${assertion.step}, max-outage: DURATION`
    case 'event':
      return assertion.count === 0 ? 'never: { event: ... }' : undefined
    default:
      return undefined
  }
}
