import type { DatasourceFailed } from '../../../../machine/cloudinit/event.ts'
import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A datasource was unavailable or failed, and no later boot of the machine has applied a
 * cloud-config.
 */
export const noUserData: DiagnosisRule = {
  names: ['no-user-data'],
  detect(facts, symptoms) {
    const { events } = facts
    const servedAt = new Map<string, number>()
    for (const { machine, seq, event } of events) {
      const isServed = event.kind === 'config.applied' && event.format === 'cloud-config'
      if (isServed && machine !== null) servedAt.set(machine, seq)
    }
    return oncePerMachine(
      events.flatMap(({ machine, seq, event }: TraceRecord): readonly Finding[] => {
        if (event.kind !== 'datasource.failed' || machine === null) return []
        return seq < (servedAt.get(machine) ?? 0)
          ? []
          : [diagnose(facts, symptoms, machine, seq, event)]
      }),
    )
  },
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  machine: string,
  seq: number,
  event: DatasourceFailed,
): Finding {
  return {
    name: 'no-user-data',
    machine,
    causeText: `${event.unit} on ${machine} could not fetch user-data from its datasource (${event.reason}) and does not retry until the next boot.`,
    fix: advice(
      `Check that the datasource is reachable from ${machine}, then reboot ${machine} or restart ${event.unit}.`,
    ),
    ...fromEvidence(facts, [seq]),
    fixParams: [event.unit],
    explains: bootSymptoms(symptoms, machine),
    isProven: true,
  }
}
