import { capabilitiesOf } from '../base/version.ts'
import { listDiskSteps } from '../etcd/server/profile.ts'
import { DISCOVERY_REQUESTS } from '../etcd/shared/discovery-event.ts'
import {
  DISCOVERY_REQUEST_KINDS,
  listDiscoveryRequests,
} from '../harness/engine/discovery-requests.ts'
import type { Run } from '../harness/run/run.ts'
import type { FuzzOptions } from '../harness/scenario/fuzz-options.ts'
import { getStepType, STEP_TYPES, type StepType } from '../harness/scenario/steps/registry.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import { EVENT_KINDS, eventNeedsOf } from '../world/trace/event-schema.ts'
import { RECOVERIES } from './clusters/crash-recovery.ts'
import { FAULT_SPECS, isDefaultFor } from './faults/catalogue.ts'

/** The faults that a scenario gets by default. A shorthand, such as `isolate`, counts as its action. */
const listFaultPoints = (hasV3Api: boolean): readonly string[] => [
  ...new Set(
    FAULT_SPECS.filter((spec) => isDefaultFor(spec, 'scenario') && (hasV3Api || !spec.needsV3))
      .map(({ kind }) => kind.split(' ')[0] as StepType)
      .filter((type) => 'serialize' in STEP_TYPES[type])
      .map((type) => `fault ${type}`),
  ),
]
const RESPONSES = ['response 201', 'response 404', 'response 412', 'response 500', 'no response']
const PROTOCOL =
  /^(raft|store|cluster|membership|member|discovery|standby|proxy|server|snapshot|lease|kv|link)\.|^etcd\.version|^disk\.step/

const EVENT_POINTS = [...RESPONSES, ...EVENT_KINDS.filter((kind) => PROTOCOL.test(kind))]

/** Each kind of request to the discovery service fails, and each write commits without a response. */
const DISCOVERY_POINTS = Object.entries(DISCOVERY_REQUESTS).flatMap(
  ([name, { protocol, operation }]) =>
    ['failed', ...(operation === 'write' ? ['unacknowledged'] : [])].map((outcome) => ({
      point: `${name} ${outcome}`,
      protocol,
    })),
)

/** All coverage points of fuzzing, in report order. */
export const COVERAGE_POINTS: readonly string[] = [
  ...listFaultPoints(true),
  ...EVENT_POINTS,
  ...DISCOVERY_POINTS.map(({ point }) => point),
]

const COVERED_KINDS = new Set([
  ...COVERAGE_POINTS,
  'action.applied',
  'client.responded',
  'client.failed',
])

/** A search that selects `crash-recovery` has a point for each disk step with each recovery. */
const listCrashPoints = ({ etcdVersion, kinds }: FuzzOptions): readonly string[] =>
  (kinds?.includes('crash-recovery') && capabilitiesOf(etcdVersion).hasV3Api
    ? listDiskSteps(etcdVersion)
    : []
  ).flatMap((step) => RECOVERIES.map((recovery) => `${step}+${recovery}`))

/** Lists each disk step at which a fault was injected, with the next use of that machine's files. */
function listRecoveries(trace: Run['trace']): readonly string[] {
  const records = trace.unrepeated(new Set(['disk.step', 'etcd.configured', 'snapshot.restored']))
  const interrupted = new Map<string | null, string>()
  return [...records].flatMap(({ machine, event }) => {
    const step = interrupted.get(machine)
    if (event.kind === 'disk.step') {
      interrupted.set(machine, event.step)
      return []
    }
    if (!interrupted.delete(machine)) return []
    if (event.kind !== 'etcd.configured') return `${step}+restore`
    return `${step}+${event.traits.includes('force-new-cluster') ? 'forced-start' : 'restart'}`
  })
}

/** Returns the coverage points without those that need an API or a server that a version lacks. */
export function listCoveragePoints(options: FuzzOptions): readonly string[] {
  const { hasV2Api, hasV3Api, hasV2Discovery, hasV3Discovery } = capabilitiesOf(options.etcdVersion)
  const speaks = { '0.4': !hasV3Api, v2: hasV2Discovery, v3: hasV3Discovery }
  const lacking = [hasV3Api ? 'etcd-0.4' : 'etcd-3', ...(hasV2Api ? [] : ['v2-api'])]
  const needsOf = (name: string) =>
    /^(response \d|proxy\.)/.test(name) ? ['v2-api', ...eventNeedsOf(name)] : eventNeedsOf(name)
  return [
    ...listFaultPoints(hasV3Api),
    ...EVENT_POINTS.filter((name) => !needsOf(name).some((need) => lacking.includes(need))),
    ...DISCOVERY_POINTS.flatMap(({ point, protocol }) => (speaks[protocol] ? point : [])),
    ...listCrashPoints(options),
  ].filter((name) => hasV3Discovery || name !== 'discovery.watch-canceled')
}

/**
 * Returns the coverage points that a fuzz run reached, sorted. Empty for other scenarios.
 * Fast-forwarded events reach no new point and are skipped: a week of failing starts has millions.
 */
export function collectCoverage({ scenario, trace }: Run): readonly string[] {
  if (scenario.fuzz === undefined) return []
  const reached = new Set(listRecoveries(trace))
  const records = scenario.discovery === null ? [] : trace.unrepeated(DISCOVERY_REQUEST_KINDS)
  for (const { name, hasFailed, isCommitted, isAnswered } of listDiscoveryRequests(records)) {
    if (hasFailed) reached.add(`${name} failed`)
    if (isCommitted && !isAnswered) reached.add(`${name} unacknowledged`)
  }
  for (const { machine, event } of trace.unrepeated(COVERED_KINDS)) {
    if (event.kind === 'action.applied') {
      if (event.action.kind !== 'trigger') reached.add(`fault ${getStepType(event.action)}`)
    } else if (isDiscoveryHost(machine)) continue
    else if (event.kind === 'client.responded') reached.add(`response ${event.status}`)
    else if (event.kind === 'client.failed') reached.add('no response')
    else reached.add(event.kind)
  }
  return [...COVERAGE_POINTS, ...listCrashPoints(scenario.fuzz)]
    .filter((name) => reached.has(name))
    .sort()
}
