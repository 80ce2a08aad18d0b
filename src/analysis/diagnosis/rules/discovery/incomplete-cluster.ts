import { seconds } from '../../../../base/time.ts'
import { isEtcd } from '../../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice, usesV3Discovery } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** The machines of a cluster are assumed to boot within this time of each other. */
const TIMEOUT_US = seconds(30)

/**
 * Fewer machines have registered than the token's cluster size. etcd waits for the rest without a
 * timeout.
 */
export const incompleteCluster: DiagnosisRule = {
  names: ['incomplete-cluster'],
  detect(facts, symptoms) {
    const { events, now } = facts
    const waiting = new Map<string, TraceRecord & { readonly missing: number }>()
    for (const recorded of events) {
      const { machine, event } = recorded
      if (machine === null) continue
      if (event.kind === 'discovery.waiting') {
        const { missing } = event
        if (waiting.get(machine)?.missing !== missing)
          waiting.set(machine, { ...recorded, missing })
      } else if (isOver(event)) waiting.delete(machine)
    }
    return [...waiting.values()]
      .filter(({ t }) => now - t >= TIMEOUT_US)
      .map(({ machine, seq, missing }) => diagnose(facts, symptoms, machine ?? '', seq, missing))
  },
}

function isOver(event: TraceRecord['event']): boolean {
  if (event.kind === 'process.exited') return isEtcd(event.program)
  return event.kind === 'cluster.bootstrapped' || event.kind === 'machine.crashed'
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  machine: string,
  seq: number,
  missing: number,
): Finding {
  const more = missing === 1 ? 'one more machine' : `${missing} more machines`
  return {
    name: 'incomplete-cluster',
    machine,
    causeText: `${machine} is waiting for ${more} to register at the discovery ${usesV3Discovery(facts) ? 'service' : 'URL'}, and never times out. Until then, its ports accept connections but do not respond.`,
    fix: advice(
      "Boot enough machines to reach the token's cluster size, or bootstrap again with a new token of the right size.",
    ),
    ...fromEvidence(facts, [seq]),
    explains: bootSymptoms(symptoms, machine),
  }
}
