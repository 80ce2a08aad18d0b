import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { runbook } from '../../fixes/runbooks.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** One machine's bootstrap through v2 discovery. */
interface Bootstrap {
  readonly machine: string
  readonly token: string
  readonly clusterId: string
  /** Member IDs. */
  readonly members: readonly string[]
  readonly seq: number
}

/**
 * Machines bootstrapped different clusters with one discovery token, and drop each other's messages
 * ("cluster ID mismatch").
 *
 * Member IDs are derived from the discovery URL and the peer URLs. If the clusters share no member
 * ID, the discovery URL was spelled in two ways. If they share some, the registry changed after the
 * first bootstrap.
 */
export const splitBrain: DiagnosisRule = {
  names: ['split-brain'],
  detect(facts, symptoms) {
    const all = facts.events.flatMap(toBootstraps)
    return oncePerMachine(
      all.flatMap((bootstrap) => {
        const main = findMainBootstrap(all.filter(({ token }) => token === bootstrap.token))
        return main === undefined || main.clusterId === bootstrap.clusterId
          ? []
          : [diagnose(facts, symptoms, bootstrap, main)]
      }),
    )
  },
}

function toBootstraps({ machine, seq, event }: TraceRecord): readonly Bootstrap[] {
  if (event.kind !== 'cluster.bootstrapped' || event.token === null || machine === null) return []
  const { token, clusterId, memberIds: members } = event
  return [{ machine, token, clusterId, members, seq }]
}

/** Returns the first bootstrap of the cluster that the most machines bootstrapped. */
function findMainBootstrap(bootstraps: readonly Bootstrap[]): Bootstrap | undefined {
  const sizeOf = (bootstrap: Bootstrap) =>
    bootstraps.filter(({ clusterId }) => clusterId === bootstrap.clusterId).length
  const maxSize = Math.max(...bootstraps.map(sizeOf))
  return bootstraps.find((bootstrap) => sizeOf(bootstrap) === maxSize)
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  bootstrap: Bootstrap,
  main: Bootstrap,
): Finding {
  const { machine } = bootstrap
  const evidence = [bootstrap.seq, main.seq].sort((a, b) => a - b)
  const isShared = bootstrap.members.some((id) => main.members.includes(id))
  const summary = `${machine} and ${main.machine} bootstrapped different clusters with the same discovery token (a split-brain)`
  return {
    name: 'split-brain',
    machine,
    causeText: isShared
      ? `${summary}. The discovery registry changed between the two bootstraps. The members of the other cluster drop messages from ${machine}.`
      : `${summary}. Their discovery URLs are spelled differently, and member IDs are derived from the exact URL.`,
    fix: runbook('rejoin-after-split-brain', machine),
    ...fromEvidence(facts, evidence),
    fixParams: [isShared],
    explains: bootSymptoms(symptoms, ...involvedMachines(facts, machine, evidence)),
  }
}
