// Rules for lost, corrupt, outdated or shared data directories.

import { hasV3Api } from '../../../base/version.ts'
import type { MachineFact } from '../facts/builder.ts'
import type { AlteredDisk, EtcdStart, Fact, RunFacts } from '../facts/facts.ts'
import {
  findNewestLog,
  findRestoreInUse,
  findRolledBackWrites,
  formatWrites,
} from '../facts/logs.ts'
import {
  etcdAt,
  findLostDisk,
  lastEtcdOn,
  machinesOf,
  mainClusterId,
  membersOf,
  runningEtcdsIn,
} from '../facts/members.ts'
import { findAbandonedDataDir, findRebootstraps } from '../facts/rebootstrap.ts'
import { eventsOf } from '../facts/records.ts'
import { advice } from '../fixes/fix.ts'
import { chooseRunbook, runbook } from '../fixes/runbooks.ts'
import { type Description, type DiagnosisRule, type Finding, perSymptom } from '../rule.ts'
import { cite, withVerb } from '../statement.ts'
import { type Symptom, symptomsOfKind, symptomsOn } from '../symptom.ts'

/** Returns the symptoms on some machines, and the violations that damaged data can cause anywhere. */
const withViolations = (
  symptoms: readonly Symptom[],
  ...machines: readonly string[]
): readonly Symptom[] => [
  ...symptomsOn(symptoms, ...machines),
  ...symptomsOfKind(symptoms, 'violated'),
]

/** A member lost its data directory but is still in the member list. */
export const lostDisk = perSymptom(['exited'], ({ machine, start }, facts) => {
  const disk = findLostDisk(facts, machine, undefined, start)
  // A member that was added after the loss has lost nothing.
  const wasListed = membersOf(facts, mainClusterId(facts)).some(
    ({ url, seq }) => start.config.peerUrls.includes(url) && seq < (disk?.seq ?? 0),
  )
  return wasListed && hasV3Api(facts.etcdVersion)
    ? describeLostDisk(facts, machine, disk)
    : undefined
})

export const describeLostDisk = (
  facts: RunFacts,
  machine: string,
  disk: Fact | undefined,
): Description | undefined =>
  disk && {
    name: 'lost-disk',
    cause: cite(
      disk,
    )`${machine} lost its disk at ${disk}. It is still in the member list, but no longer has its log.`,
    fix: chooseRunbook(facts, machine),
  }

/**
 * A member that lost its disk bootstraps its old cluster again, without the log and votes that its
 * peers rely on.
 */
export const rebootstrapped: DiagnosisRule = (facts, symptoms) => {
  const isRemoved = ({ clusterId, id }: EtcdStart) =>
    !membersOf(facts, clusterId).some((listed) => listed.id === id)
  const all = findRebootstraps(facts)
    .filter(({ start }) => !isRemoved(start))
    .sort((a, b) => (a.start.machine < b.start.machine ? -1 : 1))
  return [...new Set(all.map(({ start }) => start.clusterId))].flatMap((clusterId) => {
    const own = all.filter(({ start }) => start.clusterId === clusterId)
    if (own[0] === undefined) return []
    const { start, disk, isAlone } = own[0]
    const machines = machinesOf(own.map((one) => one.start))
    const say = cite(start, ...own.flatMap((one) => [one.start, one.disk]))
    const isSimultaneous = own.every((one) => one.disk.at === disk.at)
    const lost = say`${withVerb(machines, 'lost its disk', 'lost their disks')}${isSimultaneous ? cite(disk)` at ${disk}` : ''}`
    const [was, it] = machines.length === 1 ? ['was', 'It'] : ['were', 'They']
    return {
      name: 'rebootstrapped',
      machine: start.machine,
      otherMachines: machines,
      cause: isAlone
        ? say`${lost}. It was the only member, so the cluster was bootstrapped again with no data.`
        : say`${lost} and ${was} restarted with --initial-cluster-state=new. ${it} bootstrapped the same cluster again, without the log entries that had been committed.`,
      fix: isAlone
        ? runbook('restore-snapshot', start.machine)
        : chooseRunbook(facts, start.machine),
      explains: isAlone
        ? symptomsOfKind(symptoms, 'violated', 'data-lost')
        : withViolations(symptoms, ...machines),
    }
  })
}

/** A member's data directory is corrupt, restored from an old backup, or copied from another member. */
export const badDataDir: DiagnosisRule = (facts, symptoms) => {
  if (!hasV3Api(facts.etcdVersion)) return []
  // An etcd that rejected its flags has not looked at its data directory.
  const relevant = symptoms.filter(({ kind }) => kind !== 'not-started')
  const disks = [...facts.alteredDisks]
    .map(([machine, disk]) => ({ ...disk, machine }))
    .filter((disk) => hasReadDisk(facts, disk))
  const old = disks.filter(({ machine, of }) => of === machine)
  const clusterId = mainClusterId(facts)
  if (old[0] === undefined || old.length * 2 <= membersOf(facts, clusterId).length) {
    return disks.map((disk) => ({
      ...describeAlteredDisk(disk),
      machine: disk.machine,
      fix: chooseRunbook(facts, disk.machine),
      // The member whose disk was copied fails too, because the leader confuses the two.
      explains: withViolations(relevant, disk.machine, disk.of ?? disk.machine),
      isProven: true,
    }))
  }
  // A majority with old backups overrides the entries that only the minority still has.
  const machines = machinesOf(old)
  const survivor = findNewestLog(
    facts,
    machinesOf(runningEtcdsIn(facts, clusterId)).filter((own) => !machines.includes(own)),
  )
  return [
    {
      name: 'stale-data-dir',
      machine: old[0].machine,
      otherMachines: machines,
      cause: cite(
        old[0],
        ...old,
      )`${withVerb(machines, 'was', 'were')} restored from old backups, beginning at ${old[0]}. That is a quorum, so writes since the backups may be rolled back.`,
      fix:
        survivor === undefined
          ? advice(
              'Write any missing keys again, and in future take backups with "etcdctl snapshot save".',
            )
          : runbook('recover-from-quorum-loss', survivor),
      explains: withViolations(relevant, ...machines),
      isProven: true,
    },
  ]
}

/** Whether the last etcd on a machine started from the altered data, and not from another directory. */
function hasReadDisk(facts: RunFacts, { machine, at, of }: AlteredDisk & MachineFact): boolean {
  const last = lastEtcdOn(facts, machine)
  if (last === undefined || last.at < at) return false
  if (of === null) return last.servingSince === null
  return of === machine || facts.starts.some((one) => one.machine === of && one.id === last.id)
}

function describeAlteredDisk(disk: AlteredDisk & MachineFact): Pick<Finding, 'name' | 'cause'> {
  const { machine, of } = disk
  if (of === null)
    return {
      name: 'corrupt-wal',
      cause: cite(disk)`The WAL on ${machine} was corrupted at ${disk}, so etcd cannot start.`,
    }
  if (of === machine) {
    const cause = cite(
      disk,
    )`The disk of ${machine} was restored from an old backup at ${disk}. It has lost any log entries that it had acknowledged since then, and that the other members rely on.`
    return { name: 'stale-data-dir', cause }
  }
  const cause = cite(
    disk,
  )`${machine} was started with a copy of the disk of ${of}. The data directory holds the member ID, so ${machine} claims to be ${of}.`
  return { name: 'copied-data-dir', cause }
}

/** A cluster was restored from snapshots that differ, or from one that lacks committed writes. */
export const restoredSnapshots: DiagnosisRule = (facts, symptoms) => {
  const clusterId = mainClusterId(facts)
  const restores = runningEtcdsIn(facts, clusterId).flatMap(
    ({ machine }) => findRestoreInUse(facts, machine) ?? [],
  )
  const [first] = restores.sort((a, b) => a.seq - b.seq)
  if (first === undefined) return []
  const common = { name: 'outdated-snapshot', otherMachines: machinesOf(restores) } as const
  const [oldest = first, ...newer] = restores.toSorted(
    (a, b) => a.event.revision - b.event.revision,
  )
  const newest = newer.at(-1) ?? oldest
  if (newest.event.revision > oldest.event.revision) {
    return [
      {
        ...common,
        machine: oldest.machine,
        cause: cite(
          first,
        )`${oldest.machine} was restored at ${oldest} from a snapshot of revision ${oldest.event.revision}, and ${newest.machine} at ${newest} from one of revision ${newest.event.revision}. Raft does not compare snapshots, so they form one cluster with different data.`,
        fix: runbook('restore-snapshot', newest.machine),
        explains: [
          ...symptomsOfKind(symptoms, 'violated'),
          ...symptomsOfKind(symptoms, 'unhealthy').filter(
            ({ problem }) => problem.kind === 'diverged',
          ),
        ],
        isProven: true,
      },
    ]
  }
  const lost = findRolledBackWrites(facts, first)
  if (lost.length === 0) return []
  return [
    {
      ...common,
      machine: first.machine,
      cause: cite(
        first,
        ...lost.slice(-1),
      )`The cluster runs from the snapshot that was restored on ${first.machine} at ${first}, which lacks ${formatWrites(lost)}.`,
      fix: advice('Write again what you need, and keep the old data directories until then.'),
      explains: [],
      isNote: true,
    },
  ]
}

/** Two etcd processes use the same data directory. */
export const sharedDataDir: DiagnosisRule = (facts, symptoms) =>
  facts.starts.flatMap((start) => {
    const { machine, config } = start
    const other = etcdAt(facts, machine, start)
    if (other?.config.dataDir !== config.dataDir) return []
    return {
      name: 'shared-data-dir',
      machine,
      cause: cite(
        start,
        other,
      )`A second etcd process was started on ${machine} at ${start}, with the same data directory as the first, ${config.dataDir}.`,
      fix: advice('Stop one of them, or give each its own --data-dir.'),
      explains: withViolations(symptoms, machine),
    }
  })

/** A member was restarted with a different data directory from the one that holds its log. */
export const wrongDataDir = perSymptom(
  ['exited', 'data-lost', 'waiting'],
  ({ machine, start }, facts, symptoms) => {
    const before = findAbandonedDataDir(facts, start)
    if (before === undefined) return undefined
    const { dataDir, discovery } = before.config
    const join = eventsOf(facts, 'cluster.join-accepted').findLast(
      (one) => etcdAt(facts, one.machine, one) === before,
    )
    const membership =
      join?.event.token != null && discovery !== start.config.discovery
        ? cite(
            join,
          )`joined a cluster at ${join} through its earlier discovery token ${join.event.token},`
        : 'was a member'
    return {
      name: 'wrong-data-dir',
      cause: cite(
        start,
        before,
      )`${machine} ${membership} with the data directory ${dataDir}, but was started at ${start} with ${start.config.storedMemberId === '' ? 'the empty one ' : ''}${start.config.dataDir}, so it behaves like a new member.`,
      fix: advice(
        `Keep both directories, and start it with --data-dir=${dataDir} unless that directory was set aside on purpose.`,
      ),
      explains: withViolations(symptoms, machine),
      isProven: true,
    }
  },
)
