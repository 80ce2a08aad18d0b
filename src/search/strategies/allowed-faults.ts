// Decides whether the options of a search allow steps that it has not generated itself. A test need
// not survive any others, so the answer is no when in doubt.

import { ms, seconds } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { listStepTypes } from '../../harness/scenario/steps/registry.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import {
  createSteps,
  type FaultSpace,
  lastsForever,
  ROLES,
  readTimes,
  toMicros,
  toPresentHost,
} from '../faults/space.ts'
import { type DrawnFault, keepQuorum } from './keep-quorum.ts'

/** Returns the type of a `drop-response` or `delay-response` step without `when`. Such a step waits up to its `duration` for a matching response. */
export const findResponseType = (step: Step) =>
  (['drop-response', 'delay-response'] as const).find((type) => !step.when && step[type])

/** The caller has to limit how long a step waits for its event or response. */
export function allowsFaults(space: FaultSpace, steps: readonly Step[]): boolean {
  const { max = Infinity } = space.options
  const recognized = steps.flatMap((step) => recognizeFault(space, step) ?? [])
  const companions = recognized.flatMap((fault) => listCompanions(space, fault))
  const main = steps.filter((step) => !companions.includes(readKind(step)))
  return (
    main.length <= max &&
    main.every((step) => recognized.some((fault) => fault.steps.includes(step))) &&
    steps.every((step) => allowsStart(space, step)) &&
    keepQuorum(space, recognized).length === recognized.length
  )
}

/** Returns the name that a step has in the option `kinds`. */
function readKind(step: Step): string {
  const { expire } = step
  if (expire === undefined) return listStepTypes(step).join()
  return `expire ${typeof expire === 'string' ? expire : 'lease-of'}`
}

const readValue = (step: Step): unknown => listStepTypes(step).map((type) => step[type])[0]

/** Returns the kinds of the other steps of a fault, such as the `start` after a crash. */
const listCompanions = (space: FaultSpace, { spec: { kind } }: DrawnFault): readonly string[] =>
  space.choices
    .filter(({ spec }) => spec.kind === kind)
    .flatMap((choice) => createSteps(space, choice, 1, seconds(1)).map(readKind))
    .filter((other) => other !== kind)

/** Returns a step as a fault of the space, if its kind, its target and its duration are allowed. */
function recognizeFault(space: FaultSpace, step: Step): DrawnFault | undefined {
  const value = readValue(step)
  const { machine, host: named, from, to, program } = Object(value)
  const choices = space.choices.filter(
    ({ spec }) => spec.kind === readKind(step) && (spec.on === 'app') === (program !== undefined),
  )
  const [choice] = choices
  if (choice === undefined) return undefined
  const names = [step.partition?.[0]?.[0], value, machine, named, from, to]
  const clients = space.profile.requests.map(({ client }) => client)
  const known = [
    ...choices.map(({ host }) => host),
    ...clients,
    ...ROLES,
    EVENT_MACHINE,
    EVENT_PEER,
  ]
  const host =
    step.expire || step.discovery ? choice.host : names.find((one) => known.includes(one))
  if (host === undefined || toPresentHost(space, host, toMicros(step.at)) !== host) return undefined
  const hasDuration = createSteps(space, choice, 1, seconds(1)).some(
    (one) => readKind(one) === choice.spec.kind && one.duration !== undefined,
  )
  if (hasDuration && !findResponseType(step) && !allowsDuration(space, step)) return undefined
  return { spec: choice.spec, host, steps: [step] }
}

const allowsDuration = ({ options }: FaultSpace, step: Step): boolean =>
  step.duration === undefined || lastsForever(step)
    ? options.permanent === true
    : toMicros(step.duration) <= readTimes(options).maxDurationUs

function allowsStart({ options, profile }: FaultSpace, step: Step): boolean {
  // This step ends a fault.
  if (step.start !== undefined) return true
  const { afterUs, withinUs } = readTimes(options)
  const at = toMicros(step.at)
  if (at < afterUs) return false
  return withinUs === Infinity ? at <= ms(profile.lengthMs) : at + toMicros(step.after) <= withinUs
}
