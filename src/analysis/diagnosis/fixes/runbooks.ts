import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import { mainClusterId } from '../facts/members.ts'
import { computeQuorum, type Quorum } from '../facts/quorum.ts'
import { isOneOf } from '../one-of.ts'
import { advice, type Fix, type RunbookFix } from './fix.ts'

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

export function runbook(name: RunbookFix['runbook'], machine: string): RunbookFix {
  const { title, role } = RUNBOOKS[name]
  const text = `Follow the runbook "${title}" (docs/runbooks/${name}.md), with ${machine} as ${role}.`
  return { kind: 'runbook', text, runbook: name, machine }
}

/**
 * Chooses the runbook for a member that cannot continue with its data directory, based on how many
 * other members still have their data. A member that has served clients is assumed to hold data.
 */
export function chooseRunbook(facts: RunFacts, machine: string): Fix {
  // Removing a member requires quorum, and etcd 0.4 has neither snapshots nor --force-new-cluster.
  if (!hasV3Api(facts.etcdVersion))
    return advice(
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
    .filter(({ id }) => quorum.members.some((member) => member.id === id))
    .toSorted((a, b) => servedUntil(facts, quorum, b) - servedUntil(facts, quorum, a))
  // A member whose address has changed still has its data, but does not count towards a quorum,
  // because the other members cannot dial it.
  const isMoved = (own: string) =>
    quorum.missing.some((member) => member.machine === own && member.reason === 'moved')
  const others = new Set(
    holders.map((start) => start.machine).filter((own) => own !== machine && !isMoved(own)),
  )
  if (others.size >= quorum.needed) return runbook('replace-member', machine)
  const [newest] = holders
  return newest === undefined
    ? runbook('restore-snapshot', machine)
    : runbook('recover-from-quorum-loss', newest.machine)
}

/** Whether a process served clients from a disk that has been neither lost nor altered. */
const hasIntactData = ({ lostDisks, alteredDisks, starts }: RunFacts, start: EtcdStart): boolean =>
  start.servingSince !== null &&
  !alteredDisks.has(start.machine) &&
  // A member that lost its disk and started again under its old ID has forgotten its log.
  !lostDisks.some(
    ({ machine, at }) =>
      machine === start.machine &&
      starts.some(
        (own) => own.id === start.id && own.clusterId === start.clusterId && own.at <= at,
      ),
  )

/** Returns the time until which a process could receive the cluster's writes. */
function servedUntil(
  { now }: RunFacts,
  { missing }: Quorum,
  { machine, exit }: EtcdStart,
): SimTime {
  const cutOff = missing.find(
    (member) => member.machine === machine && isOneOf(member.reason, 'partitioned', 'paused'),
  )
  return Math.min(exit?.at ?? now, cutOff?.at ?? now)
}
