import type { Recorded } from '../../../../world/trace/event.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines, lastOn, mainClusterId } from '../../facts/members.ts'
import { type Fix, rebuildWith, rejoinEmpty, userDataChange } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** A machine's beginning of a cluster under a token. */
interface Beginning {
  readonly machine: string
  readonly token: string
  readonly clusterId: string
  /** Ids. */
  readonly members: readonly string[]
  readonly seq: number
}

/**
 * Under one token a machine began another cluster than the others. Each side sees the other at a
 * known address and drops what it sends ("cluster ID mismatch").
 *
 * An id is made of the discovery URL and the peer addresses. If the clusters share no member the URL
 * was spelled in two ways; if they share some, the token's list was changed after the first founding.
 */
export const rivalCluster: DiagnosisRule = {
  names: ['split-brain'],
  detect(facts, symptoms) {
    const all = facts.events.flatMap(beginningOf)
    return oncePerMachine(
      all.flatMap((one) => {
        const main = mainOf(all.filter(({ token }) => token === one.token))
        return main === undefined || main.clusterId === one.clusterId
          ? []
          : [diagnose(facts, symptoms, one, main)]
      }),
    )
  },
}

function beginningOf({ machine, seq, event }: Recorded): readonly Beginning[] {
  if (event.kind !== 'cluster.bootstrapped' || event.token === null || machine === null) return []
  const { token, clusterId, members } = event
  return [{ machine, token, clusterId, members, seq }]
}

/** The cluster that most machines have begun; of equal ones the first. */
function mainOf(beginnings: readonly Beginning[]): Beginning | undefined {
  const sizeOf = (one: Beginning) =>
    beginnings.filter(({ clusterId }) => clusterId === one.clusterId).length
  const most = Math.max(...beginnings.map(sizeOf))
  return beginnings.find((one) => sizeOf(one) === most)
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  one: Beginning,
  main: Beginning,
): Finding {
  const { machine } = one
  const evidence = [one.seq, main.seq].sort((a, b) => a - b)
  const isShared = one.members.some((id) => main.members.includes(id))
  const begun = `${machine} has begun another cluster than ${main.machine} under the same token`
  return {
    name: 'split-brain',
    machine,
    sentence: isShared
      ? `${begun}: the token's list was changed after that one had been founded. Its members drop what ${machine} sends.`
      : `${begun}: their discovery URLs are not the same letter for letter, and the ids of all members are made of them.`,
    remedy: isShared
      ? `Stop ${machine} and empty its data directory. Add it by the members API, and start it without the token, with --initial-cluster-state=existing.`
      : 'Write the URL in one way on all machines, without a slash at its end, and boot them with a new token.',
    ...fromEvidence(facts, evidence),
    remedyParams: [isShared],
    explains: bootSymptoms(symptoms, ...involvedMachines(facts, machine, evidence)),
    fixes: joinMainCluster(facts, machine),
  }
}

function joinMainCluster(facts: RunFacts, machine: string): readonly Fix[] {
  const clusterId = mainClusterId(facts)
  const own = facts.starts.find((start) => start.machine === machine)?.config.discovery
  const main = facts.starts.find((start) => start.clusterId === clusterId)?.config.discovery
  if (own !== undefined && main !== undefined && own !== main)
    return [rebuildWith(userDataChange(machine, own, main))]
  const start = lastOn(facts, machine)
  return start === undefined ? [] : [rejoinEmpty(facts, clusterId, start, 'not-at-all')]
}
