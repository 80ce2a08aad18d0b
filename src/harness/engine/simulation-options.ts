import { PROPERTY_KINDS, type Property } from '../../analysis/invariants/property.ts'
import { INVARIANT_NAMES } from '../../analysis/invariants/registry.ts'
import {
  BOOLEAN,
  either,
  FUNCTION,
  integer,
  listOf,
  OBJECT,
  type OptionRules,
  objectWith,
  oneOf,
  STRING,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import type { Duration } from '../../base/text/duration.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import type { SimTime } from '../../base/time.ts'
import type { PacketLevel } from '../../world/trace/packets.ts'
import type { CompileOptions } from './compile.ts'

/** Limits for one `runUntil` call. Reaching one is reported as the stop reason. */
export interface SimulationLimits {
  /**
   * Maximum number of events to execute, not counting fast-forwarded idle periods. Default: 10^9.
   */
  readonly maxEvents?: number
  /**
   * Deadline when running until a predicate holds, as a time for `runUntil`. Default: the end of
   * the scenario.
   */
  readonly by?: Duration | SimTime
  /**
   * Set this if only an event listener can make the predicate true. The simulation can then
   * fast-forward idle periods in which no listener would be called. Default: false.
   */
  readonly isEventDriven?: boolean
}

/** Options for `Simulation.start`. */
export interface SimulationOptions extends CompileOptions {
  /**
   * `all` retains every packet instead of only the most recent ones. Useful when rerunning to
   * debug.
   */
  readonly packets?: PacketLevel
  /**
   * Minimum number of recent events to retain, which bounds the memory of a long run. Fewer are
   * retained if they contain more than 64 million characters of text. Invariants and expectations
   * are still checked; features that need the whole trace report that it was not retained. Default:
   * all events.
   */
  readonly retainEvents?: number
  /**
   * If false, applied and scheduled actions are not retained and `toScenario` throws. Use it for
   * unbounded runs with many actions. Default: true.
   */
  readonly keepSteps?: boolean
  /** Your own properties, checked in addition to the built-in invariants. Default: none. */
  readonly properties?: readonly Property[]
  /**
   * If true, a known upstream bug fails the run. Otherwise the verdict only names it: an invariant
   * exempts it, or a fuzz run fails as expected. Default: false.
   */
  readonly failOnKnownBugs?: boolean
  /**
   * The names of invariants and properties whose violation does not fail the run, or true for all
   * built-in invariants. The history need not be linearizable after such a violation. Default: none.
   */
  readonly allowViolations?: readonly string[] | true
  /** If true, a warning fails the run. Default: false. */
  readonly strict?: boolean
  /**
   * True if an arbitrary has drawn the scenario, which then need not use each item of `allow-skipped`.
   *
   * @internal
   */
  readonly isDrawn?: boolean
  /**
   * Accepts an invariant whose events the scenario cannot produce, and a `sometimes` that is never
   * true. A search sets this, and decides both from all of its runs.
   *
   * @internal
   */
  readonly allowIdleProperties?: boolean
}

const COUNT = either(integer(0), oneOf(Number.POSITIVE_INFINITY))

export const LIMIT_OPTIONS: OptionRules<SimulationLimits> = {
  maxEvents: COUNT,
  by: either(STRING, COUNT),
  isEventDriven: BOOLEAN,
}

const BUG = objectWith({ name: STRING, hooks: OBJECT })
const PROGRAM = objectWith({
  name: STRING,
  timers: listOf(STRING),
  start: FUNCTION,
  handle: FUNCTION,
  clone: FUNCTION,
})
const INVARIANT = objectWith({
  name: STRING,
  kinds: listOf(STRING),
  create: FUNCTION,
  clone: either(FUNCTION, oneOf(undefined)),
  onEvent: FUNCTION,
})
const STATE_PROPERTY = {
  ...objectWith({
    kind: oneOf(...PROPERTY_KINDS),
    name: STRING,
    predicate: either(FUNCTION, OBJECT),
  }),
  expected: 'the result of always(), eventually() or sometimes()',
}

export const SIMULATION_OPTIONS: OptionRules<SimulationOptions> = {
  seed: {
    expected: 'a string or an integer',
    accepts: (value) => STRING.accepts(value) || Number.isInteger(value),
  },
  bugs: listOf(either(STRING, BUG)),
  watchBug: FUNCTION,
  programs: listOf(PROGRAM),
  properties: listOf(either(STATE_PROPERTY, INVARIANT)),
  packets: oneOf('last', 'all'),
  retainEvents: COUNT,
  keepSteps: BOOLEAN,
  failOnKnownBugs: BOOLEAN,
  allowViolations: either(listOf(STRING), oneOf(true)),
  strict: BOOLEAN,
  isDrawn: BOOLEAN,
  allowIdleProperties: BOOLEAN,
}

/** Returns the names of the invariants and properties that a run's options allow to be violated. */
export function listAllowedViolations(run: {
  readonly options: SimulationOptions
}): readonly string[] {
  const { allowViolations = [] } = run.options
  return allowViolations === true ? INVARIANT_NAMES : allowViolations
}

/** @throws {SimError} INVARIANT_UNKNOWN if `allowViolations` has a name that none of the run's checks has. */
export function validateAllowedViolations(
  options: SimulationOptions,
  properties: readonly { readonly name: string }[],
): void {
  const names = [...INVARIANT_NAMES, ...properties.map(({ name }) => name)]
  const unknown = listAllowedViolations({ options }).find((name) => !names.includes(name))
  if (unknown === undefined) return
  const suggestion = findClosestName(unknown, names)
  throwIssue({
    code: 'INVARIANT_UNKNOWN',
    message: `Unknown invariant "${unknown}".`,
    hint: `${suggestion === undefined ? '' : `Did you mean "${suggestion}"? `}Use one of ${names.join(', ')}.`,
  })
}
