import type { Micros } from '../../../base/time.ts'
import { addressOf } from '../../../world/runtime/config.ts'
import { problem } from '../issues.ts'
import { checkHost, checkMachine, durationAt } from '../resolve/context.ts'
import { duration, machineName } from '../schema-primitives.ts'
import { versionTraits } from '../version-traits.ts'
import type { Step } from './define-step.ts'

/** Who is asked, by whom and for how long: what all calls of a member say. */
export const asked = {
  via: machineName.optional().describe('The machine on which the request is made.'),
  to: machineName.optional().describe('The machine that is asked; the same when left out.'),
  timeout: duration.optional(),
}

interface Asked {
  readonly via?: string | undefined
  readonly to?: string | undefined
}

/** The client URL of the machine that a step asks, and where the request is made. */
export function askedMember(
  { into, path }: Step,
  said: Asked,
): { readonly via: string; readonly endpoint: string } {
  const to = said.to ?? said.via
  if (to === undefined) {
    into.problems.push(problem('SCENARIO_MISSING_TARGET', path, { thing: 'request' }))
  } else {
    checkMachine(into, [...path, said.to === undefined ? 'via' : 'to'], to)
  }
  const via = said.via ?? to ?? 'operator'
  if (said.via !== undefined && said.to !== undefined) checkHost(into, [...path, 'via'], via)
  const machine = into.machines.get(to ?? '')
  // A machine that is found when the step happens stands there by its name.
  const ip = machine === undefined ? (to ?? '0.0.0.0') : addressOf(machine)
  return { via, endpoint: `http://${ip}:${versionTraits(into.edition).clientPort}` }
}

/** The limit that a step sets for its whole request; undefined when it sets none. */
export function timeoutOf({ into, path }: Step, text: string | undefined): Micros | undefined {
  return text === undefined ? undefined : durationAt(into, [...path, 'timeout'], text)
}
