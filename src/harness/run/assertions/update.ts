import type { Assertion, CommandAssertion } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import { readAssertedValue } from './state.ts'

/**
 * Values that would make an expectation pass, keyed as in a scenario's `expect`: `{ status: 404 }`.
 */
export type ExpectationUpdate = Readonly<Record<string, unknown>>

/**
 * Computes the values that would make the assertions pass now. Skips assertions that no single
 * value can fix.
 */
export function suggestUpdate(assertions: readonly Assertion[], view: RunView): ExpectationUpdate {
  const update: Record<string, unknown> = {}
  for (const assertion of assertions) {
    if (assertion.kind === 'response') Object.assign(update, suggestResponseUpdate(assertion, view))
    else if (assertion.kind === 'command')
      Object.assign(update, suggestCommandUpdate(assertion, view))
    else if (assertion.kind === 'store') {
      const keys = update.store as object | undefined
      update.store = { ...keys, [assertion.key]: readAssertedValue(assertion, view) }
    } else if (assertion.kind === 'members' || assertion.kind === 'registry') {
      update[assertion.kind] = readAssertedValue(assertion, view)
    }
  }
  return update
}

/**
 * Returns the actual exit code and output of a command, where asserted. Empty while it is running.
 */
function suggestCommandUpdate(
  { id, exit, output }: CommandAssertion,
  view: RunView,
): ExpectationUpdate {
  let update: ExpectationUpdate = {}
  for (const { event } of view.eventsOfKind(new Set(['etcdctl.exited']))) {
    if (event.kind !== 'etcdctl.exited' || event.id !== id) continue
    update = {
      ...(exit === null ? {} : { 'exit-code': event.code }),
      ...(output === null || event.output.includes(output) ? {} : { output: event.output.trim() }),
    }
  }
  return update
}

/**
 * Returns the actual status and body of the last response, where asserted. Empty if there was none.
 */
function suggestResponseUpdate(
  assertion: Extract<Assertion, { kind: 'response' }>,
  view: RunView,
): ExpectationUpdate {
  let update: ExpectationUpdate = {}
  for (const { event } of view.eventsOfKind(new Set(['client.responded']))) {
    if (event.kind !== 'client.responded' || event.id !== assertion.id) continue
    const { status, body } = event
    const hasBody = assertion.bodyContains !== null && !body.includes(assertion.bodyContains)
    update = {
      ...(assertion.status === null ? {} : { status }),
      ...(hasBody ? { body: body.trim() } : {}),
    }
  }
  return update
}
