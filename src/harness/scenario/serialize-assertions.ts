import { formatDuration } from '../../base/text/duration.ts'
import type { Assertion, Expectation, Timing } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'

type ExpectationInput = NonNullable<ScenarioInput['expect']>[number]
type AssertionsInput = Exclude<NonNullable<ExpectationInput['always']>, string | number>

/** Converts an expectation back to an item of `expect`. The inverse of `resolveExpectations`. */
export function serializeExpectation({ timing, assertions }: Expectation): ExpectationInput {
  const fields: AssertionsInput = {}
  for (const assertion of assertions) Object.assign(fields, serializeAssertion(assertion, fields))
  return withTiming(timing, fields)
}

function withTiming(timing: Timing, fields: AssertionsInput): ExpectationInput {
  switch (timing.kind) {
    case 'by':
      return { by: formatDuration(timing.until), ...fields }
    case 'at':
      return { at: formatDuration(timing.at), ...fields }
    case 'always':
    case 'never': {
      const [from, until] = [formatDuration(timing.from), formatDuration(timing.until)]
      return { [timing.kind]: fields, from, until }
    }
  }
}

/**
 * Returns the keys for one assertion. A `store` assertion is merged with those already in `fields`.
 */
function serializeAssertion(assertion: Assertion, fields: AssertionsInput): AssertionsInput {
  switch (assertion.kind) {
    case 'leader':
      return { leader: assertion.machine ?? 'none' }
    case 'leaders':
    case 'followers':
    case 'registry':
      return { [assertion.kind]: [...assertion.machines] }
    case 'members':
      return { members: [...assertion.machines], ...onField(assertion) }
    case 'state':
      return { 'discovery-state': assertion.exists ? 'started' : 'none' }
    case 'journal': {
      const source = assertion.source === null ? {} : { source: assertion.source }
      const { matcher } = assertion
      const journal = 'contains' in matcher ? matcher.contains : { ...matcher }
      return { journal, ...source, ...onField(assertion) }
    }
    case 'exit':
      return { 'exit-code': assertion.code, program: assertion.program, ...onField(assertion) }
    case 'response': {
      const { id, status, bodyContains, failure } = assertion
      return {
        response: id,
        ...(status === null ? {} : { status }),
        ...(bodyContains === null ? {} : { body: bodyContains }),
        ...(failure === null ? {} : { failure }),
      }
    }
    case 'command': {
      const { id, exit, output } = assertion
      return {
        response: id,
        ...(exit === null ? {} : { 'exit-code': exit }),
        ...(output === null ? {} : { output }),
      }
    }
    case 'store':
      return { store: { ...fields.store, [assertion.key]: assertion.value }, ...onField(assertion) }
    case 'violated':
    case 'holds':
      return { [assertion.kind]: assertion.invariant }
    case 'diagnosed':
      return { diagnosis: assertion.name, ...onField(assertion) }
    case 'linearizable':
      return { linearizable: assertion.expected }
    case 'event':
      return {
        event: { ...assertion.pattern },
        ...(assertion.count === null ? {} : { count: assertion.count }),
      }
  }
}

const onField = (assertion: { readonly on: string | null }) =>
  assertion.on === null ? {} : { on: assertion.on }
