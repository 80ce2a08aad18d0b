import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { runningEtcdOn } from '../../facts/members.ts'
import { computeQuorum, type Quorum } from '../../facts/quorum.ts'
import { isPeerReachable } from '../../facts/reachability.ts'
import { advice, type Fix } from '../../fixes/fix.ts'
import { chooseRunbook } from '../../fixes/runbooks.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatMissing, isUpWithoutEtcd } from './missing-members.ts'

/** Fewer than a majority of the voting members are available. */
export const quorumLost: DiagnosisRule = {
  names: ['quorum-lost'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'no-quorum') return []
      const { clusterId, at, seq } = symptom
      const quorum = computeQuorum(facts, clusterId)
      const gone = quorum.missing.map(({ machine = '' }) => machine)
      return [
        {
          name: 'quorum-lost',
          machine: gone.find((name) => name !== '') ?? symptom.machine,
          at,
          seq,
          causeText: `Quorum requires ${quorum.needed} of ${quorum.members.length} members, but ${formatAvailability(facts, quorum)}.`,
          fix: chooseFix(facts, quorum, symptom.machine),
          fixParams: [quorum.present.length, quorum.missing.map(({ reason }) => reason)],
          explains: symptoms.filter(
            (other) =>
              other === symptom ||
              (other.kind === 'waiting' && other.start.clusterId === clusterId) ||
              (other.kind !== 'no-quorum' && gone.includes(other.machine) && other.at >= at),
          ),
        },
      ]
    }),
}

function formatAvailability(facts: RunFacts, { members, present, missing }: Quorum): string {
  const [first, second] = present
  const listed = members.find(({ id }) => id === first?.id)
  const isCutOff = first && listed && !second && !isPeerReachable(facts, listed, first)
  // If no member can dial another, report all of them as unreachable instead of one as available.
  if (isCutOff && missing.some(({ reason }) => reason === 'moved')) {
    const { machine, at, seq } = first
    const all = [...missing, { listed, machine, at, seq, reason: 'moved' as const }]
    const sorted = all.toSorted((a, b) => ((a.machine ?? '') < (b.machine ?? '') ? -1 : 1))
    return `no two of them can connect: ${formatMissing(facts, { missing: sorted })}`
  }
  const here = formatNameList(present.map(({ machine }) => machine))
  const subject = first === undefined ? 'none is' : `only ${here} ${second ? 'are' : 'is'}`
  return `${subject} available: ${formatMissing(facts, { missing })}`
}

function chooseFix(facts: RunFacts, { present, missing, needed }: Quorum, machine: string): Fix {
  const back = missing.filter(
    ({ reason, machine: own = '' }) =>
      isOneOf(reason, 'off', 'stopped', 'paused', 'partitioned') && !facts.alteredDisks.has(own),
  )
  if (back.length > 0 && present.length + back.length >= needed) {
    const names = formatNameList(back.map(({ machine = '' }) => machine))
    const areIdle = back.every(({ machine }) => isUpWithoutEtcd(facts, machine))
    return advice(
      `${areIdle ? `Restart etcd on ${names}` : `Bring ${names} back`}: a member with its data directory intact rejoins automatically.`,
    )
  }
  // If starting the members that never started would restore the quorum, advise that. Unlike a
  // recovery runbook, it cannot lose data.
  const unstarted = missing.filter(
    ({ reason, machine: own }) =>
      own !== undefined && isOneOf(reason, 'never-started', 'never-bootstrapped'),
  )
  if (unstarted.length > 0 && present.length + unstarted.length >= needed) {
    const absent = unstarted.filter(
      ({ machine: own = '', listed }) =>
        !runningEtcdOn(facts, own)?.config.peerUrls.includes(listed.url),
    )
    const format = (members: Quorum['missing']) =>
      formatNameList(members.map(({ machine: own, listed }) => `${own} at ${listed.url}`))
    return advice(
      absent.length > 0
        ? `Start etcd with the peer URL that the member list has: ${format(absent)}.`
        : `Check the journal of, and the network path to, ${format(unstarted)}: etcd runs there, but has not joined.`,
    )
  }
  return chooseRunbook(facts, missing[0]?.machine ?? machine)
}
