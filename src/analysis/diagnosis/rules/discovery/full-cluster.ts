import type { Recorded } from '../../../../world/trace/event.ts'
import type { MachineFact } from '../../facts/builder.ts'
import { isOfGoneCluster, type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine came to a cluster that has all the members it wants, and does not become one. Nothing is
 * broken, but etcd 0.4 says so only with `-v`, and 3.4 does not say what to do.
 */
export const fullCluster: DiagnosisRule = {
  names: ['full-cluster'],
  hasNotes: true,
  detect(facts, symptoms) {
    const { events } = facts
    const refusals = v2Refusals(events)
    const v2Machines = new Set(refusals.map(({ machine }) => machine))
    const standbys = events.flatMap(({ machine, seq, event }) => {
      const isFull = event.kind === 'discovery.failed' && event.reason === 'cluster-full'
      return isFull && machine !== null && !v2Machines.has(machine) ? [{ machine, seq }] : []
    })
    const members = new Set(events.filter(isServing).map(({ machine }) => machine))
    const full = refusals.filter(
      (one) => one.reason === 'cluster-full' && !isOfGoneCluster(one) && !members.has(one.machine),
    )
    return [
      ...oncePerMachine(standbys).map((one) => diagnoseStandby(facts, symptoms, one)),
      ...oncePerMachine(full).map((one) => diagnoseV2(facts, symptoms, one)),
    ]
  },
}

/** Proxies serve, too, and do not say so by this event. */
const isServing = ({ event }: Recorded): boolean => event.kind === 'server.listening'

function diagnoseStandby(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq }: Pick<MachineFact, 'machine' | 'seq'>,
): Finding {
  return {
    name: 'full-cluster',
    machine,
    sentence: `${machine} found its cluster full: it runs as a standby, sends clients on to the leader and holds no data.`,
    remedy: `Leave it: it takes the next free place by itself. To have it as a member, raise "activeSize" by PUT to /v2/admin/config on a member's peer port.`,
    ...fromEvidence(facts, [seq]),
    remedyParams: ['standby'],
    isNote: true,
    explains: bootSymptoms(symptoms, machine),
    fixes: [],
  }
}

function diagnoseV2(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, evidence }: V2Refusal,
): Finding {
  return {
    name: 'full-cluster',
    machine,
    sentence: `${machine} found as many machines under its token as the token wants: it is no member and holds no data. It never becomes one by itself, not even when a member dies.`,
    remedy: `To have it as a member, add it by the members API, empty its data directory and start it without the token, with --initial-cluster-state=existing.`,
    ...fromEvidence(facts, evidence),
    isNote: true,
    explains: bootSymptoms(symptoms, machine),
    fixes: [],
  }
}
