import { formatNameList } from '../../../base/text/name-list.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import {
  createSnapshotTest,
  findExclusiveWrites,
  findLostWrites,
  findNewestLog,
  formatWrites,
} from '../facts/logs.ts'
import {
  etcdMachines,
  findLostDisk,
  lastEtcdOn,
  mainClusterId,
  membersOf,
  runningEtcdOn,
} from '../facts/members.ts'
import { computeQuorum, type MissingMember } from '../facts/quorum.ts'
import { eventsOf } from '../facts/records.ts'
import { isOneOf } from '../one-of.ts'
import { advice, bootstrapAdvice, discardingAdvice, type Fix, type RunbookFix } from './fix.ts'

/** The title of each page in `docs/runbooks`, and the role that `RunbookFix.machine` has in it. */
export const RUNBOOKS: Readonly<
  Record<RunbookFix['runbook'], { readonly title: string; readonly role: string }>
> = {
  'replace-member': { title: 'Replace a member', role: 'the member to replace' },
  'recover-from-quorum-loss': { title: 'Recover from quorum loss', role: 'the survivor' },
  'restore-snapshot': { title: 'Restore a snapshot', role: 'the first member' },
  'rejoin-after-split-brain': {
    title: 'Rejoin after a split brain',
    role: 'the member that rejoins',
  },
}

/** @param all - The machines for which the procedure is repeated, including `machine`. */
export function runbook(
  name: RunbookFix['runbook'],
  machine: string,
  all: readonly string[] = [],
): RunbookFix {
  const { title, role } = RUNBOOKS[name]
  const subject = all.length > 1 ? `each of ${formatNameList(all)}` : machine
  const text = `Follow the runbook "${title}" (docs/runbooks/${name}.md), with ${subject} as ${role}.`
  return { kind: 'runbook', text, runbook: name, machine }
}

/**
 * Chooses the runbook for a member that cannot continue with its data directory, based on how many
 * other members still have their data. A member that has served clients is assumed to hold data.
 */
export function chooseRunbook(facts: RunFacts, machine: string): Fix {
  // Removing a member requires quorum, and etcd 0.4 has neither snapshots nor --force-new-cluster.
  if (!hasV3Api(facts.etcdVersion))
    return bootstrapAdvice(
      facts,
      'Back up the keys and keep every data directory, then bootstrap a new cluster of at least three machines.',
    )
  const clusterId = mainClusterId(facts)
  if (clusterId === '')
    return advice(
      'Start a majority of the members in --initial-cluster, and make sure that they can reach each other.',
    )
  const quorum = computeQuorum(facts, clusterId)
  const holders = facts.starts
    .filter((start) => start.clusterId === clusterId && hasIntactData(facts, start))
    .filter(({ id }) => membersOf(facts, clusterId).some((member) => member.id === id))
  // A member whose address has changed still has its data, but does not count towards a quorum,
  // because the other members cannot dial it.
  const isMoved = (own: string) =>
    quorum.missing.some((member) => member.machine === own && member.reason === 'moved')
  const others = new Set(
    holders
      .filter(({ id }) => !facts.learners.has(id))
      .map((start) => start.machine)
      .filter((own) => own !== machine && !isMoved(own)),
  )
  if (others.size >= quorum.needed) return runbook('replace-member', machine)
  const newest = findNewestLog(facts, [...new Set(holders.map((start) => start.machine))])
  if (newest === undefined) return runbook('restore-snapshot', machine)
  const fix = runbook('recover-from-quorum-loss', newest)
  const isLearner = holders.some(
    (start) => start.machine === newest && facts.learners.has(start.id),
  )
  return isLearner
    ? { ...fix, text: `${fix.text} It is a learner, so --force-new-cluster would fail there.` }
    : fix
}

/** Whether a process served clients from a disk that has been neither lost nor altered. */
function hasIntactData(
  facts: RunFacts,
  { machine, id, clusterId, servingSince }: EtcdStart,
): boolean {
  // A member that lost its disk and started again under its old ID has forgotten its log.
  const first = facts.starts.find((own) => own.id === id && own.clusterId === clusterId)
  return (
    servingSince !== null &&
    !facts.alteredDisks.has(machine) &&
    !findLostDisk(facts, machine, first)
  )
}

/** Returns the machines whose data a fix gives up. */
function findDiscarded(facts: RunFacts, fix: Fix): readonly string[] {
  if (fix.kind === 'advice') return fix.discards ?? []
  const all = etcdMachines(facts)
  const clusterOf = (machine: string) => lastEtcdOn(facts, machine)?.clusterId
  switch (fix.runbook) {
    case 'replace-member':
      return [fix.machine]
    case 'rejoin-after-split-brain': {
      // After `--force-new-cluster`, both sides have the same cluster ID.
      const kept = facts.starts.findLast(({ config }) =>
        config.traits.includes('force-new-cluster'),
      )?.machine
      return all.filter(
        (machine) =>
          clusterOf(machine) === clusterOf(fix.machine) &&
          (machine !== kept || machine === fix.machine),
      )
    }
    case 'recover-from-quorum-loss':
      return all.filter((machine) => machine !== fix.machine)
    case 'restore-snapshot':
      return all
  }
}

/** Adds to a fix which committed writes it would discard or cannot recover. Every fix passes through here. */
export function withDataWarning(facts: RunFacts, fix: Fix): Fix {
  const discarded = findDiscarded(facts, fix)
  if (discarded.length === 0) return fix
  const kept = etcdMachines(facts).filter((machine) => !discarded.includes(machine))
  const isRestore = fix.kind === 'runbook' && fix.runbook === 'restore-snapshot'
  const snapshot = eventsOf(facts, 'snapshot.saved', 'snapshot.restored').at(-1)
  const isSaved = isRestore && snapshot ? createSnapshotTest(facts, snapshot) : () => false
  const condition =
    isRestore && snapshot === undefined
      ? "No snapshot was saved in this run, so the following needs an earlier backup or a member's member/snap/db. "
      : ''
  const findUnsaved = (machines: readonly string[]) =>
    findExclusiveWrites(facts, machines, kept).filter((write) => !isSaved(write))
  const writes = findUnsaved(discarded)
  const holders = discarded.filter((machine) => findUnsaved([machine]).length > 0)
  const warning =
    writes.length === 0
      ? ''
      : ` That would discard ${formatWrites(writes)}, so first save what you need from ${formatNameList(holders)}.`
  const lost =
    fix.kind === 'runbook' && fix.runbook === 'recover-from-quorum-loss'
      ? formatWrites(findLostWrites(facts, fix.machine, discarded))
      : ''
  const loss = lost === '' ? '' : ` That does not recover ${lost}.`
  return { ...fix, text: `${condition}${fix.text}${warning}${loss}` }
}

/**
 * Replaces a runbook that changes the member list by advice to restore the quorum, if the cluster
 * could not commit that change.
 */
export function withQuorumPrecondition(facts: RunFacts, fix: Fix): Fix {
  if (fix.kind !== 'runbook' || facts.members === null || !hasV3Api(facts.etcdVersion)) return fix
  if (!isOneOf(fix.runbook, 'replace-member', 'rejoin-after-split-brain')) return fix
  const hasLeader = facts.members.some(
    ({ machine, view }) =>
      machine !== fix.machine && view.leader !== '' && !facts.down.has(machine),
  )
  if (hasLeader) return fix
  const { present, missing, needed } = computeQuorum(facts, mainClusterId(facts))
  const absent = missing.filter(
    (member) => member.machine !== fix.machine && canReturn(facts, member),
  )
  if (present.length + absent.length < needed) {
    const isAdded = missing.some(
      ({ machine, reason }) => machine === fix.machine && reason === 'never-started',
    )
    return isAdded && present.length + 1 >= needed
      ? discardingAdvice(
          [fix.machine],
          `The cluster needs the vote of the member that was added for ${fix.machine}. Start etcd there on an empty data directory, with the settings that "member add" printed.`,
        )
      : chooseRunbook(facts, fix.machine)
  }
  const first = absent.length === 0 ? 'Let the cluster elect a leader' : formatReturn(facts, absent)
  return advice(
    `${first} first, and keep every data directory: ${fix.machine} cannot be removed or added again without a quorum.`,
  )
}

/** Whether a missing member still has its data, and only needs to run and to be reachable. */
export const canReturn = (facts: RunFacts, { reason, machine = '' }: MissingMember): boolean =>
  isOneOf(reason, 'off', 'stopped', 'paused', 'partitioned') && !facts.alteredDisks.has(machine)

/** Formats the instruction that makes such members available again. */
export function formatReturn(facts: RunFacts, members: readonly MissingMember[]): string {
  const namesOf = (isCut: boolean) =>
    members.flatMap(({ reason, machine = '' }) =>
      (reason === 'partitioned') === isCut ? machine : [],
    )
  const [down, cut] = [namesOf(false), namesOf(true)]
  const network = `the network to ${formatNameList(cut)}`
  if (down.length === 0) return `Repair ${network}`
  const names = formatNameList(down)
  const areIdle = down.every((own) => !facts.down.has(own) && !runningEtcdOn(facts, own))
  const start = areIdle ? `Restart etcd on ${names}` : `Bring ${names} back`
  return cut.length === 0 ? start : `${start} and repair ${network}`
}

/** Says which of two clusters has which writes, and leaves the choice between them to the reader. */
export function chooseClusterAdvice(
  facts: RunFacts,
  one: readonly string[],
  other: readonly string[],
): Fix {
  const describe = (own: readonly string[], rest: readonly string[]) => {
    const writes = formatWrites(findExclusiveWrites(facts, own, rest))
    return `Giving up ${formatNameList(own)} would discard ${writes || 'no write'}.`
  }
  const { title } = RUNBOOKS['rejoin-after-split-brain']
  return advice(
    `Choose which cluster to keep. ${describe(one, other)} ${describe(other, one)} Then follow the runbook "${title}" (docs/runbooks/rejoin-after-split-brain.md) for each member of the other cluster.`,
  )
}
