import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { computeQuorum, type Quorum } from '../../facts/quorum.ts'
import { fixOf, RECOVER, rebuildWith, withToken } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { bringBack, formatMissing, isUpWithoutEtcd } from './missing-members.ts'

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
          causeText: `${formatPresent(quorum)}: ${formatMissing(facts, quorum)}.`,
          ...chooseFix(facts, quorum),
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

function formatPresent({ needed, members, present }: Quorum): string {
  const here = formatNameList(present.map(({ machine }) => machine))
  const subject =
    present.length === 0 ? 'none is' : `only ${here} ${present.length === 1 ? 'is' : 'are'}`
  return `Quorum requires ${needed} of ${members.length} members, but ${subject} available`
}

function chooseFix(
  facts: RunFacts,
  { present, missing, needed }: Quorum,
): Pick<Finding, 'fixText' | 'fixes'> {
  const back = missing.filter(({ reason }) =>
    isOneOf(reason, 'off', 'stopped', 'paused', 'partitioned'),
  )
  if (back.length > 0 && present.length + back.length >= needed) {
    const names = formatNameList(back.map(({ machine = '' }) => machine))
    const areIdle = back.every(({ machine }) => isUpWithoutEtcd(facts, machine))
    return {
      fixText: `${areIdle ? `Restart etcd on ${names}` : `Bring ${names} back`}. A member with its data directory intact rejoins automatically.`,
      fixes: [fixOf(bringBack(back))],
    }
  }
  if (hasV3Api(facts.etcdVersion)) return { fixText: '', fixes: [fixOf(RECOVER)] }
  // etcd 0.4 cannot recover from this: removing a member that lost its disk requires quorum.
  return {
    fixText:
      'Remove a member from the cluster before discarding its disk. To recover, back up the keys, and bootstrap again with a new discovery token and at least three machines.',
    fixes: [rebuildWith(...withToken(facts, etcdMachines(facts)))],
  }
}
