import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { MachineFact } from '../../facts/builder.ts'
import {
  type FailedV2Discovery,
  findFailedV2Discoveries,
  isStaleV2Token,
} from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, mainClusterId, membersOf } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine did not become a member because the cluster is full. This is not a failure, but etcd
 * 0.4 logs it only with `-v`, and 3.4 suggests no fix.
 */
export const fullCluster: DiagnosisRule = {
  names: ['full-cluster'],
  hasNotes: true,
  detect(facts, symptoms) {
    const { events } = facts
    const failures = findFailedV2Discoveries(events)
    const v2Machines = new Set(failures.map(({ machine }) => machine))
    const standbys = events.flatMap(({ machine, seq, event }) => {
      const isFull = event.kind === 'discovery.failed' && event.reason === 'cluster-full'
      return isFull && machine !== null && !v2Machines.has(machine) ? [{ machine, seq }] : []
    })
    const members = new Set([
      ...events.filter(isServing).map(({ machine }) => machine),
      ...membersOf(facts, mainClusterId(facts)).map(({ url }) => findMachineByUrl(facts, url)),
    ])
    const full = failures.filter(
      (attempt) =>
        attempt.reason === 'cluster-full' &&
        !isStaleV2Token(attempt) &&
        !members.has(attempt.machine),
    )
    return [
      ...oncePerMachine(standbys).map((standby) => diagnoseStandby(facts, symptoms, standby)),
      ...oncePerMachine(full).map((attempt) => diagnoseV2(facts, symptoms, attempt)),
    ]
  },
}

/** Proxies also serve clients, but only members emit this event. */
const isServing = ({ event }: TraceRecord): boolean => event.kind === 'server.listening'

function diagnoseStandby(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq }: Pick<MachineFact, 'machine' | 'seq'>,
): Finding {
  return {
    name: 'full-cluster',
    machine,
    causeText: `The cluster was full when ${machine} tried to join, so it runs as a standby: it holds no data and redirects clients to the leader.`,
    fix: advice(
      'Wait until a member is removed, when a standby joins automatically, or raise "activeSize" with a PUT to /v2/admin/config on a member\'s peer port.',
    ),
    ...fromEvidence(facts, [seq]),
    fixParams: ['standby'],
    isNote: true,
    explains: bootSymptoms(symptoms, machine),
  }
}

function diagnoseV2(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, evidence }: FailedV2Discovery,
): Finding {
  return {
    name: 'full-cluster',
    machine,
    causeText: `The discovery token had already reached its cluster size when ${machine} registered, so ${machine} is not a member and holds no data. It is never promoted automatically, even if a member fails.`,
    fix: advice(
      'To make it a member, add it through the members API, move its data directory aside, and start it with --initial-cluster-state=existing and without the discovery URL.',
    ),
    ...fromEvidence(facts, evidence),
    isNote: true,
    explains: bootSymptoms(symptoms, machine),
  }
}
