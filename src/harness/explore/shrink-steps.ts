import type { Action } from '../../world/actions/action.ts'
import { hasProperty, isDisruptive } from '../../world/actions/action-properties.ts'
import { isJoinAction, isPartOfJoin } from '../../world/actions/joins.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import { addressOf, latestBootOf } from '../../world/config.ts'
import type { Trace } from '../../world/trace/trace-store.ts'
import { isRecoveryAssertion } from '../run/known-bugs/explain.ts'
import type { Scenario, ScenarioStep } from '../scenario/scenario.ts'
import { mapExpectationTimes, mapTimes } from '../scenario/timing.ts'

const isReactive = (action: Action): boolean => hasProperty(action, 'reactive')

/**
 * Replaces role aliases, triggers and workloads with the actions that they led to in a run. The
 * result behaves the same, and each of its faults and requests can be removed on its own.
 */
export function withFixedSteps(
  scenario: Scenario,
  { trace, now }: { readonly trace: Trace; readonly now: number },
): Scenario {
  if (!scenario.steps.some(({ actions }) => actions.some(isReactive))) return scenario
  const bootsAtStart = new Set(
    scenario.machines.flatMap((machine) =>
      machine.bootAt === 0 && latestBootOf(machine) === 0 ? machine.name : [],
    ),
  )
  const steps: ScenarioStep[] = []
  const joining = new Set<string | null>()
  for (const { t, machine, event } of trace) {
    if (event.kind === 'join.finished' || event.kind === 'join.failed') joining.delete(machine)
    if (event.kind !== 'action.applied' || isReactive(event.action)) continue
    // Keep a join as one step, and omit the actions that it caused: it will apply them again.
    if (isJoinAction(event.action)) joining.add(event.action.machine)
    else if (isPartOfJoin(event.action, joining)) continue
    if (t === 0 && event.action.kind === 'boot' && bootsAtStart.has(event.action.machine)) continue
    // Once its roles are resolved, a network fault may affect no link. A scenario file would reject
    // such a fault.
    if (!hasNoLink(event.action)) steps.push({ at: t, actions: [event.action] })
  }
  const { endsWithWorkload, ...fixed } = {
    ...scenario,
    // A machine with a `boot-at` later than 0 is now booted by one of the steps.
    machines: scenario.machines.map(({ bootSpreadUs: _, ...machine }) => ({
      ...machine,
      bootAt: bootsAtStart.has(machine.name) ? 0 : null,
    })),
    steps,
    expect: scenario.expect.filter(({ assertions }) => !assertions.some(isRecoveryAssertion)),
  }
  return endsWithWorkload === true ? truncateAt(fixed, now) : fixed
}

export const withoutFaults = (scenario: Scenario): Scenario => ({
  ...scenario,
  steps: scenario.steps.filter(({ actions }) => !actions.map(withoutTrigger).some(isDisruptive)),
})

/**
 * Removes a machine and all references to it.
 *
 * @param substitute The machine that receives its requests instead.
 */
export function withoutMachine(scenario: Scenario, name: string, substitute: string): Scenario {
  const { discovery, machines } = scenario
  const size = discovery?.size
  const hostOf = (machineName: string): string => {
    const machine = machines.find((candidate) => candidate.name === machineName)
    return machine === undefined ? '' : `//${addressOf(machine)}:`
  }
  const rewriteUrl = (url: string): string => url.replace(hostOf(name), hostOf(substitute))
  return {
    ...scenario,
    ...(discovery === null || size === undefined
      ? {}
      : { discovery: { ...discovery, size: Math.min(size, machines.length - 1) } }),
    machines: machines.filter((machine) => machine.name !== name),
    steps: scenario.steps.flatMap((step) => {
      const remaining = step.actions
        .flatMap((action) => withoutName(action, name))
        .map((action) => redirect(action, rewriteUrl))
      return remaining.length === 0 ? [] : [{ ...step, actions: remaining }]
    }),
    expect: scenario.expect.filter(({ assertions }) => {
      return !assertions.some((assertion) => 'on' in assertion && assertion.on === name)
    }),
  }
}

function redirect(action: Action, rewriteUrl: (url: string) => string): Action {
  if (action.kind === 'request') return { ...action, url: rewriteUrl(action.url) }
  if (action.kind === 'raw-request') {
    return {
      ...action,
      to: { ...action.to, host: rewriteUrl(`//${action.to.host}:`).slice(2, -1) },
    }
  }
  if (action.kind === 'workload') {
    const endpoints = [...new Set(action.endpoints.map(rewriteUrl))]
    return { ...action, endpoints, minMembers: Math.min(action.minMembers, endpoints.length) }
  }
  return action
}

/** Removes a machine from an action. Returns an empty list if the action needs that machine. */
function withoutName(action: Action, name: string): readonly Action[] {
  if (action.kind === 'trigger') {
    return withoutName(action.action, name).map((inner) => ({ ...action, action: inner }))
  }
  if (action.kind === 'workload') {
    return [{ ...action, joiners: action.joiners.filter(({ machine }) => machine !== name) }]
  }
  if (action.kind === 'partition') {
    const groups = action.groups
      .map((group) => group.filter((candidate) => candidate !== name))
      .filter((group) => group.length > 0)
    return groups.length < 2 ? [] : [{ ...action, groups }]
  }
  if (action.kind === 'start' && action.machine !== name) {
    return [{ ...action, args: action.args.map((arg) => withoutInitialMember(arg, name)) }]
  }
  const usesMachine = Object.values(action).includes(name)
  return usesMachine ? [] : [action]
}

/** Removes a member from an `--initial-cluster` flag. */
function withoutInitialMember(arg: string, name: string): string {
  const prefix = '--initial-cluster='
  if (!arg.startsWith(prefix)) return arg
  const members = arg.slice(prefix.length).split(',')
  return `${prefix}${members.filter((member) => !member.startsWith(`${name}=`)).join(',')}`
}

/** Subtracts `byUs` from the time of every step, boot and expectation at or after `from`. */
export function shiftEarlier(scenario: Scenario, from: number, byUs: number): Scenario {
  return mapTimes(scenario, (at) => (at < from ? at : at - byUs))
}

/** Ends a scenario at an earlier time, and evaluates later expectations at that time. */
export function truncateAt(scenario: Scenario, at: number): Scenario {
  return {
    ...scenario,
    steps: scenario.steps.filter((step) => step.at <= at),
    expect: scenario.expect.map((expectation) =>
      mapExpectationTimes(expectation, (time) => Math.min(time, at)),
    ),
    endsAt: at + 1000,
  }
}

/** Multiplies all times and durations by a factor. */
export function scaleTime(scenario: Scenario, factor: number): Scenario {
  const longer = (at: number): number => at * factor
  const scaled = mapTimes(scenario, longer)
  return {
    ...scaled,
    steps: scaled.steps.map(({ at, actions }) => ({
      at,
      actions: actions.map((action) => ({
        ...action,
        ...('durationUs' in action && action.durationUs !== undefined
          ? { durationUs: longer(action.durationUs) }
          : {}),
        ...('byUs' in action ? { byUs: longer(action.byUs) } : {}),
      })),
    })),
  }
}

const ROUNDING_UNITS_US = [1_000_000, 500_000, 100_000, 50_000, 10_000, 1000]

/** Returns rounded alternatives to a time in microseconds, coarsest first. */
export const roundedTimes = (timeUs: number): readonly number[] =>
  ROUNDING_UNITS_US.filter((unit) => timeUs % unit !== 0).map(
    (unit) => Math.round(timeUs / unit) * unit,
  )

/**
 * Returns simpler variants of an action, simplest first: no duration, a rounded duration, fewer
 * kinds of request, or no data loss.
 */
export function simplerVariants(action: Action): readonly Action[] {
  const variants: Action[] = []
  if ('durationUs' in action && action.durationUs !== undefined) {
    const { durationUs, ...endless } = action
    variants.push(endless)
    for (const round of roundedTimes(durationUs))
      if (round > 0) variants.push({ ...action, durationUs: round })
  }
  if (action.kind === 'workload' && action.clients > 0) {
    const features = Object.entries(action.mix)
    const smaller =
      features.length > 1 ? features.map((_, index) => features.toSpliced(index, 1)) : []
    variants.push(
      { ...action, clients: 0 },
      ...smaller.map((mix) => ({ ...action, mix: Object.fromEntries(mix) })),
    )
  }
  if (action.kind === 'crash' && action.disk !== 'kept') variants.push({ ...action, disk: 'kept' })
  return variants
}

function hasNoLink(action: Action): boolean {
  if (action.kind === 'partition')
    return action.groups.filter(({ length }) => length > 0).length < 2
  return 'to' in action && action.from === action.to && action.from !== '*'
}
