// The steps that the user adds to a run with the page's buttons and prompt. They are scenario
// steps, so a link stores them as JSON that is also a valid value of `steps` in a scenario file.
// The worker validates them (`build-scenario.ts`), because the schema is not part of the UI's bundle.

import { throwIssue } from '../../base/errors.ts'
import { isSameJson, tryParseJson } from '../../base/json.ts'
import { MAX_LINK_STEPS } from '../../base/limits.ts'
import { formatDuration, parseDuration } from '../../base/text/duration.ts'
import { days, type SimTime } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'

/** What a button does: a step without its time. */
export type UntimedStep = Omit<Step, 'at'> & {
  /** Delays the rest of the scenario by a week. Not valid in a scenario's steps. */
  readonly 'skip-week'?: true
  /** Only makes the run longer. Not valid in a scenario's steps. */
  readonly wait?: true
}

export type AddedStep = UntimedStep & { readonly at: string }

export const WEEK_US = days(7)

/** The discovery service restarts with an empty disk. */
export const SERVICE_LOSES_DATA: UntimedStep = {
  crash: { machine: DISCOVERY_HOST, disk: 'wiped' },
  duration: '1s',
}

/** The `file` of an issue about an added step. The issue's `line` is the number of the step. */
export const ADDED_STEPS_LABEL = 'steps'

export const timeOf = ({ at }: AddedStep): SimTime => parseDuration(at) ?? 0

export const isWeekSkip = (step: UntimedStep): boolean => step['skip-week'] === true

/** Whether a step only lets time pass. */
export const isWait = (step: UntimedStep): boolean => isWeekSkip(step) || step.wait === true

/** Whether a step is a client request, whose output the page shows. */
export const isCommand = (step: UntimedStep): boolean =>
  ['etcdctl', 'curl', 'put', 'get', 'delete', 'watch'].some((type) => type in step)

/** Returns the steps that have been added at the frame of time `t` or earlier. */
const stepsUpTo = (steps: readonly AddedStep[], t: SimTime): readonly AddedStep[] =>
  steps.filter((step) => timeOf(step) <= t + 1)

/**
 * Adds a step just after all events of time `t`, and discards the later steps. A command gets a
 * name, by which the page finds its output. The name includes the time, so that it differs from the
 * names in a saved run that has been reopened.
 */
export function appendStep(
  steps: readonly AddedStep[],
  t: SimTime,
  step: UntimedStep,
): readonly AddedStep[] {
  const earlier = stepsUpTo(steps, t)
  const name = `request-${Math.ceil(t / 1e6)}s-${earlier.length + 1}`
  return [...earlier, { at: formatDuration(t + 1), ...step, ...(isCommand(step) && { as: name }) }]
}

/** Returns the name of a partition between two machines, which is the same in both directions. */
export const linkFaultName = (from: string, to: string): string => [from, to].sort().join('-')

/**
 * Formats a step as a label, such as `m1 loses power`. A step that no button creates is shown as
 * its YAML fields.
 */
export function formatStep(step: UntimedStep): string {
  const { at: _at, as: _as, ...rest }: Partial<AddedStep> = step
  if (isSameJson(rest, SERVICE_LOSES_DATA)) return 'discovery loses its data'
  return (Object.keys(rest).length === 1 ? describeStep(rest) : undefined) ?? formatFields(rest)
}

function describeStep(step: UntimedStep): string | undefined {
  const { crash, stop, boot, wipe, join, isolate, partition, heal, discovery } = step
  const { 'partition-oneway': oneWay, 'drop-message': dropped, put, get, etcdctl, curl } = step
  if (typeof crash === 'string') return `${crash} loses power`
  if (typeof boot === 'string') return `${boot} boots`
  if (typeof wipe === 'string') return `${wipe} loses its disk`
  if (typeof isolate === 'string') return `${isolate} is partitioned`
  if (partition?.flat().length === 2) return `link ${partition.join('–')} fails`
  if (partition?.[0]?.length === 1) return `${partition[0]} is cut off`
  if (oneWay !== undefined) return `${oneWay.from} cannot send to ${oneWay.to}`
  if (dropped !== undefined) return `message ${dropped.from} → ${dropped.to} dropped`
  if (heal !== undefined) return heal === true ? 'all faults end' : `${heal} heals`
  if (discovery === 'silent') return 'discovery goes down'
  if (typeof stop === 'string') return `${stop} shuts down`
  if (typeof join === 'string') return `${join} joins`
  if (put !== undefined) return `put ${put.key} ${put.value ?? ''}`
  if (get !== undefined) return `get ${get.key}`
  if (step.delete !== undefined) return `delete ${step.delete.key}`
  if (isWeekSkip(step)) return '7 days pass'
  if (step.wait) return '30 s pass'
  if (curl !== undefined) return `curl ${curl.method ?? 'GET'} ${curl.url}`
  if (typeof etcdctl === 'object' && 'run' in etcdctl)
    return `etcdctl ${[etcdctl.run].flat().join(' ')}`
  return undefined
}

/** Formats the steps as the key `steps` of a scenario file, in which time passes without a step. */
export function formatStepsKey(steps: readonly AddedStep[], endsAt: SimTime): string {
  const items = steps.filter((step) => !isWait(step)).map((step) => `\n  - ${JSON.stringify(step)}`)
  return `steps:${items.join('') || ' []'}\n# duration: ${formatDuration(endsAt)}\n`
}

/** Formats an object in the flow style of YAML, without its braces or any quotes. */
const formatFields = (fields: object): string =>
  Object.entries(fields)
    .map(([key, value]) => `${key}: ${formatValue(value)}`)
    .join(', ')

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`
  return typeof value === 'object' && value !== null ? `{ ${formatFields(value)} }` : String(value)
}

/**
 * Parses the steps of a link and sorts them by time. Checks only that each has a time.
 *
 * @throws {SimError} LINK_DAMAGED, LINK_TOO_LARGE.
 */
export function parseLinkSteps(json: string): readonly AddedStep[] {
  const steps = tryParseJson(json)
  if (!Array.isArray(steps)) return throwDamagedLink('its steps are not a complete JSON list')
  if (steps.length > MAX_LINK_STEPS)
    throwIssue({
      code: 'LINK_TOO_LARGE',
      message: `The link has ${steps.length} steps; the limit is ${MAX_LINK_STEPS}.`,
      hint: 'Save the run as a scenario, and open that file.',
    })
  const untimed = steps.findIndex(
    (step) => typeof step?.at !== 'string' || parseDuration(step.at) === undefined,
  )
  if (untimed >= 0) throwDamagedLink(`step ${untimed + 1} has no time, such as "at": "20s"`)
  return steps.toSorted((a, b) => timeOf(a) - timeOf(b))
}

export const throwDamagedLink = (reason: string): never =>
  throwIssue({
    code: 'LINK_DAMAGED',
    message: `The link is damaged: ${reason}.`,
    hint: 'Copy the whole link again. Mail and chat programs may cut off long links.',
  })
