import { capabilitiesOf, type EtcdVersion } from '../base/version.ts'
import type { Run } from '../harness/run/run.ts'
import { getStepType, STEP_TYPES, type StepType } from '../harness/scenario/steps/registry.ts'
import { isDiscoveryHost } from '../world/host-roles.ts'
import { EVENT_KINDS, eventNeedsOf } from '../world/trace/event-schema.ts'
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
  /^(raft|store|cluster|membership|member|discovery|standby|proxy|server|snapshot|lease|kv|link)\.|^etcd\.version/

const EVENT_POINTS = [...RESPONSES, ...EVENT_KINDS.filter((kind) => PROTOCOL.test(kind))]

/** All coverage points of fuzzing, in report order. */
export const COVERAGE_POINTS: readonly string[] = [...listFaultPoints(true), ...EVENT_POINTS]

const COVERED_KINDS = new Set([
  ...COVERAGE_POINTS,
  'action.applied',
  'client.responded',
  'client.failed',
])

/** Returns the coverage points without those that need an API or a server that a version lacks. */
export function listCoveragePoints(version: EtcdVersion): readonly string[] {
  const { hasV2Api, hasV3Api, hasV3Discovery } = capabilitiesOf(version)
  const lacking = [hasV3Api ? 'etcd-0.4' : 'etcd-3', ...(hasV2Api ? [] : ['v2-api'])]
  const needsOf = (name: string) =>
    /^(response \d|proxy\.)/.test(name) ? ['v2-api', ...eventNeedsOf(name)] : eventNeedsOf(name)
  return [
    ...listFaultPoints(hasV3Api),
    ...EVENT_POINTS.filter((name) => !needsOf(name).some((need) => lacking.includes(need))),
  ].filter((name) => hasV3Discovery || name !== 'discovery.watch-canceled')
}

/** Returns the coverage points that a fuzz run reached, sorted. Empty for other scenarios. */
export function collectCoverage({ scenario, trace }: Run): readonly string[] {
  if (scenario.fuzz === undefined) return []
  const reached = new Set<string>()
  for (const { machine, event } of trace.of(COVERED_KINDS)) {
    if (event.kind === 'action.applied') {
      if (event.action.kind !== 'trigger') reached.add(`fault ${getStepType(event.action)}`)
    } else if (isDiscoveryHost(machine)) continue
    else if (event.kind === 'client.responded') reached.add(`response ${event.status}`)
    else if (event.kind === 'client.failed') reached.add('no response')
    else reached.add(event.kind)
  }
  return COVERAGE_POINTS.filter((name) => reached.has(name)).sort()
}
