import {
  REQUEST_EVENT_KINDS,
  type RequestOutcome,
  updateOutcomes,
} from '../../analysis/requests/outcome.ts'
import { throwIssue } from '../../base/errors.ts'
import { minutes } from '../../base/time.ts'
import { parseSteps } from '../../harness/scenario/parse-steps.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import type { Scheduler } from './runtime/scheduler.ts'

/** HTTP headers as name-value pairs, in wire order. */
export type HeaderList = readonly (readonly [name: string, value: string])[]

/** The actions of a scenario step, by key. */
type StepActions = NonNullable<ScenarioInput['steps']>[number]
/** The step keys that send a request to etcd. */
type RequestKey = 'put' | 'get' | 'delete' | 'watch' | 'curl'

/** An HTTP request, written as a scenario step: `{ get: { key: '/a', from: 'm1' } }`. */
export type RequestStep = {
  [W in RequestKey]: { readonly [K in W]: NonNullable<StepActions[K]> }
}[RequestKey]

/**
 * An etcdctl command (v3 API): `{ etcdctl: 'get /a' }` or `{ etcdctl: { run: 'get /a', from: 'm2' }
 * }`.
 */
export interface EtcdctlStep {
  readonly etcdctl: NonNullable<StepActions['etcdctl']>
}

/**
 * A membership change: `{ member: { remove: 'm3', from: 'm1' } }`. Its result is that of etcdctl,
 * or of an HTTP request if the cluster serves the v2 API.
 */
export interface MemberStep {
  readonly member: NonNullable<StepActions['member']>
}

/** The outcome of an HTTP request. */
export interface HttpResult {
  /** HTTP status code, or 0 if there was no response. */
  readonly status: number
  readonly headers: HeaderList
  readonly body: string
  /** The reason why there was no response, such as `refused`. */
  readonly failure?: string
}

/** The outcome of an etcdctl command. */
export interface EtcdctlResult {
  /**
   * Exit code. Null if the command is still running after five minutes (as `watch` is) or its
   * machine crashed.
   */
  readonly code: number | null
  /** Standard output and standard error, combined. */
  readonly output: string
}

const REQUEST_TIMEOUT_US = minutes(5)

interface RequestContext {
  readonly scheduler: Scheduler
  /** IDs of earlier requests. */
  readonly usedIds: Set<string>
}

/** Runs a request step and advances virtual time until it completes. */
export function runRequestStep(
  world: RequestContext,
  step: RequestStep | EtcdctlStep | MemberStep,
): HttpResult | EtcdctlResult {
  const { scheduler, usedIds } = world
  const run = scheduler.simulation
  const steps = parseSteps(step, run.stepScope).map(({ check: _, ...unchecked }) => unchecked)
  const actions = steps.flatMap((parsed) => parsed.actions)
  const request = actions.find((action) => 'id' in action)
  const id = request !== undefined && 'id' in request ? request.id : undefined
  if (id === undefined) return throwNotARequest(step)
  usedIds.add(id)
  const outcomes = new Map<string, RequestOutcome>()
  const observe = (recorded: TraceRecord): void => void updateOutcomes(outcomes, recorded)
  for (const kind of REQUEST_EVENT_KINDS) run.on(kind, observe)
  const unresolvedBefore = run.unresolvedRoles.length
  run.scheduleSteps(steps)
  const isUnresolved = () => run.unresolvedRoles.length > unresolvedBefore
  const hasEnded = () => (outcomes.get(id)?.endedAt ?? null) !== null
  scheduler.runWithoutApps(run.now + REQUEST_TIMEOUT_US, () => hasEnded() || isUnresolved())
  for (const kind of REQUEST_EVENT_KINDS) run.off(kind, observe)

  const outcome = outcomes.get(id)
  if (request?.kind === 'etcdctl') {
    return { code: outcome?.exitCode ?? null, output: outcome?.text ?? '' }
  }
  if (outcome !== undefined && outcome.status !== null) {
    return { status: outcome.status, headers: outcome.headers, body: outcome.text }
  }
  const failure = outcome?.failure ?? (isUnresolved() ? 'unresolved-role' : 'client-died')
  return { status: 0, headers: [], body: '', failure }
}

function throwNotARequest(step: RequestStep | EtcdctlStep | MemberStep): never {
  return throwIssue({
    code: 'TESTING_NOT_A_REQUEST',
    message: `${JSON.stringify(step)} is not a request.`,
    hint: 'Use world.simulation.apply() for other actions, such as { kind: "heal" }.',
  })
}
