import { formatNameList } from '../../../base/text/name-list.ts'
import { seconds } from '../../../base/time.ts'
import type { MemberChange } from '../../../etcd/client/member-change.ts'
import type { EtcdStart, MemberEntry, RunFacts } from '../facts/facts.ts'
import { addressOf, hasFormed, hostOf, membersOf, portOf } from '../facts/members.ts'
import { isLoopbackListener, isRemotelyReachable } from '../facts/reachability.ts'
import type { Finding } from '../rule.ts'
import {
  bootstrapTogetherFix,
  type FixStep,
  fixFromSequence,
  formatInitialCluster,
  memberCommand,
  rejoinWithEmptyDisk,
  startEtcdAgain,
  stopEtcd,
} from './fix.ts'

/** Whether a cluster's member list has one of the peer URLs that this etcd advertises. */
export const isListed = (facts: RunFacts, clusterId: string, { config }: EtcdStart): boolean =>
  membersOf(facts, clusterId).some(({ url }) => config.peerUrls.includes(url))

/**
 * Returns the steps for each machine to join a cluster with an empty disk, timed so that they join
 * one at a time.
 */
export function sequentialJoinSteps(
  facts: RunFacts,
  clusterId: string,
  starts: readonly EtcdStart[],
): readonly (readonly FixStep[])[] {
  let after = 0
  return starts.map((start, index) => {
    const membership = isListed(facts, clusterId, start) ? 're-added' : 'absent'
    const join = rejoinWithEmptyDisk(facts, clusterId, start, membership, starts.slice(0, index))
    const steps = join.steps.map((move) => ({ ...move, afterUs: move.afterUs + after }))
    // The leader rejects `member add` until all members have been connected for 5 s.
    after = (steps.at(-1)?.afterUs ?? 0) + seconds(7)
    return steps
  })
}

type Update = Extract<MemberChange, { readonly kind: 'update' }>

/**
 * Returns the `member update` changes for members that are listed with the wrong peer URL, and
 * applies them to `list`.
 */
function planPeerUrlUpdates(
  { addresses }: RunFacts,
  list: Map<string, MemberEntry>,
  starts: readonly EtcdStart[],
): readonly Update[] {
  return starts.flatMap(({ machine, config: { peerUrls } }): readonly Update[] => {
    const hosts = [...(addresses.get(machine) ?? []), ...peerUrls.map(hostOf)]
    const entries = [...list.values()].filter(
      ({ url, removed }) => removed === null && hosts.includes(hostOf(url)),
    )
    const [entry] = entries
    const [url] = peerUrls
    if (entry === undefined || url === undefined) return []
    if (entries.some((member) => peerUrls.includes(member.url))) return []
    list.set(entry.id, { ...entry, url })
    return [{ kind: 'update', member: machine, hosts: [hostOf(entry.url)], peerUrls }]
  })
}

/**
 * Builds a fix that joins separately bootstrapped members to the working cluster, which keeps its
 * data. Wrong peer URLs in its member list are updated first.
 */
export function joinExistingClusterFix(
  facts: RunFacts,
  clusterId: string,
  apart: readonly EtcdStart[],
): Pick<Finding, 'fixText' | 'fixes'> {
  const list = new Map(facts.memberLists.get(clusterId))
  const updates = planPeerUrlUpdates(facts, list, apart)
  const corrected = { ...facts, memberLists: new Map([...facts.memberLists, [clusterId, list]]) }
  const memberCommands = fixFromSequence(
    updates.map((change) => [memberCommand(facts, clusterId, change)]),
  ).steps
  const after = seconds(2 * updates.length)
  const joins = sequentialJoinSteps(corrected, clusterId, apart).flat()
  const steps = [
    ...memberCommands,
    ...joins.map((step) => ({ ...step, afterUs: step.afterUs + after })),
  ]
  const names = formatNameList(apart.map(({ machine }) => machine))
  const [directory, them] =
    apart.length === 1
      ? ['its data directory', 'it']
      : ['their data directories', 'them one at a time']
  const entries = apart.map(({ config }) => config.dataDir).join(', ')
  const text = [
    ...updates.map(({ member, peerUrls }) => {
      return `Use "member update" to set the peer URL of ${member} to ${peerUrls.join(',')}.`
    }),
    `${updates.length === 0 ? 'Stop' : 'Then stop'} ${names}, clear ${directory} (${entries}), and start ${them} with --initial-cluster-state=existing and --initial-cluster=${formatInitialCluster(corrected, clusterId, ...apart)}.`,
  ].join(' ')
  const others = formatNameList(membersServing(facts, clusterId))
  return {
    fixText: `${text} The cluster on ${others} keeps its data.`,
    fixes: [{ kind: 'now', steps }],
  }
}

const membersServing = ({ starts }: RunFacts, clusterId: string): readonly string[] => [
  ...new Set(
    starts
      .filter((start) => start.clusterId === clusterId && start.exit === null)
      .map((start) => start.machine),
  ),
]

/**
 * Builds a fix that restarts one member with `--force-new-cluster` and has the others join it with
 * empty disks.
 */
export function forceNewClusterFix(
  facts: RunFacts,
  survivor: EtcdStart,
  others: readonly EtcdStart[],
): Pick<Finding, 'fixText' | 'fixes'> {
  const { machine, clusterId, id, config } = survivor
  const running = others.filter(({ exit }) => exit === null)
  const names = formatNameList([survivor, ...running].map((start) => start.machine))
  if (!hasFormed(facts, clusterId)) {
    const { list, fix } = bootstrapTogetherFix(facts, [survivor, ...others])
    return {
      fixText: `The cluster has never elected a leader, so there is no data to lose. Stop ${names}, clear their data directories, and start all members with reachable peer URLs: --initial-cluster=${list}.`,
      fixes: [fix],
    }
  }
  const listed = membersOf(facts, clusterId).find((member) => member.id === id)
  const own = addressOf(facts, machine)
  const isMoved = listed !== undefined && !isRemotelyReachable(facts, listed, survivor)
  const port = portOf(config.peerListen[0] ?? '')
  const listen = config.peerListen.every(isLoopbackListener)
    ? { 'listen-peer-urls': `http://0.0.0.0:${port}` }
    : {}
  const url = isMoved ? `http://${own}:${port}` : (listed?.url ?? '')
  const entry = { at: survivor.at, seq: survivor.seq, id, url, removed: null }
  const singleMemberFacts = {
    ...facts,
    memberLists: new Map([[clusterId, new Map([[id, entry]])]]),
  }
  const hosts = [own, hostOf(listed?.url ?? '')]
  const update: MemberChange = { kind: 'update', member: machine, hosts, peerUrls: [url] }
  const forced = fixFromSequence([
    [...running.map(stopEtcd), stopEtcd(survivor)],
    [startEtcdAgain(survivor, { 'force-new-cluster': 'true', ...listen })],
    [],
    ...(isMoved ? [[memberCommand(singleMemberFacts, clusterId, update)]] : []),
  ]).steps
  const joins = sequentialJoinSteps(singleMemberFacts, clusterId, others).flat()
  const joinDelayUs = others.length === 0 ? 0 : seconds(10)
  const moved = isMoved ? `, set its peer URL to ${url} with "member update",` : ','
  return {
    fixText: `Stop ${names}, start ${running.length === 0 ? 'it' : machine} once with --force-new-cluster${moved} and then add the other members one at a time with empty data directories.`,
    fixes: [
      {
        kind: 'now',
        steps: [
          ...forced,
          ...joins.map((step) => ({ ...step, afterUs: step.afterUs + joinDelayUs })),
        ],
      },
    ],
  }
}
