import { formatNameList } from '../../../../base/text/name-list.ts'
import { seconds } from '../../../../base/time.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { Action } from '../../../../world/runtime/action.ts'
import type { EtcdStart, RunFacts } from '../../facts/facts.ts'
import { etcdMachines, hasFormed, hostOf, membersOf, runningEtcdOn } from '../../facts/members.ts'
import { computeQuorum, type MissingMember, type Quorum } from '../../facts/quorum.ts'
import { isRemotelyReachable } from '../../facts/reachability.ts'
import { fixFromSequence, rejoinWithEmptyDisk, startEtcdAgain, withToken } from '../../fixes/fix.ts'
import { forceNewClusterFix } from '../../fixes/sequential-join.ts'
import { startAddedMemberFix } from '../../fixes/start-added-member.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { uncapitalize } from '../../text.ts'
import { formatMissing, isUpWithoutEtcd, recoveryActions } from './missing-members.ts'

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
          ...chooseFix(facts, clusterId, quorum),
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

type QuorumFix = Pick<Finding, 'fixText' | 'mentionsBackup' | 'fixes'>

function chooseFix(
  facts: RunFacts,
  clusterId: string,
  { present, missing, needed }: Quorum,
): QuorumFix {
  const [survivor] = present
  const lost = missing.filter(({ reason }) => reason === 'disk-lost')
  // Members that still have their disk can restore quorum without data loss.
  const isUnrecoverable = present.length + missing.length - lost.length < needed
  const [first] = lost
  if (first !== undefined && isUnrecoverable && survivor !== undefined) {
    return !hasV3Api(facts.etcdVersion)
      ? unrecoverableQuorumFix(facts, survivor, first)
      : forceNewClusterFix(facts, survivor, [...present.slice(1), ...lastStartsOf(facts, lost)])
  }
  const back = missing.filter(({ reason }) =>
    isOneOf(reason, 'off', 'stopped', 'paused', 'partitioned'),
  )
  const isEnough = present.length + back.length >= needed
  if (back.length > 0 && isEnough) return recoverMembersFix(facts, back)
  const moved = missing.filter(({ reason }) => reason === 'moved')
  if (moved.length > 0 && survivor !== undefined) {
    const { fixText, fixes } = forceNewClusterFix(facts, survivor, lastStartsOf(facts, moved))
    if (!hasFormed(facts, clusterId)) return { fixText, fixes }
    const old = 'Give the machines back the addresses in the member list. If that is not possible,'
    return { fixText: `${old} ${uncapitalize(fixText)}`, fixes }
  }
  const unstarted = missing.filter(({ reason }) => reason === 'never-bootstrapped')
  if (unstarted.length > 0 && survivor !== undefined)
    return startInitialMembersFix(survivor, unstarted)
  const absent = missing.filter(({ reason }) => reason === 'never-started')
  if (absent.length > 0 && survivor !== undefined && hasV3Api(facts.etcdVersion)) {
    return addedMemberFix(facts, clusterId, [survivor, ...present.slice(1)], absent)
  }
  if (back.length === 0) {
    const fixText = 'Bootstrap a new cluster and restore the keys from a backup.'
    return { fixText, fixes: [] }
  }
  return recoverMembersFix(facts, back)
}

function recoverMembersFix(facts: RunFacts, back: readonly MissingMember[]): QuorumFix {
  const names = formatNameList(back.map(({ machine = '' }) => machine))
  const steps = back.flatMap((member) => recoveryActions(facts, member))
  const areIdle = back.every(({ machine, reason }) => {
    return (reason === 'off' || reason === 'stopped') && isUpWithoutEtcd(facts, machine)
  })
  const advice = areIdle ? `Restart etcd on ${names}` : `Bring ${names} back`
  return {
    fixText: `${advice}. A member with its data directory intact rejoins automatically.`,
    fixes: [fixFromSequence([[{ kind: 'heal' }, ...steps]])],
  }
}

/** Returns the most recent etcd process of each missing member whose machine is up. */
const lastStartsOf = (
  { starts, down }: RunFacts,
  missing: readonly MissingMember[],
): readonly EtcdStart[] =>
  missing.flatMap(({ machine = '' }) => {
    const last = starts.findLast((start) => start.machine === machine)
    return last === undefined || down.has(machine) ? [] : [last]
  })

/**
 * Returns the fix for a member that was added but never started, or that started in a different
 * cluster.
 */
function addedMemberFix(
  facts: RunFacts,
  clusterId: string,
  [survivor, ...others]: readonly [EtcdStart, ...(readonly EtcdStart[])],
  absent: readonly MissingMember[],
): QuorumFix {
  const own = membersOf(facts, clusterId).find(({ id }) => id === survivor.id)
  if (own !== undefined && !isRemotelyReachable(facts, own, survivor)) {
    const { fixText, fixes } = forceNewClusterFix(facts, survivor, lastStartsOf(facts, absent))
    const reason = `Other members cannot reach ${survivor.machine} at ${own.url}. A member needs a reachable peer URL before a second one is added.`
    return { fixText: `${reason} To recover, ${uncapitalize(fixText)}`, fixes }
  }
  const outsider = absent
    .map((member) => runningEtcdOn(facts, member.machine ?? ''))
    .find((start) => start !== undefined && start.clusterId !== clusterId)
  if (outsider !== undefined) {
    const { machine, config } = outsider
    return {
      fixText: `Stop ${machine}, clear its data directory (${config.dataDir}), and start it with --initial-cluster-state=existing and the --initial-cluster value that "member add" printed.`,
      fixes: [rejoinWithEmptyDisk(facts, clusterId, outsider, 're-added')],
    }
  }
  const [{ listed, machine } = {}] = absent.filter((member) => member.machine !== undefined)
  return listed !== undefined && machine !== undefined
    ? startAddedMemberFix(facts, clusterId, survivor, { url: listed.url, machine })
    : forceNewClusterFix(facts, survivor, others)
}

/** Returns the fix for a static bootstrap in which too few initial members were started. */
function startInitialMembersFix(
  bootstrapper: EtcdStart,
  unstarted: readonly MissingMember[],
): QuorumFix {
  const { cluster } = bootstrapper.config
  const names = formatNameList(
    unstarted.map(({ machine, listed }) => machine ?? hostOf(listed.url)),
  )
  const steps = unstarted.flatMap(({ machine, listed: { url } }): readonly Action[] => {
    const name = cluster
      .split(',')
      .find((pair) => pair.endsWith(`=${url}`))
      ?.split('=')[0]
    const clients = `http://${hostOf(url)}:2379`
    const flags = {
      ...(name === undefined ? {} : { name, 'data-dir': `${name}.etcd` }),
      'initial-cluster': cluster,
      'listen-peer-urls': url,
      'initial-advertise-peer-urls': url,
      'listen-client-urls': clients,
      'advertise-client-urls': clients,
    }
    const step = startEtcdAgain(bootstrapper, flags)
    return step.kind === 'start' && machine !== undefined ? [{ ...step, machine }] : []
  })
  return {
    fixText: `Also start etcd on ${names}, with the same --initial-cluster as on ${bootstrapper.machine}.`,
    fixes: [fixFromSequence([steps])],
  }
}

/** etcd 0.4 cannot recover from this: removing the member that lost its disk requires quorum. */
const unrecoverableQuorumFix = (
  facts: RunFacts,
  survivor: EtcdStart,
  { listed: { id } }: MissingMember,
): QuorumFix => ({
  mentionsBackup: true,
  fixText: `Remove a member from the cluster before discarding its disk. To recover, back up the keys from ${survivor.machine}, and bootstrap again with a new discovery token and at least three machines.`,
  fixes: [
    { ...fixFromSequence([[removeMemberRequest(survivor, id)]]), kind: 'earlier' },
    {
      kind: 'rebuild',
      changes: withToken(facts, etcdMachines(facts)),
    },
  ],
})

/** Builds an etcd 0.4 admin API request, on the peer port, that removes a member. */
const removeMemberRequest = ({ machine, config }: EtcdStart, id: string): Action => ({
  kind: 'request',
  id: `fix:remove-${id}`,
  from: machine,
  method: 'DELETE',
  url: `${config.peerUrls[0]}/v2/admin/machines/${id}`,
  headers: [],
  body: '',
  redirects: 1,
  timeoutUs: seconds(5),
})
