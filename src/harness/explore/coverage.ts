import type { Action } from '../../world/runtime/action.ts'
import { EVENT_KINDS } from '../../world/trace/event-schema.ts'
import type { Run } from '../run/run.ts'

/** Fault kinds that fuzzing is expected to cover. */
const FAULTS: readonly Action['kind'][] = [
  'partition',
  'partition-oneway',
  'firewall',
  'delay',
  'hold',
  'packet-loss',
  'duplicate',
  'reorder',
  'host',
  'stop',
  'crash',
  'kill',
  'pause',
  'slow-disk',
  'clock-skew',
  'full-disk',
  'discovery',
]
const RESPONSES = ['response 201', 'response 404', 'response 412', 'response 500', 'no response']
const PROTOCOL = /^(raft|store|cluster|membership|member|discovery|link)\./

/** All coverage points of fuzzing, in report order. */
export const COVERAGE_POINTS: readonly string[] = [
  ...FAULTS.map((kind) => `fault ${kind}`),
  ...RESPONSES,
  ...EVENT_KINDS.filter((kind) => PROTOCOL.test(kind)),
]

/** Returns the coverage points that a fuzz run reached, sorted. Empty for other scenarios. */
export function collectCoverage({ scenario, trace }: Run): readonly string[] {
  if (scenario.fuzz === undefined) return []
  const reached = new Set<string>()
  for (const { event } of trace) {
    if (event.kind === 'action.applied') reached.add(`fault ${event.action.kind}`)
    else if (event.kind === 'client.responded') reached.add(`response ${event.status}`)
    else if (event.kind === 'client.failed') reached.add('no response')
    else reached.add(event.kind)
  }
  return COVERAGE_POINTS.filter((name) => reached.has(name)).sort()
}
