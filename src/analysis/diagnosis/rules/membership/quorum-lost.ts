import { portOf } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { addressOf, etcdMachines } from '../../facts/members.ts'
import { computeQuorum, type Quorum } from '../../facts/quorum.ts'
import { isPeerReachable } from '../../facts/reachability.ts'
import { configure, fixOf, RECOVER, rebuildWith, withToken } from '../../fixes/fix.ts'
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
          causeText: `Quorum requires ${quorum.needed} of ${quorum.members.length} members, but ${formatAvailability(facts, quorum)}.`,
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

function formatAvailability(facts: RunFacts, { members, present, missing }: Quorum): string {
  const [first, second] = present
  const listed = members.find(({ id }) => id === first?.id)
  const isCutOff = first && listed && !second && !isPeerReachable(facts, listed, first)
  // If no member can dial another, one of them is no more available than the rest.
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
  const token = withToken(facts, etcdMachines(facts))
  const [survivor] = present
  return {
    fixText: `Remove a member from the cluster before discarding its disk. To recover, back up the keys, and bootstrap again with ${token.length > 0 ? 'a new discovery token and ' : ''}at least three machines.`,
    fixes:
      token.length > 0 ? [rebuildWith(...token)] : survivor ? [bootstrapFrom(facts, survivor)] : [],
  }
}

/** Bootstraps a new etcd 0.4 cluster without discovery, with the old data directories moved aside. */
function bootstrapFrom(facts: RunFacts, { machine: first, config }: EtcdStart) {
  const machines = [...new Set([first, ...etcdMachines(facts)])]
  const peers = `${addressOf(facts, first)}:${portOf(config.peerUrls[0] ?? '')}`
  return fixOf(
    machines.map((machine) => ({ kind: 'stop' as const, machine })),
    machines.flatMap((machine) => [
      configure(machine, { peers: machine === first ? null : peers }),
      { kind: 'reset' as const, machine },
    ]),
  )
}
