import { seconds } from '../../../../base/time.ts'
import type { Recorded } from '../../../../world/trace/event.ts'
import { isEtcd } from '../../../../world/trace/is-etcd.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { rebuildWith, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** Machines of one group boot within this time: one that does not is missing. */
const TIMEOUT_US = seconds(30)

/**
 * What etcd 3.4 says before it waits, by either of its loggers.
 *
 * Source: etcd v3.4.23, discovery/discovery.go, waitNodes.
 */
const WAITING = /(?:discovery: found \d+ peer\(s\), waiting for |"needed-peers":)(\d+)(?: more|\})$/

/** A machine has registered and waits for others that never come: etcd has no limit for that. */
export const incompleteCluster: DiagnosisRule = {
  names: ['incomplete-cluster'],
  detect(facts, symptoms) {
    const { events, now } = facts
    const waiting = new Map<string, Recorded & { readonly missing: number }>()
    for (const recorded of events) {
      const { machine, event } = recorded
      if (machine === null) continue
      if (event.kind === 'journal.line') {
        const missing = Number(WAITING.exec(event.text)?.[1] ?? 0)
        const isNew = missing > 0 && waiting.get(machine)?.missing !== missing
        if (isNew) waiting.set(machine, { ...recorded, missing })
      } else if (isOver(event)) waiting.delete(machine)
    }
    return [...waiting.values()]
      .filter(({ t }) => now - t >= TIMEOUT_US)
      .map(({ machine, seq, missing }) => diagnose(facts, symptoms, machine ?? '', seq, missing))
  },
}

function isOver(event: Recorded['event']): boolean {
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
  const all = etcdMachines(facts)
  const more = missing === 1 ? 'one more machine' : `${missing} more machines`
  return {
    name: 'incomplete-cluster',
    machine,
    sentence: `${machine} waits for ${more} to register under its token, and will do so for ever: its ports take connections and answer nothing.`,
    remedy:
      'Boot as many machines as the token wants, or begin again with a token of the right size ("curl https://discovery.etcd.io/new?size=N").',
    ...fromEvidence(facts, [seq]),
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith({ kind: 'token-size', size: all.length }, ...withToken(facts, all))],
  }
}
