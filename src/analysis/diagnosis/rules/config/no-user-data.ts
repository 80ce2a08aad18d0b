import type { DatasourceFailed } from '../../../../machine/cloudinit/event.ts'
import type { Recorded } from '../../../../world/trace/event.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A datasource was not there in time, or failed to give what it was asked for, and no later boot of
 * the machine has applied a cloud-config.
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
      events.flatMap(({ machine, seq, event }: Recorded): readonly Finding[] => {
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
    sentence: `The ${event.unit} of ${machine} got nothing from its datasource (${event.why}), and does not ask again before the next boot.`,
    remedy: `Look whether that datasource answers on ${machine}, then boot ${machine} again or restart ${event.unit}.`,
    ...fromEvidence(facts, [seq]),
    remedyParams: [event.unit],
    explains: bootSymptoms(symptoms, machine),
    isProven: true,
    fixes: [],
  }
}
